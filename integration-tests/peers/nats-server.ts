/** Finds a nats-server binary and runs it. */
import { type ChildProcess, execFile, spawn } from "node:child_process";
import { createWriteStream, existsSync } from "node:fs";
import { mkdir, writeFile } from "node:fs/promises";
import { delimiter, join, resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { QuorateError, reasonOf } from "@quorate/core";
import { type NatsServerOptions, natsServerConfig } from "@quorate/setup";
import { unpackDebianPackage } from "./debian-package.ts";

const run = promisify(execFile);
const VERSION_MIN: readonly [number, number] = [2, 9];
const READY_MS = 60_000;

/**
 * Returns the path of a nats-server of version 2.9 or later. Searches the `searched` directories
 * (default: PATH and the sbin directories), then unpacks Debian's package under `cacheDir`. Needs
 * no root, and is safe to call from several processes at once.
 * @throws QuorateError QUORATE_NOT_FOUND if no suitable binary can be obtained.
 */
export async function findNatsServer(
  cacheDir: string,
  searched: readonly string[] = defaultPlaces(),
): Promise<string> {
  const home = join(resolve(cacheDir), "nats-server");
  const cached = join(home, "usr", "sbin", "nats-server");
  for (const candidate of [...searched.map((place) => join(place, "nats-server")), cached]) {
    if (existsSync(candidate) && (await isRecent(candidate))) return candidate;
  }
  try {
    await unpackDebianPackage("nats-server", home);
  } catch (error) {
    throw missing(reasonOf(error));
  }
  if (await isRecent(cached)) return cached;
  throw missing("Debian's package on this release is older than 2.9");
}

function defaultPlaces(): string[] {
  const places = [...(process.env["PATH"] ?? "").split(delimiter), "/usr/sbin", "/usr/local/sbin"];
  return [...new Set(places)].filter((place) => place !== "");
}

function missing(why: string): QuorateError {
  return new QuorateError(
    "QUORATE_NOT_FOUND",
    `nats-server 2.9 or later is not on PATH and could not be obtained: ${why}. ` +
      "Install it (Debian: apt install nats-server) and try again.",
  );
}

async function isRecent(binary: string): Promise<boolean> {
  try {
    const { stdout } = await run(binary, ["--version"], { timeout: READY_MS });
    const [, major, minor] = /v(\d+)\.(\d+)/.exec(stdout) ?? [];
    return (
      Number(major) > VERSION_MIN[0] ||
      (Number(major) === VERSION_MIN[0] && Number(minor) >= VERSION_MIN[1])
    );
  } catch {
    return false;
  }
}

export interface NatsServerHandle {
  readonly pid: number;
  /** URL for clients. */
  readonly url: string;
  /** Resolves with the reason why the process exited: a signal, an exit code or a spawn error. */
  readonly exited: Promise<string>;
  /** Sends SIGTERM, then SIGKILL after `graceMs`. Resolves when the process has exited. */
  stop(graceMs?: number): Promise<void>;
  /** Sends SIGKILL, to simulate a crash. Resolves when the process has exited. */
  kill(): Promise<void>;
}

/**
 * Starts a server with its configuration and log in `dir`. Resolves when clients can connect.
 * @throws QuorateError QUORATE_SPAWN_FAILED with the end of the server's log if it is not ready
 *   within `readyMs`.
 */
export async function startNatsServer(
  options: NatsServerOptions & { binary: string; dir: string; readyMs?: number },
): Promise<NatsServerHandle> {
  await mkdir(options.dir, { recursive: true });
  const file = join(options.dir, "nats-server.conf");
  await writeFile(file, natsServerConfig(options), { mode: 0o600 });
  return runNatsServer({ ...options, file });
}

export interface RunNatsServerOptions {
  readonly binary: string;
  readonly file: string;
  /** The directory for the server's log. */
  readonly dir: string;
  /**
   * The server's name in error messages, which may differ from the name in the configuration file.
   */
  readonly name: string;
  readonly listen: string;
  readonly readyMs?: number;
  /** The base for relative paths in the configuration file. Default: the current directory. */
  readonly cwd?: string;
}

/** Like `startNatsServer`, but with an existing configuration file. */
export async function runNatsServer(options: RunNatsServerOptions): Promise<NatsServerHandle> {
  const { binary, file, cwd } = options;
  const child = spawn(binary, ["-c", file], { stdio: ["ignore", "pipe", "pipe"], cwd });
  const log = followLog(child, join(options.dir, "nats-server.log"));
  const exited = new Promise<string>((done) => {
    child.once("error", (error) => done(error.message));
    child.once("exit", (code, signal) => done(signal ?? `exit code ${code}`));
  });
  const kill = async (): Promise<void> => {
    child.kill("SIGKILL");
    await exited;
  };
  const stop = async (graceMs = 3_000): Promise<void> => {
    child.kill("SIGTERM");
    const gone = await Promise.race([exited, sleep(graceMs, null, { ref: false })]);
    if (gone === null) await kill();
  };
  const ready = await Promise.race([
    log.ready,
    exited.then(() => false),
    sleep(options.readyMs ?? READY_MS, false, { ref: false }),
  ]);
  if (!ready || child.pid === undefined) {
    await kill();
    throw new QuorateError(
      "QUORATE_SPAWN_FAILED",
      `nats-server ${options.name} does not serve ${options.listen}: ${log.tail()}`,
    );
  }
  return { pid: child.pid, url: `nats://${options.listen}`, exited, stop, kill };
}

interface ServerLog {
  /**
   * Resolves when the server logs that it is ready. The log is used instead of a connection test,
   * because another server on the same port would pass that test.
   */
  readonly ready: Promise<true>;
  tail(): string;
}

function followLog(child: ChildProcess, file: string): ServerLog {
  const log = createWriteStream(file, { flags: "a" });
  let tail = "";
  let setReady = (): void => {};
  const ready = new Promise<true>((resolve) => {
    setReady = () => resolve(true);
  });
  for (const stream of [child.stdout, child.stderr]) {
    stream?.pipe(log, { end: false });
    stream?.on("data", (chunk: Buffer) => {
      tail = (tail + chunk.toString()).slice(-2_000);
      if (tail.includes("Server is ready")) setReady();
    });
  }
  child.once("close", () => log.end());
  return { ready, tail: () => tail.trim() };
}
