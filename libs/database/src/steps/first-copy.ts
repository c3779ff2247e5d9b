/** Gives a node its first copy of the data, and keeps that current until the cluster takes over. */
import { bytesText } from "@quorate/health";
import { replicationLogin } from "../config-text.ts";
import { host } from "../host.ts";
import type { CopyingJob, CreateJob } from "../job.ts";
import { LOCAL, configFile } from "../layout.ts";
import { recordedSystem } from "../record.ts";
import type { Task } from "../task.ts";
import { hasOwnData, makeData, setAside } from "./data-directory.ts";
import { requireOwnSettings } from "./prepare-node.ts";
import { type StepInput, type StepResult, fail } from "./step.ts";

/** A standby that applies nothing for this long needs WAL that its source no longer has. */
const STALL_MS = 30_000;
const POLL_MS = 100;
/** An application name that no list of synchronous standbys contains. */
const COPIER = "quorate_copy";

export const RECOVERY_TARGETS: readonly string[] = ["", "_lsn", "_name", "_time", "_xid"].map(
  (suffix) => `recovery_target${suffix}`,
);

/** `system` is the identifier that the copy must have. */
export function* copyData(input: StepInput<CopyingJob>, system: string | undefined): Task<string> {
  const { server, source, sourceAddress } = input.job;
  if (system === undefined) fail("the system identifier of the database is not recorded");
  yield* host.storePassword(configFile(server, LOCAL.password));
  const bytes = yield* makeData(input, function* (directory) {
    const login = replicationLogin(server, sourceAddress, COPIER);
    const copied = yield* host.baseBackup({ login, directory });
    const control = yield* host.readControl(directory);
    if (control === null || recordedSystem(control.system) !== recordedSystem(system))
      fail(`another database has answered at ${sourceAddress}`);
    return copied;
  });
  const signal = `${server.dataDirectory}/standby.signal`;
  if ((yield* host.read(signal)) === null) yield* host.write(signal, "");
  return bytes === null ? "" : `copied ${bytesText(bytes)} from ${source}`;
}

/** The copy follows its source from now on, so that little WAL is left for the pause. */
export function* copyAndFollow(input: StepInput<CreateJob>): Task<StepResult> {
  const { system } = input.facts;
  const isOld = yield* hasOwnData(input);
  let text = yield* copyData(input, system);
  if (yield* catchUp(input)) return { text };
  if (!isOld) fail(stallText(input));
  yield* host.stop();
  const kept = yield* setAside(input, "lost");
  text = `${yield* copyData(input, system)}; the outdated copy is in ${kept}`;
  return (yield* catchUp(input)) ? { text } : fail(stallText(input));
}

export function* catchUpAndStop(input: StepInput<CreateJob>): Task<StepResult> {
  if (!(yield* hasOwnData(input))) fail(`${input.job.server.dataDirectory} has been replaced`);
  yield* requireOwnSettings(input);
  if (!(yield* catchUp(input))) fail(stallText(input));
  yield* host.stop();
  return {};
}

function stallText({ job }: StepInput<CreateJob>): string {
  return `the copy does not follow ${job.source}: see ${job.server.dataDirectory}/quorate.log`;
}

/** Returns false if the copy cannot reach the position that its source has now. */
function* catchUp({ job }: StepInput<CreateJob>): Task<boolean> {
  const login = replicationLogin(job.server, job.sourceAddress, COPIER);
  if (!(yield* host.isRunning())) {
    yield* host.start({
      ...Object.fromEntries(RECOVERY_TARGETS.map((name) => [name, ""])),
      listen_addresses: "",
      primary_conninfo: login,
      primary_slot_name: "",
    });
  }
  const goal = yield* host.positionAt(login);
  let [reached, sinceMs] = [-1n, yield* host.nowMs()];
  for (;;) {
    const state = yield* host.readState();
    if (state?.isInRecovery === false) fail("the copy has become a primary");
    if (state?.isStreaming === true && state.position >= goal) return true;
    const nowMs = yield* host.nowMs();
    // A server that accepts no connections yet is applying the WAL of its copy
    if (state === null || state.position > reached)
      [reached, sinceMs] = [state?.position ?? -1n, nowMs];
    if (nowMs - sinceMs > STALL_MS) return false;
    if (state !== null && goal > reached)
      yield* host.progress(`${bytesText(Number(goal - reached))} of WAL are left`);
    yield* host.sleep(POLL_MS);
  }
}
