/**
 * One simulated node: the loops of its services, as they run in production, on a simulated disk and
 * network. A process crash keeps what runs (agents' resources) and what was synced; a power cut
 * keeps only what was synced.
 */
import {
  type Engine,
  type EngineInput,
  type EngineLife,
  Lives,
  type Packet,
  type RequestCommand,
} from "@quorate/policy-engine";
import type { Authority, BootId, Log, NodeName, SessionId, Time } from "@quorate/core";
import {
  type ExecutorReply,
  type ExecutorRequest,
  type Operation,
  recordedAuthority,
} from "@quorate/executor";
import type { FenceReply, FenceRequest } from "@quorate/fencing-gateway";
import type { Beat, MembershipLoop, MembershipReport } from "@quorate/membership";
import { Agents } from "./daemons/agents.ts";
import { type SimExecutor, startExecutor } from "./daemons/executor.ts";
import { type SimGateway, startGateway } from "./daemons/gateway.ts";
import { minorityReport, startMembership, withoutFenced } from "./daemons/membership.ts";
import { Notifier } from "./daemons/notifier.ts";
import { PolicyEngine } from "./daemons/policy-engine.ts";
import { Process } from "./daemons/process.ts";
import { Watchdog } from "./daemons/watchdog.ts";
import type { Machine } from "./machine.ts";
import type { Surroundings } from "./surroundings.ts";
import { NodeDisk } from "./world/disk.ts";
import { type ClockPause, MachineClock } from "./world/machine-clock.ts";
import { RecordDisk } from "./world/record-disk.ts";

const PROGRESS_MS = 500;
/** From the end of a process that could not start to the next one. */
const RESTART_MS = 500;
const REBOOT_MS = 2_000;

/** One of the policy-engine, which can end alone. */
interface SimLife extends EngineLife {
  readonly engine: PolicyEngine;
}

/** All services but the policy-engine. */
interface Daemons {
  readonly process: Process;
  readonly membership: MembershipLoop;
  readonly executor: SimExecutor;
  readonly gateway: SimGateway;
}

export interface Pause extends ClockPause {
  /** Messages that the machine's buffers keep meanwhile. */
  readonly buffered: number;
  /** When it resumes, it reads those messages before its overdue timers fire. */
  readonly readsFirst: boolean;
}

export class SimNode implements Machine {
  readonly name: NodeName;
  readonly #world: Surroundings;
  #disk: NodeDisk;
  #bootId: BootId = "";
  #session: SessionId | null = null;
  #daemons: Daemons | null = null;
  #engine: PolicyEngine | null = null;
  #lives: Lives<SimLife> | null = null;
  readonly clock: MachineClock;
  readonly agents: Agents;
  /** The current pause. */
  #pause: Pause | null = null;
  #bufferedSinceMs: number | null = null;
  readonly #watchdog: Watchdog | null;
  /** What its services write there is in the notes of a failing seed. */
  readonly log: Log;
  #quorumAtMs = 0;
  #connected = false;
  powered = false;
  /** The fence device has let it in, in this life of the machine. */
  isLetIn = false;
  /** Somebody works on the machine, or took it out of use: nobody can switch it on. */
  unplugged = false;
  /** `nodes` in its configuration, as the next start finds it. */
  listed: readonly NodeName[];
  /** Nobody can use its configuration as it is now. */
  hasBadConfig = false;
  /** By how much its wall clock is fast. */
  clockSkewMs = 0;

  constructor(name: NodeName, world: Surroundings, listed: readonly NodeName[]) {
    this.name = name;
    this.#world = world;
    this.listed = listed;
    this.#disk = new NodeDisk(this.#emptyStore());
    this.clock = new MachineClock(world.queue);
    this.agents = new Agents(this.clock, world.prng);
    this.#watchdog = world.watchdogs ? new Watchdog(this, world) : null;
    const note: Log["info"] = (fields, message) => world.noteLog(name, fields, message);
    this.log = { debug: () => {}, info: note, warn: note, error: note };
  }

  /** Resources that run: the truth, whatever anybody believes. */
  get active(): ReadonlySet<string> {
    return this.agents.active;
  }

  /** In thousandths: how many runs of agents are slow. */
  set slowAgents(slow: number) {
    this.agents.slow = slow;
  }

  get busy(): boolean {
    return this.agents.busy;
  }

  /** The run that works on this resource now; null when there is none. */
  runningOn(resource: string): string | null {
    return this.agents.running(resource);
  }

  /** Time since this node last had connected quorum, as its executor was told; 0 while it has. */
  get quorumLostForMs(): number {
    return this.#connected ? 0 : this.#world.queue.nowMs - this.#quorumAtMs;
  }

  get bootId(): BootId {
    return this.#bootId;
  }

  get disk(): NodeDisk {
    return this.#disk;
  }

  get up(): boolean {
    return this.#daemons !== null;
  }

  /** Of membership, the executor and the gateway. */
  get session(): SessionId | null {
    return this.#session;
  }

  /** Null while the policy-engine is down. */
  get engineSession(): SessionId | null {
    return this.#engine?.session ?? null;
  }

  get engine(): Engine | null {
    return this.#engine?.engine ?? null;
  }

  /** Null while it does not answer calls. */
  get reachableEngine(): PolicyEngine | null {
    const engine = this.#engine;
    return engine === null || engine.engine === null || engine.process.standsStill ? null : engine;
  }

  /** Its services run, and cannot do what they should. */
  get isHampered(): boolean {
    const { slowMs, isFull, isStalled } = this.#disk;
    return this.#processes.some((one) => one.standsStill) || slowMs > 0 || isFull || isStalled;
  }

  get isHeld(): boolean {
    return this.clock.isPaused || this.#daemons?.process.standsStill === true;
  }

  /** While messages that waited during a pause are delivered: when that pause began. */
  get bufferedSinceMs(): number | null {
    return this.#bufferedSinceMs;
  }

  get #processes(): readonly Process[] {
    const all = [this.#daemons?.process, this.#engine?.process, this.#watchdog?.process];
    return all.flatMap((process) => process ?? []);
  }

  time(): Time {
    const { wallMs } = this.#world.time();
    return { nowMs: this.clock.nowMs, wallMs: wallMs + this.clockSkewMs };
  }

  /** Somebody switches it on. */
  powerOn(): void {
    if (this.powered || this.unplugged) return;
    this.#world.power.plugIn(this.name);
    this.boot();
  }

  /** It has power again. */
  boot(): void {
    if (this.powered || this.unplugged) return;
    this.powered = true;
    this.#bootId = `boot-${this.name}-${this.#world.nextNumber()}`;
    this.start();
  }

  reboot(): void {
    this.powerOff();
    this.#world.queue.after(REBOOT_MS, () => this.powerOn());
  }

  /** Everything that was not synced is gone, and so is everything that ran. */
  powerOff(): void {
    if (!this.powered) return;
    this.powered = false;
    this.isLetIn = false;
    this.crash();
    this.#watchdog?.losePower();
    this.#disk.log.losePower();
    this.agents.clear();
    this.#pause = null;
    this.clock.reset();
    this.#world.network.release(this.name);
  }

  /** kill -9 of all daemons. */
  crash(): void {
    const daemons = this.#daemons;
    if (daemons === null) return;
    daemons.process.end();
    this.#watchdog?.crash();
    this.#daemons = null;
    this.#session = null;
    this.#setQuorum(false);
    this.#endEngine();
    daemons.executor.end();
    daemons.gateway.end();
  }

  /** Starts the daemons again. */
  start(): void {
    if (!this.powered || this.#daemons !== null) return;
    if (this.clock.isPaused) return this.clock.whenRunning(() => this.start());
    const world = this.#world;
    if (this.hasBadConfig && world.mutated("bad-config-ends-service")) return;
    const process = new Process(this.clock);
    this.#session = `session-${this.name}-${world.nextNumber()}`;
    const node = { node: this, world, process };
    const onReport = (report: MembershipReport): void => this.#tellReport(report);
    const membership = startMembership({ ...node, onReport });
    let hasMoved = true;
    let executorDiskWaitMs = 0;
    const executor = startExecutor({
      ...node,
      result: (result) => this.#tellEngine({ kind: "localResult", result }),
      progress: (diskWaitMs) => {
        hasMoved = true;
        executorDiskWaitMs = diskWaitMs;
      },
    });
    this.#daemons = { process, membership, executor, gateway: startGateway(this, world, process) };
    process
      .timers(() => this.time(), world.prng)
      .every(PROGRESS_MS, () => {
        const engine = this.reachableEngine;
        if (engine !== null) membership.progress("policyEngine", engine.loop?.diskWaitMs);
        if (hasMoved) membership.progress("executor", executorDiskWaitMs);
        hasMoved = false;
      });
    this.#startEngine(process);
    this.#watchdog?.start();
    new Notifier(this, world, process);
  }

  /** All services stand still, and go on after `lastsMs`; what agents do goes on. */
  standStill(lastsMs: number): void {
    const processes = this.#processes;
    for (const process of processes) process.standStill();
    this.#world.queue.after(lastsMs, () => {
      for (const process of processes) process.goOn();
    });
  }

  /** The whole machine stops, with its agents and its disk. A paused machine can lose power. */
  pause(given: Pause): void {
    if (!this.powered || this.#pause !== null) return;
    const { queue, network } = this.#world;
    const pause = { ...given };
    const { lastsMs, stopsClock, buffered } = pause;
    const how = `its clock ${stopsClock ? "stops" : "runs"}, ${buffered} messages can wait`;
    this.#world.note(`${this.name} is paused for ${lastsMs} ms: ${how}`);
    const beganAtMs = queue.nowMs;
    this.#pause = pause;
    this.clock.pause(pause);
    network.hold(this.name, buffered);
    queue.after(lastsMs, () => void (this.#pause === pause && this.#resume(pause, beganAtMs)));
  }

  #resume({ lastsMs, stopsClock, readsFirst }: Pause, beganAtMs: number): void {
    this.#world.note(`${this.name} resumes`);
    this.#pause = null;
    this.#world.heard.resumed(this.name, lastsMs);
    if (stopsClock) this.clockSkewMs -= lastsMs;
    const held = this.#world.network.release(this.name);
    const read = (): void => {
      this.#bufferedSinceMs = beganAtMs;
      for (const deliver of held) deliver();
      this.#bufferedSinceMs = null;
    };
    this.clock.resume(readsFirst ? read : () => {});
    if (!readsFirst) read();
  }

  /** Another disk is built in while the machine has no power. Gives the one that was there. */
  swapDisk(disk: NodeDisk = new NodeDisk(this.#emptyStore())): NodeDisk {
    const before = this.#disk;
    this.#disk = disk;
    const records = [...disk.executor].map(([key, value]) => recordedAuthority({ key, value }));
    this.#world.checker.otherDisk(this.name, records.find((one) => one !== null) ?? null);
    return before;
  }

  /**
   * The directory of the policy-engine is moved away, and it begins without; the other services go
   * on.
   */
  emptyStore(): void {
    this.#endEngine();
    this.#disk.log = this.#emptyStore();
    this.clock.whenRunning(() => {
      if (this.#daemons !== null && this.#lives === null) this.#startEngine(this.#daemons.process);
    });
  }

  /** A resource dies by itself, and no daemon is told. */
  kill(resource: string): void {
    this.agents.lose(resource);
  }

  /** A fault of the program: the gate is passed by. */
  forceRun(operation: Operation, authority: Authority): void {
    if (this.#daemons === null) return;
    this.#world.checker.spawned(this, { operation, authority });
    const key = `forced-${this.#world.nextNumber()}`;
    this.agents.run(
      { key, operation },
      () => null,
      () => this.#world.checker.activity(),
    );
  }

  #emptyStore(): RecordDisk {
    const world = this.#world;
    return new RecordDisk({
      place: `disk-${this.name}-${world.nextNumber()}`,
      newStoreId: () => `store-${this.name}-${world.nextNumber()}`,
      isMutated: (mutation) => world.mutated(mutation),
    });
  }

  // What arrives over the network.

  onBeat(link: string, beat: Beat): void {
    const daemons = this.#daemons;
    daemons?.process.receive(() => daemons.membership.onBeat(link, beat));
  }

  onPacket(packet: Packet): void {
    this.onInput({ kind: "packet", packet });
  }

  onInput(input: EngineInput): void {
    const engine = this.#engine;
    engine?.process.receive(() => engine.post(input));
  }

  /**
   * A client of this node asks for a change; `onAnswer` when this process knows what became of it.
   */
  request(
    requestId: string,
    command: RequestCommand,
    onAnswer: Parameters<PolicyEngine["request"]>[2],
  ): void {
    const engine = this.#engine;
    engine?.process.receive(() => engine.request(requestId, command, onAnswer));
  }

  onExecutorRequest(request: ExecutorRequest, reply: (reply: ExecutorReply) => void): void {
    const daemons = this.#daemons;
    daemons?.process.receive(() =>
      daemons.executor.loop.request(request, "bus", (answer) => {
        if (answer.kind === "claimed")
          this.#world.checker.claimAnswered(this.name, answer.authority);
        reply(answer);
      }),
    );
  }

  onFenceRequest(request: FenceRequest, reply: (reply: FenceReply) => void): void {
    const daemons = this.#daemons;
    const trusts = (answer: FenceReply): boolean =>
      this.#world.mutated("fence-timeout-is-success") && answer.outcome === "unknown";
    daemons?.process.receive(() =>
      daemons.gateway.ask(request, (answer) =>
        reply(trusts(answer) ? { ...answer, outcome: "succeeded" } : answer),
      ),
    );
  }

  // What the services of this node tell each other.

  #tellReport(told: MembershipReport): void {
    this.#world.checker.suspicions(this.name, told);
    this.#world.heard.reported(told);
    if (this.#bufferedSinceMs !== null) this.#world.tolerance.suspicions.reported(told);
    this.#world.promises.reported(this, told);
    const report = this.#asRead(told, this.engine?.replica.fencedBootIds);
    this.#tellEngine({ kind: "membership", report });
    this.#setQuorum(report.connectedQuorum);
    this.#daemons?.executor.loop.quorum(report.connectedQuorum);
  }

  #tellEngine(input: EngineInput): void {
    const engine = this.#engine;
    engine?.process.do(() => engine.post(input));
  }

  /** With what is wrong with the program. */
  #asRead(report: MembershipReport, fenced?: ReadonlySet<string>): MembershipReport {
    if (this.#world.mutated("view-by-minority")) return minorityReport(report);
    const isDeaf = this.#world.mutated("fenced-is-off") && fenced !== undefined;
    return isDeaf ? withoutFenced(report, fenced) : report;
  }

  #setQuorum(connected: boolean): void {
    if (this.#connected || connected) this.#quorumAtMs = this.#world.queue.nowMs;
    this.#connected = connected;
  }

  // The policy-engine.

  /** It does not start on a damaged store; the other services go on without it. */
  #startEngine(process: Process): void {
    const lives = new Lives<SimLife>({
      timers: process.timers(() => this.time(), this.#world.prng),
      log: this.log,
      crash: (error) => this.#world.fail(error),
      begin: (ends) => {
        const engine = new PolicyEngine({
          ...ends,
          node: this,
          world: this.#world,
          seed: (members) => process.do(() => this.#daemons?.membership.seed(members)),
          executeLocal: (operation) => process.do(() => this.#executeLocal(operation)),
        });
        return {
          engine,
          start: (onStarted) => {
            this.#engine = engine;
            this.#startOn(engine, onStarted);
          },
          end: (onEnded) => {
            engine.end();
            if (this.#engine === engine) this.#engine = null;
            onEnded();
          },
        };
      },
    });
    this.#lives = lives;
    lives.start((failure) => {
      if (failure === null) return;
      // The first life ends the process with it, and systemd starts another
      process.after(RESTART_MS, () => {
        this.#endEngine();
        this.#startEngine(process);
      });
    });
  }

  #startOn(engine: PolicyEngine, onStarted: (failure: unknown) => void): void {
    const { damage } = this.#disk.log;
    if (damage === null) return engine.start(onStarted);
    this.#world.note(`${this.name}: the policy-engine does not start: ${damage}`);
    engine.end();
    this.#engine = null;
  }

  #endEngine(): void {
    this.#lives?.stop(() => {});
    this.#lives = null;
    this.#engine?.end();
    this.#engine = null;
  }

  #executeLocal(operation: Operation): void {
    const request = { kind: "executeLocal", operation } as const;
    this.#daemons?.executor.loop.request(request, "local", () => {});
  }
}
