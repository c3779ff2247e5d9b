/**
 * The fencing-gateway's event loop. It feeds requests and device results into the core (core.ts),
 * and performs the core's effects: ledger writes, device runs and replies. It makes no decisions.
 */
import { CoreLoop, type Log, type Timers, WakeTimer, type Written } from "@quorate/core";
import type { FencingCore, FencingEffect, FencingInput, PersistEffect } from "./core.ts";
import type { DeviceResult, DeviceRun } from "./device-adapter-interface.ts";
import type { FenceReply, FenceRequest } from "../types.ts";

export interface GatewayPorts {
  readonly timers: Timers;
  readonly log: Log;
  readonly store: { write(change: PersistEffect, written: Written): void };
  /**
   * Calls `onResult` exactly once, asynchronously and within the run's timeout. Returns a function
   * that aborts the run.
   */
  readonly devices: { run(run: DeviceRun, onResult: (result: DeviceResult) => void): () => void };
  /** Returns a random number in [0, 1). */
  readonly chance: () => number;
  readonly onCrash: (error: unknown) => void;
}

const WAITING_MAX = 1_000;

export class GatewayLoop {
  readonly #ports: GatewayPorts;
  readonly #loop: CoreLoop<FencingInput, FencingEffect>;
  readonly #timer: WakeTimer;
  /** Reply callbacks of pending requests, by token. */
  readonly #answers = new Map<number, (reply: FenceReply) => void>();
  #lastToken = 0;
  /** Abort functions of the device runs in progress, by run id. */
  readonly #runs = new Map<number, () => void>();
  #isAccepting = true;
  #isStopped = false;

  constructor(core: FencingCore, ports: GatewayPorts) {
    this.#ports = ports;
    this.#timer = new WakeTimer(ports.timers, () =>
      this.#loop.postLatest("tick", { kind: "tick" }),
    );
    this.#loop = new CoreLoop({
      step: (inputs) => inputs.flatMap((input) => core.step(input, ports.timers.nowMs())),
      persist: (effect, written) => ports.store.write(effect, written),
      perform: (effect) => this.#perform(effect),
      onStepDone: () => this.#timer.set(core.nextWakeMs()),
      onCrash: (error) => ports.onCrash(error),
      waitingMax: WAITING_MAX,
      perStep: 1,
    });
  }

  /** Marks attempts that the previous process left unfinished as `unknown`. */
  start(): void {
    this.#post({ kind: "start" });
  }

  ask(request: FenceRequest, answer: (reply: FenceReply) => void): void {
    if (!this.#isAccepting) return answer(refusal(request, "the fencing-gateway is stopping"));
    this.#lastToken += 1;
    const token = this.#lastToken;
    this.#answers.set(token, answer);
    if (this.#loop.offer({ kind: "request", token, request, chance: this.#ports.chance() })) return;
    this.#answers.delete(token);
    answer(refusal(request, "the fencing-gateway is overloaded"));
  }

  refuseNew(): void {
    this.#isAccepting = false;
  }

  /** True while an input, a request or a device run is pending. */
  get isBusy(): boolean {
    return !this.#loop.isIdle || this.#answers.size > 0 || this.#runs.size > 0;
  }

  /** Stops the loop. Device results that arrive later are dropped. */
  stop(onStopped: () => void): void {
    this.#isAccepting = false;
    this.#isStopped = true;
    this.#timer.stop();
    this.#loop.stop();
    this.#loop.onceIdle(onStopped);
  }

  /** Stops immediately, as if the process had been killed. */
  abandon(): void {
    this.#isStopped = true;
    this.#loop.abandon();
  }

  #post(input: FencingInput): void {
    if (!this.#isStopped) this.#loop.post(input);
  }

  #perform(effect: Exclude<FencingEffect, PersistEffect>): void {
    const { log } = this.#ports;
    const { outcome, detail } = "reply" in effect ? effect.reply : NO_OUTCOME;
    const level = outcome === "succeeded" ? "info" : "warn";
    switch (effect.kind) {
      case "runDevice":
        return this.#run(effect.runId, effect.run);
      case "abortDevice":
        return this.#runs.get(effect.runId)?.();
      case "reply": {
        log[level]({ ...effect.reply }, "fencing answered");
        const answer = this.#answers.get(effect.token);
        this.#answers.delete(effect.token);
        return answer?.(effect.reply);
      }
      case "poweredOn":
        return log[level]({ target: effect.target, outcome, detail }, "power-on after reboot");
    }
  }

  /** Runs a device action. Device parameters are never logged, because they may contain secrets. */
  #run(runId: number, run: DeviceRun): void {
    const { devices, log } = this.#ports;
    const { device, actionName: action, target, plug, timeoutMs } = run;
    const fields = { device: device.id, agent: device.agent, action, target, plug };
    log.info({ ...fields, timeoutMs }, "device asked");
    const abort = devices.run(run, (result) => {
      this.#runs.delete(runId);
      log.info({ ...fields, result: result.kind, detail: result.detail }, "device answered");
      this.#post({ kind: "deviceResult", runId, result });
    });
    this.#runs.set(runId, abort);
  }
}

const NO_OUTCOME = { outcome: null, detail: "" } as const;

function refusal({ fenceId }: FenceRequest, detail: string): FenceReply {
  const nothing = { device: null, powered: null, targets: [], elapsedMs: 0 };
  return { fenceId, outcome: "refused", detail, ...nothing };
}
