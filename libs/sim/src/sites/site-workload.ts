/** Connects a site's agents, administrator and judge to a simulated cluster. */
import { type Cib, type DcWork, type XmlElement, configurationOf, leasedMoves } from "@quorate/cib";
import { DISK_RECORDS_LEVEL, LOOK_LEVEL, type NodeName, assert } from "@quorate/core";
import type { Operation } from "@quorate/executor";
import type { Engine } from "@quorate/policy-engine";
import { type Replica, transientAttribute } from "@quorate/replica";
import type { Graph } from "@quorate/transition";
import type { AgentWork } from "../daemons/agents.ts";
import type { Machine } from "../machine.ts";
import type { SimNode } from "../sim-node.ts";
import type { Workload } from "../workload.ts";
import type { World } from "../world.ts";
import { isShuttingDown } from "./cluster-steps.ts";
import type { OutageJudge } from "./judge/outage-judge.ts";
import { SiteJudge } from "./judge/site-judge.ts";
import {
  leftoverStops,
  leftoverDemotions,
  leftoverFailures,
  leftoverRejections,
  leftoverSettings,
} from "./leftovers.ts";
import { LyingScheduler } from "./lying-scheduler.ts";
import { ManualWork } from "./manual-work.ts";
import { NodeExchange } from "./node-exchange.ts";
import { watchOutages } from "./outage-watch.ts";
import { RetryWatch } from "./retry-watch.ts";
import { SiteAgents } from "./site-agents.ts";
import { PROVIDER } from "./site-cib.ts";
import { SiteDisks } from "./site-disks.ts";
import { QUICK_MS, type Site, primitivesOf } from "./site.ts";
import { STEPS } from "./steps.ts";
import { StrayCopies } from "./stray-copies.ts";
import { NodeTerminal } from "./terminal.ts";

const TIDY_MS = 2_000;
/**
 * After this many rounds, failures are cleaned up even in a busy site. A blocked instance restarts
 * its dependents at every decision: see testdata/pacemaker/blocked-primary-restarts.xml.
 */
const PATIENT_ROUNDS = 10;
/** The time that a rolling run gets after the script, before it is aborted. */
const ROLLING_MS = 8_000;
/** The calls for one copy after the script: two restarts with a change of role, and a timeout. */
const CALLS_PER_COPY = 10;
const HANG_MS = 40_000;

export class SiteWorkload implements Workload {
  readonly allowance: Workload["allowance"];
  readonly judge: SiteJudge;
  readonly outages: OutageJudge;
  /** Null unless the site asks for that judge. */
  readonly retries: RetryWatch | null;
  readonly #world: World;
  readonly #site: Site;
  readonly #agents: SiteAgents;
  readonly #disks: SiteDisks;
  readonly #hands: ManualWork;
  readonly #exchange: NodeExchange;
  /** Null unless the script has unannounced work by hand. */
  readonly #strays: StrayCopies | null;
  /** The node that `home:ID` stands for, from its first mention on. */
  readonly #homes = new Map<string, string>();
  /** The boots that have begun to leave at their system's shutdown, and have not returned. */
  readonly #shutDown = new Set<string>();
  /** The nodes that were asked to leave, as of this CIB. */
  #leaving: { readonly cib: Cib | null; readonly nodes: readonly string[] } = {
    cib: null,
    nodes: [],
  };
  /** The epoch of the oldest untying whose stops may still be due. */
  #untiedInEpoch: number | null = null;
  /** When each operation was first sent, by its transition key. */
  readonly #orderedAtMs = new Map<string, number>();
  /** The looks that were sent. The DC repeats its request until it has the answer. */
  readonly #looks = new Set<string>();
  /** When the configuration first changed during or after each transition. */
  readonly #outdatedAtMs = new Map<number, number>();
  /** The newest leader. */
  #leader: { readonly term: number; readonly replica: Replica; readonly engine: Engine } | null =
    null;
  #configuration: XmlElement | null = null;
  /** Every configuration since the site was loaded, oldest first. */
  readonly #configurations: XmlElement[] = [];
  #liar: LyingScheduler | null;
  /** True if the script stops nodes. Otherwise a stopped node is another actor's business. */
  readonly #ownsNodes: boolean;
  readonly #worksByHand: boolean;

  constructor(world: World, site: Site) {
    this.#world = world;
    this.#site = site;
    this.#ownsNodes = site.script.some((line) =>
      / (node-stop|system-shutdown|rolling) /.test(line),
    );
    this.#worksByHand = site.script.some((line) => /\bhand\b/.test(line));
    this.#liar = site.hasLyingScheduler === true ? new LyingScheduler(world) : null;
    const bootOf = (name: NodeName): string => world.nodes.get(name)!.bootId;
    this.judge = new SiteJudge({
      provider: PROVIDER,
      hasFaults: site.kind === "faults",
      judgesOnlyHarm: site.hasLyingScheduler === true,
      sparedGuests: primitivesOf(site.sparesGuests === true ? site.resources : []).flatMap(
        ({ id, agent }) => (agent === "Guest" ? id : []),
      ),
      now: () => world.queue.nowMs,
      isWrittenOff: (name) =>
        world.nodes.has(name) &&
        (world.power.liedAbout(bootOf(name)) || world.power.isBlocked(name)),
      onFatalFailure: (name) => world.checker.fatalFailures.add(bootOf(name)),
      onViolation: (violation) => world.fail(violation),
    });
    this.outages = watchOutages(world, {
      site,
      judge: this.judge,
      replica: () => this.#leader?.replica,
      onSample: (upheavalAtMs) => this.retries?.observe(upheavalAtMs),
    });
    this.#agents = new SiteAgents(world, this.judge, site);
    this.retries =
      site.judgesRetries === true ? new RetryWatch(world, this.judge, this.#agents) : null;
    this.#agents.onCleanup = (id, node) => this.retries?.onCleanedUp(id, node);
    this.#disks = new SiteDisks(world, site);
    const { judge } = this;
    const { processes, faults } = this.#agents;
    const dcWork = (): DcWork | null =>
      this.#workSince(this.#leader?.replica.cib.version.epoch ?? 0);
    this.#hands = new ManualWork({ world, judge, processes, faults, dcWork });
    this.#exchange = new NodeExchange(world, judge);
    const isCareless = site.script.some((line) => / now$|hand-rescue/.test(line));
    this.#strays = isCareless ? new StrayCopies(world, judge, site) : null;
    const primitives = primitivesOf(site.resources);
    const timesMs = primitives.map(({ workMs = QUICK_MS, checkMs = QUICK_MS }) => workMs + checkMs);
    const calls = CALLS_PER_COPY * site.nodes;
    this.allowance = {
      // The patrol needs one round to find a copy, and one to find it gone
      timeMs:
        HANG_MS +
        2 * (this.#strays?.waitMs ?? 0) +
        (calls / 2) * timesMs.reduce((sum, one) => sum + one, 0),
      transitions: calls * primitives.length,
    };
    if (this.#liar !== null)
      world.checker.mayStartEarly = (id) => this.judge.rules.primitives.get(id)?.isCloned === true;
    world.workload = this;
  }

  /** Schedules the script, and the tidying up that follows it. Returns the script's duration. */
  play(leastMs = 0): number {
    const { queue } = this.#world;
    let lastMs = leastMs;
    for (const line of this.#site.script) {
      const [time, ...words] = line.split(" ");
      const atMs = Number(time);
      const isAwaited = words[0] === "rolling" && leastMs === 0;
      const lastsMs = words[0] === "crash-loop" ? Number(words[2]) : 0;
      lastMs = Math.max(lastMs, atMs + (isAwaited ? ROLLING_MS : lastsMs));
      queue.after(atMs, () => this.type(words.join(" "), atMs));
    }
    queue.after(lastMs + TIDY_MS, () => this.#tidy(0));
    return lastMs;
  }

  beginAgent(node: Machine, operation: Operation): AgentWork | null {
    if (operation.agent.provider !== PROVIDER) return null;
    const orderedAtMs = this.#orderedAtMs.get(operation.transitionKey) ?? null;
    const begin = (): AgentWork =>
      this.#disks.begin(node, operation, () => this.#agents.begin(node, operation, orderedAtMs));
    return this.retries?.begin(node.name, operation, begin) ?? begin();
  }

  onHang({ intervalMs, timeoutMs }: Operation): void {
    if (intervalMs === 0) this.outages.onSlotTaken(this.#world.queue.nowMs + timeoutMs);
  }

  onOrder({ transitionKey, resource, meta }: Operation): void {
    if (this.#orderedAtMs.has(transitionKey)) return;
    this.outages.onOrder(resource, this.#world.queue.nowMs);
    const node = meta["on_node"] ?? "";
    this.judge.onOrder({ node, resource });
    if (this.#leader !== null && isShuttingDown(this.#leader.replica, node))
      this.judge.onShuttingDown(node);
    // If packets get lost, a command can outlast its transition in the queue to the executor
    const outdatedAtMs = this.#outdatedAtMs.get(Number(transitionKey.split(":")[1]));
    const queuedByMs = this.#site.kind === "faults" ? outdatedAtMs : undefined;
    this.#orderedAtMs.set(transitionKey, queuedByMs ?? this.#world.queue.nowMs);
  }

  onLook(node: NodeName, { transitionKey, resource }: Operation): void {
    const key = `${transitionKey} ${resource}`;
    if (this.#looks.has(key)) return;
    this.#looks.add(key);
    this.judge.onOrder({ node, resource, purpose: "look" });
    this.outages.onOrder(resource, this.#world.queue.nowMs);
  }

  onInterrupted(node: NodeName, operation: Operation): void {
    const { resource, task, intervalMs } = operation;
    if (operation.agent.provider === PROVIDER) this.retries?.onResultLost(node, operation);
    if (intervalMs === 0) this.judge.onResultLost({ node, resource, task });
  }

  onScheduled(graph: Graph): Graph {
    if (this.#liar === null || this.#leader === null) return graph;
    const members = this.#leader.replica.view.members.map(({ node }) => node);
    // A lie may get any node fenced, which breaks neither rule
    for (const node of members) this.judge.onFenceRequest(node);
    return this.#liar.corrupt(graph, members, this.judge.rules);
  }

  afterEngineStep(engine: Engine): void {
    const { replica } = engine;
    const { role, term } = engine.raftStatus;
    if (role !== "leader" || term < (this.#leader?.term ?? 0)) return;
    // A new leader may not have applied its log yet
    if (replica.applied < (this.#leader?.replica.applied ?? 0)) return;
    this.#leader = { term, replica, engine };
    // A command may wait for the answer to a ping, and cannot be withdrawn meanwhile
    for (const operation of engine.queuedOperations) this.onOrder(operation);
    this.#followConfiguration(replica);
    this.#followUntying();
    this.#followNodes(replica);
    this.retries?.onView(replica.view.id);
    if (replica.featureLevel >= LOOK_LEVEL) this.judge.onLooksEnabled();
    this.#disks.isGuarded = replica.featureLevel >= DISK_RECORDS_LEVEL;
    if (this.#worksByHand) this.#followReach();
  }

  #followReach(): void {
    for (const [name, { isImpaired, isHeld, services }] of this.#world.nodes)
      if (!this.judge.isPresent(name) || isImpaired || isHeld || services.executor === null)
        this.judge.onUnreachable(name);
  }

  #followNodes({ nodes, cib }: Replica): void {
    if (cib !== this.#leaving.cib) {
      const isLeaving = (name: string): boolean =>
        (transientAttribute(cib, name, "shutdown") ?? "0") !== "0";
      this.#leaving = { cib, nodes: [...nodes.keys()].filter(isLeaving) };
    }
    // A new machine runs before the cluster knows it
    for (const name of this.#world.nodes.keys())
      if (!nodes.has(name) && this.judge.isPresent(name)) this.judge.onPresence(name, "absent");
    for (const [name, { order, bootId, condition }] of nodes) {
      const machine = this.#world.nodes.get(name)!;
      const isCurrent = bootId === machine.bootId;
      const isLeaving = this.#leaving.nodes.includes(name);
      if (isCurrent && order !== undefined) this.judge.onFenceRequest(name);
      if (isCurrent && condition === "member" && !isLeaving) {
        this.judge.onPresence(name, "present");
        // The step that withdraws a shutdown may first have released an operation
        if (this.#shutDown.delete(bootId)) this.judge.onShuttingDown(name);
        continue;
      }
      const hasLeft = isCurrent && condition === "left";
      this.judge.onPresence(name, hasLeft ? "left" : "absent");
      if (isCurrent && isShuttingDown({ cib }, name)) this.#shutDown.add(bootId);
      if (!hasLeft || !this.#shutDown.has(bootId)) continue;
      this.judge.onSystemDown(name);
      // The judge does not see the plain group that runs beside a site among random faults
      if ([...machine.active].some((id) => /^g\d/.test(id))) this.judge.onFenceRequest(name);
    }
  }

  #followUntying(): void {
    const work = this.#untiedInEpoch === null ? null : this.#workSince(this.#untiedInEpoch);
    if (work === null) return;
    this.judge.onSettled(work.resources);
    this.#agents.onTiesChanged();
    if (!this.judge.hasFormerUses) this.#untiedInEpoch = null;
  }

  /** Returns the DC's work, or null if it has yet to decide on the configuration of this epoch. */
  #workSince(epoch: number): DcWork | null {
    const work = this.#leader?.engine.dcWork ?? null;
    return (work?.version?.epoch ?? -1) >= epoch ? work : null;
  }

  #followConfiguration(replica: Replica): void {
    const configuration = configurationOf(replica.cib.root);
    if (configuration === this.#configuration) return;
    this.#configuration = configuration;
    if (!this.#outdatedAtMs.has(replica.transition))
      this.#outdatedAtMs.set(replica.transition, this.#world.queue.nowMs);
    this.judge.onConfiguration(configuration);
    this.retries?.onConfiguration(configuration);
    this.#agents.onTiesChanged();
    this.#hands.onConfiguration();
    this.#disks.continuity.onConfiguration(configuration);
    if (this.judge.hasFormerUses) this.#untiedInEpoch ??= replica.cib.version.epoch;
    if (this.#configurations.length > 0 || this.judge.rules.primitives.size > 0)
      this.#configurations.push(configuration);
  }

  onSwitchOff(node: NodeName): void {
    const replica = this.#leader?.replica;
    const { bootId } = this.#world.nodes.get(node)!;
    const isAdmitted = replica?.nodes.get(node)?.bootId === bootId;
    const isEarlyStart = !isAdmitted && this.#world.waitsForOn.mayHit(node, bootId);
    if (replica?.drills.current?.target === node || isEarlyStart) this.judge.onFenceRequest(node);
    this.retries?.onSwitchOff(node);
    this.judge.onSwitchOff(node);
  }

  onPowerLoss(node: NodeName): void {
    this.judge.onPowerLoss(node);
    this.retries?.onPowerLoss(node);
  }

  whyUnsettled(): string {
    const [leased] = this.#leader === null ? [] : leasedMoves(this.#leader.replica.cib.root);
    if (leased !== undefined) return `a rebalancing has left ${leased.id}`;
    const { current } = this.#exchange;
    if (current !== null) return `the administrator still works on ${current}`;
    const [stray] = this.#strays === null ? [] : this.judge.unknownCopies;
    if (stray !== undefined) return `${stray.resource} is left by hand on ${stray.node}`;
    const [line] = this.#leftovers();
    if (line !== undefined) return `the administrator repeats: ${line}`;
    return this.judge.whyUnsettled(this.#leader?.engine.refusals);
  }

  #tidy(round: number): void {
    this.#liar = null;
    this.#agents.faults.repair();
    this.#agents.faults.needsProviders = false;
    for (const line of this.#strays?.remedies() ?? []) this.type(line, round);
    const isImpatient = round > 0 && round % PATIENT_ROUNDS === 0;
    for (const line of this.#leftovers(isImpatient)) this.type(line, round);
    this.#world.queue.after(TIDY_MS, () => this.#tidy(round + 1));
  }

  #leftovers(isImpatient: boolean = false): readonly string[] {
    if (this.#leader === null) return [];
    const { replica } = this.#leader;
    const cleansUp = isImpatient || this.judge.isQuiet;
    const primitives = new Set(cleansUp ? this.judge.rules.primitives.keys() : []);
    const lines = [...leftoverSettings(replica), ...leftoverFailures(replica, primitives)];
    lines.push(...this.#disks.leftovers(configurationOf(replica.cib.root)));
    if (isImpatient) {
      const stops = leftoverStops(replica, this.judge.startedMistyped);
      lines.push(...new Set([...stops, ...leftoverRejections(replica)]));
      lines.push(...leftoverDemotions(replica, (id) => this.#isBrokenAndBlocking(id)));
    }
    return lines.filter((line) => this.#ownsNodes || !line.startsWith("node-start"));
  }

  #isBrokenAndBlocking(id: string): boolean {
    return (
      this.judge.rules.primitives.get(id)?.mayBlock === true &&
      this.#agents.processes.all.some(({ resource, isBroken }) => resource === id && isBroken)
    );
  }

  /** Carries out one line of a script. `choice` selects one of the nodes that answer. */
  type(line: string, choice = 0): void {
    const world = this.#world;
    const [name = "", ...words] = line.split(" ").map((word) => this.#resolve(word));
    const step = STEPS[name];
    assert(step !== undefined, `${name} is a step`);
    const usable = world.names
      .filter((one) => one !== this.#exchange.current)
      .map((one) => world.nodes.get(one)!)
      .filter(isUsable);
    const node = usable[choice % usable.length];
    if (node === undefined) return;
    world.note(`${node.name}# ${[name, ...words].join(" ")}`);
    world.allowForCommand();
    const surroundings = {
      world,
      agents: this.#agents,
      hands: this.#hands,
      exchange: this.#exchange,
      disks: this.#disks,
      configurations: this.#configurations,
    };
    step.perform(new NodeTerminal(surroundings, node), ...words);
  }

  /**
   * Replaces `home:ID` by the node with the resource's highest role, and `spare:ID` by the next.
   * Both keep their first meaning. `host:ID` is where that role is now.
   */
  #resolve(word: string): string {
    const [, kind, id] = /^(home|spare|host):(.+)/.exec(word) ?? [];
    if (id === undefined) return word;
    const { names, nodes } = this.#world;
    const primitive = [...this.judge.rules.primitives.values()].find(({ path }) =>
      path.includes(id),
    );
    const host = (role: "promoted" | "active"): string | undefined =>
      names.find((name) => nodes.get(name)!.agents[role].has(primitive?.id ?? id));
    const current = host("promoted") ?? host("active") ?? names[0]!;
    if (kind === "host") return current;
    const home = this.#homes.get(id) ?? current;
    this.#homes.set(id, home);
    return kind === "home" ? home : names[(names.indexOf(home) + 1) % names.length]!;
  }
}

function isUsable({ reachableEngine }: SimNode): boolean {
  return (reachableEngine?.running.replica.lastChange.atMs ?? 0) > 0;
}
