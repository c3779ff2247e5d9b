/**
 * Makes a restored backup the database. Its recovery always ends on a new timeline, which no
 * promotion has marked as lossless. So the agent rewinds no other copy, and keeps their data.
 */
import { STANDBY_NAMES } from "../config-text.ts";
import { host } from "../host.ts";
import type { RestoreJob } from "../job.ts";
import { recordOf, recordedNodes } from "../record.ts";
import { ban, clearBan, setMeta, setRecord } from "../resources.ts";
import type { Task } from "../task.ts";
import { hasOwnData, readStopped, stamp } from "./data-directory.ts";
import { awaitStopped, recopy } from "./running-copies.ts";
import { type StepInput, type StepResult, awaitNone, fail } from "./step.ts";

type Input = StepInput<RestoreJob>;

const RECOVERY_MS = 7 * 86_400_000;
const PROMOTION_MS = 600_000;
/** The agent's judgements of the data that the backup has replaced. */
const MARKS = ["stray", "forked", "gap", "identity"];

/** In maintenance, the cluster does not take the recovering server for a stray copy. */
export function* stopAll({ job }: Input): Task<StepResult> {
  yield* host.change([setMeta(job.clone, { "target-role": "Stopped" })], "store");
  yield* awaitStopped(job.nodes);
  yield* host.change([setMeta(job.clone, { maintenance: "true" })], "store");
  return { text: "stopped all copies" };
}

export function* recover(input: Input): Task<StepResult> {
  const { server, isManaged } = input.job;
  const inData = (name: string): string => `${server.dataDirectory}/${name}`;
  yield* requireStopped(input);
  yield* host.stop();
  if ((yield* host.read(inData("recovery.signal"))) !== null) {
    yield* host.write(inData("quorate.identity"), "restored\n");
    yield* host.removeFile(inData("standby.signal"));
    yield* stamp(input, server.dataDirectory);
  }
  yield* requireRestored(input);
  const hasArchive = (yield* host.configured("restore_command")) !== "";
  yield* host.start({
    // A standby would insist on the limits of the server that wrote the backup
    hot_standby: "off",
    ...(server.socketDirectory.startsWith("/") && { listen_addresses: "" }),
    recovery_target_action: "promote",
    [STANDBY_NAMES]: "",
    ...(!hasArchive && { restore_command: "false" }),
  });
  yield* awaitNone(RECOVERY_MS, function* () {
    return (yield* host.readState())?.isInRecovery === false ? null : "the recovery";
  });
  yield* host.forgetRecoveryTargets();
  if (isManaged) yield* host.grantReplication();
  yield* host.stop();
  return { text: "recovered the backup" };
}

/** The other copies are banned until they are replaced, because they have newer data. */
export function* recordRestored(input: Input): Task<StepResult> {
  const { job, node } = input;
  const { server, clone, replaced } = job;
  yield* requireStopped(input);
  yield* requireRestored(input);
  const stopped = yield* readStopped(server);
  const { record: previous } = yield* host.readDefinition();
  const rule = { standbys: recordedNodes(previous), acks: Number(previous["acks"] ?? 0) };
  const record = recordOf({ node, ...stopped, ...rule }, previous);
  const bans = [clearBan(clone, node), ...replaced.map((one) => ban(clone, one))];
  yield* host.change([...bans, ...setRecord(job, { source: node, record })], "store");
  for (const mark of MARKS) yield* host.removeFile(`${server.dataDirectory}/quorate.${mark}`);
  // The backup has replaced the data of an interrupted rewind, whose marker would prevent a start
  const marker = `${server.dataDirectory}.rewinding`;
  if ((yield* host.list(marker)) !== null)
    yield* host.rename(marker, `${server.dataDirectory}.rewound-${job.id}`);
  yield* host.cleanUp(node);
  return {};
}

export function* startRestored({ job, node }: Input): Task<StepResult> {
  const settings = { "target-role": "Started", maintenance: null };
  yield* host.change([setMeta(job.clone, settings)], "store");
  yield* awaitNone(PROMOTION_MS, function* () {
    const own = (yield* host.readCopies()).find((one) => one.node === node);
    if (own?.role === "stopped" && own.startFailure !== null)
      fail(`the restored server does not start: ${own.startFailure}`);
    return own?.role === "primary" ? null : "its promotion";
  });
  return { text: "runs as the primary" };
}

export function* replaceNewerCopy(input: Input): Task<StepResult> {
  const result = yield* recopy(input);
  yield* host.change([clearBan(input.job.clone, input.node)], "store");
  return result;
}

/**
 * Leaves no ban and no maintenance, either of which would keep commits waiting. The record alone
 * keeps a newer copy from being promoted, as it does for a node that was offline.
 */
export function* undoRestore(input: Input): Task<StepResult> {
  const { job, node } = input;
  const { clone, replaced } = job;
  const { database, record } = yield* host.readDefinition();
  if (database === null) return {};
  const { isDisabled, isInMaintenance } = database;
  const own = (yield* host.readCopies()).find((one) => one.node === node);
  const isOurs = (isDisabled || isInMaintenance) && own?.role === "stopped";
  if (isOurs && (yield* hasOwnData(input))) yield* host.stop();
  const isRecorded = Number(record["generation"]) > job.generation;
  const bans = isRecorded ? replaced.map((one) => clearBan(clone, one)) : [];
  yield* host.change([...bans, setMeta(clone, { maintenance: null })], "store");
  const data = isRecorded
    ? "the backup is the database already, and will replace the other copies"
    : "the other copies remain the database";
  return { text: isDisabled ? `${data}. To start it: quorate resource enable ${clone}` : data };
}

function* requireStopped({ job }: Input): Task {
  const { database } = yield* host.readDefinition();
  const copies = yield* host.readCopies();
  if (database?.isDisabled !== true || copies.some(({ role }) => role !== "stopped"))
    fail(`${job.clone} has been enabled meanwhile. Abort this run, and restore the backup again`);
}

/** The agent gives each server that it starts a `standby.signal`. */
function* requireRestored(input: Input): Task {
  const { dataDirectory } = input.job.server;
  const wasStarted = (yield* host.read(`${dataDirectory}/standby.signal`)) !== null;
  if (wasStarted || !(yield* hasOwnData(input)))
    fail(`${dataDirectory} is not a restored backup: it has no recovery.signal`);
}
