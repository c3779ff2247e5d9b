/** A simulated cluster: nodes, network, power, time and randomness, all derived from one seed. */
import type {
  GatewayAnswer,
  OutgoingRequest,
  Packet,
  SnapshotLimits,
} from "@quorate/policy-engine";
import { type LogFields, type NodeName, Prng, type Time } from "@quorate/core";
import type {
  ExecutorReply,
  ExecutorReport,
  ExecutorRequest,
  Operation,
  OperationResult,
} from "@quorate/executor";
import type { FenceReply, FenceRequest } from "@quorate/fencing-gateway";
import type { MachineFacts } from "@quorate/health";
import type { MembershipEffect } from "@quorate/membership";
import {
  encodeExecutorReply,
  encodeExecutorReport,
  encodeExecutorRequest,
  encodeFenceReply,
  encodeFenceRequest,
} from "@quorate/wire";
import { Recipients } from "./checks/event-delivery.ts";
import { Checker, WALL_START_MS } from "./checks/checker.ts";
import { Health } from "./checks/health.ts";
import { ReachableNodes } from "./checks/reachable-nodes.ts";
import { WaitsForOn } from "./checks/waits-for-on.ts";
import { FencingSurvivors } from "./checks/fencing-survivors.ts";
import { Tolerance } from "./checks/pause-tolerance.ts";
import { PeerFailovers } from "./checks/peer-failovers.ts";
import { Violation } from "./checks/violation.ts";
import { SimNode } from "./sim-node.ts";
import type { Environment } from "./environment.ts";
import type { Mutation } from "./faults/mutation.ts";
import type { SecretChecker } from "./checks/resource-secrets.ts";
import type { Workload } from "./workload.ts";
import { Bus, type BusAddress, type BusClient, type Reply } from "./world/bus.ts";
import type { BusMessage } from "./world/bus-connection.ts";
import { simulatedCib } from "./world/cluster-cib.ts";
import { type ClusterOptions, FIXED_OPTIONS } from "./world/cluster-options.ts";
import { type DevicePlan, devicePlan } from "./world/fence-device-wiring.ts";
import { EventQueue } from "./world/event-queue.ts";
import { withIsolation } from "./world/isolating-cib.ts";
import { NaiveGateway } from "./world/gateway-mutations.ts";
import { heartbeatBytes, packetBytes } from "./world/message-sizes.ts";
import { KernelLogs } from "./world/kernel-logs.ts";
import { Network } from "./world/network.ts";
import { ReplicatedCopies } from "./world/replicated-copies.ts";
import { DatabaseHelpers } from "./world/database-helpers.ts";
import { RollingMachines } from "./world/rolling-machines.ts";
import { SBD_DEVICE_ID, SbdDisks, withSbdDevice } from "./world/sbd-disks.ts";
import { Segment, type SegmentPlan } from "./world/segments.ts";
import { FenceDevices } from "./world/fence-devices.ts";
import { QUICK_TIMING, type Timing } from "./world/timing.ts";
import { unchecked } from "./world/unchecked.ts";
import { QUICK_WATCHDOG, type WatchdogModel, extraWaitMs } from "./world/watchdog-model.ts";

const NOTES_MAX = 400;
/** Half of the runs from this seed on take several ticks to encode a state. Tests pin lower seeds. */
const SLICED_SEED_MIN = 1_000;
/**
 * The simulation reports a message storm above this many simulation events per second and pair of
 * nodes. About 50 is normal.
 */
const STORM = 1_000;
/** The events that one command of the administrator may add: a commit and a small transition. */
const EVENTS_PER_COMMAND = 100;
/** A fence request counts as lost once the gateway's own timeout plus this margin has passed. */
const FENCE_SLACK_MS = 1_000;
const VERBS: Partial<Record<FenceRequest["action"], string>> = {
  on: "switch on",
  status: "status of",
};

export interface WorldOptions {
  readonly seed: number;
  readonly nodes: number;
  readonly groups: number;
  readonly mutation: Mutation | null;
  /** Nodes that vote and run nothing. Default: none. */
  readonly witnesses?: readonly NodeName[];
  /** Edits the initial CIB. Default: no change. */
  readonly edit?: (cib: string) => string;
  /** Gives every machine a watchdog, and uses it for fencing. Default: no. */
  readonly watchdogs?: boolean;
  /** Default: `QUICK_WATCHDOG`. */
  readonly watchdogModel?: WatchdogModel;
  /** Whether the CIB has fence devices. Default: yes. */
  readonly fenceDevice?: boolean;
  /**
   * The wiring of the fence devices. Default: one device that fences all nodes and that every node
   * can reach.
   */
  readonly plan?: DevicePlan;
  /** The value of `pause-tolerance` in the initial CIB. The default, 0, omits the property. */
  readonly pauseToleranceMs?: number;
  /** If true, a fence device's resource fails while the device has a fault. Default: no. */
  readonly monitoredDevices?: boolean;
  /**
   * If true, the policy-engines run their background tasks and send proxy heartbeats. Default: no.
   */
  readonly backgroundTasks?: boolean;
  /** Whether the nodes allow idle mode. Default: no. */
  readonly idleMode?: boolean;
  /** Whether executors get watch events, true and false. Default: no. */
  readonly watches?: boolean | "true-events";
  /** How all resource agents reload. Default: they cannot. */
  readonly reload?: OperationResult["reload"];
  /** Sets the property `two-node`. Default: no. */
  readonly twoNodes?: boolean;
  /**
   * Gives every machine a watchdog and shared SBD disks, and adds an SBD device to the CIB. Other
   * fence devices then need `fenceDevice`. Default: no.
   */
  readonly sbd?: boolean;
  /** Default: `QUICK_TIMING`. */
  readonly timing?: Timing;
  /** With these, the scheduler also counts failures. Default: `FIXED_OPTIONS`. */
  readonly options?: ClusterOptions;
  /** If false, the checkers of the invariants are left out. Default: true. */
  readonly checksInvariants?: boolean;
  /** Makes snapshots and comparisons of replicas rarer by this factor. Default: 1. */
  readonly logScale?: number;
  /** The feature level at which the cluster is created. Default: the newest. */
  readonly foundingLevel?: number | undefined;
  /** The physical networks, which the nodes then watch. Default: none. */
  readonly segments?: readonly SegmentPlan[];
}

export class World implements Environment {
  readonly queue: EventQueue = new EventQueue();
  readonly prng: Prng;
  readonly network: Network;
  readonly kernelLogs: KernelLogs = new KernelLogs(this);
  readonly copies: ReplicatedCopies = new ReplicatedCopies(this);
  readonly helpers: DatabaseHelpers = new DatabaseHelpers(this);
  readonly rolling: RollingMachines = new RollingMachines(this);
  readonly bus: Bus;
  readonly timing: Timing;
  readonly options: ClusterOptions;
  readonly countsFailures: boolean;
  /** The nodes that bootstrapped the cluster. */
  readonly initialNodes: readonly NodeName[];
  /** The machines in service: members, and machines about to be added. */
  names: readonly NodeName[];
  /** All machines, including retired ones. */
  readonly nodes: Map<NodeName, SimNode>;
  readonly power: FenceDevices;
  /** The adapter through which fencing-gateways reach their devices. */
  readonly gateways: NaiveGateway;
  readonly survivors: FencingSurvivors;
  readonly waitsForOn: WaitsForOn = new WaitsForOn();
  readonly checker: Checker;
  readonly heard: ReachableNodes;
  readonly tolerance: Tolerance;
  readonly peerFailovers: PeerFailovers | null;
  readonly sbd: SbdDisks | null;
  readonly recipients: Recipients;
  readonly cibText: string;
  readonly witnesses: readonly NodeName[];
  /**
   * The log size limits that trigger a Raft snapshot. Half of the runs use tiny limits, so that
   * snapshots are taken.
   */
  readonly snapshots: SnapshotLimits;
  /**
   * The number of log entries between replica comparisons. Only one run in five compares often,
   * because a comparison costs as much as a snapshot.
   */
  readonly comparedEvery: number;
  readonly groups: number;
  readonly watchdogs: boolean;
  readonly watchdogModel: WatchdogModel;
  readonly monitoredDevices: boolean;
  readonly backgroundTasks: boolean;
  readonly idleMode: boolean;
  readonly watches: boolean | "true-events";
  readonly machineFacts: Map<NodeName, MachineFacts> = new Map();
  /**
   * The trace of the run. Lines are formatted lazily, because most runs pass and never print the
   * trace.
   */
  #notes: (() => string)[] = [];
  #recentEvents = 0;
  /** If false, only the newest lines of the trace are kept. */
  keepsAllNotes = false;
  /** The chance, per thousand, that an agent's start fails. */
  agentFaults = 0;
  readonly reload: OperationResult["reload"];
  causeOf: (operation: Operation) => OperationResult["cause"] | null = () => null;
  /** If true, every stop fails. */
  stopsFail = false;
  /** The chance, per thousand, that the watchdog daemon hangs just before it feeds the device. */
  heldUp = 0;
  /** Called when a node becomes leader, before its first messages are sent. */
  onLeader: (node: NodeName) => void = () => {};
  /**
   * The range of the delay until a fenced node is powered on again, or null if fenced nodes are not
   * powered on automatically.
   */
  repairMs: { readonly least: number; readonly most: number } | null = null;
  /** The site that the cluster runs beside its groups. */
  workload: Workload | null = null;
  /** Set if the groups have a secret. */
  secrets: SecretChecker | null = null;
  readonly #foundingLevel: number | undefined;
  readonly checksInvariants: boolean;
  readonly #mutation: Mutation | null;
  readonly #health: Health;
  #number = 0;

  constructor(options: WorldOptions) {
    const { seed, nodes, groups, mutation, witnesses = [], sbd = false, plan } = options;
    const watchdogs = sbd || options.watchdogs === true;
    this.watchdogModel = options.watchdogModel ?? QUICK_WATCHDOG;
    const { timeoutMs: watchdogTimeoutMs } = this.watchdogModel;
    this.sbd = sbd ? new SbdDisks(this.queue, { seed, watchdogTimeoutMs }) : null;
    this.watchdogs = watchdogs;
    this.timing = options.timing ?? QUICK_TIMING;
    const { checksInvariants: checks = true } = options;
    this.backgroundTasks = options.backgroundTasks ?? false;
    this.reload = options.reload;
    this.idleMode = options.idleMode ?? false;
    this.watches = options.watches ?? false;
    this.witnesses = witnesses;
    this.prng = new Prng(seed);
    this.#mutation = mutation;
    this.#foundingLevel = options.foundingLevel;
    this.checksInvariants = options.checksInvariants ?? true;
    this.groups = groups;
    this.initialNodes = Array.from({ length: nodes }, (_, index) => `n${index + 1}`);
    this.names = this.initialNodes;
    const { logScale = 1 } = options;
    const limits =
      new Prng(seed ^ 0x10_9).below(2) === 0
        ? { entries: 15 * logScale, bytes: 200_000 * logScale }
        : { entries: 5_000, bytes: 8_388_608 };
    const isSliced = seed >= SLICED_SEED_MIN && new Prng(seed ^ 0x51_1c).below(2) === 0;
    this.snapshots = { ...limits, sliceLength: isSliced ? 16_384 * logScale : Infinity };
    this.comparedEvery = logScale * (new Prng(seed ^ 0xc0_3).below(5) === 0 ? 10 : 100);
    this.recipients = new Recipients(this.prng);
    const { initialNodes } = this;
    const one = { layout: "one", action: "off", initialNodes, prng: new Prng(seed) } as const;
    const devices = plan ?? devicePlan(one);
    const { fenceDevice = !sbd, edit = (cib) => cib } = options;
    const withoutTopology = this.mutated("one-supply-is-enough") || (sbd && !fenceDevice);
    const shape = { nodes: initialNodes, groups, plan: devices, withoutTopology };
    const { pauseToleranceMs = 0, monitoredDevices = false, twoNodes = false } = options;
    this.monitoredDevices = monitoredDevices;
    const features = { watchdogs, fenceDevice, pauseToleranceMs, monitoredDevices, twoNodes };
    this.options = options.options ?? FIXED_OPTIONS;
    this.countsFailures = monitoredDevices || options.options !== undefined;
    const settings = { timing: this.timing, options: this.options };
    const plain = simulatedCib({ ...shape, ...features, ...settings });
    const { isolation } = devices;
    const cibText = isolation === undefined ? plain : withIsolation(plain, isolation);
    this.cibText = edit(sbd ? withSbdDevice(cibText, this.extraWaitMs) : cibText);
    const segments = options.segments?.map((one) => new Segment(this.queue, one, initialNodes));
    this.network = new Network(this.queue, this.prng, segments);
    this.bus = new Bus(this.queue, this.network, () => this.nodes);
    this.nodes = new Map(this.names.map((name) => [name, new SimNode(name, this, this.names)]));
    const health = checks ? new Health(this) : unchecked();
    this.#health = health;
    this.checker = !checks
      ? unchecked()
      : new Checker({
          now: () => this.queue.nowMs,
          nodes: () => [...this.nodes.values()],
          health,
          logScale,
          twoNodes,
          monitorFences: this.options.onFail === "fence",
          liedAbout: (bootId, by) => this.power.liedAbout(bootId, by),
          isBlocked: (name) => this.power.isBlocked(name),
          initialNodes: Object.fromEntries(
            [...this.nodes].map(([name, { disk }]) => [
              name,
              { storeId: disk.log.identity.storeId, votes: true },
            ]),
          ),
        });
    this.heard = checks ? new ReachableNodes(this) : unchecked();
    this.power = new FenceDevices({
      queue: this.queue,
      prng: this.prng,
      plan: devices,
      inService: () => this.names,
      isFencing: (gateway, target) => this.nodes.get(gateway)!.disk.isFencing(target),
      machines: {
        life: (name) => {
          const node = this.nodes.get(name);
          return node?.powered === true ? node.bootId : null;
        },
        off: (name) => this.#switchOff(this.nodes.get(name)!),
        on: (name) => this.#switchOn(name),
        unfence: (name) => this.#unfence(name),
      },
    });
    const mutated = (fault: Mutation): boolean => this.mutated(fault);
    this.gateways = new NaiveGateway({ devices: this.power, mutated });
    this.survivors = checks ? new FencingSurvivors(this) : unchecked();
    this.tolerance = checks ? new Tolerance(this) : unchecked();
    this.peerFailovers =
      twoNodes && checks ? new PeerFailovers(this, this.tolerance.silences) : null;
    const { storage } = this.power;
    const hasKeys = fenceDevice && storage?.needsUnfencing === true;
    this.checker.needsUnfencing = hasKeys || this.cibText.includes(`value="unfencing"`);
    if (storage !== null) storage.onRestored = (name, boot) => this.checker.restored(name, boot);
  }

  /**
   * The current `pause-tolerance`. While the property is being changed, this is the lowest value on
   * any node.
   */
  get pauseToleranceMs(): number {
    return this.tolerance.silences.toleranceMs.least;
  }

  /** `extraWaitMs` of watchdog-model.ts, plus the time by which the lease is longer. */
  get extraWaitMs(): number {
    const extraLeaseMs = this.timing.watchdogLeaseMs - QUICK_TIMING.watchdogLeaseMs;
    return this.watchdogs ? extraWaitMs(this.watchdogModel) + extraLeaseMs : 0;
  }

  get hasSbd(): boolean {
    return this.sbd !== null;
  }

  /** Adds a machine that is off and not yet a member. */
  addMachine(): SimNode {
    const name = `n${this.nodes.size + 1}`;
    this.names = [...this.names, name];
    const node = new SimNode(name, this, this.names);
    this.nodes.set(name, node);
    return node;
  }

  /** Tells the checkers that an administrator has asked for the node's fencing. */
  expectFencing(name: NodeName): void {
    this.#health.onFenceRequest(name);
    this.tolerance.silences.of(name).sinceLossCauseMs = 0;
  }

  /** Retires a machine that is off. */
  scrap(node: SimNode): void {
    node.unplugged = true;
    this.names = this.names.filter((name) => name !== node.name);
  }

  time(): Time {
    return { nowMs: this.queue.nowMs, wallMs: WALL_START_MS + Math.floor(this.queue.nowMs) };
  }

  nextNumber(): number {
    this.#number += 1;
    return this.#number;
  }

  /** True if an agent is running on any node. */
  get busy(): boolean {
    return [...this.nodes.values()].some(({ busy }) => busy);
  }

  mutated(mutation: Mutation): boolean {
    return this.#mutation === mutation;
  }

  /** The most recent part of the run's trace, for debugging a failing seed. */
  get notes(): readonly string[] {
    return this.#notes.map((note) => note());
  }

  note(text: string): void {
    this.#keep(() => text);
  }

  /**
   * Adds a service's log line to the trace of the run. Skips log lines about cluster events, which
   * are traced when they are published.
   */
  noteLog(node: NodeName, fields: LogFields, message: string): void {
    if (fields["event"] !== undefined) return;
    this.#keep(() => `${node}: ${message} ${JSON.stringify(fields)}`);
  }

  #keep(note: () => string): void {
    const { nowMs } = this.queue;
    this.#notes.push(() => `${nowMs.toFixed(0).padStart(7)} ${note()}`);
    if (!this.keepsAllNotes && this.#notes.length > 2 * NOTES_MAX) this.#notes.splice(0, NOTES_MAX);
  }

  /** Ends the run with this error, even if the caller catches exceptions. */
  fail(error: unknown): void {
    this.queue.after(0, () => {
      throw error;
    });
  }

  /** Work that the administrator has asked for is no storm. Covers the current second of a run. */
  allowForCommand(resources: number = 1): void {
    this.#recentEvents -= EVENTS_PER_COMMAND * resources;
  }

  /** Runs until the virtual time `untilMs`. Throws on a message storm (see `STORM`). */
  run(untilMs: number): void {
    let secondEndsMs = this.queue.nowMs + 1_000;
    this.#recentEvents = 0;
    while (this.queue.next(untilMs)) {
      this.#recentEvents += 1;
      // The cluster may grow during the run
      const most = STORM * this.nodes.size * (this.nodes.size - 1);
      if (this.#recentEvents > most)
        throw new Violation(
          `storm: ${most} simulation events within ${Math.round(this.queue.nowMs - secondEndsMs + 1_000)} ms`,
        );
      if (this.queue.nowMs < secondEndsMs) continue;
      secondEndsMs = this.queue.nowMs + 1_000;
      this.#recentEvents = 0;
    }
    this.queue.nowMs = Math.max(this.queue.nowMs, untilMs);
  }

  /**
   * Returns the exit code of an injected failure for the operation, or null if the agent should run
   * normally.
   */
  agentFault({ task, agent, resource, intervalMs }: Operation): number | null {
    const asksDevice = agent.class === "stonith" && (task === "start" || intervalMs > 0);
    const [device = ""] = resource.split(":");
    if (asksDevice && this.monitoredDevices && this.power.failsMonitor(device)) return 1;
    if (task === "stop" && this.stopsFail) return 1;
    return task === "start" && this.prng.below(1_000) < this.agentFaults ? 1 : null;
  }

  timesOut(name: NodeName, { task, agent, resource, intervalMs }: Operation): boolean {
    const { canSpawn, services } = this.nodes.get(name)!;
    if (agent.class !== "stonith") return !canSpawn;
    // The executor asks the local gateway to check the device
    if (task !== "start" && intervalMs === 0) return false;
    const [device = ""] = resource.split(":");
    const isDead = device === SBD_DEVICE_ID ? this.sbd?.isDead : this.power.isDead(device);
    const isGatewayOut = services.gateway?.process.isHung ?? !services.canStart("gateway");
    return isDead === true || this.power.isCutOff(name, device) || isGatewayOut || !canSpawn;
  }

  sendBeat(
    from: NodeName,
    { to, link, beat }: Extract<MembershipEffect, { kind: "sendBeat" }>,
    client: BusClient,
  ): void {
    this.tolerance.silences.onHeartbeatSent(beat);
    const claimsToHear = this.mutated("stale-suspicion-counts") && beat.suspects.includes(to);
    const sent = claimsToHear ? { ...beat, hears: [...beat.hears, to] } : beat;
    const sentAtMs = this.queue.nowMs;
    const deliver = (): void => {
      const node = this.nodes.get(to);
      if (node === undefined) return;
      this.kernelLogs.onHeartbeat(from, to, sentAtMs);
      const wasBuffered = node.bufferedSinceMs !== null;
      this.tolerance.suspicions.arrived(to, beat, wasBuffered);
      node.onBeat(link, sent);
    };
    const bytes = (): number => heartbeatBytes(beat);
    if (this.network.isLinkCut(link, from, to)) return;
    if (link !== "nats") return this.network.sendDatagram(from, to, bytes, deliver);
    const message = { bytes, traffic: "message" } as const;
    this.bus.publish({ node: from, client }, { node: to, client: "membership" }, message, deliver);
  }

  sendPacket(from: NodeName, to: NodeName, original: Packet): void {
    const isNew = !this.checksInvariants || this.checker.entries === 0;
    const packet = isNew ? withFoundingLevel(original, this.#foundingLevel) : original;
    this.checker.sent(packet);
    const { storeId: _, ...unsigned } = packet;
    const sent = this.mutated("any-store-votes") ? (unsigned as Packet) : packet;
    const message = { bytes: () => packetBytes(packet), traffic: "message" } as const;
    this.bus.publish(engineOn(from), engineOn(to), message, () =>
      this.nodes.get(to)?.onPacket(sent),
    );
  }

  sendReport(from: NodeName, to: NodeName, report: ExecutorReport): void {
    const message = {
      bytes: () => encodeExecutorReport(report).length,
      traffic: "message",
    } as const;
    this.bus.publish({ node: from, client: "executor" }, engineOn(to), message, () =>
      this.nodes.get(to)!.onInput({ kind: "executorReport", report }),
    );
  }

  sendExecutorRequest(
    from: NodeName,
    { node, request }: OutgoingRequest,
    onReply: (reply: ExecutorReply) => void,
  ): void {
    if (this.mutated("start-before-claim") && request.kind === "claim")
      return this.#forgeClaim(node, request, onReply);
    if (request.kind === "execute") this.workload?.onOrder(request.operation);
    if (request.kind === "look")
      for (const operation of request.operations) this.workload?.onLook(node, operation);
    const target = this.nodes.get(node)!;
    const { engine } = this.nodes.get(from)!;
    if (engine !== null) {
      this.checker.commanded(node, request, engine.replica);
      this.survivors.commanded(request, engine.replica);
    }
    // On a slow network, the answer that releases a command may be from long before the pause
    const isPromised = this.pauseToleranceMs > 0 && this.network.faults.command.slow === 0;
    const sent = { request, sentAtMs: this.queue.nowMs, isPromised };
    const deliver = (sendReply: Reply): void => {
      this.tolerance.starts.arrived(node, { ...sent, pausedAtMs: target.bufferedSinceMs });
      target.onExecutorRequest(request, (reply) => {
        const passedBy =
          request.kind === "execute" &&
          reply.kind === "refused" &&
          (this.mutated("start-before-claim") ||
            (this.mutated("stale-term-obeyed") && reply.reason === "stale-authority"));
        if (passedBy) target.forceRun(request.operation, request.authority);
        sendReply(command(encodeExecutorReply, reply), () => onReply(reply));
      });
    };
    const message = command(encodeExecutorRequest, request);
    this.bus.request(engineOn(from), { node, client: "executor" }, message, deliver);
  }

  sendFenceRequest(
    from: NodeName,
    gateway: NodeName,
    request: FenceRequest,
    { onReply, onSilence }: GatewayAnswer,
  ): void {
    const { engine, engineSession, clock } = this.nodes.get(from)!;
    if (engine !== null) this.survivors.asked(request, engine.replica);
    this.peerFailovers?.asked(from, request);
    this.checker.asked(from, request);
    this.waitsForOn.asked(request);
    this.tolerance.queries.asked(engineSession ?? from, request, this.queue.nowMs);
    let answered = false;
    const answer = (reply: FenceReply | null): void => {
      if (answered) return;
      answered = true;
      this.waitsForOn.answered(request);
      const what = VERBS[request.action] ?? "fence";
      this.note(
        `${what} ${request.target ?? ""} via ${gateway}: ${reply?.outcome ?? "unknown"} (${reply?.detail ?? "no answer"})`,
      );
      if (reply === null && this.mutated("silence-is-success")) return onReply(trusted(request));
      if (reply === null) return onSilence("no answer");
      this.#checkFenced(request, reply);
      onReply(reply);
    };
    const shownOffMs = this.queue.nowMs - this.power.shownOffAtMs(request.target ?? "");
    if (this.mutated("power-check-is-fencing") && request.action !== "status" && shownOffMs < 500)
      return this.queue.after(1, () => answer(trusted(request)));
    const sent = { sentAtMs: this.queue.nowMs, isPromised: this.pauseToleranceMs > 0 };
    const deliver = (sendReply: Reply): void => {
      const node = this.nodes.get(gateway)!;
      const arrival = { ...sent, pausedAtMs: node.bufferedSinceMs };
      this.tolerance.starts.orderArrived(gateway, request, arrival);
      node.onFenceRequest(request, (reply) =>
        sendReply(command(encodeFenceReply, reply), () => answer(reply)),
      );
    };
    const to = { node: gateway, client: "gateway" } as const;
    const message = command(encodeFenceRequest, request);
    const isSent = this.bus.request(engineOn(from), to, message, deliver, () => answer(null));
    clock.after(isSent ? request.timeoutMs + FENCE_SLACK_MS : 1, () => answer(null));
  }

  /**
   * Checks that a node is really down when a gateway reports a successful fencing. A machine with
   * two power supplies may still run while one outlet is off.
   */
  #checkFenced({ action, target, targetBootId }: FenceRequest, reply: FenceReply): void {
    const node = target === null ? undefined : this.nodes.get(target);
    const { device, outcome } = reply;
    if (node === undefined || device === null || outcome !== "succeeded") return;
    // After an SBD message the target may still run on its lease, for which the fencer waits
    if (action === "on" || action === "status" || device === SBD_DEVICE_ID) return;
    if (this.mutated("fence-timeout-is-success") || this.power.isOff(device, node.name)) return;
    if (!this.power.liedAbout(targetBootId, [device])) this.checker.fenced(node, targetBootId);
  }

  /**
   * Deliberate bug: fakes the executor's answer when a new DC takes control, so the executor never
   * learns of the new DC.
   */
  #forgeClaim(
    node: NodeName,
    { authority }: Extract<ExecutorRequest, { kind: "claim" }>,
    onReply: (reply: ExecutorReply) => void,
  ): void {
    const { services, bootId } = this.nodes.get(node)!;
    if (services.executor === null) return;
    const { session } = services.executor;
    this.queue.after(0.2, () =>
      onReply({ kind: "claimed", node, bootId, session, authority, history: [], inFlight: [] }),
    );
  }

  /** Unfences the node. Has no effect on a machine that is off. */
  #unfence(name: NodeName): void {
    const node = this.nodes.get(name);
    if (node !== undefined) node.isUnfenced = node.powered;
  }

  /** Reboots a machine whose watchdog has expired, or whose watchdog service resets it. */
  resetByWatchdog(name: NodeName): void {
    const node = this.nodes.get(name)!;
    this.note(`the watchdog of ${name} resets it`);
    this.#health.onReset(name);
    this.sbd?.survival.onReset(name);
    node.powerOff();
    this.queue.after(this.#drawBootMs(), () => node.powerOn());
  }

  #switchOn(name: NodeName): void {
    const node = this.nodes.get(name);
    if (this.timing.bootsAtOnce) return node?.boot();
    this.queue.after(this.#drawBootMs(), () => {
      if (!this.power.isUnplugged(name)) node?.boot();
    });
  }

  #drawBootMs(): number {
    const { least, more } = this.timing.bootMs;
    return least + this.prng.below(more);
  }

  #switchOff(node: SimNode): void {
    this.note(`power off ${node.name}`);
    if (node.powered) this.workload?.onSwitchOff(node.name);
    node.powerOff();
    if (this.repairMs !== null)
      this.queue.after(
        this.repairMs.least + this.prng.below(this.repairMs.most - this.repairMs.least),
        () => node.powerOn(),
      );
  }
}

/** Makes the nodes of a new cluster take each other for the release of this level. */
function withFoundingLevel(packet: Packet, featureLevel: number | undefined): Packet {
  if (featureLevel === undefined || packet.kind !== "hello" || packet.hello.initialised)
    return packet;
  return { ...packet, hello: { ...packet.hello, featureLevel } };
}

function engineOn(node: NodeName): BusAddress {
  return { node, client: "policy-engine" };
}

function command<T>(encode: (content: T) => Uint8Array, content: T): BusMessage {
  return { bytes: () => encode(content).length, traffic: "command" };
}

/** Deliberate bug: fakes a successful reply to a fence request. */
function trusted({ fenceId, devices }: FenceRequest): FenceReply {
  const [device] = devices;
  const nothing = { detail: "no answer", powered: null, targets: [], elapsedMs: 0 };
  return { fenceId, outcome: "succeeded", device: device?.id ?? null, ...nothing };
}
