/**
 * Tries one cell of the matrix. The fault begins, and the web server crashes. Once the cluster has
 * dealt with that, the server crashes again, which shows whether the cluster still works. The fault
 * is repaired only after the verdict.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { RACE_DELAY_MS } from "@quorate/policy-engine";
import { type Cell, FAULT_PARAMETERS, boundMs, expectationOf } from "@quorate/sim";
import { expect } from "vitest";
import { INJECTORS } from "./case-plan.ts";
import { chooseVictim } from "./choose-victim.ts";
import { type Lab, SETTINGS } from "./lab.ts";
import { type UserView, watchAsUser } from "./user-view.ts";

const POLL_MS = 100;
/** The service counts as recovered once it has answered for this long. */
const STEADY_MS = 2_000;
/** A fencing for silence is overdue this long after the tolerance and the race delay. */
const MARGIN_MS = 5_000;
/** Kills nginx with its workers. Fails if it does not run. */
const CRASH = "pid=$(cat /run/nginx.pid) && grep -q nginx /proc/$pid/comm && kill -KILL -- -$pid";

/** Returns the measurements as a line of text. */
export async function tryCell(lab: Lab, cell: Cell): Promise<string> {
  const target = await chooseVictim(lab, cell.victim);
  const victim = target.victim.name;
  const { outcome, bound, mayBeOff } = expectationOf(cell);
  const limitMs = boundMs(bound, SETTINGS);
  const raceMs = target.peers.length === 1 ? RACE_DELAY_MS : 0;
  const remedy = outcome === "alarm" ? `quorate fence confirm ${victim}` : null;
  const notes = [`limit ${seconds(limitMs)}`];
  const user = watchAsUser(lab);

  const checkPower = (): void => {
    const off = user.switchedOff();
    const isAllowed = {
      nobody: off.length === 0,
      victim: off.every((name) => name === victim),
      either: off.length <= 1,
      all: true,
    }[mayBeOff];
    if (!isAllowed) throw new Error(`switched off: ${off.join(", ")}; the fault is on ${victim}`);
  };

  /** Watches an outage that began at `sinceMs`, at least until `untilMs`. */
  const watch = async (sinceMs: number, untilMs: number): Promise<Relief> => {
    for (;;) {
      checkPower();
      const nowMs = Date.now();
      const relief = reliefOf(user, sinceMs, remedy);
      if ((relief?.atMs ?? nowMs) > sinceMs + limitMs) {
        const lacking = remedy === null ? "no recovery" : `no alarm with "${remedy}"`;
        throw new Error(`${lacking} within ${seconds(limitMs)}; ${notes.join(", ")}`);
      }
      if (relief !== null && nowMs >= Math.max(untilMs, relief.atMs + STEADY_MS)) {
        notes.push(`${relief.by} after ${seconds(relief.atMs - sinceMs)}`);
        return relief;
      }
      await sleep(POLL_MS);
    }
  };

  try {
    await INJECTORS[cell.fault]!(target, async () => {
      const faultAtMs = Date.now();
      await sleep(FAULT_PARAMETERS.crashDelayMs);
      const crashedAtMs = await crashServer(lab);
      if (crashedAtMs === null) expect(target.victim.isOn(), "no server ran").toBe(false);
      const overdueAtMs = faultAtMs + SETTINGS.pauseToleranceMs + raceMs + MARGIN_MS;
      const { by } = await watch(crashedAtMs ?? faultAtMs, overdueAtMs);
      if (by === "served") await watch((await crashServer(lab)) ?? Date.now(), 0);
      notes.push(
        `off: ${
          user
            .switchedOff()
            .map((name) => (name === victim ? "victim" : "peer"))
            .join() || "nobody"
        }`,
      );
    });
  } finally {
    expect.soft(user.stop(), "resources on two machines").toEqual([]);
  }
  return notes.join(", ");
}

interface Relief {
  readonly by: "served" | "alarm";
  readonly atMs: number;
}

/** `remedy` is the command that an alarm must name, or null if no alarm excuses the outage. */
function reliefOf(user: UserView, sinceMs: number, remedy: string | null): Relief | null {
  const servedAtMs = user.servedSince(sinceMs);
  if (servedAtMs !== null) return { by: "served", atMs: servedAtMs };
  const alarm = user.alarms().find((one) => remedy !== null && one.remedy.includes(remedy));
  return alarm === undefined ? null : { by: "alarm", atMs: alarm.atMs };
}

/** Returns the time of the crash, or null if no machine ran the server. */
async function crashServer({ cluster }: Lab): Promise<number | null> {
  const results = await Promise.all([...cluster.machines.values()].map((one) => one.run(CRASH)));
  return results.some(({ code }) => code === 0) ? Date.now() : null;
}

function seconds(ms: number): string {
  return `${(ms / 1_000).toFixed(1)} s`;
}
