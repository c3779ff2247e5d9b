/**
 * The daemons of one simulated node, and the local connections between them. Each daemon has its
 * own process, so a single daemon can be killed, hang or restart.
 */
import { type SessionId, isQuorateError } from "@quorate/core";
import type { LocalRequest } from "@quorate/executor";
import type { MembershipLoop, MembershipReport } from "@quorate/membership";
import { type EngineInput, type EngineInstance, EngineSupervisor } from "@quorate/policy-engine";
import { type SimExecutor, startExecutor } from "./daemons/executor.ts";
import { type SimGateway, startGateway } from "./daemons/gateway.ts";
import { minorityReport, startMembership, withoutFenced } from "./daemons/membership.ts";
import { Notifier } from "./daemons/notifier.ts";
import { PolicyEngine } from "./daemons/policy-engine.ts";
import { LivenessRecords } from "./daemons/liveness-records.ts";
import { Process } from "./daemons/process.ts";
import { Watchdog } from "./daemons/watchdog.ts";
import type { Machine } from "./machine.ts";
import type { Environment } from "./environment.ts";

export const DAEMONS = ["membership", "policy-engine", "executor", "gateway", "notifier"] as const;
export type Daemon = (typeof DAEMONS)[number];
export type NodeProgram = Daemon | "watchdog" | "nats-server";

const PROGRESS_MS = 500;
/** The delay before systemd restarts a policy engine that failed to start. */
const RESTART_MS = 500;
/** The time from the exit of a daemon until its next process works. */
export const RESPAWN_MS = 1_000;
const HAS_STORE: ReadonlySet<NodeProgram> = new Set([
  "policy-engine",
  "executor",
  "gateway",
] as const);

interface EngineRun extends EngineInstance {
  readonly engine: PolicyEngine;
}

interface Running {
  readonly process: Process;
  readonly session: SessionId;
}

type Host = Machine & { readonly bufferedSinceMs: number | null };

export class NodeServices {
  readonly watchdog: Watchdog | null;
  membership: (Running & { readonly loop: MembershipLoop }) | null = null;
  executor: (Running & SimExecutor) | null = null;
  gateway: (SimGateway & { readonly process: Process }) | null = null;
  engine: PolicyEngine | null = null;
  /** The programs that never start on this node. */
  readonly broken: Set<NodeProgram> = new Set();
  readonly #node: Host;
  readonly #world: Environment;
  #notifier: Process | null = null;
  /**
   * The process that runs the timers that belong to no single daemon. Null while all daemons are
   * down.
   */
  #supervisor: Process | null = null;
  #engineRuns: EngineSupervisor<EngineRun> | null = null;
  readonly #records = new LivenessRecords(() => this.#node.clock.nowMs);
  readonly #killed = new Set<Daemon>();
  /**
   * The time spent waiting for the disk, according to the executor's last progress signal. Null if
   * the executor has sent no signal since the last report.
   */
  #executorProgress: number | null = null;
  /** The members that the policy engine last passed to the membership service. */
  #expected: readonly string[] = [];
  #hasQuorum = false;
  #quorumAtMs = 0;

  constructor(node: Host, world: Environment) {
    this.#node = node;
    this.#world = world;
    this.watchdog = world.watchdogs ? new Watchdog(node, world) : null;
  }

  get isStarted(): boolean {
    return this.#supervisor !== null;
  }

  /** A token that changes whenever all daemons are started together. */
  get generation(): object | null {
    return this.#supervisor;
  }

  get hasDaemonFault(): boolean {
    if (this.#supervisor === null) return false;
    // A standstill is a silence, unless the end of an earlier hang has resumed the heartbeats
    if (this.#supervisor.isSuspended) return this.membership?.process.isSuspended === false;
    return this.#killed.size > 0 || this.processes.some((process) => process.isSuspended);
  }

  get processes(): readonly Process[] {
    const { membership, executor, gateway, engine, watchdog } = this;
    const own = [membership?.process, executor?.process, gateway?.process, this.#notifier];
    const all = [...own, this.#supervisor, engine?.process, watchdog?.process];
    return all.filter((process) => process !== null && process !== undefined);
  }

  /**
   * The time since the executor last knew that the node was connected to a quorum, or 0 while the
   * node is connected to a quorum.
   */
  get quorumLostForMs(): number {
    return this.#hasQuorum ? 0 : this.#world.queue.nowMs - this.#quorumAtMs;
  }

  processOf(daemon: Daemon): Process | null {
    if (daemon === "notifier") return this.#notifier;
    return this[daemon === "policy-engine" ? "engine" : daemon]?.process ?? null;
  }

  startAll(): void {
    const supervisor = this.#newProcess();
    this.#supervisor = supervisor;
    const session = this.#newSession();
    for (const daemon of DAEMONS) if (!this.canStart(daemon)) this.#killed.add(daemon);
    if (this.canStart("membership")) this.#startMembership(session);
    if (this.canStart("executor")) this.#startExecutor(session);
    if (this.canStart("gateway")) this.#startGateway();
    const timers = supervisor.timers(() => this.#node.time(), this.#world.prng);
    timers.every(PROGRESS_MS, () => this.#reportProgress());
    if (this.canStart("policy-engine")) this.#startEngine(supervisor);
    if (this.canStart("watchdog")) this.watchdog?.start();
    if (this.canStart("notifier")) this.#startNotifier();
  }

  canStart(program: NodeProgram): boolean {
    const { canSpawn, disk } = this.#node;
    const lacksStore = HAS_STORE.has(program) && disk.faults.has("read-only");
    return canSpawn && !lacksStore && !this.broken.has(program);
  }

  killAll(): void {
    if (this.#supervisor === null) return;
    this.#supervisor.end();
    this.#supervisor = null;
    this.watchdog?.crash();
    for (const daemon of DAEMONS) this.kill(daemon);
    this.#killed.clear();
  }

  /**
   * Kills one daemon, like SIGKILL. The other daemons see their connections to the killed daemon
   * close.
   */
  kill(daemon: Daemon): void {
    if (this.#supervisor !== null) this.#killed.add(daemon);
    this.processOf(daemon)?.end();
    switch (daemon) {
      case "membership":
        this.membership = null;
        this.#records.onExit("membership");
        if (this.#supervisor !== null) this.engine?.onMembershipExit();
        return;
      case "policy-engine":
        this.#stopEngine();
        this.#records.onExit("policyEngine");
        return this.#toMembership((loop) => loop.partEnded("policyEngine"));
      case "executor":
        this.#setQuorum(false);
        this.executor?.end();
        this.executor = null;
        this.#executorProgress = null;
        this.#records.onExit("executor");
        return this.#toMembership((loop) => loop.partEnded("executor"));
      case "gateway":
        this.gateway?.end();
        this.gateway = null;
        return;
      case "notifier":
        this.#notifier = null;
    }
  }

  /** Restarts a daemon that was killed individually. Does nothing if it is running. */
  start(daemon: Daemon): void {
    const { clock } = this.#node;
    if (clock.isPaused) return clock.whenRunning(() => this.start(daemon));
    if (this.#supervisor === null || !this.canStart(daemon) || !this.#killed.delete(daemon)) return;
    switch (daemon) {
      case "membership":
        this.#startMembership(this.#newSession());
        if (this.#expected.length > 0) this.#toMembership((loop) => loop.seed(this.#expected));
        return;
      case "policy-engine":
        return this.#startEngine(this.#supervisor);
      case "executor":
        this.#startExecutor(this.#newSession());
        return this.#resendReport();
      case "gateway":
        return this.#startGateway();
      case "notifier":
        return this.#startNotifier();
    }
  }

  #newProcess(): Process {
    return new Process(this.#node.clock);
  }

  #newSession(): SessionId {
    return `session-${this.#node.name}-${this.#world.nextNumber()}`;
  }

  #startMembership(session: SessionId): void {
    const running = { process: this.#newProcess(), session };
    const onReport = (report: MembershipReport): void => this.#publishReport(report);
    const loop = startMembership({
      records: this.#records,
      node: this.#node,
      world: this.#world,
      ...running,
      onReport,
    });
    this.membership = { ...running, loop };
  }

  #startExecutor(session: SessionId): void {
    const running = { process: this.#newProcess(), session };
    this.#executorProgress = 0;
    const executor = startExecutor({
      node: this.#node,
      world: this.#world,
      ...running,
      result: (result) => this.#toEngine({ kind: "localResult", result }),
      repeatEnd: () => this.#toEngine({ kind: "localRepeatEnd" }),
      progress: (diskWaitMs) => void (this.#executorProgress = diskWaitMs),
      onCrash: (error) => this.#onCrash("executor", running.process, error),
    });
    this.executor = { ...running, ...executor };
  }

  #startGateway(): void {
    const process = this.#newProcess();
    const onCrash = (error: unknown): void => this.#onCrash("gateway", process, error);
    const parts = { node: this.#node, world: this.#world, process, onCrash };
    this.gateway = { process, ...startGateway(parts) };
  }

  /** A daemon that cannot write exits, and systemd restarts it. Any other error is a bug. */
  #onCrash(daemon: Daemon, process: Process, error: unknown): void {
    const isStoreFailure = isQuorateError(error) && error.code === "QUORATE_STORE_FAILED";
    if (!isStoreFailure) return this.#world.fail(error);
    process.after(0, () => {
      this.#world.note(`${this.#node.name}: the ${daemon} exits: ${error.message}`);
      this.kill(daemon);
      this.#supervisor?.after(RESPAWN_MS, () => this.start(daemon));
    });
  }

  #startNotifier(): void {
    this.#notifier = this.#newProcess();
    new Notifier(this.#node, this.#world, this.#notifier);
  }

  /**
   * Starts the policy-engine. If its store is damaged, the policy-engine stays down while the other
   * daemons keep running.
   */
  #startEngine(supervisor: Process): void {
    const node = this.#node;
    const world = this.#world;
    const runs = new EngineSupervisor<EngineRun>({
      timers: supervisor.timers(() => node.time(), world.prng),
      log: node.log,
      crash: (error) => world.fail(error),
      begin: (ends) => {
        const engine = new PolicyEngine({
          ...ends,
          node,
          world,
          seed: (members) => {
            this.#expected = members;
            this.#toMembership((loop) => loop.seed(members));
          },
          executeLocal: (request) => this.#executeLocal(request),
          onIdleChange: () => this.#reportProgress(),
          pollMembership: () => this.#records.poll("membership")?.ageMs ?? null,
        });
        return {
          engine,
          start: (onStarted) => {
            this.engine = engine;
            this.#openStore(engine, onStarted);
          },
          end: (onEnded) => {
            engine.end();
            if (this.engine === engine) this.engine = null;
            onEnded();
          },
        };
      },
    });
    this.#engineRuns = runs;
    runs.start((failure) => {
      if (failure === null) return;
      supervisor.after(RESTART_MS, () => {
        if (this.#killed.has("policy-engine")) return;
        this.#stopEngine();
        this.#startEngine(supervisor);
      });
    });
  }

  #openStore(engine: PolicyEngine, onStarted: (failure: unknown) => void): void {
    const { disk } = this.#node;
    if (disk.faults.has("read-only")) return onStarted(disk.writeFailure);
    const { damage } = disk.log;
    if (damage === null) return engine.start(onStarted);
    this.#world.note(`${this.#node.name}: the policy-engine does not start: ${damage}`);
    engine.end();
    this.engine = null;
  }

  #stopEngine(): void {
    this.#engineRuns?.stop(() => {});
    this.#engineRuns = null;
    this.engine?.end();
    this.engine = null;
    this.#expected = [];
  }

  // Calls the local membership service, if it is running.

  #toMembership(call: (loop: MembershipLoop) => void): void {
    const { membership } = this;
    membership?.process.do(() => call(membership.loop));
  }

  #toEngine(input: EngineInput): void {
    const { engine } = this;
    engine?.process.do(() => engine.post(input));
  }

  #executeLocal(request: LocalRequest): void {
    const { executor } = this;
    executor?.process.do(() => executor.loop.request(request, "local", () => {}));
  }

  #reportProgress(): void {
    const engine = this.#node.reachableEngine;
    const diskWaitMs = this.#executorProgress;
    this.#executorProgress = null;
    const isIdle = engine?.engine?.idleMode.isIdle ?? false;
    if (engine !== null) this.#signal("policyEngine", engine.loop?.diskWaitMs ?? 0, isIdle);
    if (diskWaitMs !== null) this.#signal("executor", diskWaitMs, false);
  }

  #signal(part: "policyEngine" | "executor", diskWaitMs: number, isIdle: boolean): void {
    if (this.membership !== null && this.#records.write(part, { diskWaitMs, isIdle }))
      this.#toMembership((loop) => loop.progress(part, diskWaitMs, isIdle));
  }

  /**
   * Resends the current membership report, because a daemon that opens the report stream gets that
   * report at once.
   */
  #resendReport(): void {
    this.#toMembership((loop) => {
      const report = loop.report();
      if (report !== null) this.#publishReport(report);
    });
  }

  #publishReport(original: MembershipReport): void {
    const node = this.#node;
    const world = this.#world;
    world.checker.suspicions(node.name, original);
    world.heard.sample();
    if (node.bufferedSinceMs !== null) world.tolerance.suspicions.reported(original);
    world.survivors.reported(node, original);
    const report = this.#mutate(original);
    this.#toEngine({ kind: "membership", report });
    const { executor } = this;
    executor?.process.do(() => {
      this.#setQuorum(report.connectedQuorum);
      executor.loop.quorum(report.connectedQuorum, report.isIdle);
    });
  }

  #mutate(report: MembershipReport): MembershipReport {
    if (this.#world.mutated("view-by-minority")) return minorityReport(report);
    const fenced = this.engine?.engine?.replica.fencedBootIds;
    const hidesFenced = this.#world.mutated("fenced-is-off") && fenced !== undefined;
    return hidesFenced ? withoutFenced(report, fenced) : report;
  }

  #setQuorum(hasQuorum: boolean): void {
    if (this.#hasQuorum || hasQuorum) this.#quorumAtMs = this.#world.queue.nowMs;
    this.#hasQuorum = hasQuorum;
  }
}
