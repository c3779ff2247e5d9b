/**
 * Manages the members' executors for one leadership term. Claims each executor (makes it obey only
 * this DC), commits the executor's operation history, sends commands and receives results. Source:
 * decision "Authority".
 */
import { isClusterStopRequested } from "@quorate/cib";
import {
  type Authority,
  type LogIndex,
  type NodeName,
  type SessionId,
  type Time,
} from "@quorate/core";
import type { ExecutorReply, ExecutorReport, OperationResult } from "@quorate/executor";
import {
  type NodeCondition,
  type Replica,
  type ViewMember,
  grantFor,
  historyOf,
  needsGrant,
  nodeState,
  activeOn,
  isLost,
} from "@quorate/replica";
import { hasSurvivedFencing } from "../../fence-state/fencing-survivors.ts";
import type { DcEffect, OutgoingRequest } from "../../io/effects.ts";
import type { DcConfig } from "../../io/engine-config.ts";
import type { Liveness } from "../../liveness/liveness.ts";
import { isAskedToLeave } from "../../node-state/leave-request.ts";
import {
  type CommandBody,
  ExecutorLink,
  type LinkEvent,
  REQUEST_TIMEOUT_MS,
} from "./executor-link.ts";
import { resultsForLog } from "./operation-marks.ts";
import {
  type AppliedCleanup,
  type Cancellation,
  monitorsAfterCleanup,
  monitorsAtClaim,
} from "./leftover-monitors.ts";
import { loggedDigest } from "./logged-history.ts";
import type { TransitionController } from "./transition-controller.ts";
import { withoutStaleAbsences } from "./unverified-states.ts";

export interface ExecutorsPorts {
  readonly emit: (effect: DcEffect) => void;
  /** Requests a scheduler run. */
  readonly requestDecision: (why: string) => void;
  /** Receives the outcome of each command. */
  readonly transitions: Pick<
    TransitionController,
    "isFencing" | "onFound" | "onNodeGone" | "onRefused" | "onTaken"
  >;
  /** True if the answers of the node's executor do not count, because of a crash loop. */
  readonly isGivenUp: (node: NodeName) => boolean;
  /** Returns a request token that is unique across all leadership terms of this process. */
  readonly nextToken: () => number;
}

export interface ExecutorsOptions {
  readonly node: NodeName;
  readonly term: number;
  readonly replica: Replica;
  readonly liveness: Liveness;
  readonly rules: Pick<DcConfig, "commandDeadTimeMs" | "claimTimeoutMs">;
  readonly ports: ExecutorsPorts;
}

/** Idle mode ends if a ping has gone unanswered for this long. */
const SETTLED_WAIT_MS_MAX = 600;
const TO_FENCE: ReadonlySet<NodeCondition> = new Set(["lost", "fencing"]);

type Claimed = Extract<ExecutorReply, { kind: "claimed" }>;

interface SeenReport {
  readonly session: SessionId;
  readonly sequence: number;
}

export class Executors {
  readonly links: Map<NodeName, ExecutorLink> = new Map();
  /**
   * Nodes that may leave the view, because their executors have stopped accepting commands in the
   * current term and view.
   */
  readonly closed: Set<NodeName> = new Set();
  readonly #options: ExecutorsOptions;
  /**
   * This DC's authority (term and view). Null until this node has committed a view as the leader.
   */
  #authority: Authority | null = null;
  /** Nodes whose operation history has been committed in this term. */
  readonly #joined = new Set<NodeName>();
  readonly #joining = new Set<NodeName>();
  readonly #reportsProposed = new Map<NodeName, SeenReport>();
  /** Nodes whose next claim is committed in any case, to correct their grants in the ledger. */
  readonly #outdated = new Set<NodeName>();
  #needsView = false;

  constructor(options: ExecutorsOptions) {
    this.#options = options;
  }

  get authority(): Authority | null {
    return this.#authority;
  }

  /** True if a view must be committed, even with the same members, to claim an executor. */
  get needsView(): boolean {
    return this.#needsView;
  }

  /** True if any node is waiting to be fenced. */
  get isUrgent(): boolean {
    const { nodes } = this.#options.replica;
    return [...nodes.values()].some(({ condition }) => TO_FENCE.has(condition));
  }

  /** True if a node has survived its fencing, on which earlier commands may have relied. */
  get #hasFencingSurvivor(): boolean {
    const { replica } = this.#options;
    return [...replica.nodes.keys()].some((node) => hasSurvivedFencing(replica, node));
  }

  /**
   * The members whose operation history the scheduler still needs. While a fencing is pending, a
   * node is not waited for if its executor has accepted no DC since the node booted.
   */
  get missing(): readonly NodeName[] {
    const { replica, ports } = this.#options;
    const { isUrgent } = this;
    const isMissing = (node: NodeName): boolean => {
      const isNew = replica.nodes.get(node)?.session === null;
      return !this.#joined.has(node) && !(isNew && (isUrgent || ports.transitions.isFencing(node)));
    };
    return replica.view.members.map(({ node }) => node).filter(isMissing);
  }

  /**
   * Call when this leader has committed a view. Asks the executor of every member to obey this DC.
   */
  onView(index: LogIndex, view: readonly ViewMember[], time: Time): void {
    const { replica, term, node: dc } = this.#options;
    const authority: Authority = { term, view: index };
    this.#authority = authority;
    this.#needsView = false;
    const members = new Set(view.map(({ node }) => node));
    for (const node of this.links.keys()) if (!members.has(node)) this.#drop(node, time);
    for (const { node } of view) {
      // The node has rebooted, so commands for its previous boot are void
      if (replica.nodes.get(node)?.session === null) this.#drop(node, time);
      const link = this.links.get(node) ?? this.#newLink(node, authority);
      this.links.set(node, link);
      this.closed.delete(node);
      this.#request([link.claim(authority, dc, time.nowMs)]);
    }
  }

  /** The members whose operation history has not been committed in this term. */
  get unclaimed(): readonly NodeName[] {
    const { members } = this.#options.replica.view;
    return members.filter(({ node }) => !this.#joined.has(node)).map(({ node }) => node);
  }

  get unaccepted(): ExecutorLink["unaccepted"] {
    return [...this.links.values()].flatMap((link) => link.unaccepted);
  }

  /** True if every executor has accepted this DC and all commands, and answers pings. */
  get isSettled(): boolean {
    const { liveness } = this.#options;
    return [...this.links.values()].every(
      ({ node, isSettled }) =>
        isSettled && (liveness.of(node)?.silentMs ?? 0) < SETTLED_WAIT_MS_MAX,
    );
  }

  /** Repeats unanswered requests, and pings idle executors. */
  tick({ nowMs }: Time, isInIdleMode: boolean): void {
    for (const link of this.links.values()) {
      if (isInIdleMode && link.skipsPing(this.links.size, nowMs)) continue;
      this.#request(link.tick(this.#options.node, nowMs));
    }
  }

  send({ node, tag, body }: { node: NodeName; tag: string; body: CommandBody }, time: Time): void {
    const link = this.links.get(node);
    if (link !== undefined) return this.#request(link.send(tag, body, time.nowMs));
    this.#options.ports.transitions.onRefused(tag, `${node} is not in the view`, time);
  }

  /**
   * Tells a leaving node's executor to stop accepting commands, once its resources have moved away.
   */
  close(node: NodeName, time: Time): void {
    const link = this.links.get(node);
    if (link !== undefined) this.#request(link.close(time.nowMs));
  }

  /** Withdraws every `close`. Takes effect with the next view. */
  reopen(): void {
    for (const link of this.links.values()) link.reopen();
    this.closed.clear();
  }

  onReply(
    { node, token, reply }: { node: NodeName; token: number; reply: ExecutorReply },
    time: Time,
  ): void {
    const link = this.links.get(node);
    if (link === undefined) return;
    const isAnswer = link.isAnsweredBy(reply);
    const { events, send } = link.receive(token, reply, time.nowMs);
    const { liveness, ports } = this.#options;
    if (isAnswer) liveness.onAnswer(node, ports.isGivenUp(node));
    this.#request(send);
    for (const item of events) this.#onLinkEvent(link, item, time);
  }

  /** Proposes the new results in an executor's report. */
  onReport(report: ExecutorReport, time: Time): void {
    const { replica, ports } = this.#options;
    const { node, session, sequence } = report;
    const link = this.links.get(node);
    if (link === undefined || !link.claimed) return;
    // Either the report is late or the executor has restarted. Ping the executor to find out which
    if (link.session !== session) return this.#request(link.acknowledge(0));
    if (!this.#joined.has(node) && !this.#joining.has(node)) return;
    const record = replica.nodes.get(node);
    const known = record?.session === session ? record.reportSequence : 0;
    const proposed = this.#reportsProposed.get(node);
    const highest = Math.max(known, proposed?.session === session ? proposed.sequence : 0);
    if (sequence <= known) this.#request(link.acknowledge(known));
    if (sequence <= highest || report.results.length === 0) return;
    this.#reportsProposed.set(node, { session, sequence });
    // Earlier results are already committed or proposed
    const fresh = report.results.slice(-Math.min(report.results.length, sequence - highest));
    const results = this.#forLog(node, fresh);
    const command = { atMs: time.wallMs, node, session, reportSequence: sequence, results };
    ports.emit({ kind: "propose", command: { kind: "results", ...command } });
  }

  /** Acknowledges committed results, so that the executor stops resending them. */
  acknowledge({ node, session, sequence }: SeenReport & { readonly node: NodeName }): void {
    const link = this.links.get(node);
    if (link?.session === session) this.#request(link.acknowledge(sequence));
  }

  /** Call when a `joined` entry was applied or rejected. */
  onJoined(node: NodeName, accepted: boolean): void {
    this.#joining.delete(node);
    if (!accepted) return;
    this.#joined.add(node);
    this.#options.ports.requestDecision(`${node} joined`);
  }

  /** Call when a `cleanup` entry was applied. */
  onCleanup(cleanup: AppliedCleanup, time: Time): void {
    for (const link of this.links.values())
      this.#cancel(link, monitorsAfterCleanup(this.#options.replica, link.node, cleanup), time);
  }

  /** No transition waits for these commands. */
  #cancel(link: ExecutorLink, monitors: readonly Cancellation[], { nowMs }: Time): void {
    for (const body of monitors) this.#request(link.send("leftover", body, nowMs));
  }

  #newLink(node: NodeName, authority: Authority): ExecutorLink {
    const { node: dc, replica, liveness, ports } = this.#options;
    const mayBePaused = (): boolean => node !== dc && liveness.allowsPauses;
    const historySize = (): number => {
      const state = nodeState(replica.cib, node);
      return state === null ? 0 : historyOf(state).length;
    };
    return new ExecutorLink({
      node,
      authority,
      nextToken: ports.nextToken,
      mayBePaused,
      historySize,
      loggedDigest: () => this.#loggedDigest(node),
      isWithdrawn: (operation) =>
        ["start", "promote"].includes(operation.task) &&
        needsGrant(operation) &&
        (this.#hasFencingSurvivor ||
          activeOn(replica, operation.resource).some((host) => isLost(replica, host))),
      knownSession: replica.nodes.get(node)?.session ?? null,
    });
  }

  #loggedDigest(node: NodeName): string | null {
    return this.#outdated.has(node) ? null : loggedDigest(this.#options.replica, node);
  }

  /** Claims the executor again, under a new view, and then commits its whole history. */
  #readHistory(node: NodeName): void {
    this.#outdated.add(node);
    this.#needsView = true;
  }

  /** A hung agent delays a `close`. If the leave is withdrawn meanwhile, every plan would fail. */
  #reopenIfStaying(link: ExecutorLink): void {
    const { cib } = this.#options.replica;
    if (!link.isClosing || isAskedToLeave(cib, link.node) || isClusterStopRequested(cib)) return;
    link.reopen();
    this.#needsView = true;
  }

  #drop(node: NodeName, time: Time): void {
    this.links.delete(node);
    this.#joined.delete(node);
    this.#joining.delete(node);
    this.#options.liveness.withdrawRequests(node);
    this.closed.delete(node);
    this.#reportsProposed.delete(node);
    this.#options.ports.transitions.onNodeGone(node, time);
  }

  #onLinkEvent(link: ExecutorLink, events: LinkEvent, time: Time): void {
    const { ports, node: dc } = this.#options;
    switch (events.kind) {
      case "claimed":
        if (events.restarted) this.#onRestarted(link, time);
        return this.#onClaimed(link, events.reply, time);
      case "taken":
        for (const tag of events.tags) ports.transitions.onTaken(tag, time);
        return;
      case "closed":
        this.closed.add(link.node);
        return;
      case "unclaimable":
        this.#needsView = true;
        return;
      case "refused":
        this.#outdated.add(link.node);
        this.#reopenIfStaying(link);
        for (const tag of events.tags) ports.transitions.onRefused(tag, events.message, time);
        return;
      case "restarted":
        this.#onRestarted(link, time);
        link.forgetCommands();
        if (this.#authority !== null) {
          this.#request([link.claim(this.#authority, dc, time.nowMs)]);
        }
        return;
      case "deposed": {
        const { term, view } = events.authority;
        const fields = { node: link.node, term, view };
        ports.emit({
          kind: "log",
          level: "warn",
          message: "an executor has been claimed by a newer DC",
          fields,
        });
        return;
      }
    }
  }

  /**
   * Handles an executor restart, in which commands may have been lost. Marks the outstanding
   * commands as failed, and reads the executor's operation history again.
   */
  #onRestarted({ node }: ExecutorLink, time: Time): void {
    const { ports } = this.#options;
    const message = "executor restarted: claiming it again";
    ports.emit({ kind: "log", level: "warn", message, fields: { node } });
    this.#joined.delete(node);
    this.#joining.delete(node);
    ports.transitions.onNodeGone(node, time);
    ports.requestDecision(`the executor of ${node} restarted`);
  }

  /**
   * Handles an executor's acceptance of this DC. Proposes the executor's operation history, unless
   * the history of the same executor process was already committed in this term.
   */
  #onClaimed(link: ExecutorLink, reply: Claimed, time: Time): void {
    const { replica, ports } = this.#options;
    const { node } = link;
    const { bootId, session } = reply;
    if (replica.view.members.find((member) => member.node === node)?.bootId !== bootId) return;
    const known = replica.nodes.get(node)?.session === session;
    if (known && this.#joined.has(node) && !this.#outdated.has(node)) return;
    // The fence device may still power off the rebooted node, so start nothing on the node until
    // the fencing ends
    if (ports.transitions.isFencing(node)) return link.reclaimLater(time.nowMs);
    const inProgress = [...reply.inFlight, ...link.unaccepted]
      .filter(needsGrant)
      .map((operation) => grantFor(node, operation));
    this.#joined.delete(node);
    const isUnchanged = reply.loggedDigest !== undefined;
    // The log may have changed since the claim was sent
    if (isUnchanged && (inProgress.length > 0 || reply.loggedDigest !== this.#loggedDigest(node)))
      return this.#readHistory(node);
    ports.transitions.onFound(node, reply.inFlight, time);
    this.#outdated.delete(node);
    this.#joining.add(node);
    const history = withoutStaleAbsences(this.#forLog(node, reply.history), replica, node);
    const command = { atMs: time.wallMs, node, bootId, session, history, inProgress };
    ports.emit({
      kind: "propose",
      command: { kind: "joined", ...command, ...(isUnchanged && { isUnchanged }) },
    });
    this.#cancel(link, monitorsAtClaim(replica, node, reply.history), time);
  }

  #forLog(node: NodeName, results: readonly OperationResult[]): readonly OperationResult[] {
    const { replica } = this.#options;
    return resultsForLog(results, replica, node);
  }

  #request(requests: readonly OutgoingRequest[]): void {
    const { liveness, rules, ports } = this.#options;
    for (const request of requests) {
      const isClaim = request.request.kind === "claim";
      // The extra time that a long history needs must not count against the node
      const claimMs = rules.claimTimeoutMs + request.timeoutMs - REQUEST_TIMEOUT_MS;
      liveness.onRequest(request.node, isClaim ? claimMs : rules.commandDeadTimeMs);
      ports.emit({ kind: "executorRequest", ...request });
    }
  }
}
