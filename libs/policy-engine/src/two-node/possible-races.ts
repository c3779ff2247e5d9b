/**
 * Lists the fence races that the peer may see, one for each entry at which its log may end.
 *
 * Each of two voters needs the other's vote to lead, so one log is a prefix of the other, and only
 * the last leader's can be longer. That node allows for every entry since its last commit. The
 * other node goes by the end of its own log. Source: docs/adr/0029-two-nodes.md, rule 3.
 */
import type { LogIndex, NodeName } from "@quorate/core";
import { isCaughtUpMember } from "../state-queries/two-node-mode.ts";
import type { TwoNodeContext } from "./context.ts";
import { type Race, raceOf } from "./fence-race.ts";
import { LogEnd } from "./log-end.ts";

interface RaceAtEntry {
  readonly term: number | null;
  /** Null if the peer may not take over. */
  readonly race: Race | null;
}

export class PossibleRaces {
  readonly #context: TwoNodeContext;
  readonly #log: LogEnd;
  #known = new Map<LogIndex, RaceAtEntry>();

  constructor(context: TwoNodeContext) {
    this.#context = context;
    this.#log = new LogEnd(context);
  }

  /** The first entry that this node must allow for. */
  get fromIndex(): LogIndex {
    const { store, replica } = this.#context;
    const { index, term } = this.#log.position;
    return store.ledTerm === term ? replica.applied : index;
  }

  /** Returns the distinct races. There is none if the peer certainly may not take over. */
  against(peer: NodeName): readonly Race[] {
    const { consensus } = this.#context;
    const previous = this.#known;
    this.#known = new Map();
    for (let index = this.fromIndex; index <= consensus.lastIndex; index += 1) {
      const term = consensus.termAt(index);
      const known = previous.get(index);
      const race = known?.term === term ? known.race : this.#raceAt(index, peer);
      this.#known.set(index, { term, race });
    }
    const races = [...this.#known.values()].flatMap(({ race }) => race ?? []);
    return [...new Map(races.map((race) => [JSON.stringify(race), race])).values()];
  }

  /** Releases the copy of the replica. */
  forget(): void {
    this.#log.forget();
  }

  #raceAt(index: LogIndex, peer: NodeName): Race | null {
    const state = this.#log.stateAt(index);
    const boot = { node: peer, bootId: state.nodes.get(peer)?.bootId ?? "" };
    const { node } = this.#context.config;
    return isCaughtUpMember(state, boot) ? raceOf(state, { node, peer }) : null;
  }
}
