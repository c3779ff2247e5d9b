/** The steps that only sites with passing causes and dying daemons have. */
import { ALL } from "./agent-faults.ts";
import { spoilingOf } from "./mishaps.ts";
import type { Step } from "./step.ts";

export const RETRY_STEPS: Readonly<Record<string, Step>> = {
  /** Like `break`, but the cause ends by itself. */
  "break-for": step(({ world, agents: { faults } }, primitive, task, how, node, lastsMs) => {
    const fault = { primitive, task, node, how: spoilingOf(how), lasts: true };
    faults.add(fault);
    world.queue.after(Number(lastsMs), () => {
      world.note(`the ${task} of ${primitive} works again on ${node}`);
      faults.remove(fault);
    });
  }),
  /** For `lastsMs`, the daemon exits `livesMs` after each start, as if its port were busy. */
  "die-soon": step(({ world, agents: { faults } }, primitive, node, livesMs, lastsMs) => {
    const fault = { primitive, node, livesMs: Number(livesMs) };
    faults.shortLives.add(fault);
    world.queue.after(Number(lastsMs), () => void faults.shortLives.delete(fault));
    for (const [name, machine] of world.nodes)
      if ([ALL, name].includes(node) && machine.active.has(primitive)) machine.kill(primitive);
  }),
  "crash-everywhere": step(({ world }, id) => {
    for (const machine of world.nodes.values()) if (machine.active.has(id)) machine.kill(id);
  }),
  /** Starts the resource by hand, unless it has a process on some node. */
  "hand-rescue": step(({ world, hands }, id, node) => {
    if (world.nodes.values().some(({ active }) => active.has(id))) return;
    hands.timed("now").start(id, world.nodes.get(node)!);
  }),
  "power-off": step(({ world }, name, lastsMs) => {
    const node = world.nodes.get(name)!;
    node.powerOff();
    world.queue.after(Number(lastsMs), () => node.powerOn());
  }),
};

function step(perform: Step["perform"]): Step {
  return { weight: 0, takes: [], perform };
}
