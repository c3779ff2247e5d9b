/**
 * Checks invariants 5 and 7 after the faults end: the cluster converges, every resource runs
 * exactly once, and no acknowledged change is lost.
 */
import { child, serializeXml } from "@quorate/cib";
import { watchdogView } from "@quorate/policy-engine";
import { replicaDigest } from "@quorate/replica";
import type { Administrator } from "../faults/administrator.ts";
import { valuesOf } from "../faults/clients.ts";
import type { World } from "../world.ts";
import { keepsFailures } from "../world/cluster-options.ts";
import type { CibHistory } from "./cib-history.ts";
import { convergenceMs, extraRecoveryMs } from "./deadlines.ts";
import { isolatedNodes, membersWithClosedPort } from "./isolated-nodes.ts";
import { outOfReach } from "./unfenceable-nodes.ts";
import { unfinishedTasks } from "./background-tasks.ts";

/**
 * The maximum time for the simulated administrator to finish the last task, which may have to wait
 * for the cluster.
 */
const TASK_MS = 120_000;
const POLL_MS = 500;
/** The number of consecutive polls that must find the cluster converged. */
const STABLE_POLLS = 4;
/**
 * The maximum number of scheduler transitions after the faults end. Some transitions are expected,
 * because resource failures expire.
 */
const TRANSITIONS_MAX = 100;

export interface Healed {
  readonly world: World;
  readonly history: CibHistory;
  readonly administrator: Pick<Administrator, "task" | "takeLateLeavers"> | null;
}

export interface Convergence {
  /** The violation, or null if the cluster converged. */
  readonly violation: string | null;
  /** The time that convergence took. */
  readonly afterMs: number;
}

/** Runs until the cluster converges. Powers on nodes that are off, as an operator would. */
export function converge(healed: Healed): Convergence {
  const { world, administrator } = healed;
  const healedAtMs = world.queue.nowMs;
  while (administrator !== null && administrator.task !== "") {
    if (world.queue.nowMs > healedAtMs + TASK_MS + extraRecoveryMs(world))
      return failed(`the administrator still ${administrator.task}`, TASK_MS);
    poll(world);
  }
  return awaitConvergence(healed);
}

function awaitConvergence(healed: Healed): Convergence {
  const { world, administrator } = healed;
  const beganAtMs = world.queue.nowMs;
  const before = transitions(world);
  let looks = 0;
  let last = before;
  let missing = "";
  const limitMs = convergenceMs(world);
  while (world.queue.nowMs < beganAtMs + limitMs) {
    for (const node of administrator?.takeLateLeavers() ?? []) {
      world.note(`${node.name} is restarted: it obeyed an old request to leave`);
      node.powerOff();
    }
    poll(world);
    missing = whyNotConverged(healed);
    const now = transitions(world);
    if (now - before > TRANSITIONS_MAX + (world.workload?.allowance.transitions ?? 0))
      return failed(`${now - before} transitions after the faults`, world.queue.nowMs - beganAtMs);
    looks = missing === "" && now === last ? looks + 1 : 0;
    last = now;
    const afterMs = world.queue.nowMs - beganAtMs - (STABLE_POLLS - 1) * POLL_MS;
    if (looks >= STABLE_POLLS) return { violation: historyViolation(healed), afterMs };
  }
  return failed(`within ${limitMs / 1000} s after the faults: ${missing}`, limitMs);
}

/** Invariant 5: the answers that clients got about the CIB were correct. */
function historyViolation({ world, history }: Healed): string | null {
  const { requests } = world.nodes.get(world.names[0]!)!.engine!.replica;
  const outcomes = new Map([...requests].map(([id, error]) => [id, error?.code ?? null]));
  const broken = history.verdict(outcomes);
  return broken === "" ? null : `invariant 5: ${broken}`;
}

function failed(why: string, afterMs: number): Convergence {
  return { violation: `invariant 7: no convergence: ${why}`, afterMs };
}

function poll(world: World): void {
  attend(world);
  clearFailures(world);
  world.run(world.queue.nowMs + POLL_MS);
}

/** Does what the cluster asks of an operator about machines and undeliverable events. */
export function attend(world: World): void {
  for (const node of world.survivors.toRestart) {
    world.note(`${node.name} is restarted: it survived its fencing`);
    node.powerOff();
  }
  for (const node of isolatedNodes(world)) {
    world.note(`${node.name} is restarted: it was isolated`);
    node.powerOff();
  }
  for (const { name } of membersWithClosedPort(world)) {
    world.note(`the port of ${name} is opened: it has rejoined without its storage`);
    world.power.storage!.set("pdu", name, true);
  }
  for (const node of outOfReach(world)) {
    world.note(`${node.name} is restarted: no remaining member can fence it`);
    node.powerOff();
  }
  for (const name of world.names) {
    const node = world.nodes.get(name)!;
    // Reset the clock skew. Clocks were corrected when the faults ended, but the clock of a machine
    // that was still paused at that time has fallen behind again
    node.clockSkewMs = 0;
    if (!node.powered) node.powerOn();
    else if (!node.up) node.start();
  }
  retryLetters(world);
  clearDisproofs(world);
}

/** Acts like `quorate drill clear`, for the machines whose outlets were really wrong. */
function clearDisproofs(world: World): void {
  for (const node of world.nodes.values()) {
    if (node.engine?.raftStatus.role !== "leader") continue;
    const nodes = [...node.engine.replica.plugs].flatMap(([name, readings]) =>
      world.power.wasSpoiled(name) && readings.some(({ isDisproved }) => isDisproved) ? name : [],
    );
    if (nodes.length === 0) continue;
    world.note(`an operator clears the plugs of ${nodes.join(", ")}`);
    const requestId = `clear-${world.nextNumber()}`;
    const about = { atMs: node.time().wallMs, requestId, by: "an operator" };
    node.request(
      requestId,
      { kind: "drill", change: { kind: "clear", nodes }, ...about },
      () => {},
    );
  }
}

/** Acts like `quorate resource cleanup` for the failures that never expire. */
function clearFailures(world: World): void {
  const node = world.nodes.get(world.names[0]!)!;
  const root = node.reachableEngine?.running.replica.cib.root;
  if (!keepsFailures(world.options) || root === undefined) return;
  const status = serializeXml(child(root, "status")!);
  const failed = [
    ...status.matchAll(/"(?:fail-count-(g\d+-\w+)#|(g\d+-[a-z]+)_last_failure_0")/g),
  ].map(([, counted, listed]) => (counted ?? listed)!);
  for (const resource of new Set(failed)) {
    world.note(`an operator clears the failures of ${resource}`);
    const requestId = `cleanup-${world.nextNumber()}`;
    const about = { atMs: node.time().wallMs, requestId, by: "an operator" };
    node.request(requestId, { kind: "cleanup", resource, node: null, ...about }, () => {});
  }
}

/** Redelivers all dead letters (undeliverable events), like `quorate notify retry --all`. */
function retryLetters(world: World): void {
  const node = world.nodes.get(world.names[0]!)!;
  const letters = node.engine?.replica.deadLetters ?? [];
  if (letters.length === 0) return;
  const requestId = `retry-${world.nextNumber()}`;
  const { wallMs: atMs } = node.time();
  const ids = letters.map(({ id }) => id);
  const command = { kind: "letters", atMs, requestId, ids, forget: false, by: "somebody" } as const;
  node.request(requestId, command, () => {});
}

function transitions(world: World): number {
  const known = [...world.nodes.values()].map(({ engine }) => engine?.replica.transition ?? 0);
  return Math.max(0, ...known);
}

function shortLease({ watchdogs, names, nodes, pauseToleranceMs }: World): string | null {
  if (!watchdogs) return null;
  const isShort = (name: string): boolean => {
    const { engine, bootId } = nodes.get(name)!;
    const view = engine === null ? null : watchdogView(engine.replica, { node: name, bootId });
    return (view?.announcedMs ?? Number.POSITIVE_INFINITY) <= pauseToleranceMs;
  };
  return names.find(isShort) ?? null;
}

/**
 * Reports a monitored fence device whose resource is not running. A failed device must recover
 * without a cleanup by an operator.
 */
function stoppedDevice({ monitoredDevices, power, names, nodes }: World): string | null {
  if (!monitoredDevices) return null;
  const running = names.flatMap((name) => [...nodes.get(name)!.active]);
  const stopped = power.plan.devices.find(
    ({ id, unreachedFrom }) =>
      names.some((name) => !unreachedFrom.has(name)) &&
      !running.some((resource) => resource.split(":")[0] === id),
  );
  return stopped?.id ?? null;
}

/** Returns the first reason why the cluster has not converged, or "" if it has. */
function whyNotConverged({ world, history }: Healed): string {
  for (let group = 0; group < world.groups; group++) {
    for (const part of ["ip", "fs"]) {
      const on = [...world.nodes.values()].filter(({ active }) => active.has(`g${group}-${part}`));
      if (on.length !== 1) return `g${group}-${part} runs on ${on.length} nodes`;
      if (world.power.isBlocked(on[0]!.name)) return `g${group}-${part} runs without its storage`;
    }
  }
  const unsettled = world.workload?.whyUnsettled() ?? "";
  if (unsettled !== "") return unsettled;
  const short = shortLease(world);
  if (short !== null) return `the watchdog of ${short} would reset it within pause-tolerance`;
  const stopped = stoppedDevice(world);
  if (stopped !== null) return `fence device ${stopped} runs nowhere`;
  const faulty = world.names.find((name) => world.nodes.get(name)!.hasDaemonFault);
  if (faulty !== undefined) return `a daemon of ${faulty} is down or hangs`;
  const engines = world.names.map((name) => world.nodes.get(name)!.engine);
  const [first = null] = engines;
  if (first === null) return `the policy-engine of ${world.names[0]} is down`;
  const applied = new Set(engines.map((engine) => engine?.replica.applied ?? -1));
  if (applied.size !== 1) return `replicas lag: ${[...applied].join(" ")}`;
  const digests = new Set(
    engines.map((engine) => (engine === null ? "down" : replicaDigest(engine.replica))),
  );
  if (digests.size !== 1) return `replicas differ: ${[...digests].join(" | ")}`;
  const { replica } = first;
  const members = replica.view.members.map(({ node }) => node);
  if (members.toSorted().join(" ") !== world.names.toSorted().join(" "))
    return `the view holds ${members.join(" ")}`;
  const unready = engines.find((engine) => (engine?.twoNodes?.phase ?? "ready") !== "ready");
  if (unready !== undefined) return `two nodes: ${unready?.twoNodes?.message}`;
  const unfinished = unfinishedTasks(world, replica);
  if (unfinished !== "") return unfinished;
  history.looked("at rest", { applied: replica.applied, values: valuesOf(replica.cib) });
  return world.recipients.missing;
}
