/**
 * Outlets that do not do what the configuration says, and machines that are switched by hand. The
 * cluster can see all of these, so none excuses a violation of an invariant.
 */
import { Prng } from "@quorate/core";
import type { SimNode } from "../sim-node.ts";
import type { World } from "../world.ts";
import { SlowBmc } from "../world/slow-bmc.ts";

/**
 * - `unused`: the outlet is off, and the machine is plugged in elsewhere.
 * - `locked-off`: the same, and the outlet ignores commands.
 * - `locked-on`: the outlet feeds the machine, and ignores commands.
 * - `swapped`: the outlet feeds a machine outside the cluster, which is off at first.
 * - `slow`: the status lags, and the machine is switched off and on by hand.
 */
const WRONG_OUTLETS = ["unused", "locked-off", "locked-on", "swapped", "slow", "slow"] as const;
export type WrongOutlet = (typeof WRONG_OUTLETS)[number];

/** The time that the cluster gets to see an outlet: longer than any lag, and a further reading. */
const SEEN_MS = 150_000;

export class WrongOutlets {
  readonly #world: World;
  readonly #prng: Prng;
  readonly #kind: WrongOutlet;
  readonly #victim: SimNode;
  readonly #device: string;

  /** Call before the machines boot. */
  constructor(world: World, seed: number) {
    const prng = new Prng(seed ^ 0x0ff_1e7);
    const pick = <T>(values: readonly T[]): T => values[prng.below(values.length)]!;
    this.#world = world;
    this.#prng = prng;
    this.#kind = pick(WRONG_OUTLETS);
    this.#victim = pick([...world.nodes.values()]);
    const { name } = this.#victim;
    this.#device = pick(world.power.plan.devices.filter(({ feeds }) => feeds.includes(name))).id;
    world.note(`the outlet of ${name} on ${this.#device} is ${this.#kind}`);
    if (this.#kind === "slow") return;
    const isLocked = this.#kind.startsWith("locked");
    world.power.spoil(this.#device, name, { isUnused: this.#kind !== "locked-on", isLocked });
  }

  /** Gives the cluster time to see an outlet as off, if it will later be on like a correct one. */
  awaitReading(): void {
    if (this.#kind === "swapped") this.#world.run(this.#world.queue.nowMs + SEEN_MS);
  }

  /** Gets the victim fenced while it runs. Call when the faults begin. */
  inject(): void {
    const [world, prng, victim] = [this.#world, this.#prng, this.#victim];
    if (this.#kind === "swapped") world.power.switchByHand(this.#device, victim.name);
    if (this.#kind !== "slow") return this.#cutOff(prng.below(15_000));
    world.power.slowDown(new SlowBmc("lags", 5_000 + prng.below(15_000)));
    const [offAtMs, offMs] = [prng.below(3_000), 500 + prng.below(8_000)];
    world.queue.after(offAtMs, () => {
      world.note(`${victim.name} is switched off by hand for ${offMs} ms`);
      world.power.unplug(victim.name);
      victim.powerOff();
    });
    world.queue.after(offAtMs + offMs, () => victim.powerOn());
    this.#cutOff(offAtMs + offMs + 1_000 + prng.below(8_000));
  }

  #cutOff(afterMs: number): void {
    const { queue, network } = this.#world;
    const { name } = this.#victim;
    const lastsMs = 3_000 + this.#prng.below(7_000);
    queue.after(afterMs, () => {
      this.#world.note(`${name} is cut off for ${lastsMs} ms`);
      network.part(new Set([name]), this.#world.names);
      queue.after(lastsMs, () => network.cut.clear());
    });
  }
}
