/**
 * The machines' side of database runs: helpers that take time, fail, outlive their policy-engine,
 * and die with their machine. Also checks the order in which they begin.
 */
import type { BootId, NodeName } from "@quorate/core";
import type { HelperOrder, HelperPorts, HelperResult, HelperWatch } from "@quorate/policy-engine";
import { type Replica, stepAt } from "@quorate/replica";
import { Violation } from "../checks/violation.ts";
import type { Machine } from "../machine.ts";
import type { EventQueue } from "./event-queue.ts";

interface Surroundings {
  readonly queue: EventQueue;
  note(text: string): void;
  fail(error: unknown): void;
}

/** A helper's behaviour, unless it is ended first. */
export interface Conduct {
  readonly durationMs: number;
  /** The time from SIGTERM to its end. */
  readonly dyingMs: number;
  /** Called when the time is over. */
  readonly finish: () => HelperResult;
}

interface Helper {
  readonly node: Machine;
  readonly bootId: BootId;
  readonly order: HelperOrder;
  readonly conduct: Conduct;
  readonly at: number;
  readonly isUndoing: boolean;
  watch: HelperWatch;
  isDying: boolean;
  result: HelperResult | null;
}

const PROGRESS_MS = 700;

export class DatabaseHelpers {
  conduct: (node: Machine, order: HelperOrder) => Conduct = ({ name }, { action }) => ({
    durationMs: 100,
    dyingMs: 50,
    finish: () => ({ outcome: "ok", detail: `did ${action}`, facts: { [action]: name } }),
  });
  /** Such as `begin copy n1`, `ok copy n1` and `failed copy n1`. */
  readonly story: string[] = [];
  readonly #world: Surroundings;
  readonly #latest = new Map<NodeName, Helper>();
  /** For each run, the highest step that may begin, and the helper that began last. */
  readonly #runs = new Map<number, { next: number; last: Helper }>();

  constructor(world: Surroundings) {
    this.#world = world;
  }

  get running(): readonly NodeName[] {
    return [...this.#latest.values()].filter(isRunning).map(({ node }) => node.name);
  }

  /** `deliver` runs a callback in the policy-engine's process, if that is still alive. */
  portsOf(node: Machine, deliver: (act: () => void) => void): HelperPorts {
    const through = ({ onProgress, onEnd }: HelperWatch): HelperWatch => ({
      onProgress: (text) => deliver(() => onProgress(text)),
      onEnd: (result) => deliver(() => onEnd(result)),
    });
    const own = (): Helper | null => {
      const helper = this.#latest.get(node.name);
      return helper?.bootId === node.bootId ? helper : null;
    };
    return {
      recover: (onFound, watch) => {
        const helper = own();
        onFound(helper && helper.order);
        if (helper === null) return;
        helper.watch = through(watch);
        const { result } = helper;
        if (result !== null) this.#world.queue.after(1, () => through(watch).onEnd(result));
      },
      begin: (order, watch) => this.#begin(node, order, through(watch)),
      end: () => this.#terminate(own(), "it was terminated"),
    };
  }

  #begin(node: Machine, order: HelperOrder, watch: HelperWatch): void {
    const { queue } = this.#world;
    const { replica } = node.engine!;
    const { at = -1, isUndoing = false } = replica.run?.work ?? {};
    const conduct = this.conduct(node, order);
    const position = { node, bootId: node.bootId, order, at, isUndoing };
    const helper: Helper = { ...position, conduct, watch, isDying: false, result: null };
    const breach = this.#breachOf(helper, replica);
    if (breach !== null)
      this.#world.fail(new Violation(`${node.name} begins the step ${order.action} ${breach}`));
    this.#latest.set(node.name, helper);
    this.#runs.set(order.runId, { next: at, last: helper });
    this.#tell("begin", helper);
    queue.after(conduct.durationMs, () => helper.isDying || this.#end(helper, conduct.finish));
    if (conduct.durationMs > order.timeoutMs)
      queue.after(order.timeoutMs, () => this.#terminate(helper, "the helper took too long"));
    const report = (round: number): void => {
      if (!isRunning(helper)) return;
      helper.watch.onProgress(`part ${round}`);
      queue.after(PROGRESS_MS, () => report(round + 1));
    };
    queue.after(PROGRESS_MS, () => report(1));
  }

  #breachOf({ node, order, at, isUndoing }: Helper, { run, nodes }: Replica): string | null {
    const own = this.#latest.get(node.name);
    if (own !== undefined && isRunning(own)) return `beside its step ${own.order.action}`;
    if (!run?.work || run.state !== (isUndoing ? "aborting" : "running"))
      return `although it knows that the run is ${run?.state}`;
    const step = stepAt(run.work);
    if (step?.action !== order.action || step.node !== node.name) return "instead of the current";
    if (run.turn?.bootId !== node.bootId) return "by itself after a reboot";
    const { next = 0, last = null } = this.#runs.get(order.runId) ?? {};
    if (last?.order.task === order.task) return "a second time";
    if (last?.isUndoing && !isUndoing) return "after an undo step";
    if (run.work.isForced) return null;
    if (at > (isUndoing === last?.isUndoing ? next : 0)) return "before the previous has succeeded";
    const isAwaited = last !== null && nodes.get(last.node.name)?.condition === "member";
    return isAwaited && isRunning(last) ? `while ${last.node.name} is still at work` : null;
  }

  #terminate(helper: Helper | null, detail: string): void {
    if (helper === null || helper.isDying) return;
    helper.isDying = true;
    this.#world.queue.after(helper.conduct.dyingMs, () =>
      this.#end(helper, () => ({ outcome: "failed", detail, facts: {} })),
    );
  }

  #end(helper: Helper, finish: Conduct["finish"]): void {
    if (!isRunning(helper)) return;
    const result = finish();
    helper.result = result;
    const run = this.#runs.get(helper.order.runId)!;
    if (result.outcome === "ok" && run.last === helper) run.next = helper.at + 1;
    this.#tell(result.outcome, helper);
    helper.watch.onEnd(result);
  }

  #tell(what: string, { order, node }: Helper): void {
    this.story.push(`${what} ${order.action} ${node.name}`);
    this.#world.note(`database helper: ${this.story.at(-1)}`);
  }
}

function isRunning({ node, bootId, result }: Helper): boolean {
  return result === null && node.powered && node.bootId === bootId;
}
