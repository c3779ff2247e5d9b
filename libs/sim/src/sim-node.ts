/**
 * One simulated node: the loops of its services, as they run in production, on a simulated disk and
 * network. A process crash keeps what runs (agents' resources) and what was synced; a power cut
 * keeps only what was synced.
 */
import type { Engine, EngineInput, Packet, RequestCommand } from "@quorate/policy-engine";
import type { Authority, BootId, Log, NodeName, SessionId, Time } from "@quorate/core";
import {
  type ExecutorReply,
  type ExecutorRequest,
  type Operation,
  recordedAuthority,
} from "@quorate/executor";
import type { FenceReply, FenceRequest } from "@quorate/fencing-gateway";
import type { Beat } from "@quorate/membership";
import { Agents } from "./daemons/agents.ts";
import type { PolicyEngine } from "./daemons/policy-engine.ts";
import type { Machine } from "./machine.ts";
import type { Surroundings } from "./surroundings.ts";
import { NodeDisk } from "./world/disk.ts";
import { type ClockPause, MachineClock } from "./world/machine-clock.ts";
import { RecordDisk } from "./world/record-disk.ts";
import { NodeServices } from "./node-services.ts";

const REBOOT_MS = 2_000;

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
  readonly services: NodeServices;
  readonly clock: MachineClock;
  readonly agents: Agents;
  /** The current pause. */
  #pause: Pause | null = null;
  #bufferedSinceMs: number | null = null;
  /** What its services write there is in the notes of a failing seed. */
  readonly log: Log;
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
    this.services = new NodeServices(this, world);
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
    const isStuck = this.hasDaemonFault || this.services.processes.some((one) => one.standsStill);
    return isStuck || slowMs > 0 || isFull || isStalled;
  }

  get isHeld(): boolean {
    return this.clock.isPaused || this.services.membership?.process.standsStill === true;
  }

  /** While messages that waited during a pause are delivered: when that pause began. */
  get bufferedSinceMs(): number | null {
    return this.#bufferedSinceMs;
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
    this.services.watchdog?.losePower();
    this.#disk.log.losePower();
    this.agents.clear();
    this.#pause = null;
    this.clock.reset();
    this.#world.network.release(this.name);
  }

  /** kill -9 of all daemons. */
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

  /** All services stand still, and go on after `lastsMs`; what agents do goes on. */
  standStill(lastsMs: number): void {
    const { processes } = this.services;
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
    this.services.kill("policy-engine");
    this.#disk.log = this.#emptyStore();
    this.services.start("policy-engine");
  }

  /** A resource dies by itself, and no daemon is told. */
  kill(resource: string): void {
    this.agents.lose(resource);
  }

  /** A fault of the program: the gate is passed by. */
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

  // What arrives over the network.

  onBeat(link: string, beat: Beat): void {
    const { membership } = this.services;
    membership?.process.receive(() => membership.loop.onBeat(link, beat));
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
    const { executor } = this.services;
    executor?.process.receive(() =>
      executor.loop.request(request, "bus", (answer) => {
        if (answer.kind === "claimed")
          this.#world.checker.claimAnswered(this.name, answer.authority);
        reply(answer);
      }),
    );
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
