/**
 * Measures two idle nodes at the same time, one with watches and one without, so that other work on
 * the machine affects both alike. They swap roles after each round. watches.ts starts this program
 * in its own namespaces: `node watches-ours.ts --resources N --rounds N`. Prints JSON lines.
 */
import { mkdirSync, readFileSync, readdirSync, readlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { readToolOptions, whole } from "../../../scripts/parse-dev-script-options.ts";
import { installation } from "@quorate/fixtures/installation";
import { startTestCluster, testAgents } from "../testbed/test-cluster.ts";
import { IDLE_WARM_UP_MS, type ThreadCount, countThreads } from "./idle-cost.ts";
import { nodeProcesses } from "./node-memory.ts";

export interface WatchCost {
  readonly isWatched: boolean;
  /** CPU use in percent of one core. */
  readonly percent: number;
  /** Wake-ups per second. */
  readonly wakes: number;
}

type Side = "watched" | "other";

/** Each measurement lasts one interval, so that it contains every monitor once. */
const INTERVAL_MS = 60_000;
const STEP_TIMEOUT_MS = 600_000;

const AGENT = `#!/bin/sh
file=$HA_RSCTMP/$OCF_RESOURCE_INSTANCE.pid
runs() { { read -r pid <"$file" && kill -0 "$pid"; } 2>/dev/null; }
case $1 in
  start) sleep infinity >/dev/null 2>&1 & echo $! >"$file" ;;
  stop) ! runs || kill "$pid" ;;
  monitor) runs || exit 7 ;;
  *) exit 3 ;;
esac
`;

const values = readToolOptions({
  resources: { type: "string", default: "200" },
  rounds: { type: "string", default: "2" },
});
const resources = whole("--resources", values.resources, 1);
const rounds = whole("--rounds", values.rounds, 1);

const cluster = await startTestCluster({ nodes: 3, groups: 0, logLevel: "info" });
try {
  cluster.owners.stop();
  cluster.events.close();
  writeAgent();
  const { dc } = await cluster.status();
  const [first = "", second = ""] = [...cluster.machines.keys()].filter((name) => name !== dc);
  for (let round = 0; round < rounds; round += 1) {
    const pids = await (round % 2 === 0 ? configure(first, second) : configure(second, first));
    await sleep(IDLE_WARM_UP_MS);
    const costs = await Promise.all([measure(pids.watched, true), measure(pids.other, false)]);
    for (const cost of costs) process.stdout.write(`${JSON.stringify(cost)}\n`);
  }
} finally {
  await cluster.close();
}
process.exit(0);

function writeAgent(): void {
  const provider = join(testAgents(cluster.layout.dir), "bench");
  mkdirSync(provider, { recursive: true });
  writeFileSync(join(provider, "Daemon"), AGENT, { mode: 0o755 });
}

/** Runs the daemons on both nodes, and watches those of the first. Returns the nodes' pids. */
async function configure(watched: string, other: string): Promise<Record<Side, string>> {
  const xml = `<configuration>
    <resources>${daemonsXml(watched, true)}${daemonsXml(other, false)}</resources>
    <constraints>${locationXml(watched)}${locationXml(other)}</constraints>
  </configuration>`;
  const operation = { kind: "modify", section: "configuration", xml, allowCreate: true } as const;
  await cluster.client(watched).cibApply(operation, "benchmark");
  const pids = { watched: pidOf(watched), other: pidOf(other) };
  const isDone = (): boolean =>
    countPidfds(pids.watched) >= resources && countPidfds(pids.other) === 0;
  await cluster.until(`watches on ${watched}`, () => Promise.resolve(isDone()), STEP_TIMEOUT_MS);
  return pids;
}

function daemonsXml(node: string, isWatched: boolean): string {
  const primitive = (id: string): string =>
    `<primitive id="${id}" class="ocf" provider="bench" type="Daemon">
      <meta_attributes id="${id}-meta">
        <nvpair id="${id}-watch" name="watch" value="${isWatched}"/>
      </meta_attributes>
      <operations><op id="${id}-monitor" name="monitor" interval="${INTERVAL_MS}ms"/></operations>
    </primitive>`;
  return Array.from({ length: resources }, (_, at) => primitive(`${node}-daemon${at}`)).join("");
}

function locationXml(node: string): string {
  return `<rsc_location id="on-${node}" rsc-pattern="^${node}-" node="${node}" score="INFINITY"
    resource-discovery="exclusive"/>`;
}

async function measure(pid: string, isWatched: boolean): Promise<WatchCost> {
  const before = countProcess(pid);
  await sleep(INTERVAL_MS);
  const after = countProcess(pid);
  const percent = (after.ns - before.ns) / INTERVAL_MS / 1e4;
  return { isWatched, percent, wakes: (1_000 * (after.wakes - before.wakes)) / INTERVAL_MS };
}

function pidOf(node: string): string {
  const found = nodeProcesses(installation.program("node")).find(({ pid }) =>
    readFileSync(`/proc/${pid}/environ`, "utf8").includes(`/${node}/quorate.yaml`),
  );
  if (found === undefined) throw new Error(`${node} does not run`);
  return found.pid;
}

function countProcess(pid: string): ThreadCount {
  return [...countThreads(pid).values()].reduce((sum, { ns, wakes }) => ({
    ns: sum.ns + ns,
    wakes: sum.wakes + wakes,
  }));
}

function countPidfds(pid: string): number {
  return readdirSync(`/proc/${pid}/fd`).filter((fd) => {
    try {
      return readlinkSync(`/proc/${pid}/fd/${fd}`).includes("pidfd");
    } catch {
      return false; // closed meanwhile
    }
  }).length;
}
