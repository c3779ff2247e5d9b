/**
 * Keeps this node's copies of the shared secrets, from which fence devices and resources read them
 * even without quorum. secret-copy-plan.ts decides what changes.
 */
import {
  type LogIndex,
  type MonotonicMs,
  type Written,
  reasonOf,
  sharedItems,
  sharedSecrets,
} from "@quorate/core";
import { type Finding, finding } from "@quorate/health";
import { SECRET_REPORT, secretReportText } from "../node-state/secret-report.ts";
import type { AttributeWriter } from "./attribute-writer.ts";
import {
  type CopyChange,
  type SecretSource,
  type StoredCopies,
  copyText,
  planCopies,
} from "./secret-copy-plan.ts";
import { type TaskContext, memberBootId } from "./task-context.ts";

export interface SecretCopyPorts {
  read(onRead: (failure: unknown, stored: StoredCopies) => void): void;
  change(change: CopyChange, written: Written): void;
}

/** The state of a node's copies. It holds nothing that is derived from a value. */
export interface SecretCopyReport {
  /** The name and version of each secret whose copy equals this node's replica. */
  readonly versions: readonly (readonly [string, LogIndex])[];
  /** The copies that stay although the cluster has an older value or none. */
  readonly kept: readonly string[];
  /** Why the copies cannot be read or written, or null. */
  readonly failure: string | null;
}

const RETRY_MS = 5_000;
/** A copy that was edited or deleted by hand is written again after this time. */
const RECHECK_MS = 60_000;

export class SecretCopies {
  readonly #context: TaskContext;
  readonly #attributes: AttributeWriter;
  readonly #ports: SecretCopyPorts;
  #report: SecretCopyReport = { versions: [], kept: [], failure: null };
  /** The versions of the replica's secrets when the last pass began, and where they were read. */
  #seen = { versions: "", applied: -1 };
  /** The newest version that the last pass has tried to write. */
  #version = 0;
  #awaitedIndex: LogIndex | null = null;
  #dueMs: MonotonicMs = Number.NEGATIVE_INFINITY;
  #isWorking = false;
  /** The callers that wait for the next pass. */
  #waiting: ((report: SecretCopyReport) => void)[] = [];

  constructor(context: TaskContext, attributes: AttributeWriter, ports: SecretCopyPorts) {
    this.#attributes = attributes;
    this.#context = context;
    this.#ports = ports;
  }

  get findings(): readonly Finding[] {
    const { node } = this.#context;
    const { kept, failure: cause } = this.#report;
    return [
      ...(cause === null ? [] : [finding("shared-secret/unwritten", { node, cause })]),
      ...(kept.length === 0
        ? []
        : [finding("shared-secret/kept", { node, names: kept.join(", ") })]),
    ];
  }

  /** Compares the copies with the replica now, corrects them, and reports the result. */
  check(onDone: (report: SecretCopyReport) => void): void {
    this.#waiting.push(onDone);
    this.tick();
  }

  tick(): void {
    if (this.#isWorking) return;
    const { engine, timers } = this.#context;
    const cluster = engine.clusterUuid;
    if (cluster === null) return this.#waiting.splice(0).forEach((done) => done(this.#report));
    const hasCaughtUp = engine.replica.applied >= (this.#awaitedIndex ?? Number.POSITIVE_INFINITY);
    const isDue = hasCaughtUp || this.#waiting.length > 0 || timers.nowMs() >= this.#dueMs;
    if (this.#hasReplicaChanged() || isDue) this.#pass(cluster);
    else this.#announce();
  }

  /** The DC waits for this before an operation that needs a secret. */
  #announce(): void {
    const { node } = this.#context;
    const bootId = memberBootId(this.#context);
    if (this.#version === 0 || this.#awaitedIndex !== null || bootId === null) return;
    const value = secretReportText(bootId, this.#version);
    this.#attributes.set({ node, name: SECRET_REPORT, value, dampenMs: 0 });
  }

  #hasReplicaChanged(): boolean {
    const { applied, documents } = this.#context.engine.replica;
    if (applied === this.#seen.applied) return false;
    const before = this.#seen.versions;
    const versions = [...sharedItems(documents, "secret").values()].map(({ version }) => version);
    this.#seen = { versions: versions.join(), applied };
    return this.#seen.versions !== before;
  }

  #pass(cluster: string): void {
    const { applied, founding, documents } = this.#context.engine.replica;
    const source = { cluster, founding, applied, secrets: sharedSecrets(documents) };
    const waiting = this.#waiting.splice(0);
    this.#isWorking = true;
    this.#awaitedIndex = null;
    this.#update(source, (report) => {
      this.#finish(report);
      this.#version = Math.max(0, ...source.secrets.values().map(({ version }) => version));
      for (const done of waiting) done(report);
      this.tick();
    });
  }

  #update(source: SecretSource, onDone: (report: SecretCopyReport) => void): void {
    this.#ports.read((readFailure, stored) => {
      if (readFailure !== null)
        return onDone({ versions: [], kept: [], failure: reasonOf(readFailure) });
      const { change, kept, awaitedIndex } = planCopies(source, stored);
      this.#awaitedIndex = awaitedIndex;
      const report = (files: StoredCopies["files"], failure: string | null): void => {
        const versions = [...source.secrets]
          .filter(([name, secret]) => files.get(name) === copyText(secret))
          .map(([name, { version }]) => [name, version] as const);
        onDone({ versions, kept, failure });
      };
      if (change === null) return report(stored.files, null);
      this.#ports.change(change, (failure) => {
        if (failure === null) report(new Map([...stored.files, ...change.files]), null);
        else report(stored.files, reasonOf(failure));
      });
    });
  }

  #finish(report: SecretCopyReport): void {
    const { log, timers } = this.#context;
    const { versions, kept, failure: why } = report;
    if (why !== null && this.#report.failure === null)
      log.error({ why }, "cannot store the shared secrets on this node; retrying");
    const recheckMs = versions.length + kept.length > 0 ? RECHECK_MS : Number.POSITIVE_INFINITY;
    this.#dueMs = timers.nowMs() + (why === null ? recheckMs : RETRY_MS);
    this.#report = report;
    this.#isWorking = false;
  }
}
