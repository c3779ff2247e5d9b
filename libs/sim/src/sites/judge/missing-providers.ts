/**
 * Recognizes the probe that fails because the resource's provider is stopped, as that of a
 * container does without its engine. Such a copy counts as absent, and is not stopped.
 */
import { type Call, describe } from "./call.ts";
import type { Copy } from "./copies.ts";
import { isManaged } from "./judge-harm.ts";
import type { Rules } from "./rules.ts";

export class MissingProviders {
  /** The copies that have had a holder or a maintenance in their node's current boot. */
  readonly #used = new Set<Copy>();
  /** When each primitive was last in maintenance. */
  readonly #maintainedAtMs = new Map<string, number>();
  readonly #bootedAtMs = new Map<string, number>();
  /** The copies whose last call is such a probe. */
  readonly #absent = new Set<Copy>();

  /** Call with the rules before and after each change. */
  onRules({ primitives, nodesInMaintenance }: Rules, nowMs: number): void {
    for (const one of primitives.values())
      if (!one.isManaged) this.#maintainedAtMs.set(one.id, nowMs);
    // A copy on a node in maintenance takes the whole resource out of the cluster's hands
    if (nodesInMaintenance.size > 0)
      for (const id of primitives.keys()) this.#maintainedAtMs.set(id, nowMs);
  }

  /** Call for a probe that has failed without a timeout. True if the copy counts as absent. */
  explains(copy: Copy, rules: Rules, copies: readonly Copy[]): boolean {
    const maintainedAtMs = this.#maintainedAtMs.get(copy.primitive) ?? -Infinity;
    if (maintainedAtMs >= (this.#bootedAtMs.get(copy.node) ?? 0)) return false;
    if (this.#used.has(copy) || !isManaged(copy, rules)) return false;
    const providers = providersOf(copy.primitive, rules);
    return copies.some(
      (one) => one.node === copy.node && providers.includes(one.primitive) && isKnownStopped(one),
    );
  }

  /** Call for every operation but a look. */
  onEnd(copy: Copy, { isAbsent }: { readonly isAbsent: boolean }): void {
    if (isAbsent) this.#absent.add(copy);
    else this.#absent.delete(copy);
    if ((copy.has.started && !copy.isStray) || copy.failedTask !== null) this.#used.add(copy);
  }

  /** Returns the objection to the call, or null. */
  judge(call: Call, copy: Copy, rules: Rules, copies: readonly Copy[]): string | null {
    if (call.task !== "stop" || call.orderedAtMs === null || !this.#absent.has(copy)) return null;
    if (!this.explains(copy, rules, copies)) return null;
    return `${describe(call)}, although its probe has failed only for want of its provider`;
  }

  onPowerLoss(node: string, nowMs: number): void {
    this.#bootedAtMs.set(node, nowMs);
    for (const copies of [this.#used, this.#absent])
      for (const copy of copies) if (copy.node === node) copies.delete(copy);
  }
}

/** Returns the primitives that are both ordered before this one and colocated with it. */
export function providersOf(id: string, { ties }: Rules): readonly string[] {
  const primariesOf = (wanted: string): readonly string[] =>
    ties
      .filter(({ kind, dependent }) => kind === wanted && dependent === id)
      .filter((tie) => tie.dependentRole === "started" && tie.primaryRole === "started")
      .flatMap(({ primaries, isAnyOf }) => (isAnyOf === true ? [] : primaries));
  const earlier = primariesOf("stops-before");
  return primariesOf("with").filter((one) => earlier.includes(one));
}

function isKnownStopped({ has, failedTask, busyWith }: Copy): boolean {
  return !has.started && failedTask === null && (busyWith?.task ?? "monitor") === "monitor";
}
