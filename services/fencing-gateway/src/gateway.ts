/** Connects the GatewayLoop of @quorate/fencing-gateway to real devices, timers and storage. */
import { randomInt } from "node:crypto";
import {
  type FenceReply,
  type FenceRequest,
  type FencingCore,
  GatewayLoop,
} from "@quorate/fencing-gateway";
import { type Clock, type Logger, type Store, crash, settle, systemTimers } from "@quorate/runtime";
import type { DeviceAdapter } from "./device-adapter.ts";
import { persistFencing } from "./ledger-store.ts";

export interface GatewayParts {
  readonly core: FencingCore;
  readonly store: Pick<Store, "write">;
  readonly adapters: DeviceAdapter;
  readonly log: Logger;
  readonly clock: Clock;
}

export interface Gateway {
  /** Submits a fence request and resolves with the reply. Never rejects. */
  ask(request: FenceRequest): Promise<FenceReply>;
  refuseNew(): void;
  /** Resolves when no request or device run is pending, or after `withinMs`. */
  settle(withinMs: number): Promise<void>;
  /** Stops the loop. The store may be closed once this resolves. */
  stop(): Promise<void>;
}

const CHANCES = 2 ** 30;

export function createGateway({ core, store, adapters, log, clock }: GatewayParts): Gateway {
  const loop = new GatewayLoop(core, {
    timers: systemTimers(clock),
    log,
    store: {
      write: (change, written) =>
        void persistFencing(store, change).then(() => written(null), written),
    },
    devices: {
      run(run, onResult) {
        const abort = new AbortController();
        void adapters.run(run, abort.signal).then(onResult);
        return () => abort.abort();
      },
    },
    chance: () => randomInt(CHANCES) / CHANCES,
    onCrash: crash,
  });
  loop.start();
  return {
    ask: (request) => new Promise((resolve) => loop.ask(request, resolve)),
    refuseNew: () => loop.refuseNew(),
    settle: (withinMs) => settle(() => loop.isBusy, withinMs),
    stop: () => new Promise((resolve) => loop.stop(resolve)),
  };
}
