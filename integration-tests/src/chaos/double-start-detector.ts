/**
 * Test resources that detect even the briefest double start: each resource holds an exclusive lock
 * on a file that all nodes share (lock-agent.sh). The resources' agents can also be made to fail.
 */
import { copyFileSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { QuorateClient } from "@quorate/client";
import type { Layout } from "../testbed/cluster-addresses-and-paths.ts";
import { testAgents } from "../testbed/test-cluster.ts";
import { AGENT_TASKS, type Fault } from "./fault.ts";

export interface LockResources {
  readonly names: readonly string[];
  /** Returns the names of the resources that are running on some node. */
  running(): readonly string[];
  /** Describes each start of a resource that was already running elsewhere. Must stay empty. */
  conflicts(): readonly string[];
  /** Makes the agents on a node fail or hang from now on. */
  inject(fault: Extract<Fault, { kind: "agents" }>): void;
  clear(fault: Extract<Fault, { kind: "agents" }>): void;
}

/** The `failure-timeout`: after this time, a resource may run again on a node where it failed. */
const FAILURE_TIMEOUT = "20s";

export async function addLockResources(
  { dir, sharedDir }: Layout,
  client: QuorateClient,
  count: number,
): Promise<LockResources> {
  const place = join(sharedDir, "locks");
  const faults = join(place, "faults");
  mkdirSync(faults, { recursive: true });
  const agents = join(testAgents(dir), "chaos");
  mkdirSync(agents, { recursive: true });
  copyFileSync(join(import.meta.dirname, "lock-agent.sh"), join(agents, "Lock"));

  const names = Array.from({ length: count }, (_, index) => `lock${index + 1}`);
  const fileOf = (name: string): string => join(place, name);
  for (const name of names) writeFileSync(fileOf(name), "");
  const inodes = new Map(names.map((name) => [String(statSync(fileOf(name)).ino), name]));

  const by = "chaos";
  const forget = `<nvpair id="rsc-defaults-forget" name="failure-timeout" value="${FAILURE_TIMEOUT}"/>`;
  const defaults = `<meta_attributes id="rsc-defaults">${forget}</meta_attributes>`;
  await client.cibApply(
    { kind: "modify", section: "rsc_defaults", xml: defaults, allowCreate: true },
    by,
  );
  for (const name of names) {
    const xml = primitiveXml(name, { file: fileOf(name), faults });
    await client.cibApply({ kind: "create", section: "resources", xml, parentId: null }, by);
  }

  const orderOf = ({ node, task }: { node: string; task: string }): string =>
    join(faults, node, task);
  return {
    names,
    running: () => lockedInodes().flatMap((inode) => inodes.get(inode) ?? []),
    conflicts: () => names.flatMap((name) => linesOf(`${fileOf(name)}.conflicts`)),
    inject(fault) {
      mkdirSync(join(faults, fault.node), { recursive: true });
      writeFileSync(orderOf(fault), `${fault.how}\n`);
    },
    clear: (fault) => rmSync(orderOf(fault), { force: true }),
  };
}

function primitiveXml(name: string, parameters: Readonly<Record<string, string>>): string {
  const values = Object.entries(parameters).map(
    ([key, value]) => `<nvpair id="${name}-${key}" name="${key}" value="${value}"/>`,
  );
  const operations = AGENT_TASKS.map(
    (task) =>
      `<op id="${name}-${task}" name="${task}" interval="${task === "monitor" ? "3s" : "0"}" timeout="5s"/>`,
  );
  return `<primitive id="${name}" class="ocf" provider="chaos" type="Lock">
    <instance_attributes id="${name}-parameters">${values.join("")}</instance_attributes>
    <operations>${operations.join("")}</operations>
  </primitive>`;
}

/** Parses /proc/locks: `1: FLOCK  ADVISORY  WRITE <pid> <major>:<minor>:<inode> 0 EOF`. */
function lockedInodes(): string[] {
  const locks = readFileSync("/proc/locks", "utf8");
  return [...locks.matchAll(/FLOCK .* \w+:\w+:(\d+) /g)].map(([, inode]) => inode!);
}

function linesOf(file: string): string[] {
  try {
    return readFileSync(file, "utf8").trim().split("\n");
  } catch {
    return []; // the file was never written
  }
}
