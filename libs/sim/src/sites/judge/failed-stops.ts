/**
 * Decides whether a failed stop justifies a fencing. It does only if the copy may really be active,
 * and another node needs it. Source: the table of failed stops in docs/internals/interlock.md.
 */
import {
  CANNOT_RUN,
  type Call,
  RC,
  TYPO,
  describe,
  isProbe,
  meaningOf,
  originalName,
} from "./call.ts";
import type { Copy } from "./copies.ts";
import { RejectedDefinitions } from "./rejected-definitions.ts";
import type { Rules } from "./rules.ts";

/** The strongest sign of a copy since the cluster last knew it to be absent. */
type Evidence = "failedProbe" | "rejectedStart" | "copy";

interface Scene {
  readonly rules: Rules;
  readonly copies: readonly Copy[];
  /** False at an older feature level, at which only a rejected definition blocks. */
  readonly hasWholeTable: boolean;
}

/** The longest time until the DC knows the result of a fencing. */
const FENCED_MS = 1_500;

export class FailedStops {
  readonly #rejected = new RejectedDefinitions();
  /** The primitives that a call has shown active, under their first names. */
  readonly #haveRun = new Set<string>();
  readonly #evidence = new Map<Copy, Evidence>();
  /** The definition under which each copy last ran. */
  readonly #ranAs = new Map<Copy, string>();
  /** When the probe was ordered that has last found it. */
  readonly #foundBy = new Map<Copy, number | null>();
  /** When the operation was ordered that has stopped the copy under that definition. */
  readonly #stoppedBy = new Map<Copy, number | null>();
  /** The copies whose failed stop justifies the fencing of their node. */
  readonly #fatal = new Set<Copy>();
  /** When a node was fenced for each primitive's stop, unless that has run since. */
  readonly #fencedAtMs = new Map<string, number>();
  /** The primitives that may run under a mistyped definition, for all that the cluster knows. */
  readonly mistyped: Set<string> = new Set();

  /** Call for every result that the cluster records, once `copy` shows it. */
  onEnd(call: Call, rc: number, copy: Copy): void {
    const { task, parameters, orderedAtMs } = call;
    this.#rejected.onEnd(call, rc);
    if (task === "notify") return;
    const mayRun = task === "demote" || (task === "start" && !CANNOT_RUN.has(rc));
    if (mayRun && parameters.includes(TYPO)) this.mistyped.add(copy.primitive);
    const meaning = meaningOf(call, rc);
    const before = this.#evidence.get(copy);
    if (task === "stop" && rc === RC.ok) {
      if (parameters === this.#ranAs.get(copy)) this.#stoppedBy.set(copy, orderedAtMs);
      if (!copy.has.started) this.#evidence.delete(copy);
    } else if (meaning === RC.ok || meaning === RC.promoted) this.onRunning(call, copy);
    else if (isProbe(call) && meaning === RC.error)
      this.#evidence.set(copy, before ?? "failedProbe");
    else if (isProbe(call) && !copy.has.started) this.#evidence.delete(copy);
    else if (task === "start" && before === undefined && CANNOT_RUN.has(rc))
      this.#evidence.set(copy, "rejectedStart");
    else if (task !== "stop" && !isProbe(call)) this.#evidence.set(copy, "copy");
  }

  /** Also called for the finding of a look. */
  onRunning(call: Call, copy: Copy): void {
    const id = originalName(copy.primitive);
    this.#haveRun.add(id);
    this.#fencedAtMs.delete(id);
    this.#evidence.set(copy, "copy");
    // One probe calls the agent under each definition, and the first finding counts
    const isFurther = isProbe(call) && this.#foundBy.get(copy) === call.orderedAtMs;
    if (call.intervalMs > 0 || call.task === "demote" || isFurther) return;
    this.#ranAs.set(copy, call.parameters);
    if (isProbe(call)) this.#foundBy.set(copy, call.orderedAtMs);
  }

  /** Called for the target of a migration, and for a start whose result is lost. */
  onPossibleCopy(copy: Copy): void {
    this.#evidence.set(copy, "copy");
  }

  /** True if the only sign of the copy is a start that its agent has rejected. */
  wasOnlyRejected(copy: Copy): boolean {
    return this.#evidence.get(copy) === "rejectedStart";
  }

  /** Describes a failed stop that must block its resource. Returns null if it may fence. */
  whyBlocked(call: Call, rc: number, copy: Copy, scene: Scene): string | null {
    const id = originalName(copy.primitive);
    const stop = `the failed ${describe(call)}`;
    const orderedAtMs = call.orderedAtMs ?? -Infinity;
    if (this.#rejected.explains(call, rc)) return `the rejected ${describe(call)}`;
    if (!scene.hasWholeTable) return null;
    if (!this.#haveRun.has(id)) return `${stop}, which has never run`;
    if (this.wasOnlyRejected(copy)) return `${stop}, whose start was rejected`;
    if (this.#evidence.get(copy) === "failedProbe" && runsElsewhere(copy, orderedAtMs, scene))
      return `${stop}, which runs elsewhere`;
    if (this.#stoppedBy.get(copy) === orderedAtMs) return `${stop}, under a former definition`;
    const fencedAtMs = this.#fencedAtMs.get(id) ?? Infinity;
    // A single copy starts only after the DC has learned of the fencing
    const isSuccessor = isSingle(copy, scene) && fencedAtMs < copy.gainedAtMs.started;
    if (isSuccessor || fencedAtMs + FENCED_MS < orderedAtMs)
      return `${stop}, which has cost a node already`;
    return null;
  }

  onFatal(copy: Copy): void {
    this.#fatal.add(copy);
  }

  onSwitchOff(node: string, nowMs: number): void {
    for (const copy of this.#fatal)
      if (copy.node === node) this.#fencedAtMs.getOrInsert(originalName(copy.primitive), nowMs);
  }

  /** Called when these copies are known to be absent without a call. */
  forget(copies: readonly Copy[]): void {
    for (const copy of copies) this.#evidence.delete(copy);
  }

  onPowerLoss(node: string): void {
    this.#rejected.onPowerLoss(node);
    for (const copy of this.#fatal) if (copy.node === node) this.#fatal.delete(copy);
    this.forget([...this.#evidence.keys()].filter((copy) => copy.node === node));
  }
}

/** True if a confirmed copy has run on another node since before this time. */
function runsElsewhere(copy: Copy, sinceMs: number, scene: Scene): boolean {
  const { resource, node } = copy;
  if (!isSingle(copy, scene)) return false;
  return scene.copies.some(
    (one) =>
      one.resource === resource &&
      one.node !== node &&
      one.has.started &&
      one.servesUntilMs.started === Infinity &&
      one.failedTask === null &&
      !one.isStray &&
      !one.isStranded &&
      Math.max(one.gainedAtMs.started, one.endedAtMs.get("start") ?? 0) < sinceMs,
  );
}

function isSingle({ primitive }: Copy, { rules }: Scene): boolean {
  return rules.primitives.get(primitive)?.isCloned === false;
}
