/**
 * Keeps liveness signals in the run directory, for services that are separate processes. All I/O
 * is synchronous, so only a tmpfs is accepted. Each service has its own file, because a write locks
 * the inode, and membership must not wait for a writer of lower priority.
 */
import {
  closeSync,
  constants,
  existsSync,
  fstatSync,
  openSync,
  readFileSync,
  readSync,
  statfsSync,
  writeSync,
} from "node:fs";
import { join } from "node:path";
import { type Log, reasonOf } from "@quorate/core";
import {
  LivenessSignals,
  RECORD_BYTES,
  SIGNAL_SOURCES,
  type SignalRecords,
  type SignalSource,
} from "./liveness-signals.ts";

const FILE_NAMES: Readonly<Record<SignalSource, string>> = {
  membership: "membership.alive",
  policyEngine: "policy-engine.alive",
  executor: "executor.alive",
};
const TMPFS_MAGIC = 0x01021994;
const OPEN_FLAGS = constants.O_RDWR | constants.O_NOFOLLOW | constants.O_NONBLOCK;
/** A container may have a monotonic clock of its own: time_namespaces(7). */
const CLOCK_OFFSETS = "/proc/self/timens_offsets";

export interface SignalFileOptions {
  readonly run: string;
  readonly log: Pick<Log, "info">;
  /** True for membership, which creates the files and allocates their memory. */
  readonly creates: boolean;
}

/** Returns null, and logs the reason, if the files cannot be used. */
export function openSignalFiles({ run, log, creates }: SignalFileOptions): LivenessSignals | null {
  const files = new Map<SignalSource, number>();
  try {
    if (statfsSync(run).type !== TMPFS_MAGIC) throw new Error(`${run} is not on a tmpfs`);
    const flags = creates ? OPEN_FLAGS | constants.O_CREAT : OPEN_FLAGS;
    const identities = SIGNAL_SOURCES.map((service) => {
      const path = join(run, FILE_NAMES[service]);
      const fd = openSync(path, flags, 0o600);
      files.set(service, fd);
      const found = fstatSync(fd, { bigint: true });
      if (!found.isFile() || found.nlink !== 1n) throw new Error(`${path} is not a plain file`);
      // Later writes need no new memory, so they succeed even if the tmpfs is full
      if (creates && found.size < RECORD_BYTES) writeSync(fd, new Uint8Array(RECORD_BYTES));
      return `${found.dev}:${found.ino}`;
    });
    return new LivenessSignals(recordsIn(files, [...identities, clockOffsets()].join(" ")));
  } catch (error) {
    closeAll(files);
    log.info({ why: reasonOf(error) }, "liveness signals use gRPC, which takes more CPU time");
    return null;
  }
}

function recordsIn(files: Map<SignalSource, number>, id: string): SignalRecords {
  type Call = (fd: number, record: Int32Array, at: number, bytes: number, from: number) => number;
  const transfer = (call: Call, service: SignalSource, record: Int32Array): boolean => {
    const fd = files.get(service);
    try {
      return fd !== undefined && call(fd, record, 0, RECORD_BYTES, 0) === RECORD_BYTES;
    } catch {
      return false;
    }
  };
  return {
    id,
    read: (service, into) => transfer(readSync, service, into),
    write: (service, record) => transfer(writeSync, service, record),
    close: () => closeAll(files),
  };
}

function closeAll(files: Map<SignalSource, number>): void {
  for (const fd of files.values()) closeSync(fd);
  files.clear();
}

function clockOffsets(): string {
  if (!existsSync(CLOCK_OFFSETS)) return "";
  return readFileSync(CLOCK_OFFSETS, "utf8").trim().replaceAll(/\s+/g, ":");
}
