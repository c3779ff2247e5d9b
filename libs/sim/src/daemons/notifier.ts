/**
 * Runs the notifier with simulated recipients. One node delivers to each recipient, and reads
 * the events from the outbox of its policy-engine. Every node sends its own direct alarms.
 */
import { type AlarmStatus, type ClusterEvent, QuorateError, type Timers } from "@quorate/core";
import {
  ActiveWatch,
  type Alarm,
  AlarmPoller,
  AlarmSender,
  DELIVERY_DEFAULTS,
  type DeliveryCore,
  DeliveryLoop,
  type DeliveryPorts,
  type OutboxPort,
  type Position,
  type Share,
  createDeliveryCore,
  positionOf,
  reportRecipients,
  withIdleSinks,
} from "@quorate/notifier";
import { SINKS } from "../checks/event-delivery.ts";
import type { EngineCalls, Machine } from "../machine.ts";
import type { Environment } from "../environment.ts";
import type { Process } from "./process.ts";

const REOPEN_MS = 500;
/** How long the delivery of a direct alarm takes. */
const DIRECT_MS = 25;
/** The timeout of a call to the policy-engine. */
const CALL_MS = 3_000;

export class Notifier {
  readonly #node: Machine;
  readonly #world: Environment;
  readonly #process: Process;
  readonly #loop: DeliveryLoop;
  #substitute: string | null = null;
  #deliverers: AlarmStatus["deliverers"] = {};

  constructor(node: Machine, world: Environment, process: Process) {
    this.#node = node;
    this.#world = world;
    this.#process = process;
    const timers = process.timers(() => node.time(), world.prng);
    const { log } = node;
    const watch = new ActiveWatch(node.name, {
      timers,
      log,
      dc: (onAnswer) => this.#askDc(onAnswer),
      isOnline: (name, onAnswer) => {
        const record = node.reachableEngine?.engine?.replica.nodes.get(name);
        process.after(0.2, () => onAnswer(record?.condition === "member"));
      },
      deliverers: () => this.#deliverers,
      onChange: (share, onDone) => onDone(this.#change(share)),
    });
    const retryMs = { ...DELIVERY_DEFAULTS.retryMs, max: world.timing.deliveryRetryMsMax };
    const core = createDeliveryCore({ routes: SINKS, limits: { ...DELIVERY_DEFAULTS, retryMs } });
    this.#loop = new DeliveryLoop(core, {
      timers,
      log,
      outbox: this.#outbox(),
      deliver: (...delivery) => this.#deliver(...delivery),
      recheckActive: () => watch.check(),
      onTried: () => {},
      onCrash: (error) => world.fail(error),
    });
    process.after(world.prng.below(1_000), () => watch.check());
    if (world.backgroundTasks) this.#startDirectAlarms(timers, watch, core);
  }

  #startDirectAlarms(timers: Timers, watch: ActiveWatch, core: DeliveryCore): void {
    const { name, log } = this.#node;
    const { recipients, queue } = this.#world;
    const sender = new AlarmSender(name, {
      timers,
      log,
      routes: () => SINKS,
      silences: () => [],
      deliver: (sink, { event }, onOutcome) =>
        this.#process.after(DIRECT_MS, () =>
          onOutcome(recipients.deliverDirect(sink, event, queue.nowMs)),
        ),
    });
    new AlarmPoller(name, {
      timers,
      poll: (uptimeMs, onAnswer) => {
        const reports = withIdleSinks(core.reach(timers.nowMs()), SINKS);
        this.#node.reachableEngine?.tasks?.handover.onReport(reports);
        this.#pollAlarms(uptimeMs, onAnswer);
      },
      isUrgent: () => core.reach(timers.nowMs()).some(({ unreachedMs }) => unreachedMs > 0),
      onStatus: ({ substitute, deliverers }) => {
        const isSame = JSON.stringify(deliverers) === JSON.stringify(this.#deliverers);
        if (isSame && substitute === this.#substitute) return;
        this.#substitute = substitute;
        this.#deliverers = deliverers;
        watch.onElection();
      },
      onAlarms: (alarms) => sender.update(alarms),
    }).start();
  }

  #pollAlarms(uptimeMs: number, onAnswer: (status: AlarmStatus | null) => void): void {
    const status = this.#node.reachableEngine?.tasks?.alarms.poll(uptimeMs) ?? null;
    const isHung = status === null && this.#node.engine !== null;
    this.#process.after(isHung ? CALL_MS : 0.2, () => onAnswer(status));
  }

  #askDc(onAnswer: (failure: unknown, dc: string | null) => void): void {
    const engine = this.#node.reachableEngine?.engine ?? null;
    if (engine === null) {
      const isGone = this.#node.engine === null;
      const code = isGone ? "QUORATE_DISCONNECTED" : "QUORATE_TIMEOUT";
      const failure = new QuorateError(code, "no answer");
      return this.#process.after(isGone ? 0.2 : CALL_MS, () => onAnswer(failure, null));
    }
    const { replica, raftStatus, connectedQuorum } = engine;
    const { dc } = replica.view;
    const isKnown = connectedQuorum && raftStatus.leader === dc && engine.isTermCommitted;
    this.#process.after(0.2, () => onAnswer(null, isKnown ? (this.#substitute ?? dc) : null));
  }

  /** Activates or deactivates delivery. Returns an error, or null on success. */
  #change(share: Share | null): unknown {
    const engine = this.#node.reachableEngine?.engine ?? null;
    if (share === null) this.#loop.post({ kind: "deactivate" });
    else if (engine === null) return new Error("no answer");
    else {
      this.#loop.post({ kind: "activate", cursors: this.#cursors(engine.replica), share });
      this.#loop.post({ kind: "troubled", recipients: troubledIn(engine.replica.outbox) });
    }
    return null;
  }

  #cursors({
    outbox,
    cursors,
  }: {
    readonly outbox: readonly ClusterEvent[];
    readonly cursors: ReadonlyMap<string, Position>;
  }): { recipient: string; position: Position }[] {
    if (this.#world.mutated("only-new-events-told")) {
      const last = outbox.at(-1);
      const position = last === undefined ? { index: 0, ordinal: 0 } : positionOf(last);
      return SINKS.map(({ name }) => ({ recipient: name, position }));
    }
    return [...cursors].map(([recipient, position]) => ({ recipient, position }));
  }

  #outbox(): OutboxPort {
    return {
      follow: (from, onEvent) => this.#follow(from, onEvent),
      commit: (recipient, position, onDone) => this.#commit(recipient, position, onDone),
      raise: (alarm, onDone) => this.#raise(alarm, onDone),
    };
  }

  /** Follows the outbox, and reopens a broken stream from the current position. */
  #follow(from: () => Position, onEvent: (event: ClusterEvent) => void): () => void {
    let isOver = false;
    let end = (): void => {};
    const take = (events: readonly ClusterEvent[]): void => {
      for (const event of events)
        this.#process.after(0.2, () => {
          if (!isOver) onEvent(event);
        });
    };
    const open = (): void => {
      if (isOver) return;
      const engine: EngineCalls | null = this.#node.reachableEngine;
      if (engine !== null) end = engine.follow(from(), take);
      const isOpen = (): boolean => engine !== null && engine.process.isAlive;
      const watch = (): void => {
        if (isOver) return;
        if (isOpen()) this.#process.after(REOPEN_MS, watch);
        else open();
      };
      this.#process.after(REOPEN_MS, watch);
    };
    this.#process.after(0.2, open);
    return () => {
      isOver = true;
      end();
    };
  }

  #deliver(...[recipient, { event }, onOutcome]: Parameters<DeliveryPorts["deliver"]>): void {
    const { recipients, prng } = this.#world;
    if (this.#world.mutated("cursor-before-delivery"))
      this.#commit(recipient, positionOf(event), () => {});
    this.#process.after(5 + prng.below(40), () => {
      const outcome = recipients.attempt(this.#node.name, recipient)
        ? recipients.deliver(recipient, event, this.#world.queue.nowMs)
        : ({ kind: "failed", reason: "no route" } as const);
      this.#process.after(prng.below(20), () => onOutcome(outcome));
    });
  }

  #commit(
    recipient: string,
    position: Position,
    onDone: (failure: unknown, isElsewhere: boolean) => void,
  ): void {
    const requestId = `cursor-${this.#world.nextNumber()}`;
    const done = this.#once((failure) => {
      const { view } = this.#node.engine?.replica ?? {};
      onDone(failure, view?.dc !== this.#node.name);
    });
    const command = { kind: "cursor", recipient, ...position } as const;
    this.#node.reachableEngine?.request(requestId, command, ({ error }) => done(error));
  }

  #raise({ type, severity, message, data }: Alarm, onDone: (failure: unknown) => void): void {
    const requestId = `alarm-${this.#world.nextNumber()}`;
    const { name } = this.#node;
    const { wallMs } = this.#node.time();
    const what = { type, severity, message, data, node: name, resource: null };
    const command = { kind: "alarm", atMs: wallMs, requestId, ...what } as const;
    const done = this.#once(onDone);
    this.#node.reachableEngine?.request(requestId, command, ({ error }) => done(error));
  }

  /**
   * Returns a callback that forwards only its first call to `take`. If the callback is not called
   * in time, `take` gets a timeout error.
   */
  #once(take: (failure: unknown) => void): (failure: unknown) => void {
    let isDone = false;
    const done = (failure: unknown): void => {
      if (isDone) return;
      isDone = true;
      this.#process.after(0.2, () => take(failure));
    };
    this.#process.after(CALL_MS, () => done(new QuorateError("QUORATE_TIMEOUT", "no answer")));
    return done;
  }
}

/** Returns the recipients that were last reported as failing. */
function troubledIn(outbox: readonly ClusterEvent[]): readonly string[] {
  const recipients = SINKS.map((route) => ({ kind: "webhook", route }));
  const known = { recipients, outbox, cursors: [], givenUpFor: [], silences: [], nowMs: 0 };
  return reportRecipients(known).flatMap(({ route, state }) => (state === "ok" ? [] : route.name));
}
