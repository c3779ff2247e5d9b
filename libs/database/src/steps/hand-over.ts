/** Passes a new or adopted database to the cluster, or takes everything back before that. */
import { isQuorateError } from "@quorate/core";
import { STANDBY_NAMES, acksFor, splitRules, standbyNames } from "../config-text.ts";
import { host } from "../host.ts";
import type { Adoption, CreateJob } from "../job.ts";
import { LOCAL, SHARED, clusterOf, configFile } from "../layout.ts";
import { recordOf } from "../record.ts";
import { addDatabase, setRecord } from "../resources.ts";
import type { Task } from "../task.ts";
import { discardUnfinished, hasOwnData, readStopped, setAside } from "./data-directory.ts";
import { requireOwnSettings, setStartMode } from "./prepare-node.ts";
import { replicationFile, resumeService } from "./prepare-source.ts";
import { type Step, type StepInput, type StepResult, fail } from "./step.ts";

/** After these errors, a change may still be stored. */
const UNDECIDED = ["QUORATE_TIMEOUT", "QUORATE_DISCONNECTED", "QUORATE_NO_QUORUM"];

const HANDED_OVER = { handedOver: "yes" };

/**
 * Once the resources exist, the servers are the cluster's, and a repeated step leaves them. That
 * holds even after the resources were deleted: another node may have had the primary.
 */
export function beforeHandOver(step: Step<CreateJob>, text: string = ""): Step<CreateJob> {
  return function* (input) {
    const { database } = yield* host.readDefinition();
    if (database === null && input.facts["handedOver"] === undefined) return yield* step(input);
    if (database !== null && database.server.dataDirectory !== input.job.server.dataDirectory)
      fail(`another database has been named ${database.name} meanwhile`);
    return { text, facts: HANDED_OVER };
  };
}

/** Does the slow parts of the hand-over while the source still serves. */
export function* readyHandOver(input: StepInput<CreateJob>): Task<StepResult> {
  yield* requireOwnSettings(input);
  yield* host.change(addDatabase(input.job), "check");
  yield* host.checkpoint();
  return {};
}

/** An adopted server returns to service after a failure, unless the resources may exist. */
export function* handOver(input: StepInput<CreateJob>): Task<StepResult> {
  const { job } = input;
  let isOffered = false;
  try {
    yield* stopAndRecord(input);
    isOffered = true;
    yield* host.change(addDatabase(job), "store");
  } catch (error) {
    if (job.origin.kind === "adopted" && (!isOffered || (yield* isRejection(error))))
      yield* serveAlone(job, job.origin);
    throw error;
  }
  return { text: `added the resource ${job.clone}`, facts: HANDED_OVER };
}

/**
 * The record comes before the resources. The copies lack the source's last commits, and without a
 * record two of them could prove each other complete.
 */
function* stopAndRecord({ job, node, facts }: StepInput<CreateJob>): Task {
  const { server, origin, nodes, isSynchronous } = job;
  if (origin.kind === "adopted") yield* host.controlCluster(clusterOf(server), "stop");
  else yield* host.stop();
  yield* setStartMode(clusterOf(server), "disabled");
  // A server that Debian started with this file would wait for standbys that do not run
  yield* host.share([replicationFile(job, "replicating")], nodes);
  if ((yield* host.configured(STANDBY_NAMES)) !== (isSynchronous ? standbyNames(nodes) : ""))
    fail(`another file overrides ${STANDBY_NAMES} of ${SHARED.replication}. Remove that line`);
  const stopped = yield* readStopped(server);
  if (stopped.system !== facts["system"]) fail(`${server.dataDirectory} has been replaced`);
  const rule = isSynchronous
    ? { standbys: nodes, acks: acksFor(nodes) }
    : { standbys: [], acks: 0 };
  const record = recordOf({ node, ...stopped, ...rule }, (yield* host.readDefinition()).record);
  yield* host.change(setRecord(job, { source: node, record }), "store");
}

function* isRejection(error: unknown): Task<boolean> {
  if (isQuorateError(error) && UNDECIDED.includes(error.code)) return false;
  return (yield* host.readDefinition()).database === null;
}

/** The cluster may be the cause of the failure, so the server does not wait for it. */
function* serveAlone(job: CreateJob, adoption: Adoption): Task {
  const file = replicationFile(job, "copying");
  yield* host.write(file.path, file.text);
  yield* resumeService(job, adoption);
  try {
    yield* host.share([file], job.nodes);
  } catch {
    // A resume shares the file again, and an abort removes it
  }
}

export function* undoNode(input: StepInput<CreateJob>): Task<StepResult> {
  const { job, node } = input;
  if (node === job.source) yield* host.forgetShared(job.server.configDirectory);
  if (node === job.source && job.origin.kind === "adopted") return yield* release(job, job.origin);
  yield* discardUnfinished(input);
  let text = "";
  if (yield* hasOwnData(input)) {
    yield* host.stop();
    text = `kept the data in ${yield* setAside(input, "lost")}`;
  }
  const displaced = job.displaced[node];
  if (displaced !== undefined && displaced.dataDirectory !== job.server.dataDirectory) {
    yield* setStartMode(displaced.name, displaced.startMode);
    if (displaced.isRunning) yield* host.controlCluster(displaced.name, "start");
  }
  return { text };
}

/** Restores the files of the adopted server, and its start at boot. */
function* release(job: CreateJob, adoption: Adoption): Task<StepResult> {
  const { server } = job;
  for (const name of [SHARED.replication, LOCAL.node, LOCAL.password, LOCAL.disk])
    yield* host.removeFile(configFile(server, name));
  const access = configFile(server, SHARED.access);
  const { fixed, own } = splitRules((yield* host.read(access)) ?? "");
  if (fixed !== "") yield* host.write(access, own);
  yield* resumeService(job, adoption);
  yield* host.dropReplication();
  const how = adoption.needsRestart ? "and may listen on the network until a restart" : "as before";
  return { text: `${clusterOf(server)} runs outside the cluster, ${how}` };
}
