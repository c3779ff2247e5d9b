/**
 * A simulated administrator who adds machines, replaces disks and retires machines while other
 * faults occur. Tasks run one at a time, act like `quorate node add`, `replace` and `remove`, and
 * never destroy a store that the cluster needs. A node that gets an empty store also gets a current
 * node list, because the node finds the cluster by contacting the listed nodes.
 */
import type { MemberChange } from "@quorate/replica";
import type { RequestCommand } from "@quorate/policy-engine";
import type { NodeName, Prng } from "@quorate/core";
import type { SimNode } from "../sim-node.ts";
import type { World } from "../world.ts";

/**
 * An administrator's task, written as a generator that yields the delays between its steps in
 * milliseconds.
 */
type Task = Generator<number, void>;

type Order = OrderOf<"members"> | OrderOf<"attribute"> | OrderOf<"fenceConfirmed">;
type OrderOf<K extends RequestCommand["kind"]> = Omit<
  Extract<RequestCommand, { kind: K }>,
  "atMs" | "requestId"
>;

const MACHINES_MAX = 7;
const POLL_MS = 100;
/**
 * The maximum wait for the answer to a request. It is longer than the policy-engine's own request
 * timeout.
 */
const ANSWER_MS_MAX = 11_000;
const RETRY_MS = 1_000;
/** After this time, the administrator manually confirms that an unfenceable machine is off. */
const VOUCHED_AFTER_MS = 30_000;
/**
 * Within this time, every node sends each peer the highest store write count that the node has seen
 * from that peer. The count lets a peer detect that its store was rolled back.
 */
const REMINDED_MS = 11_000;
/** The time until all nodes see a powered-off machine as silent. */
const SILENT_MS = 3_000;
/** The maximum time to wait for a node to leave the cluster. */
const LEAVE_MS_MAX = 10_000;

export class Administrator {
  readonly #world: World;
  readonly #prng: Prng;
  /** The current task, or "" if idle. */
  task = "";
  #isAtWork = true;
  /**
   * Nodes that were asked to leave the cluster but did not leave in time. The request may still
   * take effect later.
   */
  readonly #stopped = new Set<NodeName>();

  readonly #onlyBackups: boolean;

  constructor(world: World, prng: Prng, { onlyBackups }: { readonly onlyBackups: boolean }) {
    this.#onlyBackups = onlyBackups;
    this.#world = world;
    this.#prng = prng;
    this.#pause();
  }

  /** Starts no further tasks. */
  stop(): void {
    this.#isAtWork = false;
  }

  #pause(): void {
    this.#world.queue.after(this.#prng.below(6_000), () => {
      if (this.#isAtWork) this.#perform(this.#next());
    });
  }

  #perform(task: Task): void {
    const { value, done } = task.next();
    if (done !== true) {
      this.#world.queue.after(value, () => this.#perform(task));
      return;
    }
    this.task = "";
    this.#pause();
  }

  #next(): Task {
    const { names } = this.#world;
    const isSmall = names.length < 4;
    if (this.#onlyBackups) return this.#restoreDisk();
    if (names.length === 2) return this.#nextOfTwo();
    if (this.#world.initialNodes.length === 2 && this.#prng.below(2) === 0) return this.#remove();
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

  #nextOfTwo(): Task {
    const draw = this.#prng.below(5);
    if (draw < 2) return this.#add();
    if (draw === 2) return this.#reboot();
    return draw === 3 ? this.#restoreDisk() : this.#replaceOneOfTwo();
  }

  /** Replaces a disk, if the other node takes over while the machine is off. */
  *#replaceOneOfTwo(): Task {
    const [node, other] = this.#shuffled() as [SimNode, SimNode];
    this.#begin(`replaces the disk of ${node.name}`);
    node.unplugged = true;
    node.powerOff();
    // A learner that has just caught up may still get its vote
    yield SILENT_MS;
    const until = this.#world.queue.nowMs + VOUCHED_AFTER_MS;
    const isSpare = (): boolean =>
      isSoleVoter(other.disk) && other.name === this.#world.checker.lists.voters.join();
    while (!isSpare() && this.#world.queue.nowMs < until) yield POLL_MS;
    node.listed = this.#world.names;
    if (isSpare()) node.swapDisk();
    yield* this.#takeIn(node);
  }

  #begin(task: string): void {
    this.task = task;
    this.#world.note(`administrator: ${task}`);
  }

  *#add(): Task {
    const node = this.#world.addMachine();
    this.#begin(`adds ${node.name}`);
    node.powerOn();
    yield* this.#ask("add", node.name, () => this.#isMember(node));
    yield* this.#vote(node);
    // One of two nodes may have been without its vote. Destroy no store until it has it back
    if (this.#world.initialNodes.length === 2)
      for (const name of this.#world.names) yield* this.#vote(this.#world.nodes.get(name)!);
  }

  /**
   * Removes a node from the cluster. Half of the time, the node is powered on again afterwards with
   * its old store.
   */
  *#remove(): Task {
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
    const other = this.#shuffled().find(({ name }) => name !== target);
    this.#send(`confirm that ${target} is off`, { kind: "fenceConfirmed", target, by }, other);
  }

  /** Reboots a node cleanly: the node leaves the cluster first. */
  *#reboot(): Task {
    const node = this.#anyNode();
    this.#begin(`reboots ${node.name}`);
    yield* this.#leave(node);
    node.powerOff();
    yield 500 + this.#prng.below(5_000);
    node.powerOn();
  }

  /** Acts like `quorate node stop`, but gives up after `LEAVE_MS_MAX`. */
  *#leave(node: SimNode): Task {
    const { name } = node;
    this.#send(`stop ${name}`, { kind: "attribute", node: name, name: "shutdown", value: "1" });
    const until = this.#world.queue.nowMs + LEAVE_MS_MAX;
    while (!this.#hasLeft(node) && this.#world.queue.nowMs < until) yield POLL_MS;
    if (!this.#hasLeft(node)) this.#stopped.add(name);
    const hasVote = (): boolean => (node.engine?.twoNodes?.phase ?? "learner") !== "learner";
    while (hasVote() && this.#world.queue.nowMs < until) yield POLL_MS;
  }

  /**
   * Returns the nodes that left the cluster because of a delayed stop request, so that the caller
   * can restart them. Each node is returned only once. Such a request was stuck in a hung node, and
   * took effect only after the target had booted again.
   */
  takeLateLeavers(): readonly SimNode[] {
    const late = [...this.#world.nodes.values()].filter(
      (node) => node.powered && this.#stopped.has(node.name) && this.#hasLeft(node),
    );
    for (const { name } of late) this.#stopped.delete(name);
    return late;
  }

  /** True if the node has left the cluster since it last booted. */
  #hasLeft({ name, bootId }: SimNode): boolean {
    return this.#world.names.some((other) => {
      const known = this.#world.nodes.get(other)!.engine?.replica.nodes.get(name);
      return known?.condition === "left" && known.bootId === bootId;
    });
  }

  /** Replaces the disks of the largest possible minority of the nodes at once. */
  *#replaceDisks(): Task {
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
   * Replaces a disk, then briefly puts the old disk back, either before or after the new store is
   * admitted.
   */
  *#replaceDisk(): Task {
    const node = this.#anyNode();
    this.#begin(`replaces the disk of ${node.name}`);
    const old = yield* this.#exchange(node, undefined);
    if (this.#prng.below(2) === 0) yield* this.#takeIn(node);
    else this.#request("replace", node.name);
    yield this.#prng.below(1_500);
    this.#world.note(`the old disk of ${node.name} comes back`);
    const disk = yield* this.#exchange(node, old);
    yield 500 + this.#prng.below(6_000);
    this.#world.note(`the old disk is removed again`);
    yield* this.#exchange(node, disk);
    yield* this.#takeIn(node);
  }

  /**
   * Restores a node's disk from a backup or from a machine snapshot. Only the node's peers can
   * detect the rollback to a snapshot. Sometimes all machines are powered off during the restore.
   */
  *#restoreDisk(): Task {
    const node = this.#anyNode();
    // Only its peer could detect that a sole voter was rolled back to a snapshot
    const isNoticed = this.#prng.below(3) > 0 || isSoleVoter(node.disk);
    this.#begin(`restores a ${isNoticed ? "backup" : "snapshot"} of ${node.name}`);
    const backup = node.disk.copy(isNoticed);
    yield this.#prng.below(8_000);
    const isPair = this.#world.names.length === 2;
    while ((isPair || !isNoticed) && !this.#isCovered(node)) yield POLL_MS;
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
    // Destroy no other store until this node votes again and all its peers have caught up
    const isWhole = (): boolean =>
      this.#world.names.every((name) => this.#hasCaughtUp(nodes.get(name)!, applied));
    while (!isWhole()) yield POLL_MS;
    yield REMINDED_MS;
    while (!isWhole()) yield POLL_MS;
  }

  #hasCaughtUp({ engine, disk }: SimNode, applied: number): boolean {
    if (engine === null || disk.log.isCopy || engine.staleStoreWhy !== "") return false;
    return engine.replica.applied >= applied;
  }

  /**
   * True if a majority of the nodes, not counting this node, have all of this node's log entries
   * and its Raft term. Otherwise a rollback of this node's disk might go undetected
   * (docs/adr/0025-old-stores.md).
   */
  #isCovered({ name, disk, engine }: SimNode): boolean {
    const { lastIndex, term } = disk.log;
    const { length } = this.#world.names;
    const holders = this.#shuffled().filter(
      (other) =>
        other.name !== name && other.disk.log.lastIndex >= lastIndex && other.disk.log.term >= term,
    );
    if (length > 2) return holders.length * 2 > length;
    // A sole voter's write in progress is committed if it still reaches the disk
    if ((engine?.replica.applied ?? 0) > lastIndex) return false;
    // After a peer failover, the logs of two nodes can differ at the same index
    const lastTerm = disk.log.entry(lastIndex)?.term;
    return holders.some((other) => other.disk.log.entry(lastIndex)?.term === lastTerm);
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

  /** Deletes the policy-engine's store while the other services keep running. */
  *#emptyStore(): Task {
    const node = this.#anyNode();
    this.#begin(`moves the store of ${node.name} away`);
    node.listed = this.#world.names;
    node.emptyStore();
    yield* this.#takeIn(node);
  }

  /**
   * Flips a bit in a node's store. If the next start detects the corruption, the store is
   * discarded.
   */
  *#repairStore(): Task {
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

  /** Readmits a node with an empty store, and waits until it votes. */
  *#takeIn(node: SimNode): Task {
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
   * Powers the node off and manually confirms its fencing, because no device can fence the node's
   * previous boot.
   */
  *#vouchForLast(node: SimNode): Task {
    node.unplugged = true;
    node.powerOff();
    yield SILENT_MS;
    this.#vouchFor(node);
    yield RETRY_MS;
    node.unplugged = false;
    node.powerOn();
  }

  *#vote(node: SimNode): Task {
    while (this.#member(node)?.votes !== true) yield POLL_MS;
  }

  /** Repeats the request, through random nodes, until `isDone` is true. */
  *#ask(change: MemberChange, name: NodeName, isDone: () => boolean): Task {
    while (!isDone()) {
      const isAnswered = this.#request(change, name);
      const until = this.#world.queue.nowMs + ANSWER_MS_MAX;
      while (!isAnswered() && this.#world.queue.nowMs < until) yield POLL_MS;
      if (!isDone()) yield RETRY_MS;
    }
  }

  #request(change: MemberChange, name: NodeName): () => boolean {
    const by = "the administrator";
    return this.#send(`${change} ${name}`, { kind: "members", change, node: name, by });
  }

  /**
   * Sends the command, by default through a random node. The returned function returns true once
   * an answer has arrived or can no longer arrive.
   */
  #send(what: string, command: Order, asked: SimNode = this.#anyNode()): () => boolean {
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

  /** True if the node is a member with its current store. */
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

/** True if the member list on the disk has one voter. */
function isSoleVoter({ log }: SimNode["disk"]): boolean {
  const { roster, storeId } = log.identity;
  return Object.values(roster ?? {}).join() === storeId;
}
