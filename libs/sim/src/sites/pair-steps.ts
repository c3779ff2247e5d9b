/** The steps that only sites with servers in pairs have. */
import type { Intent } from "@quorate/operations";
import type { Step } from "./step.ts";

const BUFFERED = 2_000;

export const PAIR_STEPS: Readonly<Record<string, Step>> = {
  /** Gives a target another pair of servers, in one edit. */
  reassign: {
    weight: 0,
    takes: ["top", "node", "node"],
    perform(at, target, home, partner) {
      const intents = Object.entries({ home, partner }).map(([role, node]): Intent => ({
        kind: "update-constraint",
        id: `${target}-${role}`,
        settings: new Map([["node", node]]),
      }));
      at.change(...intents);
    },
  },
  pause: {
    weight: 0,
    takes: ["node", ["2000"]],
    scope: "machine",
    perform({ world }, name, time) {
      const lastsMs = Number(time);
      const [stopsClock, readsFirst] = [lastsMs % 2 === 0, lastsMs % 4 < 2];
      world.nodes.get(name)!.pause({ lastsMs, stopsClock, readsFirst, buffered: BUFFERED });
    },
  },
  /** A power loss that the fence device shows, and so ends the wait for the node. */
  unplug: {
    weight: 0,
    takes: ["node", ["3000"]],
    scope: "machine",
    perform({ world, exchange }, name, time) {
      const node = world.nodes.get(name)!;
      world.power.unplug(name);
      exchange.onOutletOff(name);
      node.powerOff();
      world.queue.after(Number(time), () => node.powerOn());
    },
  },
};
