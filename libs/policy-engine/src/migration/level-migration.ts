/**
 * Raises the cluster to `LOWEST_LEVEL`, below which this node only replicates and votes. Every log
 * begins at level 1, so a new cluster passes through here too. Source: docs/adr/0021.
 */
import {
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
import { LEAVE_REQUEST, isAskedToLeave } from "../node-state/leave-request.ts";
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
  /** Names the step, which keeps its name when it is repeated under a new request id. */
  readonly key: string;
  readonly requestId: string;
  readonly term: number;
  readonly untilMs: MonotonicMs;
}

/** A command that has had no effect is sent again after this time. */
const RETRY_MS = 5_000;

export class LevelMigration {
  readonly #options: LevelMigrationOptions;
  #sent: SentCommand | null = null;
  /** The state from which the last step was computed, which is slow for a large CIB. */
  #computedAt: LogIndex = 0;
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

  /** Call on every tick, and after entries were applied. */
  advance(time: Time): void {
    if (this.isOperating) return;
    const { replica, consensus, observations } = this.#options;
    const { leader, term } = observations.raft;
    const outdated = this.outdatedMembers(time.nowMs);
    // Until then, entries that this node has yet to apply may raise the level
    const isCurrent = leader !== null && consensus.termAt(replica.applied) === term;
    if (isCurrent && this.#term.term !== term) this.#term = { term, sinceMs: time.nowMs };
    if (outdated.length > 0) {
      this.#setObstacle(outdatedText(outdated));
      if (isCurrent) this.#leave(time);
    } else if (isCurrent) {
      this.#raise(leader, time);
    } else {
      this.#setObstacle("");
    }
  }

  #raise(leader: NodeName, time: Time): void {
    const { replica, store, observations, levels } = this.#options;
    const { foundingLevel = 0 } = store.identity;
    // A leader of this release migrates by itself, and one of the previous release must be asked
    if (!observations.leads && levels.of(leader) !== LOWEST_LEVEL) return this.#setObstacle("");
    if (foundingLevel > replica.featureLevel) {
      // The nodes have reported their levels at the bootstrap
      if (observations.leads) this.#send("founding", foundingCommand(foundingLevel, time), time);
      return;
    }
    const obstacle = this.#findObstacle(time.nowMs);
    if (obstacle !== "") return this.#setObstacle(obstacle ?? "");
    const outcome = this.#sent === null ? null : replica.requests.get(this.#sent.requestId);
    if (outcome !== undefined) this.#setObstacle(outcome?.message ?? "");
    if (replica.applied === this.#computedAt && !this.#isRetryDue(time.nowMs)) return;
    this.#computedAt = replica.applied;
    const step = nextMigrationStep(replica, time.wallMs)!;
    this.#send(step.kind === "document" ? step.name : `level ${step.level}`, step, time);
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

  /** An outdated DC would admit this node, and send it resources. `node start` brings it back. */
  #leave(time: Time): void {
    const { config, replica } = this.#options;
    const { node } = config;
    const isInView = replica.view.members.some((member) => member.node === node);
    if (!isInView || !this.#isInKnownBoot(node) || isAskedToLeave(replica.cib, node)) return;
    const head = { atMs: time.wallMs, requestId: `migration-leave-${node}-${replica.applied}` };
    const value = String(Math.floor(time.wallMs / 1_000));
    this.#send("leave", { ...head, kind: "attribute", node, name: LEAVE_REQUEST, value }, time);
  }

  /** Sends the command to the leader, unless one with the same key has just been sent to it. */
  #send(key: string, command: Request, { nowMs }: Time): void {
    const { config, codec, store, observations, out } = this.#options;
    const { leader, term } = observations.raft;
    if (key === this.#sent?.key && !this.#isRetryDue(nowMs)) return;
    this.#sent = { key, requestId: command.requestId, term, untilMs: nowMs + RETRY_MS };
    const data = [codec.encode(command)];
    if (observations.leads) return out.raft({ kind: "propose", data });
    const head = store.head(store.clusterUuid!, leader!);
    out.send(leader!, { ...head, kind: "propose", from: config.node, data });
  }

  #isRetryDue(nowMs: MonotonicMs): boolean {
    const sent = this.#sent;
    return sent?.term !== this.#options.observations.raft.term || nowMs >= sent.untilMs;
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
