/** Breaks the paths to the SBD disks, mostly while a node must be fenced through them. */
import { type NodeName, Prng } from "@quorate/core";
import type { World } from "../world.ts";
import { PATH_FAULTS, type PathFault, type SbdDisks } from "../world/sbd-disks.ts";

/** Schedules faults for the next `lastsMs`, and their end. Does nothing in a world without SBD. */
export function injectSbdFaults(
  world: World,
  { seed, lastsMs }: { readonly seed: number; readonly lastsMs: number },
): void {
  if (world.sbd === null) return;
  const prng = new Prng(seed ^ 0x5bd_fa);
  const faults = new SbdFaults(world, world.sbd, prng);
  const times = (count: number, withinMs: number, act: () => void): void => {
    for (let i = 0; i < count; i++) world.queue.after(prng.below(withinMs), act);
  };
  times(1 + prng.below(2), lastsMs / 2, () => faults.cutOffWithDiskFault());
  times(prng.below(3), lastsMs, () => faults.breakAnyPath());
  times(prng.below(4) === 0 ? 1 : 0, lastsMs / 2, () => faults.loseAllDisks());
  world.queue.after(lastsMs, () => faults.end());
  const operatorPrng = new Prng(seed ^ 0x5bd_002);
  if (operatorPrng.below(4) !== 0) return;
  const operator = new SbdFaults(world, world.sbd, operatorPrng);
  world.queue.after(2_000 + operatorPrng.below(lastsMs / 4), () => operator.changeByHand());
}

class SbdFaults {
  readonly #world: World;
  readonly #disks: SbdDisks;
  readonly #prng: Prng;
  #hasEnded = false;

  constructor(world: World, disks: SbdDisks, prng: Prng) {
    this.#world = world;
    this.#disks = disks;
    this.#prng = prng;
  }

  end(): void {
    this.#hasEnded = true;
    this.#disks.heal();
  }

  breakAnyPath(): void {
    const paths = [this.#pick(this.#disks.paths)];
    const lastsMs = 500 + this.#prng.below(12_000);
    this.#break([this.#pick(this.#world.names)], paths, this.#pick(PATH_FAULTS), lastsMs);
  }

  /** A node with quorum must survive this. */
  loseAllDisks(): void {
    const fault = this.#pick(["errors", "hangs"] as const);
    this.#break([this.#pick(this.#world.names)], this.#disks.paths, fault, 15_000);
  }

  cutOffWithDiskFault(): void {
    const world = this.#world;
    const prng = this.#prng;
    const disks = this.#disks;
    const { paths } = disks;
    const target = this.#pick(world.names);
    const others = world.names.filter((name) => name !== target);
    const lastsMs = 6_000 + prng.below(14_000);
    const unreadable = this.#pick(["errors", "hangs"] as const);
    switch (prng.below(8)) {
      case 0:
        this.#break([target], paths, this.#pick(PATH_FAULTS), lastsMs);
        break;
      case 1:
        this.#break(others, paths, this.#pick(PATH_FAULTS), lastsMs);
        break;
      case 2:
        // The target and the others share no disk
        this.#break([target], paths.slice(1), unreadable, lastsMs);
        this.#break(others, paths.slice(0, 1), "errors", lastsMs);
        break;
      case 3:
        this.#break(others, paths.slice(0, 1), "hangs", lastsMs);
        break;
      case 4:
        world.note("every SBD message is erased at once");
        disks.onMessage = (path, sector) => world.queue.after(25, () => disks.erase(path, sector));
        world.queue.after(lastsMs, () => (disks.onMessage = () => {}));
        break;
      case 5:
        return this.#bootWithCopies(target, lastsMs);
      case 6:
        world.queue.after(prng.below(3_000), () =>
          this.#stopWatcher(target, () => this.#pick([200, lastsMs])),
        );
        break;
    }
    this.#cutOff(target, lastsMs);
  }

  /** An administrator changes a node's disks, or sends it a message with the sbd tool. */
  changeByHand(): void {
    const name = this.#pick(this.#world.names);
    const lastsMs = 10_000 + this.#prng.below(8_000);
    const change = this.#pick([
      () => this.#attachOtherDisks(name, lastsMs),
      () => this.#dropFirstDisk(name, lastsMs),
      () => this.#resetDuringRestart(name),
    ]);
    change();
  }

  /** The node claims the new disks, but cannot commit a notice that names them. */
  #attachOtherDisks(name: NodeName, lastsMs: number): void {
    this.#world.note(`the paths of ${name} now lead to other SBD disks`);
    this.#disks.attachOtherDisks(name);
    this.#cutOff(name, lastsMs);
  }

  /** The node is cut off at about the time when its new notice is committed. */
  #dropFirstDisk(name: NodeName, lastsMs: number): void {
    const paths = this.#disks.paths.slice(1);
    if (paths.length === 0) return;
    this.#world.note(`${name} is configured with only ${paths.join(" ")}`);
    this.#disks.configure(name, paths);
    this.#break([name], paths, "errors", 700);
    this.#stopWatcher(name, () => 0);
    this.#world.queue.after(350 + this.#prng.below(300), () => this.#cutOff(name, lastsMs));
  }

  #resetDuringRestart(name: NodeName): void {
    const world = this.#world;
    world.note(`an administrator runs: sbd message ${name} reset`);
    this.#stopWatcher(name, () => 200);
    world.expectFencing(name);
    const clear = this.#disks.sendUntagged(name);
    // A node that cannot read its disks now would otherwise be reset at any later time
    world.queue.after(2_000, () => {
      world.expectFencing(name);
      clear();
    });
  }

  #bootWithCopies(name: NodeName, lastsMs: number): void {
    const world = this.#world;
    const node = world.nodes.get(name)!;
    world.note(`${name} reboots with copies of the SBD disks`);
    node.powerOff();
    this.#disks.attachCopies(name);
    world.queue.after(200, () => node.powerOn());
    world.queue.after(7_000, () => this.#cutOff(name, lastsMs));
  }

  #stopWatcher(name: NodeName, drawDownMs: () => number): void {
    const node = this.#world.nodes.get(name)!;
    const { watchdog } = node.services;
    if (this.#hasEnded || watchdog === null || watchdog.process === null) return;
    this.#world.note(`the watchdog service of ${name} is stopped`);
    watchdog.crash();
    const downMs = drawDownMs();
    // Nothing feeds the device meanwhile, so it resets even a healthy node
    if (downMs >= this.#world.watchdogModel.timeoutMs) this.#world.expectFencing(name);
    this.#world.queue.after(downMs, () => {
      if (node.up && watchdog.process === null) watchdog.start();
    });
  }

  #cutOff(name: NodeName, lastsMs: number): void {
    const { network, names, queue } = this.#world;
    if (this.#hasEnded) return;
    this.#world.note(`${name} is cut off for ${lastsMs} ms`);
    network.part(new Set([name]), names);
    queue.after(lastsMs, () => network.cut.clear());
  }

  #break(
    nodes: readonly NodeName[],
    paths: readonly string[],
    fault: PathFault,
    lastsMs: number,
  ): void {
    if (this.#hasEnded || paths.length === 0) return;
    this.#world.note(`SBD ${paths.join(" ")} on ${nodes.join(" ")}: ${fault} for ${lastsMs} ms`);
    for (const node of nodes) {
      this.#disks.setFault(node, paths, fault);
      this.#world.queue.after(lastsMs, () => this.#disks.setFault(node, paths, null));
    }
  }

  #pick<T>(choices: readonly T[]): T {
    return choices[this.#prng.below(choices.length)]!;
  }
}
