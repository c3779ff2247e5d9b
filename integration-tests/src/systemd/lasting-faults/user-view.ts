/** The users' view of a cluster: answers, alarms, and machines that go off. */
import type { ReceivedEvent } from "@quorate/fixtures/webhook-sink";
import { watchHolders } from "../two-nodes/holder-watch.ts";
import type { Lab } from "./lab.ts";

/** A gap of this length between two answers is an outage. */
const OUTAGE_MS = 1_000;

export interface Alarm {
  /** The wall-clock time of its arrival. */
  readonly atMs: number;
  readonly remedy: string;
}

export interface UserView {
  /**
   * Returns the wall-clock time since which the client is served without an outage, but not a time
   * before its first answer after `afterMs`. Null during an outage.
   */
  servedSince(afterMs: number): number | null;
  /** The events with a remedy that the pager got. */
  alarms(): readonly Alarm[];
  /** The machines that were switched off or have rebooted. */
  switchedOff(): readonly string[];
  /** Ends the watch. Returns one line for each resource that two machines had at the same time. */
  stop(): readonly string[];
}

/** Only what happens from now on is seen. */
export function watchAsUser(lab: Lab): UserView {
  const { cluster, pager } = lab;
  const beganAtMs = Date.now();
  const machines = [...cluster.machines.values()];
  const boots = new Map(machines.map((machine) => [machine, machine.boots()]));
  const holders = watchHolders(cluster);
  cluster.pollingClient.forget();
  return {
    servedSince(afterMs) {
      // The last gap is the time since the latest answer
      const gaps = cluster.pollingClient.gaps(0);
      const open = gaps.at(-1);
      if (open === undefined || open.fromMs <= afterMs || open.ms >= OUTAGE_MS) return null;
      const last = gaps
        .slice(0, -1)
        .findLast(({ fromMs, ms }) => fromMs <= afterMs || ms >= OUTAGE_MS);
      return last === undefined ? afterMs : last.fromMs + last.ms;
    },
    alarms: () => pager.events().flatMap((received) => alarmsIn(received, beganAtMs)),
    switchedOff: () =>
      machines
        .filter((machine) => {
          const wasCut = lab
            .bmc(machine.name)
            .powerCuts()
            .some((atMs) => atMs >= beganAtMs);
          return wasCut || !machine.isOn() || machine.boots() !== boots.get(machine);
        })
        .map(({ name }) => name),
    stop: () => holders.stop(),
  };
}

/** Leaves out a late delivery of an event from before `sinceMs`. */
export function alarmsIn({ event, atMs }: ReceivedEvent, sinceMs: number): readonly Alarm[] {
  const { time = "", data } = (event ?? {}) as {
    time?: string;
    data?: { facts?: { remedy?: string } };
  };
  const remedy = data?.facts?.remedy;
  return remedy !== undefined && Date.parse(time) >= sinceMs ? [{ atMs, remedy }] : [];
}
