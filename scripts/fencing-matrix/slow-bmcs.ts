/** Measures a reboot through the built-in Redfish driver, against emulated slow BMCs. */
import { setTimeout as sleep } from "node:timers/promises";
import {
  type FenceAction,
  type FenceReply,
  createFencingCore,
  requestTimes,
  withSingleOn,
} from "@quorate/fencing-gateway";
import { problem, startRedfishServer } from "@quorate/fixtures/redfish-server";
import { silentLogger, systemClock } from "@quorate/runtime";
import { createAdapters } from "../../services/fencing-gateway/src/adapters.ts";
import { createGateway } from "../../services/fencing-gateway/src/gateway.ts";
import { LOGIN } from "./transports.ts";

export interface SlowBmc {
  readonly name: string;
  readonly refusesOnMs?: number;
  readonly lagMs?: number;
  readonly refusesSecondOff?: true;
  readonly busyMs?: number;
  readonly dropsStatus?: true;
}

export const SLOW_BMCS: readonly SlowBmc[] = [
  { name: "is quick" },
  { name: "refuses `On` for 5 s", refusesOnMs: 5_000 },
  { name: "lags 30 s", lagMs: 30_000 },
  { name: "lags 12 s, and refuses a second `ForceOff`", lagMs: 12_000, refusesSecondOff: true },
  { name: "answers 503 with `Retry-After: 3`", busyMs: 3_000 },
  { name: "leaves one status request unanswered", dropsStatus: true },
];

export interface SlowReboot {
  readonly reply: FenceReply;
  readonly isOnAgain: boolean;
}

const RETRIES = 10;
const RETRY_PAUSE_MS = 1_000;
const REFUSED = problem(409, "ResourceInUse", "A power operation is in progress.");

/** Repeats a refused `on` in place of the DC. Throws if the gateway reports a false success. */
export async function measureSlowReboot(
  bmc: SlowBmc,
  deviceTimeoutMs = 60_000,
): Promise<SlowReboot> {
  const changes: Change[] = [];
  const server = await startSlowBmc(bmc, changes);
  const adapters = createAdapters({ agentDirectories: [] });
  const gateway = createGateway({
    core: createFencingCore({ node: "node1", stored: { authority: null, ledger: [] } }),
    store: { write: () => Promise.resolve() },
    adapters,
    log: silentLogger,
    clock: systemClock,
  });
  const parameters = {
    ip: `127.0.0.1:${server.port}`,
    username: LOGIN.user,
    password: LOGIN.password,
    ssl_fingerprint: server.fingerprint,
    pcmk_host_list: "node2",
  };
  const devices = [withSingleOn({ id: "bmc", agent: "redfish", parameters })];
  const ask = (action: FenceAction, fenceId: string): Promise<FenceReply> => {
    const order = { action, target: "node2", deviceTimeoutMs };
    const head = { authority: { term: 1, view: 1 }, fenceId, targetBootId: null, devices };
    return gateway.ask({ ...head, ...order, ...requestTimes(devices, order) });
  };
  const isOnAgain = (): boolean => changes.at(-1)?.powered === true;
  try {
    const reply = await ask("reboot", "reboot");
    if (reply.outcome !== "succeeded") return { reply, isOnAgain: false };
    if (changes.length === 0) throw new Error(`${bmc.name}: falsely reported as done`);
    for (let retry = 0; retry < RETRIES && !isOnAgain(); retry += 1) {
      await sleep(RETRY_PAUSE_MS);
      if (!isOnAgain()) await ask("on", `on/${retry}`);
    }
    return { reply, isOnAgain: isOnAgain() };
  } finally {
    await gateway.stop();
    await adapters.close();
    await server.close();
  }
}

interface Change {
  readonly atMs: number;
  readonly powered: boolean;
}

/** Appends each real change of the power to `changes`. */
function startSlowBmc(bmc: SlowBmc, changes: Change[]): ReturnType<typeof startRedfishServer> {
  const { refusesOnMs = 0, lagMs = 0, busyMs = 0 } = bmc;
  let firstRequestAtMs: number | null = null;
  let hasDropped = false;
  return startRedfishServer({
    ...LOGIN,
    address: "127.0.0.1",
    hasPower: () =>
      changes.findLast(({ atMs }) => atMs <= performance.now() - lagMs)?.powered ?? true,
    onPower: async (powered) => void changes.push({ atMs: performance.now(), powered }),
    async intercept({ route, body }, serve) {
      const nowMs = performance.now();
      firstRequestAtMs ??= nowMs;
      if (nowMs - firstRequestAtMs < busyMs) {
        const headers = { "retry-after": String(busyMs / 1_000) };
        return { ...problem(503, "ServiceTemporarilyUnavailable", "Try again later."), headers };
      }
      const last = changes.at(-1);
      if (last?.powered !== false) return serve();
      if (body.includes('"On"') && nowMs - last.atMs < refusesOnMs) return REFUSED;
      if (body.includes('"ForceOff"') && bmc.refusesSecondOff === true) return REFUSED;
      if (bmc.dropsStatus !== true || hasDropped || !route.endsWith("/Systems/1")) return serve();
      hasDropped = true;
      return new Promise(() => {});
    },
  });
}
