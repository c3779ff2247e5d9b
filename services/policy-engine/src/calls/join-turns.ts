/**
 * Lets machines join in turn. New nats-servers that are a majority of the nodes that one of them
 * knows would elect a second leader of JetStream, which has no streams.
 */
import { type NodeName, isSameNode } from "@quorate/core";
import { type JetStreamReport, unjoinedServers } from "@quorate/setup";

export interface JoinTurnParts {
  /** The nodes in the network document. */
  readonly listed: () => readonly NodeName[];
  readonly members: () => readonly NodeName[];
  readonly askServers: () => Promise<readonly JetStreamReport[]>;
}

export interface TurnRequest {
  readonly node: NodeName;
  readonly mayWait: boolean;
  /** The nodes for which the machine has waited long enough. */
  readonly abandoned: readonly NodeName[];
}

export type Turn<Entry> = { readonly entry: Entry } | { readonly awaited: readonly NodeName[] };

/** Among the first three servers, any two majorities have a server in common. */
const NODES_WITHOUT_TURNS = 3;

export class JoinTurns {
  readonly #parts: JoinTurnParts;
  /** The machines whose entry is being written. */
  readonly #entering = new Set<NodeName>();

  constructor(parts: JoinTurnParts) {
    this.#parts = parts;
  }

  /** Calls `enter`, unless the machine may wait and other joins are unfinished. */
  async take<Entry>(
    { node, mayWait, abandoned }: TurnRequest,
    enter: () => Promise<Entry>,
  ): Promise<Turn<Entry>> {
    const needsTurn = (): boolean => mayWait && this.#needsTurn(node);
    const isAwaited = (other: NodeName): boolean => !abandoned.includes(other);
    const asks = needsTurn() && !this.#unadmitted().some(isAwaited);
    // The archive must not keep a node from joining
    const reports = asks ? await this.#parts.askServers().catch(() => []) : [];
    const unfinished = [...this.#unadmitted(), ...unjoinedServers(reports)];
    const awaited = needsTurn() ? unfinished.filter(isAwaited) : [];
    if (awaited.length > 0) return { awaited: [...new Set(awaited)].toSorted() };
    this.#entering.add(node);
    try {
      return { entry: await enter() };
    } finally {
      this.#entering.delete(node);
    }
  }

  #known(): readonly NodeName[] {
    return [...new Set([...this.#parts.listed(), ...this.#entering])];
  }

  #needsTurn(node: NodeName): boolean {
    const known = this.#known();
    return known.length >= NODES_WITHOUT_TURNS && !known.some((one) => isSameNode(one, node));
  }

  #unadmitted(): readonly NodeName[] {
    const members = this.#parts.members();
    return this.#known().filter((node) => !members.includes(node));
  }
}
