/**
 * On the DC, checks the replication periodically, and records the copies that are not current, and
 * the faults of databases. It writes only when one of these lists changes.
 */
import type { MonotonicMs } from "@quorate/core";
import {
  type Copy,
  type InspectedCopy,
  findCopy,
  isSameCopy,
  lastingFaults,
  parseList,
  worstFirst,
} from "@quorate/health";
import {
  COPIES_ATTRIBUTE,
  FAULTS_ATTRIBUTE,
  copiesKey,
  databasesOfMembers,
  parseFaults,
} from "../resource-state/recorded-copies.ts";
import type { AttributeWriter } from "./attribute-writer.ts";
import type { CheckReplication } from "./replication-check.ts";
import { type TaskContext, isDc } from "./task-context.ts";

const INTERVAL_MS = 15_000;
const INTERVAL_WITH_FAULT_MS = 5_000;
/** A check waits this long for a transition, in which servers stop and change their roles. */
const POSTPONED_MS_MAX = 30_000;
/** A peak of load causes a lag or a timeout, so those begin and end after this many checks. */
const CONFIRMATIONS = 3;
/** A smaller change of a lag is not worth a write. */
const LAG_TOLERANCE = 0.2;
const RECORDS_MAX = 200;

export class ReplicationWatch {
  readonly #context: TaskContext;
  readonly #attributes: AttributeWriter;
  readonly #check: CheckReplication;
  /** The value of the DC's attribute. Every node follows it, so that a new DC starts from it. */
  #record: string | null = null;
  /** The same for the faults. */
  #faults: string | null = null;
  /** The results of the last checks, newest first. */
  #results: readonly (readonly Copy[])[] = [];
  #key = "";
  #dueMs: MonotonicMs = 0;
  #isChecking = false;

  constructor(context: TaskContext, attributes: AttributeWriter, check: CheckReplication) {
    this.#context = context;
    this.#attributes = attributes;
    this.#check = check;
  }

  tick(): void {
    const { node, engine, timers } = this.#context;
    const { view, nodes } = engine.replica;
    if (view.dc === null || nodes.get(node)?.condition !== "member") return;
    if (view.dc !== node) {
      this.#record = this.#attributes.get(view.dc, COPIES_ATTRIBUTE);
      this.#faults = this.#attributes.get(view.dc, FAULTS_ATTRIBUTE);
      this.#results = [];
      this.#key = "";
      this.#write(COPIES_ATTRIBUTE, null);
      return this.#write(FAULTS_ATTRIBUTE, null);
    }
    if (!isDc(this.#context)) return;
    const [key, nowMs] = [copiesKey(engine.replica), timers.nowMs()];
    if (key !== this.#key) this.#dueMs = this.#key === "" ? nowMs : Math.min(this.#dueMs, nowMs);
    this.#key = key;
    if (key === "") this.#record = null;
    const hasDatabases = databasesOfMembers(engine.replica).length > 0;
    if (!hasDatabases) this.#faults = null;
    this.#write(COPIES_ATTRIBUTE, this.#record);
    this.#write(FAULTS_ATTRIBUTE, this.#faults);
    if ((key === "" && !hasDatabases) || this.#isChecking || !this.#isDue(key)) return;
    this.#isChecking = true;
    this.#check((copies, inspected) => {
      this.#isChecking = false;
      if (!isDc(this.#context) || !this.#isDue(key)) return;
      this.#recordFaults(copies, inspected);
      this.#onResult(copies.map(({ faults: _faults, ...copy }) => copy));
    });
  }

  #isDue(key: string): boolean {
    const { engine, timers } = this.#context;
    const isCalm = engine.isInTransition !== true && copiesKey(engine.replica) === key;
    return timers.nowMs() >= this.#dueMs + (isCalm ? 0 : POSTPONED_MS_MAX);
  }

  #recordFaults(running: readonly Copy[], inspected: readonly InspectedCopy[]): void {
    const before = parseFaults(this.#faults);
    const records = databasesOfMembers(this.#context.engine.replica).flatMap((copy) => {
      const { resource, primitive, node } = copy;
      const previous = findCopy(before, copy)?.faults ?? [];
      const isRunning = findCopy(running, copy) !== undefined;
      const faults = lastingFaults(previous, findCopy(inspected, copy), isRunning);
      return faults.length === 0 ? [] : { resource, primitive, node, faults };
    });
    this.#faults = recordOf(records);
    this.#write(FAULTS_ATTRIBUTE, this.#faults);
  }

  #onResult(copies: readonly Copy[]): void {
    this.#results = [copies, ...this.#results].slice(0, CONFIRMATIONS);
    const before = parseList<Copy>(this.#record);
    const shown = copies.flatMap(
      (copy) => this.#confirmed(this.#withLastingBlock(copy, before), before) ?? [],
    );
    const records = worstFirst(shown.filter((one) => one.state !== "current" || one.isBlocked));
    this.#record = recordOf(records);
    this.#write(COPIES_ATTRIBUTE, this.#record);
    const hasFault = [...copies, ...records].some(
      (one) => one.state === "stale" || isSlow(one) || one.isBlocked,
    );
    this.#dueMs = this.#context.timers.nowMs() + (hasFault ? INTERVAL_WITH_FAULT_MS : INTERVAL_MS);
  }

  /** After a promotion, commits wait for a moment, until the first replica has connected. */
  #withLastingBlock(copy: Copy, before: readonly Copy[]): Copy {
    const isBlockedIn = (result: readonly Copy[]): boolean =>
      result.some((one) => isSameCopy(one, copy) && one.isBlocked);
    const { isBlocked: _isBlocked, ...unblocked } = copy;
    const isLasting = this.#results.filter(isBlockedIn).length === CONFIRMATIONS;
    return isLasting || isBlockedIn(before) ? copy : unblocked;
  }

  /** Returns the copy's new state if it counts already, and otherwise its previous record. */
  #confirmed(copy: Copy, before: readonly Copy[]): Copy | undefined {
    const old = before.find((one) => isSameCopy(one, copy));
    const slowChecks = this.#results.filter((result) =>
      result.some((one) => isSameCopy(one, copy) && isSlow(one)),
    ).length;
    if (old?.state === copy.state && old.cause === copy.cause && hasSameLag(old, copy)) return old;
    if (isSlow(copy)) return slowChecks === CONFIRMATIONS ? copy : old;
    const mayRecur = copy.state === "current" && old !== undefined && isSlow(old) && slowChecks > 0;
    return mayRecur ? old : copy;
  }

  #write(name: string, value: string | null): void {
    const { node } = this.#context;
    if (this.#attributes.get(node, name) !== value)
      this.#attributes.set({ node, name, value, dampenMs: 0 });
  }
}

function recordOf(entries: readonly object[]): string | null {
  return entries.length === 0 ? null : JSON.stringify(entries.slice(0, RECORDS_MAX));
}

function isSlow({ state }: Copy): boolean {
  return state === "lagging" || state === "failed";
}

function hasSameLag({ lag: before }: Copy, { lag }: Copy): boolean {
  if (before === undefined || lag === undefined) return false;
  return Math.abs(lag.amount - before.amount) <= before.amount * LAG_TOLERANCE;
}
