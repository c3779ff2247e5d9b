/**
 * Adds a node to a database, or takes one out. A standby must never acknowledge a commit while the
 * agent's record does not name it. So its name is recorded before it may run, and is removed only
 * after it has stopped.
 */
import type { NodeName } from "@quorate/core";
import { STANDBY_NAMES, settingIn, standbyNames, withSettings } from "../config-text.ts";
import { host } from "../host.ts";
import type { AddNodeJob, RemoveNodeJob } from "../job.ts";
import { SHARED, configFile } from "../layout.ts";
import { recordedNodes, recordedSystem } from "../record.ts";
import { replacePlacement } from "../resources.ts";
import type { Task } from "../task.ts";
import { discardUnfinished, hasOwnData, setAside } from "./data-directory.ts";
import { copyData } from "./first-copy.ts";
import { prepareNode } from "./prepare-node.ts";
import { awaitStopped, clearFailedStart } from "./running-copies.ts";
import { type StepInput, type StepResult, awaitNone } from "./step.ts";

type NodeJob = AddNodeJob | RemoveNodeJob;

/** Covers several monitors of the primary. */
const RECORD_MS = 120_000;

export function* copyToNewNode(input: StepInput<AddNodeJob>): Task<StepResult> {
  const { server } = input.job;
  yield* awaitStopped([input.node]);
  const { text: displaced } = yield* prepareNode(input);
  yield* host.fetchShared(server.configDirectory);
  const { system } = (yield* host.readDefinition()).record;
  const old = (yield* hasOwnData(input)) ? null : yield* host.readControl(server.dataDirectory);
  const isOutdated = old !== null && recordedSystem(old.system) === system;
  const kept = isOutdated ? `kept its earlier copy in ${yield* setAside(input, "lost")}` : "";
  const copied = yield* copyData(input, system);
  return { text: [displaced, kept, copied].filter((one) => one !== "").join("; ") };
}

export function* listNodes({ job }: StepInput<AddNodeJob>): Task<StepResult> {
  yield* setStandbyNames(job, job.nodes);
  return {};
}

export function* admitNode({ job }: StepInput<AddNodeJob>): Task<StepResult> {
  yield* awaitNone(RECORD_MS, function* () {
    const { record } = yield* host.readDefinition();
    const isNamed = record["acks"] === "0" || recordedNodes(record).includes(job.node);
    return isNamed ? null : "the primary to record the new standby";
  });
  yield* host.change(replacePlacement(job), "store");
  yield* clearFailedStart(job.node);
  return {};
}

export function* excludeNode({ job }: StepInput<NodeJob>): Task<StepResult> {
  const nodes = job.nodes.filter((node) => node !== job.node);
  yield* host.change(replacePlacement({ ...job, nodes }), "store");
  yield* awaitStopped([job.node]);
  yield* setStandbyNames(job, nodes);
  return { text: `took ${job.node} out of the database, and left its files` };
}

/** A failover waits for every standby that the record names. */
export function* awaitUnrecorded({ job }: StepInput<RemoveNodeJob>): Task<StepResult> {
  yield* awaitNone(RECORD_MS, function* () {
    const isNamed = recordedNodes((yield* host.readDefinition()).record).includes(job.node);
    return isNamed ? `the primary to record that ${job.node} has left` : null;
  });
  return {};
}

/** An abort must not leave the name of a node that can no longer run. */
export function* completeExclusion(input: StepInput<RemoveNodeJob>): Task<StepResult> {
  const { node } = input.job;
  const { database } = yield* host.readDefinition();
  if (database?.managed?.nodes.includes(node) === false) return yield* excludeNode(input);
  return { text: `left ${node} in the database` };
}

export function* discardDownload(input: StepInput<AddNodeJob>): Task<StepResult> {
  yield* discardUnfinished(input);
  return {};
}

export function* reloadServer(): Task<StepResult> {
  if (yield* host.isRunning()) yield* host.reload();
  return {};
}

function* setStandbyNames({ server }: NodeJob, nodes: readonly NodeName[]): Task {
  const path = configFile(server, SHARED.replication);
  const text = yield* host.readShared(path);
  const isSynchronous = (settingIn(text, STANDBY_NAMES) ?? "") !== "";
  if (isSynchronous)
    yield* host.share(
      [{ path, text: withSettings(text, { [STANDBY_NAMES]: standbyNames(nodes) }) }],
      nodes,
    );
}
