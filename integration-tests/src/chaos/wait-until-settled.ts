/**
 * Waits for the cluster to settle after the faults, with all resources running and no write lost.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { reasonOf } from "@quorate/core";
import type { ResourceStatus } from "@quorate/wire";
import { ownersOf } from "../testbed/double-active-resource-detector.ts";
import type { TestCluster } from "../testbed/test-cluster.ts";
import type { LockResources } from "./double-start-detector.ts";
import type { Violation } from "./result.ts";
import type { Writers } from "./cib-writers.ts";

/** All resources must run again within this time after the last fault. */
const REST_MS_MAX = 120_000;
const POLL_MS = 500;
/** The number of consecutive successful checks after which the cluster counts as settled. */
const STABLE_POLLS = 4;

/**
 * Waits until the cluster has settled. Returns an empty list on success, or the violations that
 * remain at the timeout. If `writers` is null, the CIB contents are not checked. The callback is
 * called whenever the reason for waiting changes.
 */
export async function waitUntilSettled(
  cluster: TestCluster,
  locks: LockResources,
  writers: Writers | null,
  onWaiting: (text: string) => void,
): Promise<readonly Violation[]> {
  const check = async (): Promise<readonly Violation[]> => {
    try {
      const text = await firstProblem(cluster, locks);
      if (text !== "") return [{ kind: "no rest after the faults", text }];
      return writers === null ? [] : await wrongInCibs(cluster, writers);
    } catch (error) {
      return [{ kind: "no rest after the faults", text: reasonOf(error) }];
    }
  };
  const untilMs = performance.now() + REST_MS_MAX;
  let reported = "";
  for (let stablePolls = 0; stablePolls < STABLE_POLLS;) {
    const wrong = await check();
    stablePolls = wrong.length === 0 ? stablePolls + 1 : 0;
    const text = wrong[0]?.text ?? "";
    if (text !== "" && text !== reported) onWaiting(text);
    reported = text;
    if (wrong.length > 0 && performance.now() > untilMs) return wrong;
    await sleep(POLL_MS);
  }
  return [];
}

/** Returns the first problem that the nodes or their kernels show, or "" if there is none. */
async function firstProblem(cluster: TestCluster, locks: LockResources): Promise<string> {
  const names = [...cluster.machines.keys()];
  const off = names.filter((name) => !cluster.machine(name).isOn());
  if (off.length > 0) return `${off.join(" ")} without power`;
  for (const name of names) {
    const { nodes, haveQuorum, dc, resources } = await cluster.status(name);
    if (!haveQuorum || dc === null) return `${name} has no DC`;
    const absent = nodes.filter(({ online, pending, unclean }) => !online || pending || unclean);
    if (absent.length > 0) return `${name} says: ${absent.map(sayState).join(", ")}`;
    const stopped = resources.flatMap(primitives).filter((resource) => !runsOnce(resource));
    if (stopped.length > 0)
      return `${name} says: ${stopped.map(({ id }) => id).join(" ")} not running`;
  }
  const running = locks.running();
  const unlocked = locks.names.filter((name) => !running.includes(name));
  if (unlocked.length > 0) return `${unlocked.join(" ")} held by nobody`;
  for (const group of cluster.layout.virtualAddresses.keys()) {
    const { address, disk, server } = ownersOf(cluster, group);
    const owners = new Set([...address, ...disk, ...server]);
    if (owners.size !== 1) return `server${group} held by ${[...owners].join(" ") || "nobody"}`;
  }
  return "";
}

/**
 * Checks every node's configuration for acknowledged writes that were lost, rejected writes that
 * were applied, and differences between nodes.
 */
async function wrongInCibs(cluster: TestCluster, writers: Writers): Promise<Violation[]> {
  const names = [...cluster.machines.keys()];
  const answers = await Promise.all(
    names.map((name) => cluster.client(name).cibQuery("configuration")),
  );
  // Ignore the root's attributes: `num_updates` may briefly differ between nodes
  const texts = answers.map(({ xml }) => xml.replace(/^<cib [^>]*>/, "<cib>"));
  const wrong = texts.flatMap((text, index): Violation[] => {
    const { missing, unwanted } = writers.compare(text);
    const node = names[index];
    return [
      ...missing.map((id) => ({ kind: "write lost" as const, text: `${node} lacks ${id}` })),
      ...unwanted.map((id) => ({ kind: "refused write done" as const, text: `${node} has ${id}` })),
    ];
  });
  const other = names.find((_, index) => texts[index] !== texts[0]);
  if (other === undefined) return wrong;
  return [...wrong, { kind: "CIBs differ", text: `${names[0]} differs from ${other}` }];
}

function sayState({ name, state }: { readonly name: string; readonly state: string }): string {
  return `${name} ${state}`;
}

function primitives(resource: ResourceStatus): readonly ResourceStatus[] {
  return resource.kind === "primitive" ? [resource] : resource.children.flatMap(primitives);
}

function runsOnce({ role, failed, nodes }: ResourceStatus): boolean {
  return role === "Started" && !failed && nodes.length === 1;
}
