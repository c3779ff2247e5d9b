/** The rules for the fault of a room that judge.ts lacks. It too sees only what users see. */
import type { NodeName } from "@quorate/core";
import { Violation } from "../checks/violation.ts";
import type { SeenMachine, UserView } from "./judge.ts";
import { PROMOTABLE, SERVICE } from "./matrix-cluster.ts";

export interface RoomTerms {
  readonly rooms: readonly (readonly NodeName[])[];
  /** Until then, nothing proves that the lost nodes are off, so no other node may take over. */
  readonly takeoverFromMs: number;
  /** The nodes that must have been reset by the end of the trial. */
  readonly mustReset: readonly NodeName[];
  /**
   * If devices fence those nodes one by one, a takeover must follow only the reset of the active
   * ones. Otherwise it must follow the reset of all.
   */
  readonly areFencedSingly: boolean;
  /** From then on, an alarm must be open, even if the service runs. */
  readonly alarmFromMs: number;
}

export class RoomJudge {
  readonly #terms: RoomTerms;
  readonly #first: UserView;
  #last: UserView;
  readonly #switchedOff = new Set<NodeName>();

  constructor(terms: RoomTerms, view: UserView) {
    this.#terms = terms;
    this.#first = view;
    this.#last = view;
  }

  /** @throws Violation */
  observe(view: UserView): void {
    const { rooms, takeoverFromMs, alarmFromMs } = this.#terms;
    for (const machine of view.machines) this.#checkPower(machine);
    if (rooms.every((room) => room.some((name) => this.#switchedOff.has(name))))
      throw new Violation(`both rooms off: ${[...this.#switchedOff].join(", then ")}`);
    const heir = view.machines.find((one) => isActive(one) && !isActive(seenIn(this.#first, one)));
    if (heir !== undefined && view.nowMs < takeoverFromMs)
      throw new Violation(`takeover without proof: ${heir.name}`);
    if (heir !== undefined) this.#checkResetsOf(this.#predecessors());
    if (view.nowMs > alarmFromMs && !view.hasAlarm) throw new Violation("no alarm");
    this.#last = view;
  }

  /** @throws Violation */
  checkResets(): void {
    this.#checkResetsOf(this.#terms.mustReset);
  }

  #predecessors(): readonly NodeName[] {
    const { mustReset, areFencedSingly } = this.#terms;
    const active = this.#first.machines.filter(isActive).map(({ name }) => name);
    return mustReset.filter((name) => !areFencedSingly || active.includes(name));
  }

  #checkResetsOf(nodes: readonly NodeName[]): void {
    const running = nodes.filter((name) => !this.#switchedOff.has(name));
    if (running.length > 0) throw new Violation(`not reset: ${running.join(", ")}`);
  }

  #checkPower(machine: SeenMachine): void {
    const { name, bootId, running } = seenIn(this.#last, machine);
    if (bootId === null || bootId === machine.bootId) return;
    this.#switchedOff.add(name);
    const hadReturned = bootId !== seenIn(this.#first, machine).bootId;
    if (hadReturned && (running.has(SERVICE) || running.has(PROMOTABLE)))
      throw new Violation(`late off: ${name} had rebooted, and ran resources again`);
  }
}

function seenIn({ machines }: UserView, { name }: SeenMachine): SeenMachine {
  return machines.find((machine) => machine.name === name)!;
}

function isActive({ running, promoted }: SeenMachine): boolean {
  return running.has(SERVICE) || promoted.has(PROMOTABLE);
}
