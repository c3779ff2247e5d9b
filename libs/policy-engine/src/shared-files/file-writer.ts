/**
 * Brings one file on this node up to date. The steps are ordered so that a crash between any two
 * of them loses no local edit, and turns no write of this node into a conflict.
 */
import { type NodeName, type Result, ok } from "@quorate/core";
import {
  type Comparison,
  type FileRecord,
  type Fingerprint,
  NO_FILE,
  decideFile,
} from "./file-decision.ts";
import { type SharedFile, overrideFor } from "./stored-file.ts";

/** Receives a value, or a reason that has no file content in it. Is called once, and later. */
export type OnResult<T> = (result: Result<T, string>) => void;

export type FileRecords = ReadonlyMap<string, FileRecord>;

export interface WriterPorts {
  /** Answers once the replica has every change that was committed before the call. */
  catchUp(onDone: OnResult<null>): void;
  /** Fails for a refused file too. Answers null if this node lacks the file `onlyWith`. */
  compare(file: SharedFile, onDone: OnResult<Comparison | null>): void;
  /** Durably copies the local file. Answers with the copy's path, or null if it is not `found`. */
  keep(file: SharedFile, found: Fingerprint, onDone: OnResult<string | null>): void;
  /** Replaces the local file atomically and durably. Answers false if it is not `found`. */
  replace(file: SharedFile, found: Fingerprint, onDone: OnResult<boolean>): void;
  readRecords(onDone: OnResult<FileRecords>): void;
  saveRecords(records: FileRecords, onDone: OnResult<null>): void;
}

export interface FileState {
  readonly state: "current" | "differs" | "failed" | "unused";
  /** `changed` or `deleted` if it differs, and the reason if it has failed. */
  readonly detail: string;
  readonly kept: string;
  /** True if the last version that this node had is the shared one. */
  readonly hasHadShared: boolean;
}

/** Sequential code over ports that answer by callback. A failure of a port ends it. */
type Work<T> = Generator<(onDone: OnResult<unknown>) => void, T, unknown>;

/** How often to begin again with a file that changes while it is being replaced. */
const ATTEMPTS_MAX = 3;

/** Takes one call at a time. */
export class FileWriter {
  readonly #node: NodeName;
  readonly #ports: WriterPorts;
  readonly #shared: () => ReadonlyMap<string, SharedFile>;
  /** Null until they are read, and after a failed write, which may have reached the disk. */
  #records: FileRecords | null = null;

  /** `shared` returns the files that the replica has now. */
  constructor(node: NodeName, ports: WriterPorts, shared: () => ReadonlyMap<string, SharedFile>) {
    this.#node = node;
    this.#ports = ports;
    this.#shared = shared;
  }

  /** Answers null if the version is no longer shared, or no majority confirms that it is. */
  update(
    file: SharedFile,
    cluster: string | null,
    onDone: (state: FileState | null) => void,
  ): void {
    run(this.#update(file, cluster), (result) => {
      if (result.ok) return onDone(result.value);
      onDone({ state: "failed", detail: result.error, kept: "", hasHadShared: false });
    });
  }

  *#update(file: SharedFile, cluster: string | null): Work<FileState | null> {
    const ports = this.#ports;
    const source = { override: overrideFor(file, this.#node), cluster };
    for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      this.#records ??= yield* ask<FileRecords>((onDone) => ports.readRecords(onDone));
      const record = this.#records.get(file.path);
      const comparison = yield* ask<Comparison | null>((onDone) => ports.compare(file, onDone));
      if (comparison === null)
        return { state: "unused", detail: "", kept: "", hasHadShared: false };
      const { wanted, found } = comparison;
      const decision = decideFile(comparison, source, record);
      const keptBefore = record?.override === source.override ? (record.kept ?? "") : "";
      if (decision === "conflict") {
        const detail = found === NO_FILE ? "deleted" : "changed";
        return { state: "differs", detail, kept: "", hasHadShared: record?.had === wanted };
      }
      if (decision === "nothing") return current(keptBefore);
      // The copy of an interrupted write has not been reported yet
      let kept = record?.writing === undefined ? "" : keptBefore;
      if (decision !== "adopt") {
        if (!(yield* this.#isLatest(file))) return null;
        if (decision === "keepAndWrite") {
          const copy = yield* ask<string | null>((onDone) => ports.keep(file, found, onDone));
          if (copy === null) continue;
          kept = copy;
        }
        yield* this.#record(file.path, { ...source, had: found, writing: wanted, kept });
        if (!(yield* ask<boolean>((onDone) => ports.replace(file, found, onDone)))) continue;
      }
      yield* this.#record(file.path, { ...source, had: wanted, kept });
      return current(kept);
    }
    return { state: "failed", detail: "it keeps changing", kept: "", hasHadShared: false };
  }

  *#isLatest({ path, version }: SharedFile): Work<boolean> {
    const hasCaughtUp = yield* ask<boolean>((onDone) =>
      this.#ports.catchUp((result) => onDone(ok(result.ok))),
    );
    return hasCaughtUp && this.#shared().get(path)?.version === version;
  }

  *#record(path: string, record: FileRecord): Work<void> {
    const shared = this.#shared();
    const others = [...(this.#records ?? [])].filter(([other]) => shared.has(other));
    const records = new Map(others).set(path, record);
    this.#records = null;
    yield* ask((onDone) => this.#ports.saveRecords(records, onDone));
    this.#records = records;
  }
}

function current(kept: string): FileState {
  return { state: "current", detail: "", kept, hasHadShared: true };
}

function* ask<T>(begin: (onDone: OnResult<T>) => void): Work<T> {
  return (yield begin) as T;
}

function run<T>(work: Work<T>, onDone: OnResult<T>, answer?: unknown): void {
  const step = work.next(answer);
  if (step.done) return onDone({ ok: true, value: step.value });
  step.value((result) => (result.ok ? run(work, onDone, result.value) : onDone(result)));
}
