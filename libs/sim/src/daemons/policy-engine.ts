/** One policy-engine process, which runs the production loop on the simulated disk and network. */
import {
  type Answer,
  type BackgroundTasks,
  type CommandCodec,
  Engine,
  type EngineConfig,
  type EngineInput,
  type EngineStored,
  type InstanceHooks,
  type LogStore,
  type PersistEffect,
  PolicyLoop,
  type PolicyPorts,
  type ProxyHeartbeats,
  type RecordChange,
  type RequestCommand,
  RosterPublisher,
  planTransition,
  serviceOutlook,
} from "@quorate/policy-engine";
import type { Command, ReplicaState } from "@quorate/replica";
import {
  type ClusterEvent,
  type LogIndex,
  type NodeName,
  QuorateError,
  type SessionId,
  type Written,
} from "@quorate/core";
import type { Position } from "@quorate/notifier";
import type { LocalRequest } from "@quorate/executor";
import { checkTicksCoalesced } from "../checks/bounded-queues.ts";
import { SettledPlans } from "../checks/settled-plans.ts";
import type { Machine } from "../machine.ts";
import type { Environment } from "../environment.ts";
import { spoilNotes, spoiledInput } from "../faults/manual-work-mutations.ts";
import { withSiteMutation } from "../faults/site-mutations.ts";
import { EMPTY_CIB, EMPTY_CIB_WITH_FAIL_COUNTS } from "../world/cluster-cib.ts";
import { codec, decode } from "../world/codec.ts";
import { Process } from "./process.ts";
import { restoreNodes, withRosterOf } from "./voters-from-config-mutation.ts";
import { Writer, afterSync } from "./disk-write-queue.ts";
import { startBackgroundTasks, startProxyHeartbeats } from "./background-tasks.ts";

const TICK_MS = 50;
/**
 * The duration of a simulated event loop turn. Inputs that arrive within one turn are processed in
 * a single engine step.
 */
const TURN_MS = 0.2;

/**
 * Functions that call this node's membership service and executor, if those services are running.
 */
export interface EngineNeighbours {
  readonly seed: (members: readonly NodeName[]) => void;
  readonly executeLocal: (request: LocalRequest) => void;
  readonly pollMembership: () => number | null;
  readonly onIdleChange: () => void;
}

export interface EngineHost extends InstanceHooks, EngineNeighbours {
  readonly node: Machine;
  readonly world: Environment;
}

type Outcome = Answer["outcome"];

export class PolicyEngine {
  readonly session: SessionId;
  readonly process: Process;
  readonly #host: EngineHost;
  readonly #writer: Writer;
  readonly #store: LogStore;
  readonly #plans = new SettledPlans();
  #loop: PolicyLoop | null = null;
  #tasks: BackgroundTasks | null = null;
  #proxy: ProxyHeartbeats | null = null;
  /** True while a recovery is requested. It applies entries that were never committed. */
  #isRecovering = false;

  constructor(host: EngineHost) {
    const { node, world } = host;
    this.#host = host;
    this.session = `engine-${node.name}-${world.nextNumber()}`;
    this.process = new Process(node.clock);
    this.#writer = new Writer(this.process, node.disk, world.prng);
    this.#store = node.disk.log.open(
      (batch, written) => this.#write(batch, written),
      () => !node.disk.refusesLog,
    );
  }

  /** The engine, or null until the store has been read. */
  get engine(): Engine | null {
    return this.#loop?.engine ?? null;
  }

  /** Like `engine`, but throws if the store has not been read yet. */
  get running(): Engine {
    const { engine } = this;
    if (engine === null) throw new Error("the store is being read");
    return engine;
  }

  /** @throws QuorateError QUORATE_STORE_CORRUPT */
  start(onStarted: (failure: unknown) => void): void {
    this.#store.load((failure, stored) => {
      if (failure === null) this.#begin(stored);
      onStarted(failure);
    });
  }

  onMembershipExit(): void {
    this.process.do(() => this.#proxy?.onStreamClosed());
  }

  post(input: EngineInput): void {
    if (input.kind === "membership") {
      this.#proxy?.onReport(input.report);
      this.#host.world.bus.onReport(this.#host.node.name, input.report);
    }
    const isLost = this.#writer.isBusy && this.#host.world.mutated("engine-loses-input");
    if (!isLost) this.#loop?.post(input);
  }

  /**
   * Submits a client's request. `onAnswer` is never called if this process exits before the outcome
   * is known.
   */
  request(requestId: string, command: RequestCommand, onAnswer: (outcome: Outcome) => void): void {
    this.#loop?.ask({ kind: "request", requestId, command }, onAnswer);
  }

  /** Acts like `quorate recover --force-new-cluster`. `onAnswer` gets the refusal, or null. */
  recover(onAnswer: (refusal: string | null) => void): void {
    const { world } = this.#host;
    const requestId = `recover-${world.nextNumber()}`;
    const order = { requestId, cluster: "sim", clusterUuid: `uuid-${requestId}`, by: "root" };
    this.#isRecovering = true;
    this.#loop?.ask({ kind: "recover", ...order }, ({ error }) => {
      this.#isRecovering = false;
      if (error === null) world.checker.lists.recovered(this.running.replica.roster!);
      onAnswer(error?.message ?? null);
    });
  }

  /** Streams all events after `from`, including future ones. Returns a cancel function. */
  follow(from: Position, onEvents: (events: readonly ClusterEvent[]) => void): () => void {
    const subscriptions = this.#loop?.subscriptions;
    if (subscriptions === undefined) return () => {};
    onEvents(subscriptions.after(from));
    return subscriptions.follow(onEvents);
  }

  /** The loop, for calls from the node's other services. */
  get loop(): PolicyLoop | null {
    return this.#loop;
  }

  /** The background tasks, or null if they do not run. */
  get tasks(): BackgroundTasks | null {
    return this.#tasks;
  }

  /** Kills the process. */
  end(): void {
    this.process.end();
    this.#loop?.abandon();
    this.#writer.end();
    this.#host.world.checker.engineEnded(this.#host.node);
  }

  #begin(found: EngineStored): void {
    const { node, world, seed, executeLocal, onRestartRequest, onFailure } = this.#host;
    const { disk } = node;
    const engine = new Engine({
      config: engineConfig(node, world, this.session),
      codec: this.#codec(),
      stored: this.#asRead(found),
      emptyCib: world.countsFailures ? EMPTY_CIB_WITH_FAIL_COUNTS : EMPTY_CIB,
      seed: world.prng.below(2 ** 31),
      hash: (text) => `uuid-${text.length}-${text.slice(-40)}`,
      time: node.time(),
    });
    if (world.mutated("voters-from-list") && !disk.log.hasSnapshot)
      restoreNodes(engine.replica, world.initialNodes);
    const timers = this.process.timers(() => node.time(), world.prng);
    const { log } = node;
    const { roster: names, learners } = engine.electorate;
    const writeRoster = this.#writeRoster.bind(this);
    const roster = new RosterPublisher({ timers, log, writeRoster }, { names, learners });
    const restoredIndex = found.entries.at(-1)?.index ?? found.snapshot?.index ?? 0;
    const options = { engine, tickMs: TICK_MS, restoredIndex, stepper: this.#observed(engine) };
    const loop = new PolicyLoop(options, {
      timers,
      soon: (begin) => this.process.after(TURN_MS, begin),
      log,
      store: { save: this.#save.bind(this), keep: this.#store.keep.bind(this.#store) },
      roster,
      nodes: this.#nodes(),
      seed,
      executeLocal: (request) => this.process.after(0.2, () => executeLocal(request)),
      schedule: (question) => this.#schedule(question),
      reboot: () => node.reboot(),
      onStatus: () => {},
      onIdleChange: () => this.process.after(TURN_MS, this.#host.onIdleChange),
      beginAgain: onRestartRequest,
      onCrash: onFailure,
    });
    this.#loop = loop;
    loop.subscriptions.follow((events) => {
      world.checker.events(events);
      for (const event of events) world.recipients.committed(event);
      if (engine.raftStatus.role !== "leader") return;
      for (const event of events) world.note(`event ${event.type}: ${event.message}`);
    });
    loop.start();
    if (!world.backgroundTasks) return;
    const { process, session } = this;
    const parts = { node, world, process, session, timers };
    this.#tasks = startBackgroundTasks(parts, loop);
    this.#proxy = startProxyHeartbeats(parts, {
      pollLiveness: this.#host.pollMembership,
      onDownWhileIdle: () => loop.post({ kind: "membershipDown" }),
    });
  }

  /** Wraps the engine so that the checkers observe each step. */
  #observed(engine: Engine): Pick<Engine, "step" | "pending"> {
    const { node, world } = this.#host;
    const plans = world.checksInvariants ? this.#plans : null;
    return {
      get pending() {
        return engine.pending;
      },
      step(inputs, time) {
        checkTicksCoalesced(node.name, inputs);
        world.heard.beforeStep(node.name, inputs);
        const effects = engine.step(inputs, time);
        world.peerFailovers?.afterEngineStep(node);
        world.workload?.afterEngineStep(engine);
        if (world.checker.afterEngineStep(node.name, engine)) world.onLeader(node.name);
        plans?.afterEngineStep(engine);
        return effects;
      },
    };
  }

  #nodes(): PolicyPorts["nodes"] {
    const { node, world } = this.#host;
    const { name } = node;
    return {
      send: (to, packet) => world.sendPacket(name, to, packet),
      askExecutor: (request, onReply) =>
        world.sendExecutorRequest(name, request, (reply) =>
          this.process.receive(() => onReply(reply)),
        ),
      askGateway: (gateway, request, { onReply, onSilence }) =>
        world.sendFenceRequest(name, gateway, request, {
          onReply: (reply) => this.process.receive(() => onReply(reply)),
          onSilence: (why) => this.process.do(() => onSilence(why)),
        }),
    };
  }

  // Writes a batch of records to the simulated disk.

  #write(batch: readonly RecordChange[], written: Written): void {
    const { node, world } = this.#host;
    const { disk } = node;
    const apply = (): unknown => {
      // A failed write may or may not have reached the disk
      if (!disk.isFull || world.prng.below(2) === 0) disk.log.apply(batch);
      const isNoticed = disk.isFull && !world.mutated("refused-write-ignored");
      return isNoticed ? new QuorateError("QUORATE_STORE_FAILED", "the disk is full") : null;
    };
    const isHasty = world.mutated("engine-answers-early");
    this.#writer.write(apply, isHasty ? () => {} : written);
    if (isHasty) written(null);
  }

  #save(effect: PersistEffect, written: Written): void {
    const { append, identity, install, forget } = effect;
    const isVoteAlone =
      append.length === 0 && [identity, install, forget].every((part) => part === null);
    if (isVoteAlone && this.#host.world.mutated("vote-not-synced")) return written(null);
    this.#store.save(effect, written);
  }

  #writeRoster(roster: Parameters<RosterPublisher["publish"]>[0], written: Written): void {
    const { node, world } = this.#host;
    const { disk } = node;
    afterSync({ process: this.process, disk, prng: world.prng }, () => {
      if (!disk.refusesLog) disk.log.roster = roster;
      written(disk.refusesLog ? new Error("the disk is full") : null);
    });
  }

  #asRead(stored: EngineStored): EngineStored {
    const { node, world } = this.#host;
    if (world.mutated("old-store-votes")) {
      const { promises: _, isCopy: __, ...forgetful } = stored;
      return forgetful;
    }
    if (!world.mutated("voters-from-list")) return stored;
    return { ...stored, identity: withRosterOf(stored.identity, node.listed) };
  }

  // Returns the codec for log entries, wrapped so that the checkers see the commands.

  #codec(): CommandCodec {
    const { node, world } = this.#host;
    return {
      encode: (command) => {
        world.heard.proposed(node, command);
        world.checker.proposed(command, node);
        world.tolerance.proposed(command);
        return codec.encode(command);
      },
      decode: (bytes) => this.#observe(bytes),
      peek: (bytes) => codec.decode(bytes),
      encodeStateText: (text) => codec.encodeStateText(text),
      decodeState: (bytes) => this.#restore(bytes),
    };
  }

  #restore(bytes: Uint8Array): ReplicaState {
    const state = codec.decodeState(bytes);
    const { world } = this.#host;
    if (world.mutated("snapshot-without-members")) return { ...state, roster: null };
    return world.mutated("snapshot-incomplete") ? { ...state, fencedBootIds: [] } : state;
  }

  /**
   * Decodes a log entry and passes it to the checkers. This relies on each entry being decoded
   * once, in log order, just before it is applied.
   */
  #observe(bytes: Uint8Array): Command {
    const { command, text } = decode(bytes);
    if (this.#isRecovering) return command;
    const { replica, raftStatus } = this.running;
    const { node, world } = this.#host;
    const index: LogIndex = replica.applied + 1;
    const { term } = raftStatus;
    world.checker.applying(node.name, { index, term, command, text, replica });
    world.tolerance.applying(command, text);
    spoilNotes(replica, world);
    return withSiteMutation(command, replica, world);
  }

  #schedule({ cib, token, wallMs, about }: Parameters<PolicyPorts["schedule"]>[0]): void {
    const { world } = this.#host;
    const decide = (): void => {
      if (world.mutated("transition-first") && world.busy) return this.process.after(50, decide);
      const decision = planTransition(spoiledInput(cib, world), wallMs);
      if (about !== undefined) this.#tasks?.problems.onDecision(serviceOutlook(decision));
      const graph = world.workload?.onScheduled(decision.graph) ?? decision.graph;
      if (about !== undefined) this.#plans.onDecision({ cib, wallMs }, decision.graph, graph);
      this.post({
        kind: "scheduled",
        token,
        decision: graph === decision.graph ? decision : { ...decision, graph },
      });
    };
    // A confirmation draws no number, so that an empty one leaves the rest of the run as it is
    this.process.after(2 + (about?.isConfirmation ? token % 10 : world.prng.below(10)), decide);
  }
}

/**
 * Returns the engine configuration. Timings are those of services/policy-engine, except for some
 * that are shortened to speed up the simulation.
 */
function engineConfig(
  { name, listed }: Machine,
  world: Environment,
  session: SessionId,
): EngineConfig {
  return {
    node: name,
    session,
    cluster: "sim",
    witnesses: world.witnesses,
    voters: listed,
    configHash: "same",
    bootstrapListenMs: listed === world.initialNodes ? 0 : 3_000,
    electionTicks: 20,
    heartbeatTicks: 2,
    tickMs: TICK_MS,
    campaignStaggerMs: 60,
    helloIntervalMs: 200,
    requestTimeoutMs: 10_000,
    noQuorumGraceMs: 10_000,
    initialCib: world.cibText,
    snapshots: world.snapshots,
    // Compare less often in large clusters, as each comparison serializes every replica
    comparedEvery: world.comparedEvery * Math.ceil(world.initialNodes.length / 8),
    commandDeadTimeMs: 5_000,
    admitProgressMs: 2_000,
    initialDeadTimeMs: world.timing.initialDeadTimeMs,
    claimTimeoutMs: 5_000,
    deadTimeMs: 600,
    beatIntervalMs: 100,
    nodeActionLimit: 4,
    hasWatchdog: world.watchdogs,
    idleMode: world.idleMode,
  };
}
