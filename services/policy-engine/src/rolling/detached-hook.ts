/**
 * Runs the hook of a rolling run apart from this process. A hook that upgrades Quorate restarts the
 * policy-engine, and a package manager must not lose its parent or its output because of that. The
 * next policy-engine finds the hook's result in the run directory. The helper of a database run is
 * started in the same way.
 */
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { QuorateError } from "@quorate/core";
import { runProcess } from "@quorate/runtime";
import { sleep } from "@quorate/runtime/timer";

export interface HookPaths {
  /** A directory that a reboot empties. */
  readonly run: string;
  /** The file that receives the output. */
  readonly log: string;
}

export interface HookStart {
  readonly id: number;
  readonly program: string;
  readonly args?: readonly string[];
  /** If true, a failure counts only once the rest of the process group has been ended too. */
  readonly clearsGroup?: boolean;
  readonly env: Record<string, string>;
  readonly timeoutMs: number;
  /** True under systemd. */
  readonly hasOwnScope: boolean;
}

const POLL_MS = 250;
/** A young hook is polled more often, so that the wait adds a small share to its duration. */
const POLL_MS_MIN = 10;
const POLL_SHARE = 0.05;
const START_TIMEOUT_MS = 10_000;
/** The time between SIGTERM and SIGKILL. */
const KILL_AFTER_SECONDS = 30;
/** The log shares its disk with the cluster's store. At this size its older half is dropped. */
const LOG_BYTES_MAX = 8 * 2 ** 20;

/**
 * Copies its input to the file `$1`, at most 1 MiB per round. dd is used because it does not
 * buffer. If the file cannot be written, the rest is discarded, so that the hook gets no SIGPIPE.
 */
const KEEP_LOG = `keep_log() {
  umask 077
  while before=$(wc -c <"$1") && $fair dd bs=4096 count=256 >>"$1" &&
    size=$(wc -c <"$1") && [ "$size" -ne "$before" ]; do
    [ "$size" -lt ${LOG_BYTES_MAX} ] && continue
    $fair tail -c ${LOG_BYTES_MAX / 2} "$1" >"$1.new" && mv -f "$1.new" "$1" || break
  done 2>/dev/null
  rm -f "$1.new"; exec $fair cat >/dev/null
}`;

/**
 * Arguments: a marker, run directory, log file, id, seconds, `clearsGroup`, and the command. The
 * hook inherits neither our niceness nor our protection from the OOM killer. The status is
 * "timeout" only if the time has passed, because a hook may exit with 124 itself. The end of the
 * output is awaited only briefly, because a daemon that the hook has started may keep it open.
 */
const SUPERVISOR = `shift
${KEEP_LOG}
began=$(cut -d. -f1 /proc/uptime)
{ echo 0 >/proc/self/oom_score_adj; } 2>/dev/null
fair="nice -n $((0 - $(nice)))"
rm -f "$1/hook.pipe"; mkfifo -m 600 "$1/hook.pipe" || exit 1
keep_log "$2" <"$1/hook.pipe" &
keeper=$!
(seconds=$4; shift 5
  exec $fair timeout -k ${KILL_AFTER_SECONDS} "$seconds" "$@") >"$1/hook.pipe" 2>&1 &
group=$!; echo "$3 $group" >"$1/hook.group"; wait $group 2>/dev/null; code=$?
if [ "$5" = true ] && [ $code != 0 ] && kill -TERM -$group 2>/dev/null; then
  for try in $(seq ${KILL_AFTER_SECONDS * 10}); do
    kill -0 -$group 2>/dev/null || break; sleep 0.1
  done
  kill -KILL -$group 2>/dev/null
fi
if [ $code = 124 ] || [ $code = 137 ]; then
  [ $(($(cut -d. -f1 /proc/uptime) - began)) -lt "$4" ] || { code=timeout; kill -KILL -$group 2>/dev/null; }
fi
for try in $(seq 100); do kill -0 $keeper 2>/dev/null || break; sleep 0.02; done
echo "$3 $code" >"$1/hook.ended"`;
/** Arguments: the supervisor, the command that starts it, and its arguments after the marker. */
const LAUNCHER = `script=$1 runner=$2; shift 2
(umask 077; : >"$2"; printf '%s\\n' "$script" >"$1/hook.sh") || exit 1
setsid $runner sh "$1/hook.sh" quorate-hook "$@" </dev/null >/dev/null 2>>"$2" &
echo "$3 $!" >"$1/hook.began"`;
/** systemd kills what is left in the control group of a unit that stops, so the hook leaves ours. */
const OWN_SCOPE = "systemd-run --scope --quiet --collect --slice=system.slice --";

/** Starts the hook, unless it was already started under this id. */
export async function startHook(paths: HookPaths, start: HookStart): Promise<void> {
  const { id, program, env, timeoutMs } = start;
  if ((await readRecord(paths, "began"))?.id === id) return;
  if (await isHookRunning(paths))
    throw new QuorateError("QUORATE_EXISTS", "an earlier hook is still running");
  const seconds = String(Math.ceil(timeoutMs / 1000));
  const given = [
    SUPERVISOR,
    start.hasOwnScope ? OWN_SCOPE : "",
    paths.run,
    paths.log,
    String(id),
    seconds,
    String(start.clearsGroup === true),
    program,
    ...(start.args ?? []),
  ];
  const args = ["-c", LAUNCHER, "quorate-hook", ...given];
  const options = { command: "/bin/sh", args, env, cwd: "/", timeoutMs: START_TIMEOUT_MS };
  const { code, stderr } = await runProcess(options).result;
  if (code !== 0)
    throw new QuorateError("QUORATE_SPAWN_FAILED", `cannot start the hook: ${stderr.trim()}`);
}

/** Resolves with the exit code, or with `lost` if the hook has gone without a result. */
export async function awaitHook(
  paths: HookPaths,
  id: number,
  signal: AbortSignal,
): Promise<number | "timeout" | "lost"> {
  const sinceMs = performance.now();
  while (await isHookRunning(paths)) {
    const pauseMs = Math.max(POLL_MS_MIN, (performance.now() - sinceMs) * POLL_SHARE);
    await sleep(Math.min(POLL_MS, pauseMs), { signal });
  }
  const ended = await readRecord(paths, "ended");
  if (ended?.id !== id) return "lost";
  return ended.value === "timeout" ? "timeout" : Number(ended.value);
}

/** Ends the hook, if one runs. `timeout` passes SIGTERM to its process group, and later SIGKILL. */
export async function endHook(paths: HookPaths, signal: AbortSignal): Promise<void> {
  const id = await lastHookId(paths);
  while (id !== null && (await isHookRunning(paths)) && (await lastHookId(paths)) === id) {
    const group = await readRecord(paths, "group");
    if (group?.id === id) {
      terminate(Number(group.value));
      await awaitHook(paths, id, signal);
      return;
    }
    await sleep(POLL_MS_MIN, { signal });
  }
}

function terminate(pid: number): void {
  try {
    process.kill(pid, "SIGTERM");
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ESRCH") throw error;
  }
}

/** Returns the id of the hook that was started last in this boot. */
export async function lastHookId(paths: HookPaths): Promise<number | null> {
  return (await readRecord(paths, "began"))?.id ?? null;
}

export async function isHookRunning(paths: HookPaths): Promise<boolean> {
  const began = await readRecord(paths, "began");
  if (began === null || (await readRecord(paths, "ended"))?.id === began.id) return false;
  if (await isSupervisor(began.value)) return true;
  // The hook outlives a supervisor that was killed, and stays in its session
  const group = await readRecord(paths, "group");
  return group?.id === began.id && (await sessionOf(group.value)) === began.value;
}

/** Returns null if the process has ended. */
async function sessionOf(pid: string): Promise<string | null> {
  const stat = await readFile(`/proc/${pid}/stat`, "utf8").catch(() => "");
  const [state, , , session = null] = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  return state === "Z" ? null : session;
}

async function isSupervisor(pid: string): Promise<boolean> {
  // The command line is empty for a moment during each exec
  for (let tries = 0; tries < 3; tries += 1) {
    const line = await readFile(`/proc/${pid}/cmdline`, "utf8").catch(() => null);
    if (line !== "") return line?.includes("\0quorate-hook\0") === true;
    await sleep(POLL_MS);
  }
  return false;
}

async function readRecord(
  { run }: HookPaths,
  name: "began" | "group" | "ended",
): Promise<{ readonly id: number; readonly value: string } | null> {
  const text = await readFile(join(run, `hook.${name}`), "utf8").catch(() => "");
  const [, id, value] = /^(\d+) (\w+)\n$/.exec(text) ?? [];
  return value === undefined ? null : { id: Number(id), value };
}
