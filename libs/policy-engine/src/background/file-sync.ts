/**
 * On every node but a witness, decides when each shared file is compared and written, and reports
 * the results. Source: docs/adr/0055-shared-files.md.
 */
import type { LogIndex, MonotonicMs } from "@quorate/core";
import { type Finding, finding } from "@quorate/health";
import { FILE_REPORT, type FileReport, newestVersion } from "../shared-files/file-reports.ts";
import { type FileState, FileWriter, type WriterPorts } from "../shared-files/file-writer.ts";
import { type SharedFile, sharedFiles } from "../shared-files/stored-file.ts";
import type { AttributeWriter } from "./attribute-writer.ts";
import { type TaskContext, memberBootId } from "./task-context.ts";

export interface FilePorts extends WriterPorts {
  isWitness(): boolean;
  /**
   * Cheaply finds, for each path, a text that changes with the file. Answers null if a file system
   * hangs.
   */
  stamps(paths: readonly string[], onDone: (stamps: readonly string[] | null) => void): void;
}

export interface CheckedFile extends FileState {
  readonly version: LogIndex;
}

interface Check {
  readonly paths: readonly string[];
  readonly onDone: () => void;
}

const POLL_MS = 10_000;
const RETRY_MS = 30_000;
const REPORTED_PATHS_MAX = 3;

export class FileSync {
  readonly #context: TaskContext;
  readonly #attributes: AttributeWriter;
  readonly #ports: FilePorts;
  readonly #writer: FileWriter;
  #files: ReadonlyMap<string, SharedFile> = new Map();
  /** The log index at which `files` was read. */
  #readAt = -1;
  readonly #states = new Map<string, CheckedFile>();
  readonly #stamps = new Map<string, string>();
  /** The paths to compare again although their version is the same. */
  readonly #due = new Set<string>();
  #checks: Check[] = [];
  /** While the replica may be replaying or lacking entries, nothing is written or reported. */
  #hasCaughtUp = false;
  #isWorking = false;
  #pollAtMs: MonotonicMs = Number.NEGATIVE_INFINITY;
  #retryAtMs: MonotonicMs = Number.NEGATIVE_INFINITY;

  constructor(context: TaskContext, attributes: AttributeWriter, ports: FilePorts) {
    this.#context = context;
    this.#attributes = attributes;
    this.#ports = ports;
    this.#writer = new FileWriter(context.node, ports, () => this.#readFiles());
  }

  get findings(): readonly Finding[] {
    const { node } = this.#context;
    return (["differs", "failed"] as const).flatMap((kind) => {
      const [first, ...more] = this.#lacking().filter(([, { state }]) => state === kind);
      if (first === undefined) return [];
      const [path, { detail }] = first;
      const others = more.length === 0 ? "" : ` (and ${more.length} more: quorate file list)`;
      const facts = { node, path, others };
      if (kind === "failed") return finding("file-unwritten", { ...facts, cause: detail });
      return finding(detail === "deleted" ? "file-differs/deleted" : "file-differs/changed", facts);
    });
  }

  /** Returns the result for the current version of a file, if there is one yet. */
  stateOf(path: string): CheckedFile | undefined {
    const state = this.#states.get(path);
    return state?.version === this.#readFiles().get(path)?.version ? state : undefined;
  }

  /**
   * Compares these files now, and writes them if that is due. Returns a function that ends the
   * wait.
   */
  check(paths: readonly string[], onDone: () => void): () => void {
    const check = { paths, onDone };
    for (const path of paths) this.#due.add(path);
    this.#checks.push(check);
    this.tick();
    return () => (this.#checks = this.#checks.filter((one) => one !== check));
  }

  tick(): void {
    const files = this.#readFiles();
    if (files.size > 0 && this.#hasCaughtUp) this.#poll();
    if (this.#isWorking) return;
    if (files.size > 0 && !this.#hasCaughtUp) return this.#catchUp();
    for (const known of [this.#states, this.#stamps, this.#due])
      for (const path of known.keys()) if (!files.has(path)) known.delete(path);
    const fresh = files.values().find(({ path }) => this.stateOf(path) === undefined);
    if (fresh === undefined) this.#report();
    this.#endChecks();
    const [due] = this.#due;
    const next = fresh ?? (due === undefined ? undefined : files.get(due));
    if (next !== undefined) this.#update(next);
  }

  #readFiles(): ReadonlyMap<string, SharedFile> {
    const { replica } = this.#context.engine;
    if (this.#readAt === replica.applied) return this.#files;
    this.#readAt = replica.applied;
    this.#files = sharedFiles(replica);
    if (this.#files.size > 0 && this.#ports.isWitness()) this.#files = new Map();
    return this.#files;
  }

  #catchUp(): void {
    if (this.#context.engine.raftStatus.leader === null) return;
    this.#isWorking = true;
    this.#ports.catchUp(({ ok }) => {
      this.#isWorking = false;
      this.#hasCaughtUp = ok;
      if (ok) this.tick();
    });
  }

  #update(file: SharedFile): void {
    const { path, version } = file;
    this.#isWorking = true;
    this.#due.delete(path);
    this.#writer.update(file, this.#context.engine.clusterUuid, (state) => {
      this.#isWorking = false;
      this.#hasCaughtUp = state !== null;
      if (state === null) this.#due.add(path);
      else this.#note(path, { ...state, version });
      this.tick();
    });
  }

  #note(path: string, state: CheckedFile): void {
    const { log } = this.#context;
    const before = this.#states.get(path);
    this.#states.set(path, state);
    if (state.state === "failed" && state.detail !== before?.detail)
      log.warn({ path, why: state.detail }, "cannot write a shared file; retrying");
    if (state.kept !== "" && state.kept !== before?.kept)
      log.info({ path, kept: state.kept }, "a shared file has replaced a local one");
  }

  #poll(): void {
    const { timers } = this.#context;
    if (timers.nowMs() < this.#pollAtMs) return;
    this.#pollAtMs = Number.POSITIVE_INFINITY;
    const paths = [...this.#files.keys()];
    this.#ports.stamps(paths, (stamps) => {
      const nowMs = timers.nowMs();
      const isRetryDue = nowMs >= this.#retryAtMs;
      this.#pollAtMs = nowMs + POLL_MS;
      if (isRetryDue) this.#retryAtMs = nowMs + RETRY_MS;
      paths.forEach((path, index) => {
        const stamp = stamps?.[index];
        const mustRetry = stamp === undefined || this.#states.get(path)?.state === "failed";
        const hasChanged = stamp !== undefined && stamp !== this.#stamps.get(path);
        if (stamp !== undefined) this.#stamps.set(path, stamp);
        if (hasChanged || (mustRetry && isRetryDue)) this.#due.add(path);
      });
      this.tick();
    });
  }

  #endChecks(): void {
    const isPending = (path: string): boolean =>
      this.#due.has(path) || (this.#files.has(path) && this.stateOf(path) === undefined);
    const ended = this.#checks.filter(({ paths }) => !paths.some(isPending));
    this.#checks = this.#checks.filter((one) => !ended.includes(one));
    for (const { onDone } of ended) onDone();
  }

  #lacking(): readonly (readonly [string, CheckedFile])[] {
    return [...this.#states]
      .filter(([, { state }]) => state === "differs" || state === "failed")
      .toSorted(([a], [b]) => (a < b ? -1 : 1));
  }

  #report(): void {
    const { node } = this.#context;
    const bootId = memberBootId(this.#context);
    if (!this.#hasCaughtUp || bootId === null) return;
    const lacking = this.#lacking().map(([path]) => path);
    const report: FileReport = {
      bootId,
      version: newestVersion(this.#files),
      lacking: lacking.length,
      paths: lacking.slice(0, REPORTED_PATHS_MAX),
    };
    const value = report.version === 0 ? null : JSON.stringify(report);
    if (this.#attributes.get(node, FILE_REPORT) !== value)
      this.#attributes.set({ node, name: FILE_REPORT, value, dampenMs: 0 });
  }
}
