/** Checks the safety invariants of docs/decisions.md after each step. A violation ends the run. */
import {
  type Command,
  type MemberList,
  type Replica,
  activeOn,
  replicaDigest,
  resourceHistory,
} from "@quorate/replica";
import type { Engine, Packet } from "@quorate/policy-engine";
import {
  type Authority,
  type BootId,
  type ClusterEvent,
  type NodeName,
  compareAuthority,
} from "@quorate/core";
import type { ExecutorRequest, Operation } from "@quorate/executor";
import type { FenceRequest } from "@quorate/fencing-gateway";
import type { MembershipReport } from "@quorate/membership";
import type { Machine } from "../machine.ts";
import { decode } from "../world/codec.ts";
import { FatalFailures } from "./fatal-failures.ts";
import type { Health } from "./health.ts";
import { MemberLists } from "./member-lists.ts";
import { isSameCluster } from "./recoveries.ts";
import { RestartsInPlace } from "./restarts-in-place.ts";
import { UnwrittenCommits } from "./unwritten-commits.ts";
import { Violation } from "./violation.ts";

/** Wall time at virtual time 0. */
export const WALL_START_MS = 1_700_000_000_000;
/**
 * Once a node was last suspected longer ago than this, the suspicion no longer justifies removing
 * the node from the membership view.
 */
const SUSPICION_MEMORY_MS = 5_000;
/**
 * The maximum delay from the executor's decision to run an operation until the agent starts. The
 * delay includes a disk write.
 */
const SPAWN_LAG_MS = 200;
/** The checker compares the replicas once per this many log entries. */
const COMPARE_EVERY = 8;
const ALLOWED_WITHOUT_QUORUM: ReadonlySet<string> = new Set(["stop", "demote", "monitor"]);

/**
 * Returns true if one of the given fence devices (default: any device) wrongly reported the machine
 * as off during the boot `bootId`.
 */
type LiedAbout = (bootId: BootId | null, devices?: readonly string[]) => boolean;

/**
 * The DC's term and view that an executor holds before any DC has taken control of the executor.
 */
const NOBODY: Authority = { term: 0, view: 0 };

/** A fencing that one of two nodes has begun without quorum. */
interface PeerFailover {
  readonly id: string;
  readonly atMs: number;
  readonly peer: Machine;
  /** The boot that is being fenced, and the last one from which the node had heartbeats. */
  readonly bootIds: readonly (BootId | null)[];
}

/** When a view was decided, and which nodes a DC declares lost in it for their silence. */
interface Decision {
  readonly atMs: number;
  readonly silent: readonly NodeName[];
}

export class Checker {
  readonly #now: () => number;
  readonly #health: Health;
  readonly #comparedEvery: number;
  readonly #nodes: () => readonly Machine[];
  readonly #leaders = new Map<number, NodeName>();
  /**
   * The candidate that each voter chose in each term, keyed by `storeId/term`. A voter is
   * identified by the id of its Raft store.
   */
  readonly #votes = new Map<string, NodeName>();
  /** The same for votes from stale stores, which count only if the election is unanimous. */
  readonly #staleVotes = new Set<string>();
  /** Null unless a node can be the sole voter. */
  readonly #unwritten: UnwrittenCommits | null;
  /** The node that has applied its own peer failover in the current step. */
  #takingOver: NodeName | null = null;
  /** The committed log entries by index, as seen by the first node that applied each entry. */
  readonly #log = new Map<number, string>();
  /** For each Raft term, the highest log index that was first applied during that term. */
  readonly #newestIn = new Map<number, number>();
  readonly lists: MemberLists;
  readonly fatalFailures: FatalFailures;
  /** The node with a lasting fault (unhealed-fault.ts), whose effects the checkers cannot sample. */
  lastinglyFaulty: NodeName | null = null;
  /** If true, no resource may start on a node before it is unfenced. */
  needsUnfencing = false;
  /** True for a clone that a lying scheduler may start before a fencing. The judge counts its copies. */
  mayStartEarly: (resource: string) => boolean = () => false;
  /** Called when a CIB change is committed. */
  onChange: (requestId: string, index: number) => void = () => {};
  /** Called when a sole voter's process ends before an entry has reached its disk. */
  onUnwritten: (index: number) => void = () => {};
  /** The proposed views by their JSON, with virtual times: the nodes' own clocks may be wrong. */
  readonly #proposals = new Map<string, Decision>();
  readonly #peerFailovers = new Map<NodeName, PeerFailover>();
  /** The committed views by their index. */
  readonly #decisions = new Map<number, Decision>();
  readonly #states = new Map<number, Readonly<Record<string, string>>>();
  readonly #events = new Map<string, string>();
  readonly #fenceIntents = new Map<
    string,
    { readonly target: NodeName; readonly bootId: BootId | null }
  >();
  /** The DC's authority (term and view) as stored on each executor's disk. */
  readonly #claimed = new Map<NodeName, Authority>();
  /** When each observer last suspected each target node, keyed by `observer>target`. */
  readonly #suspected = new Map<string, number>();
  /** The last boot of each target that each observer has heard, with the same keys. */
  readonly #heardBoots = new Map<string, BootId | null>();

  /** The resources that have ever got a start or a migration on a node, as `node resource`. */
  readonly #started = new Set<string>();
  readonly #restarts = new RestartsInPlace();
  readonly #liedAbout: LiedAbout;
  /** True if an isolating device keeps the machine from its storage. */
  readonly #isBlocked: (node: NodeName) => boolean;

  constructor(options: {
    now: () => number;
    nodes: () => readonly Machine[];
    health: Health;
    initialNodes: MemberList;
    liedAbout?: LiedAbout;
    isBlocked?: (node: NodeName) => boolean;
    twoNodes?: boolean;
    logScale?: number;
    monitorFences?: boolean;
  }) {
    this.#comparedEvery = COMPARE_EVERY * (options.logScale ?? 1);
    this.fatalFailures = new FatalFailures(options.monitorFences === true);
    this.#unwritten = options.twoNodes === true ? new UnwrittenCommits() : null;
    this.#liedAbout = options.liedAbout ?? (() => false);
    this.#isBlocked = options.isBlocked ?? (() => false);
    this.lists = new MemberLists(options.initialNodes, options.now);
    this.#health = options.health;
    this.#now = options.now;
    this.#nodes = options.nodes;
  }

  get entries(): number {
    return this.#log.size;
  }

  /** Invariant 1: at most one leader per term. Returns true if the node was just elected. */
  afterEngineStep(node: NodeName, engine: Engine): boolean {
    const { role, term } = engine.raftStatus;
    const hasTakenOver = this.#takingOver === node;
    this.#takingOver = null;
    this.#unwritten?.endStep(node);
    if (role !== "leader") return false;
    const known = this.#leaders.get(term);
    this.#leaders.set(term, known ?? node);
    if (known !== undefined && known !== node)
      throw new Violation(`invariant 1: ${known} and ${node} both lead term ${term}`);
    // A peer failover is no election. `applying` has checked that it keeps every committed entry,
    // and `#committed` that the peer is off
    if (known === undefined && !hasTakenOver) this.#checkElection(node, term);
    return known === undefined;
  }

  /** Forgets the terms and entries that a sole voter had not written when its process ended. */
  engineEnded({ name, disk: { log } }: Machine): void {
    if (this.#unwritten === null) return;
    this.#unwritten.processEnded(name, log.lastIndex);
    const { term: storedTerm } = log;
    for (const [term, leader] of this.#leaders)
      if (leader === name && term > storedTerm && term === this.#newestTerm)
        this.#leaders.delete(term);
  }

  get #newestTerm(): number {
    return Math.max(...this.#leaders.keys());
  }

  /**
   * Invariant 1: a new leader has the votes of a majority of its newest committed member list, and
   * each vote comes from the Raft store that the list records for the voter. The leader's vote for
   * itself counts although it is never sent. The leader's log also holds every entry that any node
   * applied in the leader's term or earlier. Entries applied in later terms are exempt, because a
   * paused node may learn of its election late. So are those of the cluster before a recovery.
   */
  #checkElection(node: NodeName, term: number): void {
    const { log } = this.#nodes().find(({ name }) => name === node)!.disk;
    const { storeId, changedAt = 0 } = log.identity;
    const members = this.lists.madeAt(changedAt);
    if (members === undefined)
      throw new Violation(
        `invariant 1: ${node} leads term ${term} by a member list that was never committed`,
      );
    const voters = Object.entries(members).filter(([, { votes }]) => votes);
    const voted = ([name, member]: (typeof voters)[number]): boolean =>
      name === node
        ? member.storeId === storeId
        : this.#votes.get(`${member.storeId}/${term}`) === node;
    const by = voters.filter(voted).map(([name]) => name);
    const hasAgreed = ([name, member]: (typeof voters)[number]): boolean =>
      voted([name, member]) || this.#staleVotes.has(`${member.storeId}/${term}/${node}`);
    const isUnanimousPair = this.#unwritten !== null && Object.entries(members).every(hasAgreed);
    if (by.length * 2 <= voters.length && !isUnanimousPair)
      throw new Violation(
        `invariant 1: ${node} leads term ${term} by the votes of only ${by.join(", ")}`,
      );
    const newest = Math.max(
      0,
      ...[...this.#newestIn].map(([appliedIn, index]) =>
        appliedIn <= term && isSameCluster(appliedIn, term) ? index : 0,
      ),
    );
    const entry = log.entry(newest);
    const isOther =
      entry !== null &&
      (entry.data.length === 0 || decode(entry.data).text !== this.#log.get(newest));
    if (log.lastIndex < newest || isOther)
      throw new Violation(
        `invariant 1: ${node} leads term ${term} without entry ${newest}, which was committed`,
      );
  }

  /** Invariant 1: each voter, identified by its Raft store, grants at most one vote per term. */
  sent(packet: Packet): void {
    if (packet.kind !== "raft" || packet.message.kind !== "voteReply" || !packet.message.granted)
      return;
    const { from, to, term, doubt } = packet.message;
    const key = `${packet.storeId ?? from}/${term}`;
    if (doubt !== undefined) return void this.#staleVotes.add(`${key}/${to}`);
    const known = this.#votes.get(key) ?? to;
    if (known !== to)
      throw new Violation(`invariant 1: ${from} voted for ${known} and for ${to} in term ${term}`);
    this.#votes.set(key, to);
  }

  /** Called for each request to a fencing-gateway. */
  asked(from: NodeName, { fenceId, target, targetBootId, action }: FenceRequest): void {
    const id = /^takeover\.[^.]+\.\d+/.exec(fenceId)?.[0];
    if (id === undefined || (action !== "off" && action !== "reboot")) return;
    const peer = this.#nodes().find(({ name }) => name === target)!;
    if (this.#peerFailovers.get(from)?.id === id) {
      if (this.#runningPeerFailover(from) === null) this.#health.onNextLevel(from, peer.name);
      return;
    }
    const bootIds = [targetBootId, this.#heardBoots.get(`${from}>${peer.name}`) ?? null];
    this.#peerFailovers.set(from, { id, atMs: this.#now(), peer, bootIds });
    if (!this.hasFenceIntent(peer.bootId)) this.#health.onPeerFailover(from, peer.name);
  }

  /** True if a committed entry orders the fencing of this boot. */
  hasFenceIntent(bootId: BootId): boolean {
    return [...this.#fenceIntents.values()].some((intent) => intent.bootId === bootId);
  }

  /** Called when a leader, or one of two nodes that takes over, proposes the command. */
  proposed(command: Command, { name, engine }: Machine): void {
    if (command.kind !== "view") return;
    const silent = command.gone.flatMap(({ node, silentMs }) =>
      silentMs === undefined ? [] : node,
    );
    const decision =
      engine?.raftStatus.role === "leader"
        ? { atMs: this.#now(), silent }
        : { atMs: this.#runningPeerFailover(name)?.atMs ?? this.#now(), silent: [] };
    this.#proposals.set(JSON.stringify(command), decision);
  }

  /**
   * Returns the node's peer failover if that may continue, as it does when the link returns. It
   * must end when the peer reboots, unless the peer's store is stale and may be another machine's.
   */
  #runningPeerFailover(node: NodeName): PeerFailover | null {
    const peerFailover = this.#peerFailovers.get(node);
    if (peerFailover === undefined) return null;
    const { bootId, engine } = peerFailover.peer;
    const isStale = (engine?.staleStoreWhy ?? "") !== "";
    return isStale || peerFailover.bootIds.includes(bootId) ? peerFailover : null;
  }

  /**
   * Invariant 1: a committed entry is never lost or changed, and replicas that applied the same
   * entries are equal. Called before `index` is applied.
   */
  applying(
    node: NodeName,
    {
      index,
      term,
      command,
      text,
      replica,
    }: { index: number; term: number; command: Command; text: string; replica: Replica },
  ): void {
    const known = this.#log.get(index);
    if (known === undefined) {
      this.#unwritten?.applied(node, index, this.#undoOf(index, term));
      if (command.kind === "members" && command.requestId.startsWith(`takeover-${node}-`))
        this.#takingOver = node;
      this.#log.set(index, text);
      this.#newestIn.set(term, Math.max(this.#newestIn.get(term) ?? 0, index));
      if (command.kind === "cib") this.onChange(command.requestId, index);
      if (command.kind === "cibPatch" && command.isLast) this.onChange(command.requestId, index);
      if (command.kind === "joined") this.fatalFailures.reported(command.history, command);
      this.lists.committed(index, command, replica);
      if (this.#proposals.has(text)) this.#decisions.set(index, this.#proposals.get(text)!);
      this.#committed(command);
      this.#restarts.committed(command, replica);
    } else if (known !== text)
      throw new Violation(`invariant 1: entry ${index} on ${node} ${difference(text, known)}`);
    if (index % this.#comparedEvery === 0) this.#compare(node, replica);
  }

  #undoOf(index: number, term: number): () => void {
    const newest = this.#newestIn.get(term) ?? 0;
    return () => {
      this.#log.delete(index);
      for (const applied of this.#states.keys()) if (applied >= index) this.#states.delete(applied);
      this.#newestIn.set(term, newest);
      this.lists.forget(index);
      this.onUnwritten(index);
    };
  }

  #compare(node: NodeName, replica: Replica): void {
    const { applied, roster, nodes, fences, fencedBootIds, cursors, displaced, requests } = replica;
    const parts = {
      roster,
      nodes: [...nodes],
      fences,
      fencedBootIds: [...fencedBootIds],
      drills: replica.drills,
      plugs: [...replica.plugs],
      cursors: [...cursors],
      displaced: [...displaced],
      // The elements of a CIB from a snapshot have other line numbers. Digests omit the messages
      requests: [...requests].map(([id, error]) => [
        id,
        error && { ...error, message: error.message.replaceAll(/^\d+:\d+ | at \d+:\d+/gm, "") },
      ]),
    };
    const state = {
      digest: replicaDigest(replica),
      ...Object.fromEntries(
        Object.entries(parts).map(([name, part]) => [name, JSON.stringify(part)]),
      ),
    };
    const known = this.#states.get(applied);
    this.#states.set(applied, known ?? state);
    const other = Object.entries(state).find(
      ([name, text]) => known !== undefined && known[name] !== text,
    );
    if (other === undefined) return;
    const [name, text] = other;
    throw new Violation(
      `invariant 1: at entry ${applied} ${name} of the replica of ${node} ${difference(text, known![name]!)}`,
    );
  }

  /**
   * Invariant 3: a node that the log records as fenced is off, or has rebooted. If the log records
   * an isolation, the node may instead have lost its storage.
   */
  #committed(command: Command): void {
    if (command.kind === "fenceStarted") {
      this.#fenceIntents.set(command.fenceId, command);
      this.#health.onFenceIntent(command.target);
    }
    if (command.kind !== "fenceEnded" || command.outcome !== "succeeded") return;
    const intent = this.#fenceIntents.get(command.fenceId);
    const node = this.#nodes().find(({ name }) => name === intent?.target);
    if (this.#liedAbout(intent?.bootId ?? null, command.device?.split(",") ?? [])) return;
    if (command.isIsolated === true && node !== undefined && this.#isBlocked(node.name)) return;
    if (intent !== undefined && node?.powered === true && node.bootId === intent.bootId) {
      throw new Violation(
        `invariant 3: fencing of ${node.name} is in the log as succeeded, but it still runs`,
      );
    }
  }

  /** Invariant 3: a boot that a fencing has isolated never gets its storage back. */
  restored(node: NodeName, bootId: BootId): void {
    if (this.hasFenceIntent(bootId))
      throw new Violation(`invariant 3: ${node} gets its storage back in the boot that was fenced`);
    this.activity();
  }

  /** Invariant 2: an exclusive resource actually runs on at most one node that has its storage. */
  activity(): void {
    const where = new Map<string, NodeName>();
    for (const node of this.#nodes()) {
      if (!node.powered || this.#liedAbout(node.bootId) || this.#isBlocked(node.name)) continue;
      for (const resource of node.active) {
        if (!/^g\d/.test(resource)) continue;
        const other = where.get(resource);
        if (other !== undefined)
          throw new Violation(`invariant 2: ${resource} runs on ${other} and on ${node.name}`);
        where.set(resource, node.name);
      }
    }
  }

  /** Invariant 3: the DC starts no resource that may still run on an unfenced lost node. */
  commanded(to: NodeName, request: ExecutorRequest, replica: Replica): void {
    if (request.kind === "execute") this.#restarts.commanded(to, request.operation);
    if (
      request.kind !== "execute" ||
      request.operation.task !== "start" ||
      request.operation.agent.class === "stonith"
    )
      return;
    const { resource, meta } = request.operation;
    // One step can start an instance beside a member's, and then apply the view that loses that member
    const isOvertaken = request.authority.view < replica.view.id;
    if (this.mayStartEarly(resource) || (isOvertaken && meta["globally_unique"] === "false"))
      return;
    for (const node of activeOn(replica, resource)) {
      const wasStarted = this.#started.has(`${node} ${resource}`);
      if (hasOnlyRejectedCalls(replica, { node, resource, wasStarted })) continue;
      const condition = replica.nodes.get(node)?.condition;
      if (node !== to && (condition === "lost" || condition === "fencing"))
        throw new Violation(
          `invariant 3: start of ${resource} on ${to} while ${node}, where it ran, is ${condition}`,
        );
    }
  }

  /**
   * Invariant 4: the DC's term and view that an executor has stored never decrease. Called when the
   * executor has written a new DC's term and view to disk, whether or not the DC gets an answer.
   */
  claimed(node: NodeName, authority: Authority): void {
    const known = this.#claimed.get(node) ?? NOBODY;
    if (compareAuthority(authority, known) < 0)
      throw new Violation(
        `invariant 4: ${node} went back to ${shown(authority)}, claimed is ${shown(known)}`,
      );
    this.#claimed.set(node, authority);
  }

  /**
   * Resets the executor's stored authority (term and view) after the node's disk was swapped while
   * it was off.
   */
  otherDisk(node: NodeName, authority: Authority | null): void {
    this.#claimed.set(node, authority ?? NOBODY);
  }

  /**
   * Invariant 4: an executor must store a new DC's term and view durably before it answers that DC,
   * because the DC relies on the executor to refuse older DCs from then on.
   */
  claimAnswered(node: NodeName, authority: Authority): void {
    const known = this.#claimed.get(node) ?? NOBODY;
    if (compareAuthority(authority, known) !== 0)
      throw new Violation(
        `invariant 4: ${node} answers a claim for ${shown(authority)}, on its disk is ${shown(known)}`,
      );
  }

  /**
   * Invariant 4: an executor runs operations only for the DC (term and view) that most recently
   * took control of the executor. A node that is not connected to a quorum only stops, demotes and
   * monitors, except for restarts in place. Operations on one resource never overlap on a node.
   */
  spawned(
    node: Machine,
    { operation, authority }: { readonly operation: Operation; readonly authority: Authority },
  ): void {
    const what = `${operation.task} of ${operation.resource} on ${node.name}`;
    if (this.needsUnfencing && operation.task === "start" && !node.isUnfenced) {
      throw new Violation(`${what} before its unfencing`);
    }
    const busy = node.runningOn(operation.resource);
    if (busy !== null) throw new Violation(`invariant 4: ${what} while ${busy} still works on it`);
    const isOrdered = this.#restarts.isOrdered(node.name, operation);
    if (!ALLOWED_WITHOUT_QUORUM.has(operation.task)) {
      if (!isOrdered) this.#checkOwnDecision(node, operation, what);
      else if (node.quorumLostForMs > SPAWN_LAG_MS)
        throw new Violation(`invariant 4: ${what} without quorum`);
    }
    this.#restarts.spawned(node, operation);
    if (["start", "migrate_from"].includes(operation.task))
      this.#started.add(`${node.name} ${operation.resource}`);
    if (!isOrdered && /:(alone|restart)-/.test(operation.transitionKey)) return;
    const claimed = this.#claimed.get(node.name) ?? NOBODY;
    if (compareAuthority(authority, claimed) !== 0)
      throw new Violation(
        `invariant 4: ${what} for ${shown(authority)}, claimed is ${shown(claimed)}`,
      );
  }

  /** Invariant 4: an operation that needs quorum and comes from no DC is a restart in place. */
  #checkOwnDecision(node: Machine, { task, resource }: Operation, what: string): void {
    if (task !== "start") throw new Violation(`invariant 4: ${what}, decided without quorum`);
    // The peer of a node that a device wrongly reported as off has continued alone
    const why = this.#liedAbout(node.bootId) ? null : this.#restarts.objection(node, resource);
    if (why !== null) throw new Violation(`invariant 4: ${what} without quorum: ${why}`);
  }

  suspicions(observer: NodeName, report: MembershipReport): void {
    for (const { node, state, bootId } of report.peers) {
      if (state === "suspected") this.#suspected.set(`${observer}>${node}`, this.#now());
      this.#heardBoots.set(`${observer}>${node}`, bootId);
    }
  }

  /**
   * Records the nodes that a heartbeat lists as suspected. The heartbeat may be sent before the
   * sender's own membership report lists those nodes.
   */
  accused(observer: NodeName, suspects: readonly NodeName[]): void {
    for (const node of suspects) this.#suspected.set(`${observer}>${node}`, this.#now());
  }

  /**
   * Invariant 6: every replica derives the same events. Also checks that a node is declared lost
   * for silence only if a majority suspected it.
   */
  events(events: readonly ClusterEvent[]): void {
    for (const event of events) {
      const id = `${event.index}.${event.ordinal}`;
      const text = `${event.type}: ${event.message}`;
      const known = this.#events.get(id);
      if (known !== undefined && known !== text)
        throw new Violation(`invariant 6: event ${id} is "${text}", and was "${known}"`);
      this.#events.set(id, text);
      // The simulation never corrupts memory, so replicas must not differ
      if (event.type === "quorum.replica-differed")
        throw new Violation(`invariant 1: ${event.message}`);
      if (known !== undefined) continue;
      const machine = this.#nodes().find(({ name }) => name === event.node);
      if (machine === undefined) continue;
      if (event.type === "node.lost") this.#onLost(machine.name, event);
      // A peer failover commits the loss and the fence intent together, before either event is
      // published
      if (event.type === "fencing.started") this.#health.onFenceIntent(machine.name);
      if (event.type === "resource.failed") this.fatalFailures.committed(event, machine);
    }
  }

  /**
   * Checks that declaring a node lost was justified at the time of the proposal. The commit time is
   * not used, because another leader may commit the proposal much later.
   */
  #onLost(node: NodeName, { index, message }: ClusterEvent): void {
    const { atMs, silent } = this.#decisions.get(index) ?? { atMs: this.#now(), silent: [] };
    this.#health.onLost({ node, atMs }, message);
    if (silent.includes(node)) this.#checkLoss(node, atMs);
  }

  /**
   * Invariant 3: when a fencing-gateway reports success, the target machine is really off or has
   * rebooted.
   */
  fenced(node: Machine, bootId: string | null): void {
    if (node.powered && node.bootId === bootId)
      throw new Violation(
        `invariant 3: fencing of ${node.name} is reported to have succeeded, but it still runs`,
      );
  }

  #checkLoss(node: NodeName, decidedAtMs: number): void {
    const since = decidedAtMs - SUSPICION_MEMORY_MS;
    const names = this.#nodes().map(({ name }) => name);
    const witnesses = names.filter(
      (observer) =>
        (this.#suspected.get(`${observer}>${node}`) ?? Number.NEGATIVE_INFINITY) >= since,
    );
    if (!this.lists.isMajority(witnesses, since))
      throw new Violation(
        `view by minority: ${node} was declared lost on the suspicion of only ${witnesses.join(", ")}`,
      );
  }
}

/**
 * The history counts such a resource as active, although it has never run on the node. Besides
 * probes, a lying scheduler can send a monitor without its start, and a stop follows.
 */
function hasOnlyRejectedCalls(
  { cib }: Replica,
  { node, resource, wasStarted }: { node: NodeName; resource: string; wasStarted: boolean },
): boolean {
  const calls = resourceHistory(cib, node, resource)!.children.map((one) => one.attributes);
  const wasMonitored = !wasStarted && calls.some(({ interval }) => interval !== "0");
  return calls.every(({ operation, interval, "rc-code": rc = "" }) =>
    wasMonitored
      ? ["2", "5", "6", "7"].includes(rc)
      : operation === "monitor" && interval === "0" && (rc === "2" || rc === "6"),
  );
}

/** Quotes both texts around their first difference. */
function difference(text: string, known: string): string {
  let at = 0;
  while (at < text.length && text[at] === known[at]) at += 1;
  const from = Math.max(0, at - 20);
  return `says ${text.slice(from, from + 60)}, and elsewhere ${known.slice(from, from + 60)}`;
}

function shown({ term, view }: Authority): string {
  return `term ${term} view ${view}`;
}
