/**
 * The machines' side of rolling runs: hooks, health checks and orderly reboots. Also checks that a
 * run never has two nodes down.
 */
import type { BootId, NodeName, Prng } from "@quorate/core";
import type { TaskOrder, TaskResult } from "@quorate/policy-engine";
import { Violation } from "../checks/violation.ts";
import type { Machine } from "../machine.ts";
import type { EventQueue } from "./event-queue.ts";

interface Surroundings {
  readonly queue: EventQueue;
  readonly prng: Prng;
  note(text: string): void;
  fail(error: unknown): void;
  nextNumber(): number;
}

interface HookRun {
  readonly id: number;
  readonly bootId: BootId;
  readonly endsAtMs: number;
  readonly result: TaskResult;
}

const OK: TaskResult = { outcome: "ok", detail: "" };
/** Longer than a turn needs to reach its reboot, so that a run that does not wait is caught. */
const BOOT_MS_MAX = 7_000;
const POLL_MS = 100;
/** Like systemd, the machine goes down after this time even if the node has not left. */
const LEAVE_MS_MAX = 10_000;

export class RollingMachines {
  /** The nodes on which the hook fails. */
  readonly failingHooks: Set<NodeName> = new Set();
  /** The nodes whose health hook holds the run. */
  readonly unhealthy: Set<NodeName> = new Set();
  /** The nodes that need no work. */
  readonly upToDate: Set<NodeName> = new Set();
  /** The machines that stay off after their reboot. */
  readonly unbootable: Set<NodeName> = new Set();
  /** The least duration of a hook. */
  hookMs = 500;
  /** Each hook and reboot that has begun, such as `hook n1`. */
  readonly begun: string[] = [];
  readonly #world: Surroundings;
  readonly #hooks = new Map<NodeName, HookRun>();
  /** For each node, the last boot that a run has ended or is ending. */
  readonly #rebooted = new Map<NodeName, BootId>();

  constructor(world: Surroundings) {
    this.#world = world;
  }

  perform(node: Machine, order: TaskOrder, onDone: (result: TaskResult) => void): void {
    const { name } = node;
    const answer = (result: TaskResult, afterMs = 20): void =>
      this.#world.queue.after(afterMs, () => onDone(result));
    switch (order.action) {
      case "health": {
        const isHeld = this.#isBusy(node) || (order.isInService && this.unhealthy.has(name));
        return answer(isHeld ? { outcome: "no", detail: `the health of ${name}` } : OK);
      }
      case "needed":
        return answer(this.upToDate.has(name) ? { outcome: "no", detail: "" } : OK);
      case "hook": {
        const hook = this.#hookOf(node, order);
        if (hook === null) return answer({ outcome: "failed", detail: "the hook has no result" });
        return answer(hook.result, Math.max(1, hook.endsAtMs - this.#world.queue.nowMs));
      }
      case "reboot":
        this.#reboot(node);
        return answer(OK);
    }
  }

  /** True if a run has rebooted the node. */
  wasRebooted(node: NodeName): boolean {
    return this.#rebooted.has(node);
  }

  #isBusy({ name, bootId }: Machine): boolean {
    const hook = this.#hooks.get(name);
    const runsHook = hook?.bootId === bootId && hook.endsAtMs > this.#world.queue.nowMs;
    return runsHook || this.#rebooted.get(name) === bootId;
  }

  #hookOf({ name, bootId }: Machine, { id, mayBegin }: TaskOrder): HookRun | null {
    const known = this.#hooks.get(name);
    if (known?.id === id && known.bootId === bootId) return known;
    if (!mayBegin) return null;
    const { queue, prng } = this.#world;
    const failure = { outcome: "failed", detail: `the hook on ${name} exited with 1` } as const;
    const result = this.failingHooks.has(name) ? failure : OK;
    const hook = { id, bootId, endsAtMs: queue.nowMs + this.hookMs + prng.below(1_500), result };
    this.#hooks.set(name, hook);
    this.begun.push(`hook ${name}`);
    return hook;
  }

  #reboot(node: Machine): void {
    const { name, bootId } = node;
    if (this.#rebooted.get(name) === bootId) return;
    const world = this.#world;
    world.note(`the rolling run reboots ${name}`);
    this.#checkOthersAreBack(node);
    this.#rebooted.set(name, bootId);
    this.begun.push(`reboot ${name}`);
    const requestId = `reboot-${world.nextNumber()}`;
    const leave = { node: name, name: "shutdown", value: "1", requestId };
    const atMs = node.time().wallMs;
    node.reachableEngine?.request(requestId, { kind: "attribute", atMs, ...leave }, () => {});
    const untilMs = world.queue.nowMs + LEAVE_MS_MAX;
    const poll = (): void => {
      if (node.bootId !== bootId || !node.powered) return;
      if (!hasLeft(node) && world.queue.nowMs < untilMs) return world.queue.after(POLL_MS, poll);
      node.powerOff();
      if (!this.unbootable.has(name))
        world.queue.after(500 + world.prng.below(BOOT_MS_MAX), () => node.powerOn());
    };
    world.queue.after(POLL_MS, poll);
  }

  #checkOthersAreBack({ name, engine }: Machine): void {
    for (const [other, bootId] of this.#rebooted) {
      if (other === name || engine?.replica.nodes.get(other)?.bootId !== bootId) continue;
      const text = `a rolling run reboots ${name} before ${other} is back from its reboot`;
      this.#world.fail(new Violation(text));
    }
  }
}

function hasLeft({ name, engine }: Machine): boolean {
  const hasVote = (engine?.twoNodes?.phase ?? "learner") !== "learner";
  return engine?.replica.nodes.get(name)?.condition === "left" && !hasVote;
}
