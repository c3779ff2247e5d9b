/**
 * Runs sequences of disk reads, writes and pauses without doing any I/O itself. A procedure is a
 * generator that yields each step and receives its result, so the services and the simulator run
 * the same code. A step that fails throws `DiskError` into the procedure.
 */
import { type MonotonicMs, type Result, type Timers, err, ok } from "@quorate/core";

/** `sector` and `count` are in logical sectors of the device. */
export type DiskAccess = { readonly path: string; readonly sector: number } & (
  | { readonly kind: "read"; readonly count: number }
  | { readonly kind: "write"; readonly bytes: Uint8Array }
);

/** `bytes` is empty for a write. A write that timed out may still reach the disk. */
export type DiskResult =
  | { readonly kind: "done"; readonly bytes: Uint8Array }
  | { readonly kind: "failed" | "timedOut"; readonly why: string };

export interface DiskPorts {
  /** Bypasses all caches. Calls `onResult` once, later, and within `timeoutMs`. */
  readonly access: (
    access: DiskAccess,
    timeoutMs: number,
    onResult: (result: DiskResult) => void,
  ) => void;
  readonly timers: Pick<Timers, "nowMs" | "after">;
}

/** A device cannot be used. The message begins with the device's path. */
export class DiskError extends Error {
  /** True if a write may have reached the disk, or still may. */
  readonly mayHaveWritten: boolean;

  constructor(path: string, problem: string, mayHaveWritten = false) {
    super(`${path} ${problem}`);
    this.mayHaveWritten = mayHaveWritten;
  }
}

type Step =
  | DiskAccess
  | { readonly kind: "pause"; readonly pauseMs: number }
  | { readonly kind: "clock" }
  | { readonly kind: "all"; readonly procedures: readonly Procedure<unknown>[] };

export type Procedure<T> = Generator<Step, T, unknown>;
export type DiskOutcome<T> = Result<T, DiskError>;

/** The timeout of one read or write. */
export const DISK_TIMEOUT_MS = 5_000;

export function* read(path: string, sector: number, count: number): Procedure<Uint8Array> {
  return (yield { kind: "read", path, sector, count }) as Uint8Array;
}

/** Writes whole sectors, and reads them back. */
export function* write(
  path: string,
  { sector, sectorSize }: { readonly sector: number; readonly sectorSize: number },
  bytes: Uint8Array,
): Procedure<void> {
  yield { kind: "write", path, sector, bytes };
  let found: Uint8Array;
  try {
    found = yield* read(path, sector, bytes.length / sectorSize);
  } catch (error) {
    if (!(error instanceof DiskError)) throw error;
    throw new DiskError(path, `was written, but then ${error.message}`, true);
  }
  if (found.length !== bytes.length || found.some((byte, at) => byte !== bytes[at])) {
    throw new DiskError(path, `does not return what was written to sector ${sector}`, true);
  }
}

export function* pause(pauseMs: number): Procedure<void> {
  yield { kind: "pause", pauseMs };
}

export function* now(): Procedure<MonotonicMs> {
  return (yield { kind: "clock" }) as MonotonicMs;
}

/** Runs the procedures concurrently, and returns their outcomes in the same order. */
export function* all<T>(procedures: readonly Procedure<T>[]): Procedure<readonly DiskOutcome<T>[]> {
  if (procedures.length === 0) return [];
  return (yield { kind: "all", procedures }) as readonly DiskOutcome<T>[];
}

/**
 * Runs a procedure to its end. Returns a function that abandons it; `onEnd` is then not called. An
 * exception other than `DiskError` is a bug, and is not caught.
 */
export function runProcedure<T>(
  procedure: Procedure<T>,
  ports: DiskPorts,
  onEnd: (outcome: DiskOutcome<T>) => void,
): () => void {
  let isAbandoned = false;
  let cancels: readonly (() => void)[] = [];

  function resume(last: DiskOutcome<unknown>): void {
    if (isAbandoned) return;
    let next: IteratorResult<Step, T>;
    try {
      next = last.ok ? procedure.next(last.value) : procedure.throw(last.error);
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      return onEnd(err(error));
    }
    if (next.done === true) onEnd(ok(next.value));
    else perform(next.value);
  }

  function perform(step: Step): void {
    switch (step.kind) {
      case "clock":
        return resume(ok(ports.timers.nowMs()));
      case "pause":
        cancels = [ports.timers.after(step.pauseMs, () => resume(ok(null)))];
        return;
      case "all":
        return performAll(step.procedures);
      case "read":
      case "write":
        return ports.access(step, DISK_TIMEOUT_MS, (result) => resume(outcomeOf(step, result)));
    }
  }

  function performAll(procedures: readonly Procedure<unknown>[]): void {
    const outcomes: DiskOutcome<unknown>[] = [];
    const started: (() => void)[] = [];
    let left = procedures.length;
    cancels = started;
    for (const [at, one] of procedures.entries()) {
      const cancel = runProcedure(one, ports, (outcome) => {
        outcomes[at] = outcome;
        left -= 1;
        if (left === 0) resume(ok(outcomes));
      });
      started.push(cancel);
    }
  }

  resume(ok(null));
  return () => {
    isAbandoned = true;
    for (const cancel of cancels) cancel();
  };
}

function outcomeOf({ kind, path }: DiskAccess, result: DiskResult): DiskOutcome<Uint8Array> {
  if (result.kind === "done") return ok(result.bytes);
  const problem = `cannot be ${kind === "read" ? "read" : "written"}: ${result.why}`;
  return err(new DiskError(path, problem, kind === "write" && result.kind === "timedOut"));
}
