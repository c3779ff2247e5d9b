/**
 * `npm run bench -- on-call`: times `quorate readiness` for 16 nodes and 1,000 resources, and
 * `quorate cib history` over 1,000 versions. The peer for the first is one `crm_simulate` per node;
 * `--no-peer` skips it.
 */
import { execFile, spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { promisify } from "node:util";
import { type Cib, parseCib } from "@quorate/cib";
import { preflightNeeds } from "@quorate/health";
import { withoutNegativeProbes } from "@quorate/scheduler";
import type { NodeCheckAnswer } from "../../../services/policy-engine/src/analysis/analysis-jobs.ts";
import { createAnalyst } from "../../../services/policy-engine/src/analysis/analyst.ts";
import { startSingleNodeCluster } from "@quorate/fixtures/single-node-cluster";
import { bundlePrograms, installation } from "@quorate/fixtures/installation";
import { LARGE_CIB_NOW_MS, largeCib } from "./large-cib.ts";
import { printReport, say } from "./output.ts";
import { spreadText, table } from "./table.ts";

const execFileAsync = promisify(execFile);
const RUNS = 5;
const NODES = 16;
const VERSIONS = 1_000;
const NAMES = Array.from({ length: NODES }, (_, at) => `node${String(at + 1).padStart(3, "0")}`);
const HOSTS = `<instance_attributes id="fence-i"><nvpair id="fence-hosts" name="pcmk_host_list" value="${NAMES.join(" ")}"/></instance_attributes>`;
const XML = largeCib({ nodes: NODES, resources: 1_000, scenario: "steady" }).replace(
  /(<primitive id="fence"[^>]*)\/>/,
  `$1>${HOSTS}</primitive>`,
);

const rows = [[`median of ${RUNS} runs (range)`, "seconds"]];

async function report(what: string, run: () => unknown, runs = RUNS): Promise<void> {
  const seconds: number[] = [];
  while (seconds.length < runs) {
    const startMs = performance.now();
    await run();
    seconds.push((performance.now() - startMs) / 1_000);
  }
  say(what);
  rows.push([what, spreadText(seconds, 2)]);
}

function run(command: string, args: readonly string[]): string {
  const { status, stdout, stderr } = spawnSync(command, args, {
    encoding: "utf8",
    maxBuffer: 2 ** 28,
  });
  if (status !== 0) throw new Error(`${command} failed: ${stderr}`);
  return stdout;
}

/** The answer of a node whose agents have accepted every resource. */
function checkOf(cib: Cib, name: string): NodeCheckAnswer {
  const passed = { outcome: "passed", detail: "", remedy: null, isFatal: false };
  const starts = preflightNeeds(cib, []).agents.map(({ resource }) => {
    return { resource, ...passed, atMs: LARGE_CIB_NOW_MS };
  });
  const machine = { node: name, version: "", featureLevel: 0, hostname: name, upMs: 0 };
  const facts = JSON.stringify({ ...machine, space: { path: "" }, starts });
  return { name, address: null, isWitness: false, facts, aheadMs: 0 };
}

/** Evaluates the nodes' answers in the policy-engine's own thread. No node is queried. */
async function benchReadiness(): Promise<void> {
  const parsed = parseCib(XML);
  if (!parsed.ok) throw new Error("the benchmark's CIB is invalid");
  const input = {
    settings: { deadTimeMs: 600, beatIntervalMs: 100, electionMs: 2_000 },
    votes: { voters: NAMES, present: NAMES, mayContinueAlone: false, twoNodeGaps: [] },
    checks: NAMES.map((name) => checkOf(parsed.value.cib, name)),
  };
  const evaluate = async (analyst: ReturnType<typeof createAnalyst>): Promise<void> => {
    const cib = withoutNegativeProbes(parsed.value.cib);
    const { verdict, nodes } = await analyst.run("readiness", cib, input);
    if (verdict !== "yes" || nodes.some(({ moves }) => moves[0]?.evidence.level !== "checked"))
      throw new Error(`unexpected readiness: ${JSON.stringify(nodes[0])}`);
  };
  const thread = new URL(
    "analysis-thread.js",
    pathToFileURL(installation.program("policy-engine")),
  );
  const clock = { wallMs: () => LARGE_CIB_NOW_MS };
  await report("readiness, 16 x 1,000, in a new thread", async () => {
    const analyst = createAnalyst(clock, thread);
    await evaluate(analyst).finally(() => analyst.close());
  });
  const running = createAnalyst(clock, thread);
  await evaluate(running);
  await report("readiness, 16 x 1,000, in a running thread", () => evaluate(running));
  await running.close();
}

async function benchPeer(): Promise<void> {
  if (spawnSync("crm_simulate", ["--version"]).status !== 0)
    return void process.stdout.write("crm_simulate is not installed, so there is no peer\n");
  const folder = mkdtempSync(join(tmpdir(), "quorate-bench-"));
  const file = join(folder, "cib.xml");
  writeFileSync(file, XML);
  const each = (): unknown =>
    NAMES.map((node) => run("crm_simulate", ["-x", file, "-R", "-Q", "-f", node]));
  await report("crm_simulate --node-fail, once for each node", each, 1).finally(() =>
    rmSync(folder, { recursive: true }),
  );
}

async function benchHistory(): Promise<void> {
  const cib = largeCib({ nodes: 1, resources: 1_000, scenario: "fresh" })
    .replaceAll("node001", "n1")
    .replace("fence_dummy", "apc-pdu-snmp");
  const node = await startSingleNodeCluster({ cluster: "bench", cib });
  try {
    for (let at = 0; at < VERSIONS; at += 1) {
      const xml = `<op id="r${at % 250}-0-m" timeout="${21 + at}s"/>`;
      await node.client.cibApply(
        { kind: "modify", section: "resources", xml, allowCreate: false },
        "bench",
      );
    }
    const list = async (): Promise<void> => {
      const { revisions } = await node.client.cibHistory();
      if (revisions.length !== VERSIONS)
        throw new Error(`${revisions.length} versions were listed`);
    };
    await report("ListVersions, 1,000 versions of 1,000 resources", list);
    const command = join(dirname(installation.program("quorate")), "..", "bin", "quorate");
    const env = { ...process.env, QUORATE_SOCKET: join(node.folder, "policy-engine.sock") };
    await report("quorate cib history -n 0, with the start of Node.js", () =>
      execFileAsync(command, ["cib", "history", "-n", "0"], { env }),
    );
    await report("quorate cib history -n 1, for comparison", () =>
      execFileAsync(command, ["cib", "history", "-n", "1"], { env }),
    );
  } finally {
    await node.stop();
  }
}

bundlePrograms();
await benchReadiness();
if (!process.argv.includes("--no-peer")) await benchPeer();
await benchHistory();
printReport(table(rows));
