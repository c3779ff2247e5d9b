/**
 * The disk of one node, with a store for each service. A write that was in progress at a power loss
 * may or may not survive.
 */
import type { StoredCopies } from "@quorate/policy-engine";
import { type NodeName, type Prng, QuorateError } from "@quorate/core";
import type { StoredRecord } from "@quorate/executor";
import type { LedgerEntry, StoredFencing } from "@quorate/fencing-gateway";
import { type DiskFiles, emptyDiskFiles, copyDiskFiles } from "./disk-files.ts";
import type { RecordDisk } from "./simulated-log-store.ts";

/**
 * A fault that affects every store, and that nothing ends.
 * - `full`: writes fail, because the stores have used up their reserves.
 * - `read-only`: writes fail, and no store can be opened.
 * - `slow`: each write takes `SLOW_WRITE_MS`.
 * - `hung`: no write completes.
 */
export type DiskFault = "full" | "read-only" | "slow" | "hung";

export const SLOW_WRITE_MS = { least: 1_000, most: 3_000 } as const;

export class NodeDisk {
  readonly faults: Set<DiskFault> = new Set();
  /** The policy-engine's store. Replaced when the administrator discards it. */
  log: RecordDisk;
  readonly executor: Map<string, string> = new Map();
  /** The files that `secret:NAME` stands for, by name. */
  readonly secrets: Map<string, string> = new Map();
  /** The cluster's addresses, as the policy engine last wrote them. */
  networkFile: string | null = null;
  files: DiskFiles = emptyDiskFiles();
  secretCopies: StoredCopies = { record: "", files: new Map() };
  fencing: StoredFencing = { authority: null, ledger: [] };
  /** The longest duration of a write while the disk is slow, or 0 if it is not slow. */
  slowMs = 0;
  /**
   * True if the disk is full and the policy-engine has used up its reserved space, so that its
   * writes fail.
   */
  isFull = false;
  /** The disk stalls in progress. */
  readonly #stalls = new Set<object>();
  /** Writes that are waiting for all stalls to end. */
  readonly #waiting: (() => void)[] = [];

  constructor(log: RecordDisk) {
    this.log = log;
  }

  /**
   * Returns a backup of the disk. If `isNoticed` is true, a policy-engine that starts from the
   * backup detects that its store is a copy.
   */
  copy(isNoticed: boolean): NodeDisk {
    const copy = new NodeDisk(this.log.copy(isNoticed));
    for (const [key, value] of this.executor) copy.executor.set(key, value);
    for (const [name, value] of this.secrets) copy.secrets.set(name, value);
    copy.fencing = this.fencing;
    copy.files = copyDiskFiles(this.files);
    return copy;
  }

  get isStalled(): boolean {
    return this.#stalls.size > 0 || this.faults.has("hung");
  }

  /** The error with which every store's writes fail, or null. */
  get writeFailure(): QuorateError | null {
    if (!this.faults.has("full") && !this.faults.has("read-only")) return null;
    return new QuorateError("QUORATE_STORE_FAILED", `the disk is ${[...this.faults].join(", ")}`);
  }

  /** True if the policy-engine cannot write. */
  get refusesLog(): boolean {
    return this.isFull || this.writeFailure !== null;
  }

  /** Stalls the disk: no write completes until the returned function is called. */
  stall(): () => void {
    const stall = {};
    this.#stalls.add(stall);
    return () => {
      this.#stalls.delete(stall);
      if (!this.isStalled) this.endStalls();
    };
  }

  endStalls(): void {
    this.#stalls.clear();
    if (this.isStalled) return;
    for (const complete of this.#waiting.splice(0)) complete();
  }

  whenResponsive(complete: () => void): void {
    if (this.isStalled) this.#waiting.push(complete);
    else complete();
  }

  /** How long a write takes until it is synced. */
  syncMs(prng: Prng): number {
    if (this.faults.has("slow"))
      return SLOW_WRITE_MS.least + prng.below(SLOW_WRITE_MS.most - SLOW_WRITE_MS.least);
    if (this.slowMs > 0 && prng.below(3) === 0) return 1 + prng.below(this.slowMs);
    return prng.below(40) === 0 ? 20 + prng.below(60) : 0.5 + prng.below(30) / 10;
  }

  /**
   * True if the fencing-gateway's ledger on this disk has an unfinished attempt to switch the power
   * of `node`.
   */
  isFencing(node: NodeName): boolean {
    return this.fencing.ledger.some(({ target, action, reply, powerOn }) => {
      const isRebooting = action === "reboot" && reply?.outcome === "succeeded" && powerOn === null;
      return target === node && action !== "status" && (reply === null || isRebooting);
    });
  }

  saveExecutor(records: readonly StoredRecord[]): void {
    for (const { key, value } of records) {
      if (value === null) this.executor.delete(key);
      else this.executor.set(key, value);
    }
  }

  saveFencing({
    authority,
    put,
    remove,
  }: {
    readonly authority: StoredFencing["authority"];
    readonly put: readonly LedgerEntry[];
    readonly remove: readonly string[];
  }): void {
    const ledger = new Map(this.fencing.ledger.map((entry) => [entry.fenceId, entry]));
    for (const entry of put) ledger.set(entry.fenceId, entry);
    for (const fenceId of remove) ledger.delete(fenceId);
    this.fencing = { authority: authority ?? this.fencing.authority, ledger: [...ledger.values()] };
  }
}
