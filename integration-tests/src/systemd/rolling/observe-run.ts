/** Watches a rolling run from outside the machines, which reboot by themselves. */
import { setTimeout as sleep } from "node:timers/promises";
import type { EventPosition, RollingRun } from "@quorate/client";
import type { ObservedCluster } from "../machines/observed-cluster.ts";

const POLL_MS = 500;
const RUN_MS_MAX = 15 * 60_000;

/** Waits until the run satisfies `isReached`, by default until it has ended or halted. */
export async function untilRun(
  cluster: ObservedCluster,
  isReached: (run: RollingRun) => boolean = ({ state }) => !["running", "aborting"].includes(state),
): Promise<RollingRun> {
  const machines = [...cluster.machines.values()];
  const boots = new Map<string, number>();
  let run: RollingRun | null = null;
  for (const endMs = performance.now() + RUN_MS_MAX; performance.now() < endMs;) {
    const on = machines.filter((machine) => machine.isOn());
    for (const machine of on.filter((one) => boots.get(one.name) !== one.boots())) {
      boots.set(machine.name, machine.boots());
      await machine.powerOn(); // finds the root directory of the new boot
    }
    for (const { name } of on) {
      const found = await cluster
        .client(name)
        .getRun()
        .catch(() => null);
      if (found !== null && found.revision >= (run?.revision ?? 0)) run = found;
    }
    if (run !== null && isReached(run)) return run;
    await sleep(POLL_MS);
  }
  throw new Error(`the run is stuck: ${JSON.stringify(run)}`);
}

export interface RunEffects {
  /** The messages of the events above the severity "info". */
  readonly alerts: readonly string[];
  /** How often each resource was started. */
  readonly starts: Readonly<Record<string, number>>;
  /** The order in which nodes left and joined, such as `-node2 +node2`. */
  readonly comings: string;
}

export function effectsSince({ events }: ObservedCluster, after: EventPosition): RunEffects {
  const all = events.find({ after });
  const starts: Record<string, number> = {};
  for (const { type, resource } of all)
    if (type === "resource.started" && resource !== null)
      starts[resource] = (starts[resource] ?? 0) + 1;
  const signs: Readonly<Record<string, string>> = {
    "node.left": "-",
    "node.lost": "!",
    "node.up": "+",
  };
  return {
    alerts: all.flatMap(({ severity, message }) => (severity === "info" ? [] : message)),
    starts,
    comings: all
      .flatMap(({ type, node }) => (type in signs ? `${signs[type]}${node}` : []))
      .join(" "),
  };
}

/** Matches `comings` if `count` nodes left cleanly, each after the previous one was back. */
export function oneAtATime(count: number): RegExp {
  return new RegExp(String.raw`^(?:-(node\d) \+\1 ?){${count}}$`);
}
