/** Drives a running Pacemaker cluster through its power switch, its tools and its logs. */
import { execFile } from "node:child_process";
import { readFileSync, statSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { promisify } from "node:util";
import { until } from "../../testbed/until.ts";
import { type ClusterUnderTest, type Placement, type Steps, WAIT, lastStart } from "./trials.ts";

const CALL_MS_MAX = 20_000;
const REST_MS = 1_000;
const run = promisify(execFile);

export interface PacemakerCluster extends ClusterUnderTest {
  /** Sets Corosync's consensus timeout, and resolves when every node uses the new value. */
  setConsensus(consensusMs: number): Promise<void>;
  /** Keeps resources where they are when a node returns, as in Quorate's cluster. */
  disableFailback(): Promise<void>;
}

interface Setting {
  readonly section: string;
  readonly name: string;
  readonly value: number;
  readonly runtimeKey: string;
}

/** `dir` holds the power switch's socket and a directory for each node. */
export function pacemakerCluster(
  dir: string,
  size: { readonly nodes: number; readonly groups: number },
): PacemakerCluster {
  const nodeNames = Array.from({ length: size.nodes }, (_, at) => `node${at + 1}`);
  const groupNumbers = Array.from({ length: size.groups }, (_, group) => group);

  async function ask(request: string): Promise<string> {
    const signal = AbortSignal.timeout(CALL_MS_MAX);
    const socket = connect({ path: join(dir, "powerd.sock"), signal });
    socket.write(`${request}\n`);
    const answer = (await text(socket)).trim();
    if (!/^(OK|on|off)\b/.test(answer)) throw new Error(`power switch: ${request}: ${answer}`);
    return answer;
  }

  /** Returns the pid of a node's init process, or null if the node is off. */
  async function pidOf(node: string): Promise<string | null> {
    return /^on (\d+)$/.exec(await ask(`status ${node}`))?.[1] ?? null;
  }

  async function runOn(node: string, ...command: readonly string[]): Promise<string> {
    const pid = await pidOf(node);
    if (pid === null) throw new Error(`${node} is off`);
    const words = ["-t", pid, "-m", "-n", "-p", "-i", "-u", "--", ...command];
    const { stdout, stderr } = await run("nsenter", words, { timeout: CALL_MS_MAX });
    return stdout + stderr;
  }

  async function idlePlacement(): Promise<Placement | null> {
    const pids = await Promise.all(nodeNames.map(pidOf));
    const powered = nodeNames.filter((_, at) => pids[at] !== null);
    const status = await runOn(powered[0]!, "crm_mon", "-1", "--output-as=xml");
    const placement = readPlacement(status, { powered, groupNumbers });
    if (placement === null) return null;
    const { dc } = placement;
    return (await runOn(dc, "crmadmin", "-S", dc)).includes("S_IDLE") ? placement : null;
  }

  // Ignore errors, because Pacemaker's tools fail while a node's daemons are starting
  const settle = (): Promise<Placement> =>
    until("Pacemaker to be idle", () => idlePlacement().catch(() => null), WAIT);

  /**
   * Makes the next failover go to the node without resources, as `placement-strategy` does for
   * Quorate.
   */
  async function preferSpare({ dc, nodes }: Placement, spare: string): Promise<void> {
    if (nodes.includes(spare)) return;
    const locations = groupNumbers.map(
      (group) =>
        `<rsc_location id="spare${group}" rsc="server${group}" node="${spare}" score="50"/>`,
    );
    const xml = `<constraints>${locations.join("")}</constraints>`;
    await runOn(dc, "cibadmin", "--replace", "-o", "constraints", "-X", xml);
  }

  /** Adds a setting to corosync.conf, and resolves when every node reports it as `runtimeKey`. */
  async function configureCorosync({ section, name, value, runtimeKey }: Setting): Promise<void> {
    for (const node of nodeNames) {
      const file = join(dir, node, "etc_corosync", "corosync.conf");
      const line = `  ${name}: ${value}\n`;
      writeFileSync(file, readFileSync(file, "utf8").replace(`${section} {\n`, `$&${line}`));
    }
    await runOn((await settle()).dc, "corosync-cfgtool", "-R");
    for (const node of nodeNames) {
      const isInUse = async (): Promise<boolean> =>
        (await runOn(node, "corosync-cmapctl", "-g", runtimeKey)).trim().endsWith(`= ${value}`);
      await until(`${node} to use ${name}: ${value}`, isInUse, WAIT);
    }
  }

  return {
    setConsensus(value) {
      const runtimeKey = "runtime.config.totem.consensus";
      return configureCorosync({ section: "totem", name: "consensus", value, runtimeKey });
    },
    async disableFailback() {
      const stickiness = ["-t", "rsc_defaults", "-n", "resource-stickiness", "-v", "200"];
      await runOn((await settle()).dc, "crm_attribute", ...stickiness);
    },
    restMs: REST_MS,
    settle,
    watch(victim, groups) {
      const logs = nodeNames.map((node) => join(dir, node, "log", "pacemaker.log"));
      const offsets = logs.map((file) => statSync(file).size);
      return () => {
        const added = logs.map((file, at) => readFileSync(file).subarray(offsets[at]).toString());
        return readSteps(added.join("\n"), { victim, groups, year: new Date().getFullYear() });
      };
    },
    powerOff: async (node) => void (await ask(`off ${node}`)),
    async powerOn(node) {
      try {
        await preferSpare(await settle(), node);
      } finally {
        await ask(`on ${node}`);
      }
    },
  };
}

/**
 * Parses `crm_mon`'s XML. Returns null unless exactly the powered nodes are online and all groups
 * are running.
 */
function readPlacement(
  xml: string,
  { powered, groupNumbers }: { powered: readonly string[]; groupNumbers: readonly number[] },
): Placement | null {
  const dc = /<current_dc present="true"[^>]* name="([^"]+)"/.exec(xml)?.[1];
  const online = [...xml.matchAll(/<node name="([^"]+)"[^>]* online="true"[^>]*pending="false"/g)];
  const names = online.map(([, name]) => name!).toSorted();
  if (dc === undefined || names.join() !== powered.join() || xml.includes('unclean="true"'))
    return null;
  const nodes = groupNumbers.map((group) => {
    const started = `<resource id="server${group}_daemon"[^>]* role="Started"[^>]*>`;
    return new RegExp(`${started}\\s*<node name="([^"]+)"`).exec(xml)?.[1];
  });
  return nodes.every((node) => node !== undefined) ? { dc, nodes } : null;
}

/**
 * Reads the times of the failover steps from Pacemaker's log. Log lines begin with a local time
 * without a year, such as "Mar 07 09:41:02.123".
 */
function readSteps(
  log: string,
  { victim, groups, year }: { victim: string; groups: readonly number[]; year: number },
): Steps {
  const lines = log.split("\n").filter((line) => line.includes("pacemaker-controld"));
  const first = (pattern: string): number | null => {
    const wanted = new RegExp(`^(\\w{3} +\\d+) ([\\d:.]+) .*${pattern}`);
    const times = lines.flatMap((line) => {
      const [, day, time] = wanted.exec(line) ?? [];
      return day === undefined ? [] : [Date.parse(`${day} ${year} ${time}`)];
    });
    return times.length === 0 ? null : Math.min(...times);
  };
  const startOf = (resource: string): number | null =>
    first(`Result of start operation for ${resource} on \\S+: ok`);
  return {
    noticedMs: first(`Node ${victim} state is now lost`),
    confirmedMs: first(`Peer ${victim} was terminated`),
    lastMs: lastStart(groups, startOf),
  };
}
