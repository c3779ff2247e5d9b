/**
 * A simulated watchdog device, and the loop of the daemon that feeds the device. The device keeps
 * counting down if the daemon exits, hangs or writes late. The device also counts down while the
 * machine is paused, because a watchdog that pauses with its machine cannot be used for fencing.
 */
import { type PolicyLoop, WatchdogQueries, type WatchdogQueryLoop } from "@quorate/policy-engine";
import {
  WatchdogLoop,
  type WatchdogPorts,
  type WatchdogVerdict,
  resetsWithinMs,
} from "@quorate/watchdog";
import type { Machine } from "../machine.ts";
import type { Environment } from "../environment.ts";
import { Process } from "./process.ts";

/** A device may fire this much later than its timeout, because its timer is coarse. */
const LATE_MS_MAX = 500;

interface Question {
  readonly process: Process;
  readonly session: string;
  readonly noticeRequest: Parameters<WatchdogPorts["ask"]>[0];
  readonly onVerdict: Parameters<WatchdogPorts["ask"]>[1];
}

export class Watchdog {
  readonly #node: Machine;
  readonly #world: Environment;
  /** When the device will fire, or null if it is disarmed. */
  #resetsAtMs: number | null = null;
  #process: Process | null = null;
  /** True while the daemon holds the device open. */
  #isOpen = false;
  /** How long the daemon will hang before its next write, or null. */
  #holdUpMs: number | null = null;
  readonly #queries = new WeakMap<PolicyLoop, WatchdogQueries>();

  constructor(node: Machine, world: Environment) {
    this.#node = node;
    this.#world = world;
  }

  get process(): Process | null {
    return this.#process;
  }

  start(): void {
    const process = new Process(this.#node.clock);
    this.#process = process;
    const { prng, sbd: disks } = this.#world;
    const { name: node, bootId } = this.#node;
    disks?.survival.started(node);
    const access = disks?.watcherAccess(this.#node, process);
    // Simulated requests never wait for each other, so one port serves both purposes
    const ports = access && { access, bootListAccess: access };
    const sbd = disks && ports && { sbd: { node, bootId, paths: disks.pathsOf(node), ...ports } };
    const session = `watchdog-${this.#world.nextNumber()}`;
    const { timeoutMs, canResetAtOnce } = this.#world.watchdogModel;
    const loop = new WatchdogLoop(
      { leaseMs: this.#world.timing.watchdogLeaseMs, timeoutMs },
      {
        timers: process.timers(() => this.#node.time(), prng),
        log: this.#node.log,
        ...sbd,
        device: {
          arm: (_timeoutMs, onArmed) => {
            this.#isOpen = true;
            this.#countAnew();
            onArmed(null, timeoutMs);
          },
          pet: () => this.#pet(),
          disarm: () => {
            this.#isOpen = false;
            this.#resetsAtMs = null;
          },
        },
        reset: () => {
          if (!canResetAtOnce) return;
          // The node has read a message, so its recent reads do not show a clear mailbox
          disks?.survival.disturbed(node);
          process.after(1, () => this.#world.resetByWatchdog(node));
        },
        ask: (noticeRequest, onVerdict) =>
          this.#ask({ process, session, noticeRequest, onVerdict }),
      },
    );
    loop.start();
  }

  /** Kills the daemon without disarming the device. */
  crash(): void {
    this.#process?.end();
    this.#process = null;
    if (this.#isOpen && this.#world.watchdogModel.feedsOnClose) this.#countAnew();
    this.#isOpen = false;
  }

  /** Makes the daemon hang between its next decision to feed the device and the write. */
  holdUpNextWrite(lastsMs: number): void {
    this.#holdUpMs = lastsMs;
  }

  losePower(): void {
    this.#resetsAtMs = null;
  }

  #pet(): void {
    const { prng, queue } = this.#world;
    const process = this.#process;
    if (process === null) return this.#countAnew();
    if (prng.below(1_000) >= this.#world.heldUp && this.#holdUpMs === null)
      return this.#countAnew();
    process.suspend();
    const { name, bootId } = this.#node;
    const lastsMs = this.#holdUpMs ?? prng.below(2 * this.#world.watchdogModel.timeoutMs);
    this.#holdUpMs = null;
    this.#world.note(`the watchdog service of ${name} hangs for ${lastsMs} ms`);
    queue.after(lastsMs, () => {
      if (process.isAlive && this.#node.bootId === bootId) this.#countAnew();
      process.resume();
    });
  }

  #countAnew(): void {
    const { queue, prng, watchdogModel } = this.#world;
    const resetsAtMs = queue.nowMs + watchdogModel.timeoutMs + prng.below(LATE_MS_MAX);
    this.#resetsAtMs = resetsAtMs;
    queue.after(resetsAtMs - queue.nowMs, () => {
      if (this.#resetsAtMs === resetsAtMs) this.#world.resetByWatchdog(this.#node.name);
    });
  }

  #ask({ process, session, noticeRequest, onVerdict }: Question): void {
    const loop = this.#node.reachableEngine?.loop ?? null;
    if (loop === null) return;
    const { name: node, bootId } = this.#node;
    const question = {
      requestId: `lives-${node}-${this.#world.nextNumber()}`,
      boot: { node, bootId },
      session,
      noticeRequest: this.#world.mutated("lease-outlasts-notice")
        ? { ...noticeRequest, resetsWithinMs: this.#firstNoticeMs }
        : noticeRequest,
      wallMs: () => this.#node.time().wallMs,
    };
    const queries = this.#queries.get(loop) ?? new WatchdogQueries(this.#spoilt(loop));
    this.#queries.set(loop, queries);
    queries.answer(question, (failure, verdict) => {
      if (failure !== null) return;
      process.after(this.#world.prng.below(5), () => {
        this.#world.sbd?.survival.answered(node, noticeRequest, verdict);
        onVerdict(this.#asHeard(verdict, noticeRequest));
      });
    });
  }

  /**
   * Injects a deliberate bug, if enabled: the node reports only a third of its real reset time to
   * the cluster.
   */
  #spoilt(loop: PolicyLoop): WatchdogQueryLoop {
    if (!this.#world.mutated("watchdog-counted-early")) return loop;
    return {
      engine: loop.engine,
      ask: (input, onOutcome) => loop.ask(input, onOutcome),
      requestLease: (request, onGranted) => loop.requestLease(request, onGranted),
      post(input) {
        if (input.kind !== "request" || input.command.kind !== "attribute") return;
        const [time = ""] = input.command.value?.split("ms/") ?? [];
        const value = input.command.value?.replace(time, String(Math.round(Number(time) / 3)));
        loop.post({ ...input, command: { ...input.command, value: value ?? null } });
      },
    };
  }

  #asHeard(verdict: WatchdogVerdict, noticeRequest: Question["noticeRequest"]): WatchdogVerdict {
    if (this.#world.mutated("lease-ignores-tolerance")) return { ...verdict, leastLeaseMs: 0 };
    const isTrusting = this.#world.mutated("lease-outlasts-notice") && verdict.announcedMs !== null;
    if (isTrusting) return { ...verdict, announcedMs: noticeRequest.resetsWithinMs };
    return { ...verdict, announcedMs: this.#heardBack(verdict.announcedMs) };
  }

  #heardBack(announcedMs: number | null): number | null {
    const isSpoilt = this.#world.mutated("watchdog-counted-early");
    return announcedMs === null || !isSpoilt ? announcedMs : this.#firstNoticeMs;
  }

  get #firstNoticeMs(): number {
    const { timing, watchdogModel } = this.#world;
    return resetsWithinMs({ leaseMs: timing.watchdogLeaseMs, timeoutMs: watchdogModel.timeoutMs });
  }
}
