/**
 * Switches the outlets of a fence drill off and on. Only the DC that committed the drill's setup
 * calls `cut`. Any other node begins by reading the outlets, and then switches them on whatever it
 * has read: that also makes the gateway refuse a late `off` from the previous DC.
 */
import type { MonotonicMs, NodeName } from "@quorate/core";
import type { FenceDevice } from "@quorate/fencing-gateway";
import type { FenceDrill } from "@quorate/replica";
import type { DrillAnswer, DrillRequests, Situation } from "./drill-requests.ts";
import type { OutletFacts } from "./drill-verdict.ts";

/** Lets the membership service notice the silence, and the DC commit that the outlets were off. */
const OFF_MS_MIN = 2_000;
/** A machine that is on the outlet has lost its power this long after a confirmed `off`. */
const OFF_MS_MAX = 10_000;
const RETRY_MS = 1_000;
/** The pause between readings while an `off` may yet take effect. */
const WATCH_MS = 3_000;

type Stage = "cutting" | "reading" | "off" | "restoring" | "retrying" | "restored";

export interface CycleInput extends Situation {
  readonly drill: FenceDrill;
  /** The nodes that have fallen silent or rebooted during the drill. */
  readonly down: readonly NodeName[];
  readonly nowMs: MonotonicMs;
}

export class OutletCycle {
  readonly #devices: readonly FenceDevice[];
  readonly #requests: DrillRequests;
  readonly #seenOff = new Set<string>();
  #stage: Stage = "reading";
  /** The position of the next device in this stage. */
  #next = 0;
  /** True if this round has found an outlet off. */
  #isOff = false;
  /** True if an `on` of this round has failed. */
  #isIncomplete = false;
  #isUnread = false;
  #stageAtMs: MonotonicMs = 0;
  #restoredAtMs: MonotonicMs | null = null;
  /** The number of failed requests, by device. */
  readonly #failures = new Map<string, number>();
  #failure: string | null = null;

  constructor(devices: readonly FenceDevice[], requests: DrillRequests) {
    this.#devices = devices;
    this.#requests = requests;
  }

  facts(nowMs: MonotonicMs): OutletFacts {
    return {
      seenOff: [...this.#seenOff],
      isUnread: this.#isUnread,
      restoredForMs: this.#restoredAtMs === null ? null : nowMs - this.#restoredAtMs,
      failure: this.#failure,
    };
  }

  /** Call before the first `advance`. */
  cut(): void {
    this.#stage = "cutting";
  }

  advance(input: CycleInput): void {
    const answer = this.#requests.takeAnswer(input);
    if (answer !== null) this.#onAnswer(answer, input.nowMs);
    if (this.#requests.isBusy) return;
    const stage = this.#nextStage(input);
    if (stage !== null) this.#enter(stage, input.nowMs);
    const device = this.#devices[this.#next];
    if (device === undefined) return;
    const action = ACTIONS[this.#stage];
    if (action !== null)
      this.#requests.send({ action, device, gateway: this.#gateway(input) }, input);
  }

  #onAnswer({ action, device, powered, detail }: DrillAnswer, nowMs: MonotonicMs): void {
    if (powered === false) {
      this.#seenOff.add(device.id);
      this.#isOff = true;
      this.#restoredAtMs = null;
    }
    // One power supply can be enough, so a device that fails must not hold up the next
    this.#next += 1;
    if (powered !== null) return;
    if (action !== "status" || this.#failure === null) this.#failure = detail;
    if (action === "off") return this.#enter("reading", nowMs);
    this.#failures.set(device.id, (this.#failures.get(device.id) ?? 0) + 1);
    if (action === "on") this.#isIncomplete = true;
    else this.#isUnread = true;
  }

  /** Returns null to stay in the present stage. */
  #nextStage({ drill, down, nowMs }: CycleInput): Stage | null {
    const isComplete = this.#next === this.#devices.length;
    const stageMs = nowMs - this.#stageAtMs;
    switch (this.#stage) {
      case "cutting":
        return isComplete || down.some((node) => node !== drill.target) ? "off" : null;
      case "reading":
        if (!isComplete) return null;
        if (this.#isOff) return "off";
        return this.#restoredAtMs === null ? "restoring" : "restored";
      case "off":
        return stageMs >= (down.length > 0 ? OFF_MS_MIN : OFF_MS_MAX) ? "restoring" : null;
      case "restoring":
        if (!isComplete) return null;
        return this.#isIncomplete ? "retrying" : "restored";
      case "retrying":
        return stageMs >= RETRY_MS ? "restoring" : null;
      case "restored": {
        // A device may carry out an `off` seconds after the request has timed out
        const mayBeLate = this.#seenOff.size < this.#devices.length;
        return mayBeLate && stageMs >= WATCH_MS ? "reading" : null;
      }
    }
  }

  #enter(stage: Stage, nowMs: MonotonicMs): void {
    this.#stage = stage;
    this.#stageAtMs = nowMs;
    this.#next = 0;
    this.#isIncomplete = false;
    if (stage !== "restored") return;
    this.#isOff = false;
    this.#restoredAtMs ??= nowMs;
  }

  /**
   * Prefers the gateway that got the `off`, because it runs the requests for one target in order.
   * After each failure the next node is asked.
   */
  #gateway({ drill, reachable }: CycleInput): NodeName {
    const chosen = drill.gateways[this.#next]!;
    if (this.#stage === "cutting") return chosen;
    const candidates = [...new Set([chosen, ...reachable])].filter((one) =>
      reachable.includes(one),
    );
    const failures = this.#failures.get(this.#devices[this.#next]!.id) ?? 0;
    return candidates[failures % candidates.length]!;
  }
}

const ACTIONS = {
  cutting: "off",
  reading: "status",
  off: null,
  restoring: "on",
  retrying: null,
  restored: null,
} as const;
