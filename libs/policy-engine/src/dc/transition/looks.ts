/**
 * Asks the executors for the looks of a plan, and holds each operation until its looks have
 * answered or are overdue. An instance lasts for one leadership term.
 * Source: docs/adr/0052-looks.md.
 *
 * Invariants:
 * - Only a finding changes a plan. An error or a missing answer only ends a wait.
 * - An answer serves for `SERVES_MS`, and a missed look is not repeated in its episode.
 * - An idle moment ends both. So does a change by a client, except for a recovery.
 */
import type { MonotonicMs, NodeName, ResourceId, Time, WallMs } from "@quorate/core";
import {
  LOOK_REPLY_MS,
  type LookAnswer,
  type Operation,
  type OperationResult,
  changesState,
  isProbe,
  isRetry,
  isSameDefinition,
} from "@quorate/executor";
import { type Replica, holderAt } from "@quorate/replica";
import type { Graph } from "@quorate/transition";
import { type OperationAction, isOperation, operationOf } from "../../io/action-to-operation.ts";
import type { DcEffect, LookCall, LookSet } from "../../io/effects.ts";
import { ownDiskOf } from "../../resource-state/disk-terms.ts";
import { showsCopy } from "../../resource-state/looks.ts";
import { type Place, placeKey, placesOf } from "../../snapshot/facts.ts";
import { REQUEST_TIMEOUT_MS } from "./executor-link.ts";
import { type Episode, Episodes } from "./look-episodes.ts";
import { LookFindings, type Sighting } from "./look-findings.ts";
import { urgentStacks } from "./urgent-stacks.ts";

const SERVES_MS = 10_000;
/** With the next tick, a recovery waits 2 s at most. */
const RECOVERY_WAIT_MS = 1_900;
const RESEND_MS = LOOK_REPLY_MS + 200;
const LOOKS_PER_REQUEST_MAX = 256;

export interface LooksOptions {
  readonly replica: Replica;
  readonly emit: (effect: DcEffect) => void;
  readonly nextToken: () => number;
  /** Returns the operations of all transitions that were sent, and have no result yet. */
  readonly inProgress: () => readonly (Place & { readonly task: string })[];
}

/** A look that has no answer yet. */
interface Question {
  readonly call: LookCall;
  readonly operation: Operation;
  readonly askedAtMs: MonotonicMs;
  /** The token of the last request that had it, or null if it must be sent. */
  token: number | null;
  sentAtMs: MonotonicMs;
}

interface Wait {
  readonly set: LookSet;
  readonly episode: Episode;
  /** The operations that have yet to be sent. */
  readonly unsent: Set<string>;
  /** The last verdict, which holds until that time unless an answer arrives. */
  verdict: { readonly isOver: boolean; readonly untilMs: MonotonicMs } | null;
}

export class Looks {
  readonly #options: LooksOptions;
  readonly findings: LookFindings;
  /** When a look last found a copy in the stack of each resource that was to be tried again. */
  readonly skippedRetries: Map<ResourceId, WallMs> = new Map();
  readonly #questions = new Map<string, Question>();
  /** Until when the last answer about each place serves. */
  readonly #answers = new Map<string, { resource: ResourceId; untilMs: MonotonicMs }>();
  readonly #episodes: Episodes;
  /** The waits of the current plan, by operation and by the place of each look. */
  #waitsBefore = new Map<string, Wait[]>();
  #waitsFor = new Map<string, Wait[]>();
  #session = "";
  #count = 0;
  #askAtMs: MonotonicMs = Infinity;
  /** True if a client may have changed the configuration since a DC was last idle. */
  #followsChange = true;

  constructor(options: LooksOptions) {
    this.#options = options;
    this.findings = new LookFindings(options.replica);
    this.#episodes = new Episodes(options.replica);
  }

  /** Call when a transition begins. Its looks begin at once, beside its stops and fencings. */
  onPlan(sets: readonly LookSet[], graph: Graph, session: string, nowMs: MonotonicMs): void {
    this.#session = session;
    this.#endPausedEpisodes(nowMs);
    this.#waitsBefore = new Map();
    this.#waitsFor = new Map();
    if (sets.length === 0) return;
    const operations = graph.actions.filter(isOperation);
    const planned = new Set(operations.map(stepKey));
    const probed = placesOf(operations.filter(isProbe));
    const isUrgent = urgentStacks(graph, this.#options.replica, this.#followsChange);
    for (const set of sets) {
      const episode = this.#episodes.join(set.stack, nowMs);
      episode.isRecovery ||= isUrgent(set.stack);
      const held = episode.isRecovery ? set.before : [...set.before, ...set.beforeUnlessRecovering];
      const unsent = new Set(held.map(stepKey).filter((key) => planned.has(key)));
      if (unsent.size === 0) continue;
      const wait: Wait = { set, episode, unsent, verdict: null };
      for (const key of unsent) append(this.#waitsBefore, key, wait);
      for (const call of set.calls) {
        append(this.#waitsFor, placeKey(call), wait);
        if (!probed.has(call)) this.#require(call, wait, nowMs);
      }
    }
  }

  /** True if the operation need not wait for a look. Repeats the looks whose answers are too old. */
  allows(action: OperationAction, nowMs: MonotonicMs): boolean {
    const waits = this.#waitsBefore.get(stepKey(action)) ?? [];
    const open = waits.filter((wait) => !this.#isOver(wait, nowMs));
    return open.length === 0 && !this.findings.holds(action);
  }

  onSent(action: Place & { readonly task: string }): void {
    for (const { unsent } of this.#waitsBefore.get(stepKey(action)) ?? [])
      unsent.delete(stepKey(action));
  }

  /** Call at every step. Sends the requests that are due. */
  advance(nowMs: MonotonicMs): void {
    if (nowMs < this.#askAtMs) return;
    const due: Question[] = [];
    this.#askAtMs = Infinity;
    for (const [key, question] of this.#questions) {
      const isWanted = this.#waitsFor.get(key)?.some(({ unsent }) => unsent.size > 0) === true;
      if (!isWanted) {
        this.#questions.delete(key);
        continue;
      }
      const isDue = question.token === null || nowMs - question.sentAtMs >= RESEND_MS;
      if (isDue) due.push(question);
      this.#askAtMs = Math.min(this.#askAtMs, (isDue ? nowMs : question.sentAtMs) + RESEND_MS);
    }
    for (const [node, questions] of Map.groupBy(due, ({ call }) => call.node))
      for (let at = 0; at < questions.length; at += LOOKS_PER_REQUEST_MAX)
        this.#send(node, questions.slice(at, at + LOOKS_PER_REQUEST_MAX), nowMs);
  }

  /** Returns the reason for a new decision, or null. */
  onAnswers(
    { node, token, answers }: { node: NodeName; token: number; answers: readonly LookAnswer[] },
    { nowMs, wallMs }: Time,
  ): string | null {
    const changing = placesOf(this.#options.inProgress().filter(({ task }) => changesState(task)));
    const sightings: Sighting[] = [];
    let skipped: string | null = null;
    for (const { resource, transitionKey, rc } of answers) {
      const place = { resource, node };
      const question = this.#questions.get(placeKey(place));
      if (question?.operation.transitionKey !== transitionKey) continue;
      if (!changing.has(place) && this.#skipsRetries({ ...question, rc }, wallMs)) {
        skipped = `${resource} was found on ${node}, so no failed start is tried again`;
        continue;
      }
      this.#settle(place, nowMs);
      for (const { episode } of rc === null ? (this.#waitsFor.get(placeKey(place)) ?? []) : [])
        episode.missed.add(placeKey(place));
      // The ledger does not show that operation yet
      if (!changing.has(place)) sightings.push({ ...question, rc });
    }
    for (const question of this.#questions.values()) {
      if (question.token !== token) continue;
      question.token = null;
      // A full executor answers at once
      this.#askAtMs = Math.min(this.#askAtMs, question.sentAtMs + LOOK_REPLY_MS);
    }
    return this.findings.judge(sightings) ?? skipped;
  }

  /** Call for every applied result. The cluster's own operations answer as well as a look does. */
  onResult(node: NodeName, { operation, status }: OperationResult, nowMs: MonotonicMs): void {
    if (!isProbe(operation) && !changesState(operation.task)) return;
    const place = { resource: operation.resource, node };
    this.findings.onResult(place, status);
    this.#episodes.prolong(place.resource, nowMs);
    if (status !== "cancelled") this.#settle(place, nowMs);
  }

  /** Call when a client has changed the configuration. Its owner may have worked by hand before. */
  onChange(): void {
    this.#episodes.end(({ isRecovery }) => !isRecovery);
    for (const [key, { resource }] of this.#answers)
      if (!this.#episodes.isRecovering(resource)) this.#answers.delete(key);
    this.findings.forgetRoles();
    for (const waits of this.#waitsBefore.values()) for (const wait of waits) wait.verdict = null;
    this.#followsChange = true;
  }

  onIdle(): void {
    this.#episodes.end(() => true);
    this.#questions.clear();
    this.#answers.clear();
    this.findings.forgetRoles();
    this.#followsChange = false;
    this.#waitsBefore.clear();
    this.#waitsFor.clear();
    this.findings.onIdle();
  }

  /**
   * A copy that a retry finds is probably being repaired, and a probe would have it stopped or
   * used. The answer is not kept, so any other operation that waits for it asks again.
   */
  #skipsRetries({ call, operation, rc }: Sighting, wallMs: WallMs): boolean {
    const { replica } = this.#options;
    const retries = (this.#waitsFor.get(placeKey(call)) ?? [])
      .flatMap(({ set }) => set.before)
      .filter((action) => action.task === "start" && isRetry(action));
    if (retries.length === 0 || holderAt(replica, call) !== undefined) return false;
    if (!showsCopy(replica, call.node, operation, rc)) return false;
    this.#questions.delete(placeKey(call));
    for (const { resource } of retries) this.skippedRetries.set(resource, wallMs);
    return true;
  }

  #endPausedEpisodes(nowMs: MonotonicMs): void {
    for (const waits of this.#waitsBefore.values())
      for (const { unsent, episode } of waits) if (unsent.size > 0) episode.activeAtMs = nowMs;
    for (const { resource } of this.#options.inProgress()) this.#episodes.prolong(resource, nowMs);
    this.#episodes.endPaused(nowMs);
  }

  #settle(place: Place, nowMs: MonotonicMs): void {
    const key = placeKey(place);
    this.#questions.delete(key);
    this.#answers.set(key, { resource: place.resource, untilMs: nowMs + SERVES_MS });
    for (const wait of this.#waitsFor.get(key) ?? []) wait.verdict = null;
  }

  #isOver(wait: Wait, nowMs: MonotonicMs): boolean {
    if (wait.verdict === null || nowMs >= wait.verdict.untilMs)
      wait.verdict = this.#verdictOf(wait, nowMs);
    return wait.verdict.isOver;
  }

  #verdictOf(wait: Wait, nowMs: MonotonicMs): NonNullable<Wait["verdict"]> {
    const { set, episode } = wait;
    const open = set.calls.flatMap((call) => this.#require(call, wait, nowMs) ?? []);
    const deadlineOf = ({ askedAtMs, operation }: Question): MonotonicMs =>
      askedAtMs +
      (episode.isRecovery ? RECOVERY_WAIT_MS : operation.timeoutMs + REQUEST_TIMEOUT_MS);
    const deadlineMs = open.reduce((last, question) => Math.max(last, deadlineOf(question)), 0);
    if (nowMs < deadlineMs) return { isOver: false, untilMs: deadlineMs };
    for (const { call } of open) this.#noteMiss(call, wait);
    const untilMs = set.calls
      .map((call) => this.#answers.get(placeKey(call))?.untilMs ?? Infinity)
      .reduce((first, atMs) => (atMs > nowMs ? Math.min(first, atMs) : first), Infinity);
    return { isOver: true, untilMs };
  }

  #noteMiss({ resource, node }: Place, { set, episode }: Wait): void {
    if (episode.missed.has(stackKey(set, node))) return;
    episode.missed.add(stackKey(set, node));
    const message = "a node has not answered a look in time; its last known state stands";
    this.#options.emit({ kind: "log", level: "warn", message, fields: { node, resource } });
  }

  /** Returns the open question about the place, which it asks if necessary. Null needs no wait. */
  #require(call: LookCall, { set, episode }: Wait, nowMs: MonotonicMs): Question | null {
    const key = placeKey(call);
    if (nowMs < (this.#answers.get(key)?.untilMs ?? 0)) return null;
    if (episode.missed.has(key) || episode.missed.has(stackKey(set, call.node))) return null;
    // The transition itself may have started or stopped the copy
    const action = holderAt(this.#options.replica, call) === undefined ? call.probe : call.monitor;
    if (action === undefined) return null;
    const name = { transition: this.#count + 1, session: `look-${this.#session}` };
    const meta = { ...action.meta, ...ownDiskOf(this.#options.replica, { ...action, ...call }) };
    const question = { call, operation: operationOf({ ...action, meta }, name), askedAtMs: nowMs };
    const open = this.#questions.get(key);
    if (open !== undefined && isSameCall(open.operation, question.operation)) return open;
    this.#count += 1;
    this.#questions.set(key, { ...question, token: null, sentAtMs: nowMs });
    this.#askAtMs = nowMs;
    return this.#questions.get(key)!;
  }

  #send(node: NodeName, questions: readonly Question[], nowMs: MonotonicMs): void {
    const token = this.#options.nextToken();
    for (const question of questions) Object.assign(question, { token, sentAtMs: nowMs });
    const request = {
      kind: "look",
      operations: questions.map(({ operation }) => operation),
    } as const;
    const timeoutMs = LOOK_REPLY_MS + REQUEST_TIMEOUT_MS;
    this.#options.emit({ kind: "executorRequest", node, token, request, timeoutMs });
  }
}

/** Stands for all looks of the stack on the node. */
function stackKey({ stack }: LookSet, node: NodeName): string {
  return `stack ${placeKey({ resource: stack, node })}`;
}

function isSameCall(a: Operation, b: Operation): boolean {
  return a.intervalMs === b.intervalMs && isSameDefinition(a, b);
}

function stepKey(step: Place & { readonly task: string }): string {
  return `${step.task} ${placeKey(step)}`;
}

function append<T>(lists: Map<string, T[]>, key: string, item: T): void {
  if (!lists.has(key)) lists.set(key, []);
  lists.get(key)!.push(item);
}
