/** Waits for the copies that the cluster runs, and replaces one of them. */
import type { NodeName } from "@quorate/core";
import { replicationLogin } from "../config-text.ts";
import { host } from "../host.ts";
import type { CreateJob, Job } from "../job.ts";
import { requireSpare } from "../plans/plan-upkeep.ts";
import type { Task } from "../task.ts";
import { type StepInput, type StepResult, awaitNone, fail } from "./step.ts";

const STOP_MS = 600_000;
/** A standby may have a long backlog of WAL. */
const CATCH_UP_MS = 3_600_000;
/** Covers two monitors of the primary, which give a new standby its score. */
const SPARE_MS = 120_000;

/** Waits until the other copies can serve without this node's. */
export function* awaitSpare({ job, node }: StepInput<Job>): Task<StepResult> {
  yield* awaitNone(SPARE_MS, function* () {
    const own = (yield* host.readCopies()).find((one) => one.node === node);
    const unscored = own?.role === "primary" ? yield* findUnscored(job.nodes) : null;
    return unscored ?? (yield* findLaggard(job.nodes, { needsSetup: true }));
  });
  return {};
}

/** The run keeps the copy stopped meanwhile, so that a primary does not get its role back. */
export function* awaitReplacement({ job, node }: StepInput<Job>): Task<StepResult> {
  yield* awaitStopped([node]);
  yield* awaitNone(STOP_MS, () => findLaggard(job.nodes.filter((one) => one !== node)));
  yield* clearFailedStart(node);
  return {};
}

/** A failed start would keep the copy from returning. */
export function* clearFailedStart(node: NodeName): Task {
  const own = (yield* host.readCopies()).find((one) => one.node === node);
  if (own !== undefined && own.startFailure !== null) yield* host.cleanUp(node);
}

export function* awaitStopped(nodes: readonly NodeName[]): Task {
  yield* awaitNone(STOP_MS, function* () {
    const copies = yield* host.readCopies();
    const active = copies.find(({ node, role }) => role !== "stopped" && nodes.includes(node));
    return active === undefined ? null : `the server on ${active.node} to stop`;
  });
}

export function* awaitCurrent({ node }: StepInput<Job>): Task<StepResult> {
  yield* awaitNone(CATCH_UP_MS, () => findLaggard([node]));
  const own = (yield* host.readCopies()).find((one) => one.node === node);
  return { text: own?.role === "primary" ? "runs as the primary" : "runs as a current standby" };
}

export function* awaitCommit({ job, node }: StepInput<CreateJob>): Task<StepResult> {
  yield* awaitNone(CATCH_UP_MS, () => findLaggard(job.nodes));
  yield* host.commitAt(replicationLogin(job.server, job.address, node));
  yield* awaitNone(SPARE_MS, function* () {
    return (
      (yield* findUnscored(job.nodes)) ?? (yield* findLaggard(job.nodes, { needsSetup: true }))
    );
  });
  return {};
}

/** A move is refused until the primary's monitor has seen the standby. */
export function* awaitScore({ node }: StepInput<Job>): Task<StepResult> {
  yield* awaitNone(SPARE_MS, () => findUnscored([node]));
  return {};
}

/** Repeats the plan's checks, because a run may resume after a failover. */
export function* requireDispensable({ job, node }: StepInput<Job>): Task<StepResult> {
  const copies = yield* host.readCopies();
  const primary = copies.find(({ role }) => role === "primary")?.node;
  if (primary === undefined) fail(`${job.name} has no primary to copy`);
  if (primary === node) fail(`${node} has become the primary, so its data stays. Abort this run`);
  const faults = (yield* host.findFaults()).filter(({ isSetup }) => !isSetup);
  const current = copies
    .filter((one) => one.role === "standby" && !faults.some((fault) => fault.node === one.node))
    .map((one) => one.node);
  const { acks = 0 } = (yield* host.readDefinition()).record;
  const [reason] = requireSpare(node, current, Number(acks));
  return reason === undefined ? {} : fail(reason);
}

export function* recopy(input: StepInput<Job>): Task<StepResult> {
  yield* awaitStopped([input.node]);
  const text = yield* host.recopy();
  yield* clearFailedStart(input.node);
  return { text };
}

function* findUnscored(nodes: readonly NodeName[]): Task<string | null> {
  const copies = yield* host.readCopies();
  const unscored = copies.find((one) => nodes.includes(one.node) && !one.isPromotable);
  return unscored === undefined ? null : `a promotion score for ${unscored.node}`;
}

/** Returns null if there is a primary, and the copies of these nodes are current. */
function* findLaggard(
  nodes: readonly NodeName[],
  { needsSetup = false } = {},
): Task<string | null> {
  const copies = yield* host.readCopies();
  for (const node of nodes) {
    const { role = "stopped", startFailure = null } = copies.find((one) => one.node === node) ?? {};
    if (role === "stopped" && startFailure !== null)
      fail(`the server on ${node} does not start: ${startFailure}`);
    if (role === "stopped" || role === "changing") return `the server on ${node}`;
  }
  if (!copies.some(({ role }) => role === "primary")) return "a primary";
  const faults = yield* host.findFaults();
  const fault = faults.find(
    ({ node, isSetup }) => (node === null || nodes.includes(node)) && (needsSetup || !isSetup),
  );
  return fault === undefined ? null : `replication. ${fault.text}`;
}
