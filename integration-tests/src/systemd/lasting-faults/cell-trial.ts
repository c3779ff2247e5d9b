/**
 * Tries one cell of the matrix. The fault begins, and the web server crashes. Once the cluster has
 * dealt with that, the server crashes again, which shows whether the cluster still works. The fault
 * is repaired only after the verdict.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { RACE_DELAY_MS } from "@quorate/policy-engine";
import {
  type Cell,
  type Expectation,
  FAULT_PARAMETERS,
  boundMs,
  expectationOf,
} from "@quorate/sim";
import { expect } from "vitest";
import { INJECTORS } from "./case-plan.ts";
import { chooseVictim } from "./choose-victim.ts";
import type { Target } from "./injector.ts";
import { type Lab, SETTINGS } from "./lab.ts";
import { type UserView, watchAsUser } from "./user-view.ts";

const POLL_MS = 100;
/** The service counts as recovered once it has answered for this long. */
const STEADY_MS = 2_000;
/** A fencing for silence is overdue after this time, plus the race delay of two nodes. */
const WATCH_MS = SETTINGS.pauseToleranceMs + 5_000;
/** The same for a fencing that waits for a restart or a handover: see docs/adr/0034. */
const LONG_WATCH_MS = 30_000;
/** Kills nginx with its workers. Fails if it does not run. */
const CRASH = "pid=$(cat /run/nginx.pid) && grep -q nginx /proc/$pid/comm && kill -KILL -- -$pid";

interface Trial {
  readonly lab: Lab;
  readonly target: Target;
  readonly user: UserView;
  readonly mayBeOff: Expectation["mayBeOff"];
  readonly limitMs: number;
  /** The command that an alarm must name, or null if no alarm excuses an outage. */
  readonly remedy: string | null;
}

/** The end of an outage, or the alarm that excuses it. */
interface Relief {
  readonly by: "served" | "alarm";
  readonly afterMs: number;
}

/** Returns the measurements as a line of text. */
export async function tryCell(lab: Lab, cell: Cell): Promise<string> {
  const target = await chooseVictim(lab, cell.victim);
  const { outcome, bound, mayBeOff } = expectationOf(cell);
  const limitMs = boundMs(bound, SETTINGS);
  const remedy = outcome === "alarm" ? `quorate fence confirm ${target.victim.name}` : null;
  const user = watchAsUser(lab);
  let measurements = "";
  try {
    await INJECTORS[cell.fault]!(target, async () => {
      measurements = await crashTwice({ lab, target, user, mayBeOff, limitMs, remedy });
    });
  } finally {
    expect.soft(user.stop(), "resources on two machines").toEqual([]);
  }
  return measurements;
}

async function crashTwice(trial: Trial): Promise<string> {
  const { lab, target, user, mayBeOff, limitMs } = trial;
  const faultAtMs = Date.now();
  const raceMs = target.peers.length === 1 ? RACE_DELAY_MS : 0;
  const isSettled = (): boolean => {
    const mayStillFence = mayBeOff !== "nobody" && user.switchedOff().length === 0;
    return Date.now() >= faultAtMs + raceMs + (mayStillFence ? LONG_WATCH_MS : WATCH_MS);
  };
  await sleep(FAULT_PARAMETERS.crashDelayMs);
  const crashedAtMs = await crashServer(lab);
  if (crashedAtMs === null && target.victim.isOn()) throw new Error("no machine ran the server");
  const first = await awaitRelief(trial, crashedAtMs ?? faultAtMs, isSettled);
  const reliefs = [first];
  if (first.by === "served") {
    // No server runs if a late fencing has just ended it
    const againAtMs = (await crashServer(lab)) ?? Date.now();
    reliefs.push(await awaitRelief(trial, againAtMs, () => true));
  }
  const off = user.switchedOff().map((name) => (name === target.victim.name ? "victim" : "peer"));
  const times = reliefs.map(({ by, afterMs }) => `${by} after ${seconds(afterMs)}`);
  return `${times.join(", ")} (limit ${seconds(limitMs)}); off: ${off.join() || "nobody"}`;
}

/** Watches the outage that began at `sinceMs`, and keeps watching until `isSettled`. */
async function awaitRelief(
  trial: Trial,
  sinceMs: number,
  isSettled: () => boolean,
): Promise<Relief> {
  const { user, limitMs, remedy } = trial;
  let offCount = 0;
  let offAfterMs = 0;
  for (;;) {
    checkPower(trial);
    const relief = reliefOf(trial, sinceMs);
    const passedMs = Date.now() - sinceMs;
    if ((relief?.afterMs ?? passedMs) > limitMs) {
      const lacking = remedy === null ? "no recovery" : `no alarm with "${remedy}"`;
      const since = new Date(sinceMs).toISOString();
      throw new Error(`${lacking} within ${seconds(limitMs)} of the crash at ${since}`);
    }
    // The client notices the outage that a fencing causes only a moment later
    if (user.switchedOff().length > offCount) offAfterMs = passedMs;
    offCount = user.switchedOff().length;
    const isSteady =
      relief !== null && passedMs >= Math.max(relief.afterMs, offAfterMs) + STEADY_MS;
    if (isSteady && isSettled()) return relief;
    await sleep(POLL_MS);
  }
}

function reliefOf({ user, remedy }: Trial, sinceMs: number): Relief | null {
  const servedAtMs = user.servedSince(sinceMs);
  if (servedAtMs !== null) return { by: "served", afterMs: servedAtMs - sinceMs };
  const alarm = user.alarms().find((one) => remedy !== null && one.remedy.includes(remedy));
  return alarm === undefined ? null : { by: "alarm", afterMs: alarm.atMs - sinceMs };
}

function checkPower({ user, mayBeOff, target: { victim } }: Trial): void {
  const off = user.switchedOff();
  const isAllowed = {
    nobody: off.length === 0,
    victim: off.every((name) => name === victim.name),
    either: off.length <= 1,
    all: true,
  }[mayBeOff];
  if (!isAllowed) throw new Error(`switched off: ${off.join(", ")}; ${victim.name} has the fault`);
}

/** Returns the time of the crash, or null if no machine ran the server. */
async function crashServer({ cluster }: Lab): Promise<number | null> {
  const results = await Promise.all([...cluster.machines.values()].map((one) => one.run(CRASH)));
  return results.some(({ code }) => code === 0) ? Date.now() : null;
}

function seconds(ms: number): string {
  return `${(ms / 1_000).toFixed(1)} s`;
}
