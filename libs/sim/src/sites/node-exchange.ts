/**
 * An administrator who removes or replaces a node without asking what runs there. After a refusal
 * the machine is switched off and confirmed, as the message advises. It always returns to the
 * cluster, so that the run can converge.
 */
import type { MemberChange } from "@quorate/replica";
import type { SimNode } from "../sim-node.ts";
import type { World } from "../world.ts";
import type { SiteJudge } from "./judge/site-judge.ts";

type Request =
  | { readonly kind: "members"; readonly change: MemberChange; readonly node: string }
  | { readonly kind: "fenceConfirmed"; readonly target: string };

/** Yields the delays between its steps, in ms. */
type Task<T = void> = Generator<number, T>;

const POLL_MS = 100;
const RETRY_MS = 1_000;
/** Longer than the policy-engine's own timeout of a request. */
const ANSWER_MS_MAX = 11_000;
/** The time until all nodes see that a machine is silent, or hear from a new one. */
const NOTICED_MS = 3_000;
/** How long the old machine runs on after the cluster has accepted the change. */
const FORGOTTEN_MS = 6_000;
/** The attempts to replace a node before the administrator confirms that it was off. */
const REPLACE_ATTEMPTS = 3;

export class NodeExchange {
  readonly #world: World;
  readonly #judge: SiteJudge;
  /** The node on which the administrator works. There is one at a time. */
  #node: SimNode | null = null;
  /** The judge's name for the machine that runs on after its replacement. */
  #oldMachine: string | null = null;

  constructor(world: World, judge: SiteJudge) {
    this.#world = world;
    this.#judge = judge;
  }

  get current(): string | null {
    return this.#node?.name ?? null;
  }

  remove(node: SimNode): void {
    this.#begin(node, this.#remove(node));
  }

  /** Puts a new machine in the node's place. If the node has left, the old machine runs on. */
  replaceMachine(node: SimNode): void {
    this.#begin(node, this.#replaceMachine(node));
  }

  /** The same, but the new machine has the node's store, and only its identity gives it away. */
  moveDisk(node: SimNode): void {
    if (node.engine?.replica.nodes.get(node.name)?.machine !== undefined)
      this.#begin(node, this.#moveDisk(node));
  }

  /** The old machine and its successor share the node's outlet, as they do in a fencing. */
  onOutletOff(node: string): void {
    if (this.#oldMachine !== null && node === this.current)
      this.#judge.onPowerLoss(this.#oldMachine);
  }

  /** Empties the store of a node whose resources and other services keep running. */
  replaceStore(node: SimNode): void {
    this.#begin(node, this.#replaceStore(node));
  }

  #begin(node: SimNode, task: Task): void {
    const { names, checker, queue } = this.#world;
    // Any fewer voters might need the store that is about to be destroyed
    const isSpare = names.length > 2 && checker.lists.voters.length === names.length;
    if (this.#node !== null || !isSpare || !node.powered) return;
    this.#node = node;
    const resume = (): void => {
      const { value, done } = task.next();
      if (done === true) this.#node = null;
      else queue.after(value, resume);
    };
    resume();
  }

  *#remove(node: SimNode): Task {
    const isListed = (): boolean => node.name in this.#world.checker.lists.latest;
    yield* this.#change("remove", node);
    if (!isListed()) yield FORGOTTEN_MS;
    switchOff(node);
    while (isListed()) {
      yield* this.#confirm(node);
      yield* this.#change("remove", node);
    }
    node.swapDisk();
    switchOn(node);
    while (!this.#isMember(node)) {
      yield RETRY_MS;
      yield* this.#change("add", node);
    }
  }

  *#replaceMachine(node: SimNode): Task {
    const old = this.#judge.onMachineReplaced(node.name);
    this.#oldMachine = old;
    switchOff(node);
    node.swapDisk();
    switchOn(node);
    yield NOTICED_MS;
    yield* this.#change("replace", node);
    if (this.#isMember(node)) yield FORGOTTEN_MS;
    this.#world.note(`the old machine of ${node.name} is switched off`);
    this.#judge.onPowerLoss(old);
    this.#oldMachine = null;
    yield* this.#takeIn(node);
  }

  *#moveDisk(node: SimNode): Task {
    const old = this.#judge.onMachineReplaced(node.name);
    this.#oldMachine = old;
    switchOff(node);
    node.swapMachine();
    switchOn(node);
    yield NOTICED_MS + FORGOTTEN_MS;
    this.#world.note(`the old machine of ${node.name} is switched off`);
    this.#judge.onPowerLoss(old);
    this.#oldMachine = null;
    const isSettled = (): boolean => {
      const known = node.engine?.replica.nodes.get(node.name);
      const firmware = known?.machine?.firmware ?? node.identity.firmware;
      return (
        known !== undefined && (known.condition === "fenced" || firmware === node.identity.firmware)
      );
    };
    while (!isSettled()) {
      switchOn(node);
      yield* this.#confirm(node);
    }
  }

  *#replaceStore(node: SimNode): Task {
    node.emptyStore();
    yield* this.#takeIn(node);
  }

  *#takeIn(node: SimNode): Task {
    for (let attempt = 1; !this.#isMember(node); attempt++) {
      switchOn(node);
      yield NOTICED_MS;
      yield* this.#change("replace", node);
      if (this.#isMember(node) || attempt % REPLACE_ATTEMPTS !== 0) continue;
      switchOff(node);
      yield* this.#confirm(node);
    }
  }

  *#confirm({ name: target }: SimNode): Task {
    yield NOTICED_MS;
    yield* this.#ask(`confirm that ${target} is off`, { kind: "fenceConfirmed", target });
  }

  *#change(change: MemberChange, { name: node }: SimNode): Task {
    yield* this.#ask(`${change} ${node}`, { kind: "members", change, node });
  }

  /** Waits for the answer, so that no request outlives the state in which it was true. */
  *#ask(what: string, request: Request): Task {
    const world = this.#world;
    const others = [...world.nodes.values()].filter(
      (one) => one !== this.#node && one.reachableEngine !== null,
    );
    const number = world.nextNumber();
    const asked = others[number % others.length];
    if (asked === undefined) return;
    const requestId = `exchange-${number}`;
    let isAnswered = false;
    const command = { ...request, atMs: asked.time().wallMs, requestId, by: "root" };
    world.allowForCommand();
    asked.request(requestId, command, ({ error }) => {
      isAnswered = true;
      world.note(`${what}: ${error?.message ?? "done"}`);
    });
    const untilMs = world.queue.nowMs + ANSWER_MS_MAX;
    const isPending = (): boolean => !isAnswered && world.queue.nowMs < untilMs;
    while (isPending()) yield POLL_MS;
  }

  #isMember({ name, disk }: SimNode): boolean {
    return this.#world.checker.lists.latest[name]?.storeId === disk.log.identity.storeId;
  }
}

function switchOff(node: SimNode): void {
  node.unplugged = true;
  node.powerOff();
}

function switchOn(node: SimNode): void {
  node.unplugged = false;
  node.powerOn();
}
