/**
 * Raises the cluster to `LOWEST_LEVEL`, below which this node only replicates and votes. Every log
 * begins at level 1, so a new cluster passes through here too. Source: docs/adr/0021.
 */
import {
  FEATURE_LEVEL,
  LOWEST_LEVEL,
  type LogIndex,
  type MonotonicMs,
  type NodeName,
  PREVIOUS_RELEASE,
  type Time,
} from "@quorate/core";
import { type Command, FIRST_LEVEL_REQUEST, type Replica, unseededStart } from "@quorate/replica";
import type { LocalStore } from "../consensus/local-store.ts";
import type { RaftDriver } from "../consensus/raft-driver.ts";
import type { CommandCodec } from "../io/engine-io.ts";
import type { EngineConfig } from "../io/engine-config.ts";
import type { LocalObservations } from "../io/local-observations.ts";
import type { StepOutput } from "../io/step-output.ts";
import type { RecentContacts } from "../liveness/fence-confirmation-guard.ts";
import { leaveRequest, leaveWithdrawal } from "./leave-requests.ts";
import { nextMigrationStep } from "./migration-steps.ts";
import type { PeerLevels } from "./peer-levels.ts";

export interface LevelMigrationOptions {
  readonly config: Pick<EngineConfig, "node" | "electionTicks" | "tickMs">;
  readonly codec: CommandCodec;
  readonly replica: Replica;
  readonly store: LocalStore;
  readonly consensus: RaftDriver;
  readonly observations: Readonly<LocalObservations>;
  readonly out: StepOutput;
  readonly levels: PeerLevels;
  readonly contacts: RecentContacts;
}

type Request = Extract<Command, { readonly requestId: string }>;

interface SentCommand {
  readonly requestId: string;
  readonly term: number;
  readonly atMs: MonotonicMs;
  readonly pauseMs: number;
}

/** A command that has had no effect is sent again. Each refusal costs a log entry. */
const RETRY_MS = { first: 2_000, max: 60_000 };

export class LevelMigration {
  readonly #options: LevelMigrationOptions;
  /** The last command for each purpose, which a repetition keeps under a new request id. */
  readonly #sent = new Map<string, SentCommand>();
  /** The last step, and the state from which it was computed. That is slow for a large CIB. */
  #step: { readonly key: string; readonly applied: LogIndex } = { key: "", applied: 0 };
  /** When this node first found the current term committed. */
  #term = { term: 0, sinceMs: 0 };
  #obstacle = "";

  constructor(options: LevelMigrationOptions) {
    this.#options = options;
  }

  /** False while this node may not be the DC, fence a node or change the cluster. */
  get isOperating(): boolean {
    return this.#options.replica.featureLevel >= LOWEST_LEVEL;
  }

  /** The reason why the level cannot be raised, or an empty string. */
  get obstacle(): string {
    if (this.isOperating || this.#obstacle === "") return "";
    const { config, replica } = this.#options;
    return (
      `${config.node} cannot operate at the cluster's feature level ${replica.featureLevel}, and ` +
      `cannot raise it to ${LOWEST_LEVEL}, because ${this.#obstacle}`
    );
  }

  /** Returns the other members that run an outdated release, and are up. */
  outdatedMembers(nowMs: MonotonicMs): readonly NodeName[] {
    const { levels } = this.#options;
    return this.#others.filter(
      (node) => levels.isOutdated(node) === true && this.#isUp(node, nowMs),
    );
  }

  tick(time: Time): void {
    if (!this.isOperating) return this.advance(time);
    const { config, replica, consensus, observations } = this.#options;
    // A later entry may have an administrator's request to leave
    if (!this.#isCurrent || consensus.isAheadOf(replica.applied)) return;
    this.#send("return", leaveWithdrawal(replica, config.node, time.wallMs), time);
    // An outdated node is still a member if its services were only restarted
    const outdated = observations.leads ? this.outdatedMembers(time.nowMs) : [];
    for (const node of outdated) this.#askToLeave(node, time);
  }

  /** Call after entries were applied. */
  advance(time: Time): void {
    if (this.isOperating) return;
    const { config, observations } = this.#options;
    const { term } = observations.raft;
    const outdated = this.outdatedMembers(time.nowMs);
    const isCurrent = this.#isCurrent;
    if (isCurrent && this.#term.term !== term) this.#term = { term, sinceMs: time.nowMs };
    if (outdated.length > 0) this.#setObstacle(outdatedText(outdated));
    else if (isCurrent) this.#raise(time);
    else this.#setObstacle("");
    // An older DC would send this node resources, whose agents could write nothing
    if (isCurrent && this.#obstacle !== "" && this.#hasOlderLeader)
      this.#askToLeave(config.node, time);
  }

  /** False while entries that this node has yet to apply may raise the level. */
  get #isCurrent(): boolean {
    const { replica, consensus, observations } = this.#options;
    const { leader, term } = observations.raft;
    return leader !== null && consensus.termAt(replica.applied) === term;
  }

  get #hasOlderLeader(): boolean {
    const { observations, levels } = this.#options;
    const { leader } = observations.raft;
    return leader !== null && (levels.of(leader) ?? FEATURE_LEVEL) < FEATURE_LEVEL;
  }

  #raise(time: Time): void {
    const { replica, store, observations } = this.#options;
    const { foundingLevel = 0 } = store.identity;
    // A leader of this release migrates by itself, and one of the previous release must be asked
    if (!observations.leads && !this.#hasOlderLeader) return this.#setObstacle("");
    if (foundingLevel > replica.featureLevel) {
      // The nodes have reported their levels at the bootstrap
      if (observations.leads) this.#send("founding", foundingCommand(foundingLevel, time), time);
      return;
    }
    const obstacle = this.#findObstacle(time.nowMs);
    if (obstacle !== "") return this.#setObstacle(obstacle ?? "");
    const last = this.#sent.get(this.#step.key);
    const outcome = last === undefined ? null : replica.requests.get(last.requestId);
    if (outcome !== undefined) this.#setObstacle(outcome?.message ?? "");
    if (replica.applied === this.#step.applied && !this.#isDue(this.#step.key, time.nowMs)) return;
    const step = nextMigrationStep(replica, time.wallMs)!;
    const key = step.kind === "document" ? step.name : `level ${step.level}`;
    this.#step = { key, applied: replica.applied };
    this.#send(key, step, time);
  }

  /** Returns an empty string if nothing is in the way, and null while that is not known yet. */
  #findObstacle(nowMs: MonotonicMs): string | null {
    const { config, replica, observations, levels } = this.#options;
    // Only a leader gets packets from all members. One of the previous release checks them itself
    const unknown = this.#others.filter((node) => observations.leads && levels.of(node) === null);
    const hasListened = nowMs - this.#term.sinceMs >= 2 * config.electionTicks * config.tickMs;
    if (unknown.length > 0 && !hasListened) return null;
    const silent = unknown.filter((node) => this.#isUp(node, nowMs)).join(", ");
    if (silent !== "")
      return `the policy-engine of ${silent} does not answer. Start it, or stop all services there`;
    // A node that has rebooted starts nothing any more, and one that is silent will be fenced
    const start = unseededStart(replica);
    if (start === null || !this.#isInKnownBoot(start.node)) return "";
    return `${start.resource} was deleted while it started on ${start.node}. Reboot ${start.node}`;
  }

  #askToLeave(node: NodeName, time: Time): void {
    if (!this.#isInKnownBoot(node)) return;
    this.#send(`leave ${node}`, leaveRequest(this.#options.replica, node, time.wallMs), time);
  }

  /** Sends the command to the leader, unless one with the same key has just been sent to it. */
  #send(key: string, command: Request | null, { nowMs }: Time): void {
    const { config, codec, store, observations, out } = this.#options;
    const { leader, term } = observations.raft;
    if (command === null || !this.#isDue(key, nowMs)) return;
    const last = this.#sent.get(key);
    const pauseMs = last?.term === term ? Math.min(2 * last.pauseMs, RETRY_MS.max) : RETRY_MS.first;
    this.#sent.set(key, { requestId: command.requestId, term, atMs: nowMs, pauseMs });
    const data = [codec.encode(command)];
    if (observations.leads) return out.raft({ kind: "propose", data });
    const head = store.head(store.clusterUuid!, leader!);
    out.send(leader!, { ...head, kind: "propose", from: config.node, data });
  }

  #isDue(key: string, nowMs: MonotonicMs): boolean {
    const last = this.#sent.get(key);
    return last?.term !== this.#options.observations.raft.term || nowMs >= last.atMs + last.pauseMs;
  }

  #setObstacle(obstacle: string): void {
    if (obstacle === this.#obstacle) return;
    this.#obstacle = obstacle;
    if (obstacle !== "") this.#options.out.log("error", this.obstacle);
  }

  get #others(): readonly NodeName[] {
    const { config, store } = this.#options;
    const { voters, learners } = store.electorate;
    return [...voters, ...learners].filter((node) => node !== config.node);
  }

  #isUp(node: NodeName, nowMs: MonotonicMs): boolean {
    const { observations, contacts } = this.#options;
    const peer = observations.report?.peers.find((one) => one.node === node);
    return peer?.state === "alive" || contacts.isRecent(node, nowMs);
  }

  #isInKnownBoot(node: NodeName): boolean {
    const { observations, replica } = this.#options;
    const { report } = observations;
    if (report === null) return false;
    const running = [report, ...report.peers.filter(({ state }) => state === "alive")];
    const known = replica.nodes.get(node)?.bootId;
    return running.some((one) => one.node === node && one.bootId === known);
  }
}

export function outdatedText(nodes: readonly NodeName[]): string {
  const names = nodes.join(", ");
  return (
    `${names} cannot run beside this release: upgrade to ${PREVIOUS_RELEASE} first, ` +
    "or stop the services there"
  );
}

function foundingCommand(level: number, { wallMs: atMs }: Time): Request {
  const requestId = FIRST_LEVEL_REQUEST;
  return { kind: "featureLevel", level, by: "a new cluster", atMs, requestId };
}
