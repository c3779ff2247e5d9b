/**
 * Somebody who looks after the machines while the cluster has other troubles: new ones come, disks
 * are replaced, machines are taken out of use. One chore after the other, as `quorate node add`,
 * `replace` and `remove` ask for it; and no store is given up that the cluster cannot do without.
 * Where a store is new, the node list in the configuration is written again too: an empty one asks
 * those in the list.
 */
import type { MemberChange } from "@quorate/replica";
import type { RequestCommand } from "@quorate/policy-engine";
import type { NodeName, Prng } from "@quorate/core";
import type { SimNode } from "../sim-node.ts";
import type { World } from "../world.ts";

/** Yields how long to wait before it goes on. */
type Chore = Generator<number, void>;

type Order = OrderOf<"members"> | OrderOf<"attribute"> | OrderOf<"fenceConfirmed">;
type OrderOf<K extends RequestCommand["kind"]> = Omit<
  Extract<RequestCommand, { kind: K }>,
  "atMs" | "requestId"
>;

const MACHINES_MAX = 7;
const LOOK_MS = 100;
/** Beyond the time for which the policy-engine itself waits. */
const ANSWER_MS_MAX = 11_000;
const RETRY_MS = 1_000;
/**
 * Nothing can fence the machine that was taken away: after so long the administrator vouches for
 * it.
 */
const VOUCHED_AFTER_MS = 30_000;
/** In this time each node tells the others what it remembers of their stores. */
const REMINDED_MS = 11_000;
/** Until nobody hears a machine that was switched off. */
const SILENT_MS = 3_000;
/** An administrator waits no longer for a node to leave. */
const LEAVE_MS_MAX = 10_000;

export class Administrator {
  readonly #world: World;
  readonly #prng: Prng;
  /** What is being done; "" when nothing is. */
  chore = "";
  #isAtWork = true;
  /** Nodes that were told to leave, and did not in time: the order may still reach them. */
  readonly #stopped = new Set<NodeName>();

  readonly #onlyBackups: boolean;

  constructor(world: World, prng: Prng, { onlyBackups }: { readonly onlyBackups: boolean }) {
    this.#onlyBackups = onlyBackups;
    this.#world = world;
    this.#prng = prng;
    this.#pause();
  }

  /** Nothing more is begun. */
  goHome(): void {
    this.#isAtWork = false;
  }

  #pause(): void {
    this.#world.queue.after(this.#prng.below(6_000), () => {
      if (this.#isAtWork) this.#perform(this.#next());
    });
  }

  #perform(chore: Chore): void {
    const { value, done } = chore.next();
    if (done !== true) {
      this.#world.queue.after(value, () => this.#perform(chore));
      return;
    }
    this.chore = "";
    this.#pause();
  }

  #next(): Chore {
    const { names } = this.#world;
    const isSmall = names.length < 4;
    if (this.#onlyBackups) return this.#restoreDisk();
    switch (this.#prng.below(8)) {
      case 0:
        return names.length < MACHINES_MAX ? this.#add() : this.#remove();
      case 1:
        return isSmall ? this.#add() : this.#remove();
      case 2:
        return this.#replaceDisks();
      case 3:
        return this.#replaceDisk();
      case 4:
        return this.#emptyStore();
      case 5:
        return this.#reboot();
      case 6:
        return this.#restoreDisk();
      default:
        return this.#repairStore();
    }
  }

  #begin(chore: string): void {
    this.chore = chore;
    this.#world.note(`administrator: ${chore}`);
  }

  *#add(): Chore {
    const node = this.#world.addMachine();
    this.#begin(`adds ${node.name}`);
    node.powerOn();
    yield* this.#ask("add", node.name, () => this.#isMember(node));
    yield* this.#vote(node);
  }

  /** Half of the time the machine is switched on again afterwards, with the store that it has. */
  *#remove(): Chore {
    const node = this.#anyNode();
    this.#begin(`removes ${node.name}`);
    if (this.#prng.below(2) === 0) yield* this.#leave(node);
    node.powerOff();
    this.#world.scrap(node);
    const sinceMs = this.#world.queue.nowMs;
    yield* this.#ask("remove", node.name, () => {
      const isGone = this.#member(node) === undefined;
      if (!isGone && this.#world.queue.nowMs - sinceMs > VOUCHED_AFTER_MS) this.#vouchFor(node);
      return isGone;
    });
    if (this.#prng.below(2) === 0) return;
    yield this.#prng.below(3_000);
    this.#world.note(`${node.name} is switched on again`);
    node.unplugged = false;
    node.powerOn();
  }

  #vouchFor({ name: target }: SimNode): void {
    const by = "the administrator";
    this.#send(`confirm that ${target} is off`, { kind: "fenceConfirmed", target, by });
  }

  /** In good order: it leaves, and comes back in a new life. */
  *#reboot(): Chore {
    const node = this.#anyNode();
    this.#begin(`reboots ${node.name}`);
    yield* this.#leave(node);
    node.powerOff();
    yield 500 + this.#prng.below(5_000);
    node.powerOn();
  }

  /**
   * `quorate node stop`; where the cluster cannot do it now, the machine is switched off all the
   * same.
   */
  *#leave(node: SimNode): Chore {
    const { name } = node;
    this.#send(`stop ${name}`, { kind: "attribute", node: name, name: "shutdown", value: "1" });
    const until = this.#world.queue.nowMs + LEAVE_MS_MAX;
    while (!this.#hasLeft(node) && this.#world.queue.nowMs < until) yield LOOK_MS;
    if (!this.#hasLeft(node)) this.#stopped.add(name);
  }

  /**
   * Nodes that have left although nothing is being done to them: the order waited in a node that
   * stood still, and reached the next life. Each is told once, for somebody to start it again.
   */
  takeLateLeavers(): readonly SimNode[] {
    const late = [...this.#world.nodes.values()].filter(
      (node) => node.powered && this.#stopped.has(node.name) && this.#hasLeft(node),
    );
    for (const { name } of late) this.#stopped.delete(name);
    return late;
  }

  /** In its present life: it may have left in the one before, and not be back yet. */
  #hasLeft({ name, bootId }: SimNode): boolean {
    return this.#world.names.some((other) => {
      const known = this.#world.nodes.get(other)!.engine?.replica.nodes.get(name);
      return known?.condition === "left" && known.bootId === bootId;
    });
  }

  /** As many as may be lost at once. */
  *#replaceDisks(): Chore {
    const lost = this.#shuffled().slice(0, Math.floor((this.#world.names.length - 1) / 2));
    this.#begin(`replaces the disks of ${lost.map(({ name }) => name).join(" ")}`);
    for (const node of lost) {
      node.unplugged = true;
      node.powerOff();
      node.listed = this.#world.names;
      node.swapDisk();
    }
    for (const node of lost) {
      yield this.#prng.below(3_000);
      yield* this.#takeIn(node);
    }
  }

  /**
   * The old disk comes back, before or after the cluster takes the new one for that of the node.
   */
  *#replaceDisk(): Chore {
    const node = this.#anyNode();
    this.#begin(`replaces the disk of ${node.name}`);
    const old = yield* this.#exchange(node, undefined);
    if (this.#prng.below(2) === 0) yield* this.#takeIn(node);
    else this.#request("replace", node.name);
    yield this.#prng.below(1_500);
    this.#world.note(`the old disk of ${node.name} comes back`);
    const disk = yield* this.#exchange(node, old);
    yield 500 + this.#prng.below(6_000);
    this.#world.note(`and goes again`);
    yield* this.#exchange(node, disk);
    yield* this.#takeIn(node);
  }

  /**
   * A backup of the disk comes back, or the whole machine goes back to a snapshot, which only
   * others can notice. Sometimes all machines are switched off with it.
   */
  *#restoreDisk(): Chore {
    const node = this.#anyNode();
    const isNoticed = this.#prng.below(3) > 0;
    this.#begin(`restores a ${isNoticed ? "backup" : "snapshot"} of ${node.name}`);
    const backup = node.disk.copy(isNoticed);
    yield this.#prng.below(8_000);
    while (!isNoticed && !this.#isCovered(node)) yield LOOK_MS;
    const { nodes } = this.#world;
    const applied = Math.max(...[...nodes.values()].map((one) => one.engine?.replica.applied ?? 0));
    const isForAll = this.#prng.below(3) === 0;
    const others = isForAll ? this.#shuffled().filter((other) => other !== node) : [];
    for (const other of others) other.powerOff();
    this.#world.note(`the old disk of ${node.name} is back`);
    yield* this.#exchange(node, backup);
    for (const other of others) {
      yield this.#prng.below(1_000);
      other.powerOn();
    }
    // Nothing else is given up before it votes again, and everybody who may have heard more of it
    // is back
    const isWhole = (): boolean =>
      this.#world.names.every((name) => this.#hasCaughtUp(nodes.get(name)!, applied));
    while (!isWhole()) yield LOOK_MS;
    yield REMINDED_MS;
    while (!isWhole()) yield LOOK_MS;
  }

  #hasCaughtUp({ engine, disk }: SimNode, applied: number): boolean {
    if (engine === null || disk.log.isCopy || engine.staleStoreWhy !== "") return false;
    return engine.replica.applied >= applied;
  }

  /**
   * Whether a majority without this node has all that it promised: its entries, and the term of its
   * vote. Otherwise nobody may be left to notice the rollback (docs/adr/0025-old-stores.md).
   */
  #isCovered({ name, disk }: SimNode): boolean {
    const { lastIndex, term } = disk.log;
    const { length } = this.#world.names;
    const holders = this.#shuffled().filter(
      (other) =>
        other.name !== name && other.disk.log.lastIndex >= lastIndex && other.disk.log.term >= term,
    );
    return holders.length * 2 > length;
  }

  *#exchange(node: SimNode, disk: SimNode["disk"] | undefined): Generator<number, SimNode["disk"]> {
    node.unplugged = true;
    node.powerOff();
    node.listed = this.#world.names;
    const before = node.swapDisk(disk);
    yield 100 + this.#prng.below(2_000);
    node.unplugged = false;
    node.powerOn();
    return before;
  }

  /** The directory of the policy-engine is gone; all else goes on. */
  *#emptyStore(): Chore {
    const node = this.#anyNode();
    this.#begin(`moves the store of ${node.name} away`);
    node.listed = this.#world.names;
    node.emptyStore();
    yield* this.#takeIn(node);
  }

  /** A bit flips on the disk. It is found at the next start, and then the store is given up. */
  *#repairStore(): Chore {
    const node = this.#anyNode();
    if (!node.disk.log.spoil(this.#prng)) return;
    this.#begin(`finds the store of ${node.name} damaged`);
    node.crash();
    node.listed = this.#world.names;
    yield 100 + this.#prng.below(1_000);
    node.start();
    yield this.#prng.below(4_000);
    if (node.disk.log.damage !== null) node.emptyStore();
    yield* this.#takeIn(node);
  }

  /** A node with an empty store, until it votes. */
  *#takeIn(node: SimNode): Chore {
    node.unplugged = false;
    node.powerOn();
    while (!this.#isMember(node)) {
      const untilMs = this.#world.queue.nowMs + VOUCHED_AFTER_MS;
      const isLate = (): boolean => this.#world.queue.nowMs > untilMs;
      yield* this.#ask("replace", node.name, () => this.#isMember(node) || isLate());
      if (!this.#isMember(node)) yield* this.#vouchForLast(node);
    }
    yield* this.#vote(node);
  }

  /**
   * Nothing can fence the life that was lost before the store: somebody looks, and says that it is
   * over.
   */
  *#vouchForLast(node: SimNode): Chore {
    node.unplugged = true;
    node.powerOff();
    yield SILENT_MS;
    this.#vouchFor(node);
    yield RETRY_MS;
    node.unplugged = false;
    node.powerOn();
  }

  *#vote(node: SimNode): Chore {
    while (this.#member(node)?.votes !== true) yield LOOK_MS;
  }

  /** Again and again, of any node, until the cluster has it so. */
  *#ask(change: MemberChange, name: NodeName, isDone: () => boolean): Chore {
    while (!isDone()) {
      const isAnswered = this.#request(change, name);
      const until = this.#world.queue.nowMs + ANSWER_MS_MAX;
      while (!isAnswered() && this.#world.queue.nowMs < until) yield LOOK_MS;
      if (!isDone()) yield RETRY_MS;
    }
  }

  #request(change: MemberChange, name: NodeName): () => boolean {
    const by = "the administrator";
    return this.#send(`${change} ${name}`, { kind: "members", change, node: name, by });
  }

  /** To any node. Says whether there is an answer, or can be none any more. */
  #send(what: string, command: Order): () => boolean {
    const asked = this.#anyNode();
    const { engineSession } = asked;
    const requestId = `order-${this.#world.nextNumber()}`;
    const { wallMs } = asked.time();
    let isAnswered = false;
    asked.request(requestId, { ...command, atMs: wallMs, requestId }, ({ error }) => {
      isAnswered = true;
      this.#world.note(`${what}: ${error?.message ?? "done"}`);
    });
    return () => isAnswered || asked.engineSession !== engineSession || engineSession === null;
  }

  #member({ name }: SimNode): { readonly storeId: string; readonly votes: boolean } | undefined {
    return this.#world.checker.lists.latest[name];
  }

  /** With the store that it has. */
  #isMember(node: SimNode): boolean {
    return this.#member(node)?.storeId === node.disk.log.identity.storeId;
  }

  #anyNode(): SimNode {
    return this.#shuffled()[0]!;
  }

  #shuffled(): readonly SimNode[] {
    const left = [...this.#world.names];
    return this.#world.names.map(() =>
      this.#world.nodes.get(left.splice(this.#prng.below(left.length), 1)[0]!)!,
    );
  }
}
