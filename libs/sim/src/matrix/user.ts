/** A user of a simulated cluster, who sees its machines and carries a pager. */
import { alertUpdatesOf } from "@quorate/notifier";
import type { World } from "../world.ts";
import type { SeenMachine, UserView } from "./judge.ts";

/** The recipient that subscribes to all events. */
const PAGER = "everything";

export class User {
  readonly #world: World;
  /** The number of arrivals at the recipients that the pager has handled. */
  #read: number;
  /** The keys of the open alerts that name a remedy. A warning wakes nobody, and is left out. */
  readonly #alerts = new Set<string>();
  readonly #remedy: RegExp;

  /** Ignores the events that have arrived so far, and alarms whose remedy does not match. */
  constructor(world: World, remedy: RegExp = /./) {
    this.#remedy = remedy;
    this.#world = world;
    this.#read = world.recipients.received.length;
  }

  look(): UserView {
    const { nodes, queue } = this.#world;
    const machines = [...nodes.values()].map(
      ({ name, powered, bootId, clock, agents }): SeenMachine => ({
        name,
        bootId: powered ? bootId : null,
        isFrozen: clock.isPaused,
        running: agents.active,
        promoted: agents.promoted,
      }),
    );
    this.#readPager();
    return { nowMs: queue.nowMs, machines, hasAlarm: this.#alerts.size > 0 };
  }

  /** Like `look`, but the view stays as it is when the cluster changes. */
  snapshot(): UserView {
    const view = this.look();
    const machines = view.machines.map((machine) => ({
      ...machine,
      running: new Set(machine.running),
      promoted: new Set(machine.promoted),
    }));
    return { ...view, machines };
  }

  #readPager(): void {
    const { received } = this.#world.recipients;
    for (const { sink, event } of received.slice(this.#read)) {
      if (sink !== PAGER) continue;
      const isUrgent = event.severity === "error" || event.severity === "critical";
      const isAlarm = isUrgent && this.#remedy.test(event.data["remedy"] ?? "");
      for (const { key, isOver } of alertUpdatesOf(event, "sim")) {
        if (isOver) this.#alerts.delete(key);
        else if (isAlarm) this.#alerts.add(key);
      }
      if (isAlarm) this.#world.note(`PAGER: ${event.type}: ${event.message}`);
    }
    this.#read = received.length;
  }
}
