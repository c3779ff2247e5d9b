/**
 * The policy-engine's event loop. The loop feeds inputs to the engine, and performs the engine's
 * effects on the disk, the network and this node's other services. The loop holds no policy and
 * never blocks: replies come back as inputs. Read next: engine.ts.
 */
import {
  type BootId,
  type ClusterEvent,
  CoreLoop,
  DiskWait,
  type Log,
  type LogIndex,
  type MonotonicMs,
  type NodeName,
  QuorateError,
  Ticker,
  type Timers,
  WakeTimer,
  type Written,
  isQuorateError,
  sharedItemOf,
} from "@quorate/core";
import type { ExecutorReply, LocalRequest } from "@quorate/executor";
import type { FenceReply, FenceRequest } from "@quorate/fencing-gateway";
import type { MembershipReport } from "@quorate/membership";
import type { Snapshot } from "@quorate/raft";
import { type CommandOutcome, isOpenRun } from "@quorate/replica";
import type { Engine } from "./engine.ts";
import type { EngineEffect, EngineInput, PersistEffect } from "./io/engine-io.ts";
import type { OutgoingRequest } from "./io/effects.ts";
import { Housekeeping } from "./io/housekeeping.ts";
import { EventSubscriptions } from "./event-subscriptions.ts";
import { maskedEvent } from "./mask-event-secrets.ts";
import { type Packet, isLeasePacket } from "./io/packet.ts";
import type { RosterPublisher } from "./member-list-publisher.ts";
import type { RequestCommand } from "./io/request-command.ts";

type Of<K extends EngineEffect["kind"]> = Extract<EngineEffect, { readonly kind: K }>;

export interface PolicyPorts {
  readonly timers: Timers;
  /** Defers a step so that inputs arriving together are batched. See CoreLoop. */
  readonly soon?: (begin: () => void) => void;
  readonly log: Log;
  readonly store: {
    save(change: PersistEffect, written: Written): void;
    keep(snapshot: Snapshot, onKept: (failure: unknown, isStored: boolean) => void): void;
  };
  readonly roster: Pick<RosterPublisher, "publish">;
  /** Messaging to peers, and to executors and gateways on any node. */
  readonly nodes: {
    send(to: NodeName, packet: Packet): void;
    /**
     * Sends a request to an executor. On a timeout `onReply` is not called, because the DC does its
     * own retries and timeouts.
     */
    askExecutor(request: OutgoingRequest, onReply: (reply: ExecutorReply) => void): void;
    /**
     * Sends a request to a fencing gateway. Exactly one of the two callbacks in `on` is called,
     * once.
     */
    askGateway(gateway: NodeName, request: FenceRequest, on: GatewayAnswer): void;
  };
  /** Passes the view's members to this node's membership service. */
  readonly seed: (members: readonly NodeName[]) => void;
  /** Sends a request to this node's executor. */
  readonly executeLocal: (request: LocalRequest) => void;
  /** Starts a scheduler run. The result arrives as the input `scheduled` or `scheduleFailed`. */
  readonly schedule: (query: Of<"schedule">) => void;
  /** Reboots this machine, for self-fencing. */
  readonly reboot: (why: string) => void;
  /** Called when the Raft role, term or leader changes. */
  readonly onStatus: (status: Of<"raftStatus">["status"]) => void;
  /** Called when `engine.idleMode.isIdle` changes. */
  readonly onIdleChange?: () => void;
  /** Restarts the engine from its stored state. */
  readonly beginAgain: () => void;
  readonly onCrash: (error: unknown) => void;
}

export interface GatewayAnswer {
  readonly onReply: (reply: FenceReply) => void;
  /** The request timed out, or the connection broke. */
  readonly onSilence: (why: string) => void;
}

export interface PolicyLoopOptions {
  readonly engine: Engine;
  readonly tickMs: number;
  /**
   * The last log index at startup. The events up to this index were already logged by an earlier
   * process.
   */
  readonly restoredIndex: LogIndex;
  /** Overrides the object whose `step` is called. Default: the engine. */
  readonly stepper?: Pick<Engine, "step" | "pending">;
}

type OnOutcome = (outcome: CommandOutcome) => void;

/**
 * The size of the input queue. When the queue is full, messages from the bus are dropped, and their
 * senders resend them.
 */
const INPUTS_MAX = 20_000;
const REQUESTS_MAX = 1_000;

export class PolicyLoop {
  readonly engine: Engine;
  readonly subscriptions: EventSubscriptions;
  readonly housekeeping: Housekeeping;
  readonly #ports: PolicyPorts;
  readonly #loop: CoreLoop<EngineInput, EngineEffect>;
  readonly #restoredIndex: LogIndex;
  readonly #tickMs: number;
  readonly #diskWait: DiskWait;
  #latestReport: MembershipReport | null = null;
  /** The callbacks of pending requests, by request id. */
  readonly #asking = new Map<string, OnOutcome>();
  readonly #ticker: Ticker;
  /** Replaces the ticker while the engine is in idle mode. */
  readonly #deadline: WakeTimer;
  #isStarted = false;
  #isIdle = false;
  #followed: Pick<Engine["replica"], "run" | "view"> | null = null;
  readonly #send = (to: NodeName, packet: Packet): void => this.#ports.nodes.send(to, packet);

  constructor(
    { engine, tickMs, restoredIndex, stepper = engine }: PolicyLoopOptions,
    ports: PolicyPorts,
  ) {
    this.engine = engine;
    this.subscriptions = new EventSubscriptions(engine.replica);
    this.#ports = ports;
    this.#tickMs = tickMs;
    this.#restoredIndex = restoredIndex;
    const { timers } = ports;
    this.housekeeping = new Housekeeping(timers);
    this.#diskWait = new DiskWait(timers);
    this.#ticker = new Ticker(timers, () => this.post({ kind: "tick" }));
    this.#deadline = new WakeTimer(timers, () => this.post({ kind: "tick" }));
    this.#loop = new CoreLoop({
      step: (inputs) => {
        const effects = stepper.step(inputs, { nowMs: timers.nowMs(), wallMs: timers.wallMs() });
        for (const effect of effects)
          if (effect.kind === "events") this.subscriptions.withhold(effect.events);
        this.#followIdleMode();
        this.#followDatabaseRun();
        return effects;
      },
      isPending: () => stepper.pending,
      persist: (effect, written) => ports.store.save(effect, this.#diskWait.track(written)),
      perform: (effect) => this.#perform(effect),
      onCrash: (error) => ports.onCrash(error),
      waitingMax: INPUTS_MAX,
      perStep: Infinity,
      ...(ports.soon === undefined ? {} : { soon: ports.soon }),
    });
  }

  start(): void {
    this.#isStarted = true;
    this.#ticker.start(this.#tickMs);
  }

  /** How long a stalled disk write has blocked the loop, or 0 if no write is stalled. */
  get diskWaitMs(): number {
    return this.#diskWait.stalledMs;
  }

  /**
   * The newest membership report. While the disk is stalled, this report is newer than the last one
   * that the engine has processed.
   */
  get latestReport(): MembershipReport | null {
    return this.#latestReport;
  }

  /**
   * Queues an input. Never throws: if the queue is full, inputs that their senders will repeat are
   * dropped.
   */
  post(input: EngineInput): void {
    switch (input.kind) {
      case "tick":
      case "membershipDown":
        return this.#loop.postLatest(input.kind, input);
      case "membership":
        this.#latestReport = input.report;
        if (!this.#loop.offer(input)) this.#loop.postLatest(input.kind, input);
        // In idle mode, the engine does its periodic work now, because the report has woken it anyway
        if (input.report.isIdle === true && !this.#ticker.isRunning) this.post({ kind: "tick" });
        if (input.report.isIdle === true) this.housekeeping.onReport();
        else this.housekeeping.setResting(false); // even if the disk blocks the next step
        return;
      case "packet":
        if (!isLeasePacket(input.packet)) return void this.#loop.offer(input);
        if (this.#loop.isStopped) return;
        return this.engine.leases.receive(input.packet, this.#send);
      case "executorReply":
      case "executorReport":
      case "localResult":
      case "localRepeatEnd":
      case "request":
      case "read":
      case "recover":
      case "resign":
        return void this.#loop.offer(input);
      case "fenceReply":
      case "scheduled":
      case "scheduleFailed":
      case "snapshotDone":
        return this.#loop.post(input);
    }
  }

  /**
   * Posts a request, and calls `onOutcome` with the engine's answer unless the process exits first.
   * @throws QuorateError QUORATE_OVERLOADED
   */
  ask(input: EngineInput & { readonly requestId: string }, onOutcome: OnOutcome): void {
    if (this.#asking.size >= REQUESTS_MAX)
      throw new QuorateError(
        "QUORATE_OVERLOADED",
        `${REQUESTS_MAX} requests are already pending; try again later`,
      );
    this.#asking.set(input.requestId, onOutcome);
    if (this.#loop.offer(input)) return;
    this.#asking.delete(input.requestId);
    throw new QuorateError(
      "QUORATE_OVERLOADED",
      `the input queue is full (${INPUTS_MAX} entries); try again later`,
    );
  }

  /** Like `ask` for a command, but reports overload to `onDone` instead of throwing. */
  submit(
    command: RequestCommand & { readonly requestId: string },
    onDone: (error: CommandOutcome["error"]) => void,
  ): void {
    try {
      const { requestId } = command;
      this.ask({ kind: "request", requestId, command }, ({ error }) => onDone(error));
    } catch (error) {
      if (!isQuorateError(error)) throw error;
      onDone({ code: error.code, message: error.message });
    }
  }

  /**
   * Asks the voters to confirm the watchdog's lease. The request is sent even while the disk is
   * stalled. Returns false if no request was sent.
   */
  requestLease(
    request: { readonly id: string; readonly bootId: BootId },
    onGranted: () => void,
  ): boolean {
    if (this.#loop.isStopped) return false;
    return this.engine.leases.request(request, { send: this.#send, onGranted });
  }

  /** Stops accepting inputs. After `onStopped` is called, the store may be closed. */
  stop(onStopped: () => void): void {
    this.#isStarted = false;
    this.#ticker.stop();
    this.#deadline.stop();
    this.#loop.stop();
    this.#loop.onceIdle(onStopped);
  }

  /** Stops at once, as if the process had crashed. */
  abandon(): void {
    this.#loop.abandon();
  }

  #followIdleMode(): void {
    const { isIdle, deadlineMs } = this.engine.idleMode;
    if (this.#isStarted) this.#planTicks(deadlineMs);
    if (isIdle === this.#isIdle) return;
    this.#isIdle = isIdle;
    this.#ports.onIdleChange?.();
  }

  /** A database run has many short steps, which must not each wait for the next period. */
  #followDatabaseRun(): void {
    const { run, view } = this.engine.replica;
    if (!run?.work || (run === this.#followed?.run && view === this.#followed.view)) return;
    this.#followed = { run, view };
    this.#ports.timers.after(0, () => this.housekeeping.run());
  }

  #planTicks(deadlineMs: MonotonicMs | null): void {
    const { run } = this.engine.replica;
    // A rolling run also advances when a hook or a check ends, which the engine does not see
    this.housekeeping.setResting(deadlineMs !== null && (run === null || !isOpenRun(run)));
    this.#deadline.set(deadlineMs);
    if (deadlineMs !== null) this.#ticker.stop();
    else if (!this.#ticker.isRunning) this.#ticker.start(this.#tickMs);
  }

  #perform(effect: Exclude<EngineEffect, PersistEffect>): void {
    const { nodes, log } = this.#ports;
    const ports = this.#ports;
    switch (effect.kind) {
      case "send":
        return nodes.send(effect.to, effect.packet);
      case "executorRequest":
        return this.#askExecutor(effect);
      case "fenceRequest":
        return this.#askGateway(effect.gateway, effect.request);
      case "answer":
        return this.#answer(effect.answer);
      case "events":
        return this.#publish(effect.events);
      case "seed":
        return ports.seed(effect.members);
      case "roster":
        return ports.roster.publish({ names: effect.names, learners: effect.learners });
      case "snapshot":
        return this.#keep(effect.snapshot);
      case "beginAgain":
        return ports.beginAgain();
      case "raftStatus": {
        const { role, term, leader } = effect.status;
        log.info({ role, term, leader: leader ?? "" }, "raft");
        return ports.onStatus(effect.status);
      }
      case "rebootMachine":
        log.error({ why: effect.why }, "rebooting this machine");
        return ports.reboot(effect.why);
      case "schedule":
        return ports.schedule(effect);
      case "executeLocal":
      case "restartLocal":
      case "repeatResults":
      case "stopIsolated":
        return ports.executeLocal(effect);
      case "log":
        return log[effect.level](effect.fields, effect.message);
    }
  }

  #askExecutor(request: OutgoingRequest): void {
    const { node, token } = request;
    this.#ports.nodes.askExecutor(request, (reply) =>
      this.post({ kind: "executorReply", node, token, reply }),
    );
  }

  #askGateway(gateway: NodeName, request: FenceRequest): void {
    const postReply = (reply: FenceReply): void => this.post({ kind: "fenceReply", reply });
    this.#ports.nodes.askGateway(gateway, request, {
      onReply: postReply,
      onSilence: (why) => postReply(unanswered(gateway, request, why)),
    });
  }

  #answer({ requestId, outcome }: Of<"answer">["answer"]): void {
    const onOutcome = this.#asking.get(requestId);
    this.#asking.delete(requestId);
    onOutcome?.(outcome);
  }

  #publish(events: readonly ClusterEvent[]): void {
    for (const { type, message, index } of events.map(maskedEvent)) {
      const level = index <= this.#restoredIndex ? "debug" : "info";
      this.#ports.log[level]({ event: type, index }, message);
    }
    this.subscriptions.publish(events);
    // The next fencing or start may need this node's copy of a shared secret or file
    if (events.some(({ data }) => sharedItemOf(String(data["document"])) !== null))
      this.housekeeping.run();
  }

  #keep(snapshot: Snapshot): void {
    const { index } = snapshot;
    const { store, log, onCrash } = this.#ports;
    store.keep(snapshot, (failure, isStored) => {
      if (failure !== null) return onCrash(failure);
      const message = "could not store a snapshot; the log keeps growing until the next attempt";
      if (!isStored) log.warn({ index }, message);
      this.post({ kind: "snapshotDone", index, isStored });
    });
  }
}

/**
 * Returns an `unknown` reply for a request that timed out or lost its connection. In both cases the
 * gateway may have received the request.
 */
export function unanswered(
  gateway: NodeName,
  { fenceId }: Pick<FenceRequest, "fenceId">,
  why: string,
): FenceReply {
  const detail = `fencing-gateway on ${gateway}: ${why}`;
  const nothing = { device: null, powered: null, targets: [], elapsedMs: 0 };
  return { fenceId, outcome: "unknown", detail, ...nothing };
}
