/** Adapter for the device type `redfish`: keeps one client per BMC, and bounds each run. */
import { type SecureContext, createSecureContext, getCACertificates } from "node:tls";
import { reasonOf } from "@quorate/core";
import type { DeviceResult, DeviceRun } from "@quorate/fencing-gateway";
import { Timer, sleep } from "@quorate/runtime/timer";
import { ABORTED, type DeviceAdapter, type SecretScript, isAborted } from "../device-adapter.ts";
import { readPermission } from "./redfish-account.ts";
import { RedfishError, ServiceBusy } from "./redfish-answer.ts";
import { RedfishConnection } from "./redfish-connection.ts";
import { type RedfishTarget, readRedfishParameters } from "./redfish-parameters.ts";
import { IDLE_MS, RedfishSession } from "./redfish-session.ts";
import { RedfishSystem } from "./redfish-system.ts";

export interface RedfishOptions {
  readonly secretScript: SecretScript;
  /** Trusted CA certificates in PEM format. Default: those of the operating system. */
  readonly authorities?: readonly string[];
  readonly sessionIdleMs?: number;
}

interface Client {
  readonly session: RedfishSession;
  readonly system: RedfishSystem;
}

const ACTIONS: readonly string[] = ["on", "off", "status", "monitor"];
/** Each change of a device's parameters leaves an unused client behind. */
const CLIENTS_MAX = 256;
const DETAIL_MAX = 400;
const STOPPING: DeviceResult = {
  kind: "unknown",
  detail: "aborted: the fencing-gateway is stopping",
};

export function createRedfish(options: RedfishOptions): DeviceAdapter {
  /** By target, least recently used first. */
  const clients = new Map<string, Client>();
  const running = new Set<(result: DeviceResult) => void>();
  let context: SecureContext | null = null;
  const authorities = (): SecureContext =>
    (context ??= createSecureContext({
      ca: [...(options.authorities ?? getCACertificates("system"))],
    }));

  function clientOf(target: RedfishTarget): Client {
    const key = JSON.stringify(target);
    let client = clients.get(key);
    if (client === undefined) {
      const connection = new RedfishConnection(target, authorities);
      const session = new RedfishSession(connection, target, options.sessionIdleMs ?? IDLE_MS);
      client = { session, system: new RedfishSystem(session, target) };
    }
    clients.delete(key);
    clients.set(key, client);
    if (clients.size > CLIENTS_MAX) {
      const [oldestKey, oldest] = clients.entries().next().value!;
      clients.delete(oldestKey);
      void oldest.session.close();
    }
    return client;
  }

  async function perform(run: DeviceRun, signal: AbortSignal): Promise<DeviceResult> {
    const { action, actionName } = run;
    // The gateway would trust a custom `pcmk_reboot_action` without reading the status
    if (action === "reboot" || !ACTIONS.includes(actionName))
      return { kind: "failed", detail: `redfish does not support ${actionName} as its ${action}` };
    const parameters = readRedfishParameters(run);
    if (!parameters.ok) return { kind: "failed", detail: parameters.error };
    const { target, passwordScript: script, delayMs, powerWaitMs } = parameters.value;
    const password = script === null ? target.password : await options.secretScript(script, signal);
    signal.throwIfAborted();
    const { session, system } = clientOf({ ...target, password });
    let isResetSent = false;
    const onResetSent = (): void => void (isResetSent = true);
    const call = { signal, keepsSession: action !== "monitor", onResetSent };
    const act = async (): Promise<DeviceResult> => {
      if (actionName === "monitor") return system.monitor(call);
      if (run.checksPermission === true) return readPermission(session, target, signal);
      if (actionName === "status") return system.status(call);
      if (actionName === "off" && delayMs > 0) await sleep(delayMs, { signal });
      const result = await system.reset(actionName === "on", call);
      if (powerWaitMs > 0) await sleep(powerWaitMs, { signal });
      return result;
    };
    const result = await act().catch((error: unknown): DeviceResult => {
      if (error instanceof ServiceBusy)
        return { kind: "unknown", detail: error.message, retryAfterMs: error.retryAfterMs };
      const isCertain = error instanceof RedfishError && error.kind !== "lost" && !isResetSent;
      return { kind: isCertain ? "failed" : "unknown", detail: reasonOf(error) };
    });
    return { ...result, detail: printable(result.detail, session.secrets) };
  }

  return {
    run: (run, signal) =>
      new Promise((resolve) => {
        if (isAborted(signal)) return resolve(ABORTED);
        const requests = new AbortController();
        const end = (result: DeviceResult): void => {
          timer.cancel();
          signal?.removeEventListener("abort", abort);
          running.delete(end);
          resolve(result);
          requests.abort(
            result === late ? new DOMException(late.detail, "TimeoutError") : undefined,
          );
        };
        const abort = (): void => end(ABORTED);
        const late = { kind: "unknown", detail: `no answer within ${run.timeoutMs} ms` } as const;
        const timer = new Timer(() => end(late), run.timeoutMs);
        signal?.addEventListener("abort", abort);
        running.add(end);
        perform(run, requests.signal).then(end, (error: unknown) =>
          end({ kind: "failed", detail: reasonOf(error) }),
        );
      }),
    async close() {
      for (const end of running) end(STOPPING);
      const closing = [...clients.values()].map(({ session }) => session.close());
      clients.clear();
      await Promise.all(closing);
    },
  };
}

/** A detail may quote the BMC, so it loses secrets and control characters, and is shortened. */
function printable(detail: string, secrets: readonly string[]): string {
  const masked = secrets.reduce((text, secret) => text.replaceAll(secret, "***"), detail);
  return masked.slice(0, DETAIL_MAX).replaceAll(/[\p{Cc}\p{Cf}]+/gu, " ");
}
