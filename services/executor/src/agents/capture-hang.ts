/** Records what an agent is doing when it times out, before it is killed. */
import { readFileSync } from "node:fs";
import { AGENT_PATH } from "@quorate/ocf";
import { type HangEvidence, processTree, runProcess } from "@quorate/runtime";

const PROCESSES_MAX = 32;
const ARGUMENTS_MAX = 64;
const COMMAND_LINES_MS = 400;
const COMMAND_LINE_BYTES_MAX = 262_144;

/** Resolves within about `COMMAND_LINES_MS`. The command lines still contain secrets. */
export async function captureHang(group: number): Promise<HangEvidence> {
  const tree = processTree(group, PROCESSES_MAX);
  const pressure = readPressure();
  const lines = await readCommandLines(tree.map(({ pid }) => pid));
  const processes = tree.map((one) => ({ ...one, command: lines.get(one.pid) ?? one.command }));
  return { processes, pressure };
}

/**
 * Reading a command line accesses the process's memory, and blocks if that is paged in from a dead
 * mount. A separate process therefore does it, and is abandoned if it takes too long.
 */
async function readCommandLines(pids: readonly number[]): Promise<ReadonlyMap<number, string>> {
  if (pids.length === 0) return new Map();
  const files = pids.map((pid) => `/proc/${pid}/cmdline`);
  const { result } = runProcess({
    command: "grep",
    args: ["-aHz", `--max-count=${ARGUMENTS_MAX}`, "", ...files],
    env: { PATH: AGENT_PATH, LC_ALL: "C" },
    timeoutMs: COMMAND_LINES_MS,
    outputLimit: COMMAND_LINE_BYTES_MAX,
    cwd: "/",
  });
  const ended = await Promise.race([result, tooLate()]);
  // Truncated output could hold a part of a secret, which redaction would not recognise
  if (ended === null || ended.timedOut || ended.stdout.length >= COMMAND_LINE_BYTES_MAX)
    return new Map();
  const lines = new Map<number, string>();
  for (const record of ended.stdout.split("\0")) {
    const [, pid, argument] = /^\/proc\/(\d+)\/cmdline:(.+)$/s.exec(record) ?? [];
    if (argument === undefined) continue;
    const before = lines.get(Number(pid));
    lines.set(Number(pid), before === undefined ? argument : `${before} ${argument}`);
  }
  return lines;
}

function tooLate(): Promise<null> {
  return new Promise((resolve) => void setTimeout(resolve, COMMAND_LINES_MS, null).unref());
}

/** Kernels without pressure stall information yield an empty record. */
function readPressure(): HangEvidence["pressure"] {
  const entries = ["cpu", "memory", "io"].flatMap((name): [string, number][] => {
    try {
      const text = readFileSync(`/proc/pressure/${name}`, "latin1");
      const percent = /^some avg10=([\d.]+)/.exec(text)?.[1];
      return percent === undefined ? [] : [[name, Number(percent)]];
    } catch {
      return [];
    }
  });
  return Object.fromEntries(entries);
}
