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
import { setStartMode } from "./prepare-node.ts";
import { replicationFile, resumeService } from "./prepare-source.ts";
import { type Step, type StepInput, type StepResult, fail } from "./step.ts";

/** After these errors, a change may still be stored. */
const UNDECIDED = ["QUORATE_TIMEOUT", "QUORATE_DISCONNECTED", "QUORATE_NO_QUORUM"];

/** Once the resources exist, the servers are the cluster's, and a repeated step leaves them. */
export function beforeHandOver(step: Step<CreateJob>, text: string = ""): Step<CreateJob> {
  return function* (input) {
    const { database } = yield* host.readDefinition();
    if (database === null) return yield* step(input);
    if (database.server.dataDirectory !== input.job.server.dataDirectory)
      fail(`another database has been named ${database.name} meanwhile`);
    return { text };
  };
}

/** Does the slow parts of the hand-over while the source still serves. */
export function* readyHandOver({ job }: StepInput<CreateJob>): Task<StepResult> {
  yield* host.change(addDatabase(job), "check");
  yield* host.checkpoint();
  return {};
}

/**
 * The record comes before the resources. The copies lack the source's last commits, and without a
 * record two of them could prove each other complete.
 */
export function* handOver({ job, node, facts }: StepInput<CreateJob>): Task<StepResult> {
  const { server, origin, nodes, isSynchronous } = job;
  try {
    yield* host.share([replicationFile(job, "replicating")]);
    if ((yield* host.configured(STANDBY_NAMES)) !== (isSynchronous ? standbyNames(nodes) : ""))
      fail(`another file overrides ${STANDBY_NAMES} of ${SHARED.replication}. Remove that line`);
    if (origin.kind === "adopted") yield* host.controlCluster(clusterOf(server), "stop");
    else yield* host.stop();
    yield* setStartMode(clusterOf(server), "disabled");
    const stopped = yield* readStopped(server);
    if (stopped.system !== facts["system"]) fail(`${server.dataDirectory} has been replaced`);
    const rule = isSynchronous
      ? { standbys: nodes, acks: acksFor(nodes) }
      : { standbys: [], acks: 0 };
    const record = recordOf({ node, ...stopped, ...rule }, (yield* host.readDefinition()).record);
    yield* host.change(setRecord(job, { source: node, record }), "store");
    yield* host.change(addDatabase(job), "store");
  } catch (error) {
    if (origin.kind === "adopted" && !(isQuorateError(error) && UNDECIDED.includes(error.code))) {
      yield* host.share([replicationFile(job, "copying")]);
      yield* resumeService(job, origin);
    }
    throw error;
  }
  return { text: `added the resource ${job.clone}` };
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
  return { text: `${clusterOf(server)} runs outside the cluster, as before` };
}
