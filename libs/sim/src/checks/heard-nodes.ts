/**
 * Whoever was switched on, is heard by the DC and has not failed since is not declared lost: not
 * because others still miss its life before, and not because it came late.
 */
import { type Command, type Replica, hasFenceIntent } from "@quorate/replica";
import type { BootId, NodeName, SessionId } from "@quorate/core";
import type { MembershipReport } from "@quorate/membership";
import { CALM, type Network } from "../world/network.ts";
import { Violation } from "./violation.ts";

/** What the truth says of a node. */
export interface NodeLife {
  readonly name: NodeName;
  readonly powered: boolean;
  readonly bootId: BootId;
  /** Null while its daemons are down. */
  readonly session: SessionId | null;
  /** Its services run, and cannot do what they should: what it decides now rests on what was. */
  readonly isHampered: boolean;
}

/** What a bad network, or a node that hung, held up may come for so long after it was healed. */
const AFTERMATH_MS = 6_000;
/** With one heartbeat interval on each side, a pause of this length reaches the dead time. */
const SUSPECTED_PAUSE_MS = 400;
/** For this long after such a pause, the suspicions that it caused may still be on their way. */
const RESUMING_MS = 300;

export class HeardNodes {
  readonly #now: () => number;
  readonly #nodes: () => readonly NodeLife[];
  readonly #network: Network;
  /** `observer>target` -> the session it hears now. */
  readonly #heard = new Map<string, SessionId | null>();
  /** The first session that anybody heard of a life: with another one its daemons have failed. */
  readonly #first = new Map<BootId, SessionId | null>();
  readonly #resumedAtMs = new Map<NodeName, number>();
  #troubledAtMs = Number.NEGATIVE_INFINITY;

  constructor(options: { now: () => number; nodes: () => readonly NodeLife[]; network: Network }) {
    this.#now = options.now;
    this.#nodes = options.nodes;
    this.#network = options.network;
  }

  reported({ peers }: MembershipReport): void {
    const { isWhole, faults } = this.#network;
    const isCalm = isWhole && faults.message === CALM && faults.command === CALM;
    if (!isCalm || this.#nodes().some(({ isHampered }) => isHampered))
      this.#troubledAtMs = this.#now();
    for (const { bootId, session } of peers) {
      if (bootId !== null && !this.#first.has(bootId)) this.#first.set(bootId, session);
    }
  }

  /** `reported` sees a pause only if some node makes a report during it. */
  resumed(node: NodeName, pausedMs: number): void {
    if (pausedMs >= SUSPECTED_PAUSE_MS) this.#resumedAtMs.set(node, this.#now());
  }

  /** The policy-engine of the observer takes it into account: some time after it was reported. */
  read(observer: NodeName, { peers }: MembershipReport): void {
    for (const { node, session, state } of peers) {
      this.#heard.set(`${observer}>${node}`, state === "alive" ? session : null);
    }
  }

  /** Called when the DC decides, not when the others agree: a node may fail in between. */
  proposed(dc: NodeName, command: Command, known: Pick<Replica, "fencedBootIds">): void {
    if (command.kind !== "view" || this.#now() - this.#troubledAtMs < AFTERMATH_MS) return;
    for (const { node, reason, how } of command.gone) {
      const life = this.#nodes().find(({ name }) => name === node);
      if (how !== "lost" || reason.includes("being fenced") || life?.powered !== true) continue;
      const isResuming = this.#now() - (this.#resumedAtMs.get(node) ?? -Infinity) < RESUMING_MS;
      if (isResuming && reason.startsWith("not heard by")) continue;
      // It was to be switched off, and a device only said that it was
      if (hasFenceIntent(known, { node, bootId: life.bootId })) continue;
      // It judged by the report before, in which it missed the life before
      if (reason.startsWith("silent on")) continue;
      const { session, bootId } = life;
      const isHeard = session !== null && this.#heard.get(`${dc}>${node}`) === session;
      if (!isHeard || this.#first.get(bootId) !== session) continue;
      throw new Violation(`heard node lost: ${dc} hears ${node}, and declares it lost: ${reason}`);
    }
  }
}
