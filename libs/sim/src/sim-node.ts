/**
 * One simulated node: the production service loops on a simulated disk and network. Running
 * resources and synced data survive a process crash. Only synced data survives a power cut.
 */
import type { Engine, EngineInput, Packet, RequestCommand } from "@quorate/policy-engine";
import {
  type Authority,
  type BootId,
  type Log,
  type MachineIdentity,
  type NodeName,
  type SessionId,
  type Time,
  isQuorateError,
} from "@quorate/core";
import {
  type ExecutorReply,
  type ExecutorRequest,
  type Operation,
  recordedAuthority,
} from "@quorate/executor";
import type { FenceReply, FenceRequest } from "@quorate/fencing-gateway";
import type { Beat, KernelLine } from "@quorate/membership";
import { Agents } from "./daemons/agents.ts";
import type { PolicyEngine } from "./daemons/policy-engine.ts";
import { Process } from "./daemons/process.ts";
import type { Machine } from "./machine.ts";
import type { Environment } from "./environment.ts";
import { NodeDisk } from "./world/disk.ts";
import { type ClockPause, MachineClock } from "./world/machine-clock.ts";
import { RecordDisk } from "./world/simulated-log-store.ts";
import { NodeServices } from "./node-services.ts";

const REBOOT_MS = 2_000;

export interface Pause extends ClockPause {
  /** The number of messages that the machine buffers during the pause. */
  readonly buffered: number;
  /** If true, buffered messages are read before overdue timers fire when the machine resumes. */
  readonly readsFirst: boolean;
}

export class SimNode implements Machine {
  readonly name: NodeName;
  readonly #world: Environment;
  #disk: NodeDisk;
  #bootId: BootId = "";
  readonly services: NodeServices;
  readonly clock: MachineClock;
  readonly agents: Agents;
  /** The current pause. */
  #pause: Pause | null = null;
  #bufferedSinceMs: number | null = null;
  /** The services' log, which is included in the trace printed for a failing seed. */
  readonly log: Log;
  /** Change it only while the machine is off. */
  identity: MachineIdentity;
  powered = false;
  canSpawn = true;
  /** Has an effect only after `Bus.modelServers`. */
  natsServer: Process | null = null;
  /** True if the node has been unfenced since it booted. */
  isUnfenced = false;
  /** True while the machine is being serviced or is retired, and cannot be powered on. */
  unplugged = false;
  /**
   * The `nodes` list in the node's configuration file, which the services read at their next start.
   */
  listed: readonly NodeName[];
  /** True if the node's configuration file is invalid. */
  hasBadConfig = false;
  /** How far the node's wall clock is ahead of the true time. */
  clockSkewMs = 0;

  constructor(name: NodeName, world: Environment, listed: readonly NodeName[]) {
    this.name = name;
    this.#world = world;
    this.listed = listed;
    this.identity = { firmware: `machine-${name}` };
    this.#disk = new NodeDisk(this.#emptyStore());
    this.clock = new MachineClock(world.queue);
    this.agents = new Agents(this.clock, world.prng);
    this.services = new NodeServices(this, world);
    const note: Log["info"] = (fields, message) => world.noteLog(name, fields, message);
    this.log = { debug: () => {}, info: note, warn: note, error: note };
  }

  /** The resources that are really running. */
  get active(): ReadonlySet<string> {
    return this.agents.active;
  }

  /** The chance, per thousand, that an agent run is slow. */
  set slowAgents(slow: number) {
    this.agents.slow = slow;
  }

  get busy(): boolean {
    return this.agents.busy;
  }

  /** Returns the key of the agent run in progress on this resource, or null. */
  runningOn(resource: string): string | null {
    return this.agents.running(resource);
  }

  /**
   * The time since the executor last knew that the node was connected to a quorum, or 0 while the
   * node is connected to a quorum.
   */
  get quorumLostForMs(): number {
    return this.services.quorumLostForMs;
  }

  get bootId(): BootId {
    return this.#bootId;
  }

  get disk(): NodeDisk {
    return this.#disk;
  }

  get up(): boolean {
    return this.services.isStarted;
  }

  get session(): SessionId | null {
    return this.services.membership?.session ?? null;
  }

  get hasDaemonFault(): boolean {
    return this.services.hasDaemonFault;
  }

  get #engine(): PolicyEngine | null {
    return this.services.engine;
  }

  /** The id of the policy-engine process, or null while that process is down. */
  get engineSession(): SessionId | null {
    return this.#engine?.session ?? null;
  }

  get engine(): Engine | null {
    return this.#engine?.engine ?? null;
  }

  /** The policy-engine, or null while it does not answer calls. */
  get reachableEngine(): PolicyEngine | null {
    const engine = this.#engine;
    return engine === null || engine.engine === null || engine.process.isSuspended ? null : engine;
  }

  /** True if the node's services are impaired by a daemon fault, a hang or a disk fault. */
  get isImpaired(): boolean {
    const { slowMs, isFull, isStalled, faults } = this.#disk;
    const isStuck = this.hasDaemonFault || this.services.processes.some((one) => one.isSuspended);
    const hasLastingFault = faults.size > 0 || !this.canSpawn;
    return isStuck || slowMs > 0 || isFull || isStalled || hasLastingFault;
  }

  get isHeld(): boolean {
    return this.clock.isPaused || this.services.membership?.process.isSuspended === true;
  }

  /**
   * While the messages buffered during a pause are being delivered, the time at which that pause
   * began. Otherwise null.
   */
  get bufferedSinceMs(): number | null {
    return this.#bufferedSinceMs;
  }

  time(): Time {
    const { wallMs } = this.#world.time();
    return { nowMs: this.clock.nowMs, wallMs: wallMs + this.clockSkewMs };
  }

  /** Powers the machine on as an operator would, and also switches on its power outlets. */
  powerOn(): void {
    if (this.powered || this.unplugged) return;
    this.#world.power.plugIn(this.name);
    this.boot();
  }

  /** Boots the machine after power has returned. */
  boot(): void {
    if (this.powered || this.unplugged) return;
    this.powered = true;
    this.#bootId = `boot-${this.name}-${this.#world.nextNumber()}`;
    this.startNatsServer();
    this.start();
  }

  startNatsServer(): void {
    if (this.powered && this.services.canStart("nats-server"))
      this.natsServer ??= new Process(this.clock);
  }

  killNatsServer(): void {
    this.natsServer?.end();
    this.natsServer = null;
  }

  reboot(): void {
    this.powerOff();
    this.#world.queue.after(REBOOT_MS, () => this.powerOn());
  }

  /** Cuts the power: all processes and resources stop, and unsynced data is lost. */
  powerOff(): void {
    if (!this.powered) return;
    this.powered = false;
    this.isUnfenced = false;
    this.canSpawn = true;
    this.killNatsServer();
    this.crash();
    this.services.watchdog?.losePower();
    this.#disk.log.losePower();
    this.agents.clear();
    this.#world.workload?.onPowerLoss(this.name);
    this.#pause = null;
    this.clock.reset();
    this.#world.network.release(this.name);
  }

  /** Kills all daemons, like `kill -9`. */
  crash(): void {
    this.services.killAll();
  }

  /** Starts the daemons again. */
  start(): void {
    if (!this.powered || this.up) return;
    if (this.clock.isPaused) return this.clock.whenRunning(() => this.start());
    if (this.hasBadConfig && this.#world.mutated("bad-config-ends-service")) return;
    this.services.startAll();
  }

  /** Suspends all services for `lastsMs`, like SIGSTOP. Agents keep running. */
  suspend(lastsMs: number): void {
    const { processes } = this.services;
    for (const process of processes) process.suspend();
    this.#world.queue.after(lastsMs, () => {
      for (const process of processes) process.resume();
    });
  }

  /** Pauses the whole machine, including its agents and disk. A paused machine can lose power. */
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
    queue.after(lastsMs, () => {
      if (this.#pause === pause) this.#resume(pause, beganAtMs);
    });
  }

  #resume({ lastsMs, stopsClock, readsFirst }: Pause, beganAtMs: number): void {
    this.#world.note(`${this.name} resumes`);
    this.#pause = null;
    this.#world.heard.resumed(this.name, lastsMs);
    this.#world.tolerance.resumed(this.name);
    this.#world.survivors.resumed(this);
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

  /** Replaces the disk while the machine is off. Returns the old disk. */
  swapDisk(disk: NodeDisk = new NodeDisk(this.#emptyStore())): NodeDisk {
    const before = this.#disk;
    this.#disk = disk;
    this.#world.heard.exchanged(this);
    const records = [...disk.executor].map(([key, value]) => recordedAuthority({ key, value }));
    this.#world.checker.otherDisk(this.name, records.find((one) => one !== null) ?? null);
    return before;
  }

  /** Moves the disk to a machine with another firmware UUID. Call while the machine is off. */
  swapMachine(): void {
    this.identity = { firmware: `machine-${this.name}-${this.#world.nextNumber()}` };
    this.#world.heard.exchanged(this);
  }

  /** Restarts the policy-engine with an empty store. The other services keep running. */
  emptyStore(): void {
    this.services.kill("policy-engine");
    this.#disk.log = this.#emptyStore();
    this.services.start("policy-engine");
  }

  /** Crashes a resource. Only a watch or a monitor can notice it. */
  kill(resource: string): void {
    this.agents.lose(resource);
  }

  /** Deliberate bug: runs an operation without the executor's check of the DC's term and view. */
  forceRun(operation: Operation, authority: Authority): void {
    if (this.services.executor === null) return;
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

  // Delivers a heartbeat from the network to the membership service.

  onBeat(link: string, beat: Beat): void {
    const { membership } = this.services;
    membership?.process.receive(() => membership.loop.onBeat(link, beat));
  }

  onKernelLine(from: NodeName, line: KernelLine): void {
    const { membership } = this.services;
    membership?.process.receive(() => membership.loop.onKernelLine(from, line));
  }

  onPacket(packet: Packet): void {
    this.onInput({ kind: "packet", packet });
  }

  onInput(input: EngineInput): void {
    const engine = this.#engine;
    engine?.process.receive(() => engine.post(input));
  }

  /** Submits a local client's request. Calls `onAnswer` once the outcome is known. */
  request(
    requestId: string,
    command: RequestCommand,
    onAnswer: Parameters<PolicyEngine["request"]>[2],
  ): void {
    const engine = this.#engine;
    engine?.process.receive(() => engine.request(requestId, command, onAnswer));
  }

  onExecutorRequest(request: ExecutorRequest, reply: (reply: ExecutorReply) => void): void {
    const { executor } = this.services;
    const onAnswer = (answer: ExecutorReply): void => {
      if (answer.kind === "claimed") this.#world.checker.claimAnswered(this.name, answer.authority);
      reply(answer);
    };
    executor?.process.receive(() => {
      try {
        executor.loop.request(request, "bus", onAnswer);
      } catch (error) {
        // The service leaves a request unanswered if its queue is full
        if (!isQuorateError(error) || error.code !== "QUORATE_OVERLOADED") throw error;
      }
    });
  }

  onFenceRequest(request: FenceRequest, reply: (reply: FenceReply) => void): void {
    const { gateway } = this.services;
    const trusts = (answer: FenceReply): boolean =>
      this.#world.mutated("fence-timeout-is-success") && answer.outcome === "unknown";
    gateway?.process.receive(() =>
      gateway.ask(request, (answer) =>
        reply(trusts(answer) ? { ...answer, outcome: "succeeded" } : answer),
      ),
    );
  }
}
