/**
 * A cluster of three namespace machines whose fence devices a test replaces. Its one resource,
 * `db`, runs on node2 or node3. Commands go to node1, which no test fences.
 */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { TestCluster, TestClusterOptions } from "../testbed/test-cluster.ts";
import { until } from "../testbed/until.ts";
import { JOURNALLED_AGENT, type Journal, makeJournal } from "./journal.ts";
import type { FencePrograms } from "./programs.ts";

export const NODES: readonly string[] = ["node1", "node2", "node3"];
/** The limit of every wait. It is generous, because agents start Python for every action. */
export const WAIT_MS = 300_000;
const POLL_MS = 250;
/** Long enough that a busy machine does not get a healthy node fenced. */
const DEAD_TIME_MS = 6_000;
const ADMIN_NODE = "node1";

const WITHOUT_DEVICES = [
  `primitive db ${JOURNALLED_AGENT} op monitor interval=60s`,
  `location db-not-on-${ADMIN_NODE} db -inf: ${ADMIN_NODE}`,
  "rsc_defaults resource-stickiness=100",
  "op_defaults timeout=120s",
];

export interface Roles {
  /** The node that runs `db`. */
  readonly victim: string;
  /** The node to which `db` fails over. */
  readonly standby: string;
}

export interface CommandResult {
  readonly code: number | null;
  /** Standard output, followed by standard error. */
  readonly output: string;
}

export interface FencingCluster extends TestCluster {
  readonly fencePrograms: FencePrograms;
  readonly journal: Journal;
  /** Runs `quorate` against node1. */
  quorate(...args: readonly string[]): Promise<CommandResult>;
  /**
   * Replaces the fence devices with those of the statements, which are in crmsh syntax. Without
   * statements, fencing is disabled.
   */
  configure(statements: readonly string[]): Promise<void>;
  /** Waits until all nodes are online and all resources run. */
  healthy(): Promise<Roles>;
  waitFor<T>(what: string, condition: () => Promise<T | null | false> | T | false): Promise<T>;
  /** Silences the node. Its power and its resources stay on. */
  hang(node: string): void;
  /** Reboots the machine without a fence device. */
  reboot(node: string): Promise<void>;
}

export function fencingOptions({ agents }: FencePrograms): TestClusterOptions {
  return {
    nodes: NODES.length,
    groups: 0,
    deadTimeMs: DEAD_TIME_MS,
    settledMs: WAIT_MS,
    cliTimeoutMs: WAIT_MS,
    fenceAgents: [agents],
  };
}

/** `cluster` must have been started with `fencingOptions`. */
export function withFencing(cluster: TestCluster, fencePrograms: FencePrograms): FencingCluster {
  const quorate: FencingCluster["quorate"] = async (...args) => {
    const { code, stdout, stderr } = await cluster.cli(ADMIN_NODE, ...args);
    return { code, output: stdout + stderr };
  };
  const waitFor: FencingCluster["waitFor"] = (what, condition) =>
    until(what, condition, { timeoutMs: WAIT_MS, pollMs: POLL_MS, retryOnError: true });
  return {
    ...cluster,
    fencePrograms,
    journal: makeJournal(cluster.layout.dir),
    quorate,
    waitFor,
    async configure(statements) {
      const file = join(cluster.layout.dir, "configuration.crm");
      const fencing = `property stonith-enabled=${statements.length > 0} stonith-timeout=120s`;
      writeFileSync(file, [...WITHOUT_DEVICES, fencing, ...statements, ""].join("\n"));
      const { code, output } = await quorate("configure", "load", "replace", file);
      if (code !== 0) throw new Error(`the configuration was refused: ${output}`);
    },
    healthy: () => waitFor("all nodes and resources to run", () => rolesIfHealthy(cluster)),
    hang: (node) => cluster.machine(node).signalProgram("node", "SIGSTOP"),
    async reboot(node) {
      await cluster.setPower(node, false);
      await cluster.setPower(node, true);
    },
  };
}

async function rolesIfHealthy(cluster: TestCluster): Promise<Roles | null> {
  const { nodes, resources } = await cluster.status(ADMIN_NODE);
  if (!nodes.every(({ online, pending, unclean }) => online && !pending && !unclean)) return null;
  if (!resources.every(({ role, failed }) => role === "Started" && !failed)) return null;
  const victim = resources.find(({ id }) => id === "db")?.nodes[0];
  if (victim === undefined) return null;
  return { victim, standby: victim === "node2" ? "node3" : "node2" };
}
