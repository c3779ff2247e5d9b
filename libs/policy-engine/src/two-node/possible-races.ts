/**
 * Lists the fence races that the peer may see, one for each entry at which its log may end.
 *
 * Each of two voters needs the other's vote to lead, so one log is a prefix of the other, and only
 * the last leader's can be longer. That node allows for every entry since its last commit. The
 * other node goes by the end of its own log. Source: docs/adr/0029-two-nodes.md, rule 3.
 */
import type { LogIndex, NodeName } from "@quorate/core";
import type { SilenceAllowance } from "../liveness/liveness.ts";
import { isCaughtUpMember } from "../node-state/two-node-mode.ts";
import type { TwoNodeContext } from "./context.ts";
import { type Race, raceOf } from "./fence-race.ts";
import { LogEnd } from "./log-end.ts";
import { type WaitTerms, allowancesOf, waitTermsOf } from "./wait-terms.ts";

/** Both lists are empty if the peer certainly may not take over. */
export interface Possibilities {
  readonly races: readonly Race[];
  readonly allowances: readonly SilenceAllowance[];
}

interface RaceAtEntry {
  readonly term: number | null;
  /** Null if the peer may not take over. */
  readonly race: Race | null;
  readonly terms: WaitTerms;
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

  against(peer: NodeName): Possibilities {
    const { consensus, replica } = this.#context;
    const previous = this.#known;
    this.#known = new Map();
    for (let index = replica.applied; index <= consensus.lastIndex; index += 1) {
      const known = previous.get(index);
      const isValid = index > replica.applied && known?.term === consensus.termAt(index);
      this.#known.set(index, isValid ? known : this.#raceAt(index, peer));
    }
    const possible = [...this.#known.values()]
      .slice(this.fromIndex - replica.applied)
      .flatMap(({ race, terms }) => (race === null ? [] : { race, terms }));
    const waits = possible.map(({ terms }) => terms);
    return {
      races: distinct(possible.map(({ race }) => race)),
      allowances: distinct(allowancesOf(waits, peer)),
    };
  }

  /** Call when a wait ends. */
  forget(): void {
    this.#log.forget();
    this.#known.clear();
  }

  #raceAt(index: LogIndex, peer: NodeName): RaceAtEntry {
    const { config, consensus, liveness } = this.#context;
    const state = this.#log.stateAt(index);
    const before = this.#known.get(index - 1)?.terms ?? null;
    const terms = waitTermsOf(state, before, liveness);
    const boot = { node: peer, bootId: state.nodes.get(peer)?.bootId ?? "" };
    const race = isCaughtUpMember(state, boot)
      ? { ...raceOf(state, { node: config.node, peer }), drillId: terms.drill?.id }
      : null;
    return { term: consensus.termAt(index), race, terms };
  }
}

function distinct<T>(values: readonly T[]): readonly T[] {
  return [...new Map(values.map((value) => [JSON.stringify(value), value])).values()];
}
