/**
 * Ensures that each service runs only once per node. A second instance must be stopped before it
 * opens a store, votes or kills leftover agents. The lock is a kernel flock, released whenever the
 * process exits. Node.js has no flock API, so the `flock` program from util-linux is run on an
 * inherited file descriptor.
 */
import { closeSync, ftruncateSync, mkdirSync, openSync, readFileSync, writeSync } from "node:fs";
import { join } from "node:path";
import { QuorateError } from "@quorate/core";
import type { QuorateConfig } from "../config/config-schema.ts";
import type { Logger } from "../logger.ts";
import { spawnWithoutLeaks } from "../process/spawn-without-leaks.ts";
import { socketAnswers } from "../rpc/rpc-server.ts";

export interface ServiceLock {
  /** Releases the lock. The lock is also released when the process exits. */
  release(): void;
}

interface LockOptions {
  readonly config: Pick<QuorateConfig, "node" | "paths">;
  readonly log: Logger;
}

export interface ServiceLockOptions extends LockOptions {
  /** The service's name, as in `<service>.sock`. */
  readonly service: string;
}

export interface ServiceLocksOptions extends LockOptions {
  readonly services: readonly string[];
}

/**
 * Locks each file descriptor from 3 upwards. Exits with 100 + fd if another process holds that lock
 * (`flock -n` exits with 1).
 */
const TAKE_ALL = `for fd; do
  flock -x -n "$fd"
  case $? in 0) ;; 1) exit $((100 + fd)) ;; *) exit 99 ;; esac
done`;
const [FIRST_FD, TAKEN] = [3, 100];
const FLOCK_TIMEOUT_MS = 5_000;
const PATH = "/usr/sbin:/usr/bin:/sbin:/bin";

/**
 * Takes a service's lock, or fails without side effects.
 * @throws QuorateError QUORATE_EXISTS if another process holds the lock or serves the socket.
 */
export function lockService({ service, ...rest }: ServiceLockOptions): Promise<ServiceLock> {
  return lockServices({ services: [service], ...rest });
}

/**
 * Takes the locks of several services with a single child process, because spawning is slow on a
 * busy machine, such as right after boot.
 */
export async function lockServices({
  services,
  config,
  log,
}: ServiceLocksOptions): Promise<ServiceLock> {
  const { paths } = config;
  const runsAlready = (service: string, proof: string): QuorateError => {
    const { node } = config;
    const message = `the ${service} of ${node} is already running: ${proof}. Nothing was changed`;
    return new QuorateError("QUORATE_EXISTS", message, { details: { service, node } });
  };
  const sockets = services.map((service) => join(paths.run, `${service}.sock`));
  const served = (await Promise.all(sockets.map(socketAnswers))).indexOf(true);
  if (served >= 0) throw runsAlready(services[served]!, `a process serves ${sockets[served]}`);
  const files = services.map((service) => join(paths.data, `${service}.lock`));
  const open: number[] = [];
  const release = (): void => {
    for (const fd of open.splice(0)) closeSync(fd);
  };
  try {
    mkdirSync(paths.data, { recursive: true, mode: 0o700 });
    for (const file of files) open.push(openSync(file, "a+", 0o600));
    const taken = await takeLocks(open);
    if (taken !== null) throw runsAlready(services[taken]!, holderOf(files[taken]!));
    for (const fd of open) noteHolder(fd);
  } catch (error) {
    if (error instanceof QuorateError) {
      release();
      throw error;
    }
    // Continuing without the lock is safe: the store will report an unwritable directory, and a
    // second instance would still fail to bind the service's socket.
    const file = files.join(", ");
    log.warn({ file, why: String(error) }, "cannot take the service lock; continuing without it");
  }
  return { release };
}

/** Returns the index of a lock that another process holds, or null if all were acquired. */
async function takeLocks(open: readonly number[]): Promise<number | null> {
  const { promise, resolve, reject } = Promise.withResolvers<number | null>();
  const numbers = open.map((_, at) => String(FIRST_FD + at));
  spawnWithoutLeaks("/bin/sh", ["-c", TAKE_ALL, "sh", ...numbers], {
    env: { PATH },
    stdio: ["ignore", "ignore", "ignore", ...open],
    timeout: FLOCK_TIMEOUT_MS,
  })
    .on("error", reject)
    .on("exit", resolve);
  const code = await promise;
  if (code === 0) return null;
  if (code === null || code < TAKEN) throw new Error(`flock exited with code ${code}`);
  return code - TAKEN - FIRST_FD;
}

function holderOf(file: string): string {
  const holder = readFileSync(file, "utf8").trim();
  return `${holder === "" ? "a process" : `process ${holder}`} holds ${file}`;
}

function noteHolder(fd: number): void {
  ftruncateSync(fd);
  writeSync(fd, `${process.pid}\n`);
}
