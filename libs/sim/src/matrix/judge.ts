/**
 * Judges a cluster that has a lasting fault, by what its users see: which machines are on, where the
 * resources really run, and which alarms have arrived. It reads nothing that the product says about
 * itself.
 */
import type { BootId, NodeName } from "@quorate/core";
import { Violation } from "../checks/violation.ts";

export interface SeenMachine {
  readonly name: NodeName;
  /** Null while the machine is off. */
  readonly bootId: BootId | null;
  /** A frozen machine keeps its resources, but serves no client. */
  readonly isFrozen: boolean;
  readonly running: ReadonlySet<string>;
  readonly promoted: ReadonlySet<string>;
}

export interface UserView {
  readonly nowMs: number;
  readonly machines: readonly SeenMachine[];
  /** True if a recipient has an alarm that names a remedy, and that was not resolved since. */
  readonly hasAlarm: boolean;
}

export interface JudgeTerms {
  /** The resources that must run exactly once. */
  readonly services: readonly string[];
  /** The clones of which exactly one instance must be promoted. */
  readonly promotables: readonly string[];
  /** If false, the service must answer again even if an alarm has arrived. */
  readonly acceptsAlarm: boolean;
  /** The nodes that may be switched off or reset. */
  readonly mayBeOff: readonly NodeName[];
  /** If true, only one of those nodes may be. */
  readonly onlyOneOff: boolean;
}

/** `served`: the service answers. `alarmed`: it does not, and the terms accept the alarm. */
export type Standing = "served" | "alarmed" | "down";

export class Judge {
  readonly #terms: JudgeTerms;
  readonly #bootIds = new Map<NodeName, BootId | null>();
  readonly #switchedOff = new Set<NodeName>();
  #deadline: { readonly atMs: number; readonly withinMs: number } | null = null;

  constructor(terms: JudgeTerms, { machines }: UserView) {
    this.#terms = terms;
    for (const { name, bootId } of machines) this.#bootIds.set(name, bootId);
  }

  /** The nodes that have lost power or were reset so far. */
  get switchedOff(): readonly NodeName[] {
    return [...this.#switchedOff];
  }

  /** From `withinMs` after `nowMs` on, the service may never be down. Replaces an earlier limit. */
  demandService(nowMs: number, withinMs: number): void {
    this.#deadline = { atMs: nowMs + withinMs, withinMs };
  }

  /** @throws Violation */
  observe(view: UserView): Standing {
    this.#checkPower(view);
    const { services, promotables, acceptsAlarm } = this.#terms;
    const missing = [
      ...services.filter((id) => !isServed(view, id, "running")),
      ...promotables.filter((id) => !isServed(view, id, "promoted")),
    ];
    if (missing.length === 0) return "served";
    if (acceptsAlarm && view.hasAlarm) return "alarmed";
    if (this.#deadline === null || view.nowMs <= this.#deadline.atMs) return "down";
    const limit = `beyond the limit of ${this.#deadline.withinMs / 1_000} s`;
    const what = acceptsAlarm ? "no alarm" : "no recovery";
    throw new Violation(`${what}: ${missing.join(" and ")} down ${limit}`);
  }

  #checkPower({ machines }: UserView): void {
    const { mayBeOff, onlyOneOff } = this.#terms;
    for (const { name, bootId } of machines) {
      const before = this.#bootIds.get(name) ?? null;
      this.#bootIds.set(name, bootId);
      if (before === null || before === bootId) continue;
      if (!mayBeOff.includes(name)) throw new Violation(`healthy node off: ${name}`);
      this.#switchedOff.add(name);
      if (onlyOneOff && this.#switchedOff.size > 1)
        throw new Violation(`both nodes off: ${this.switchedOff.join(", then ")}`);
    }
  }
}

/** @throws Violation if several machines have the resource in this state */
function isServed({ machines }: UserView, id: string, state: "running" | "promoted"): boolean {
  const hosts = machines.filter((machine) => machine[state].has(id));
  if (hosts.length <= 1) return hosts.some(({ isFrozen }) => !isFrozen);
  const what = state === "running" ? "two copies" : "two promoted instances";
  throw new Violation(`${what}: ${id} on ${hosts.map(({ name }) => name).join(" and ")}`);
}
