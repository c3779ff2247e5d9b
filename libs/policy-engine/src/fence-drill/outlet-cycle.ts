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
/** A machine that still sends heartbeats this long after a confirmed `off` has kept its power. */
const OFF_MS_MAX = 10_000;
const RETRY_MS = 1_000;
/** The pause between readings while an `off` may yet take effect. */
const WATCH_MS = 3_000;

type Stage = "cutting" | "reading" | "off" | "restoring" | "restored";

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
  #isUnread = false;
  #stageAtMs: MonotonicMs = 0;
  #retryAtMs: MonotonicMs = 0;
  #restoredAtMs: MonotonicMs | null = null;
  #failures = 0;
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
    if (device === undefined || input.nowMs < this.#retryAtMs) return;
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
    if (powered !== null) return void (this.#next += 1);
    if (action !== "status" || this.#failure === null) this.#failure = detail;
    if (action === "off") return this.#enter("reading", nowMs);
    this.#failures += 1;
    if (action === "on") this.#retryAtMs = nowMs + RETRY_MS;
    else [this.#next, this.#isUnread] = [this.#next + 1, true];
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
        return isComplete ? "restored" : null;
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
    return candidates[this.#failures % candidates.length]!;
  }
}

const ACTIONS = {
  cutting: "off",
  reading: "status",
  off: null,
  restoring: "on",
  restored: null,
} as const;
