/** The physical truth of a network site over time. Its judges use no logic of the product. */
import type { NodeName } from "@quorate/core";
import type { World } from "../../world.ts";
import type { Segment } from "../../world/segments.ts";

/** The best evidence that a node could have of its attachment, in the order of its rank. */
export const EVIDENCE = { noLink: 0, silence: 1, peers: 2, router: 3 } as const;

export interface PortState {
  readonly evidence: number;
  readonly hasCarrier: boolean;
  readonly reachesClient: boolean;
  /** True if the evidence shows that the node is attached. */
  readonly isAttached: boolean;
  /** False if it is attached, or if it works and merely has nobody to ask. */
  readonly isDetached: boolean;
  /** True if it is attached, and no node can have better evidence. */
  readonly isSound: boolean;
}

export interface NodeState {
  /** Null while the machine is off. */
  readonly bootId: string | null;
  /** Changes when a daemon restarts. */
  readonly processes: string;
  /** The running nodes with which it exchanges heartbeats, including itself. */
  readonly reached: readonly NodeName[];
  readonly isStale: boolean;
  /** By the name of the network. */
  readonly ports: Readonly<Record<string, PortState>>;
}

export type Moment = Readonly<Record<NodeName, NodeState>>;
export type Test = (moment: Moment) => boolean;

export class History {
  /** When a machine, a daemon or a path between nodes last changed, or a request was open. */
  upheavalAtMs = 0;
  readonly #world: World;
  /** Only the changes, oldest first. */
  readonly #moments: { readonly atMs: number; readonly moment: Moment }[] = [];
  #text = "";
  #clusterText = "";

  constructor(world: World) {
    this.#world = world;
    this.sample();
  }

  get nowMs(): number {
    return this.#world.queue.nowMs;
  }

  get now(): Moment {
    return this.#moments.at(-1)!.moment;
  }

  sample(): void {
    const moment = Object.fromEntries(this.#world.names.map((name) => [name, this.#read(name)]));
    const text = JSON.stringify(moment);
    if (text === this.#text) return;
    this.#text = text;
    this.#moments.push({ atMs: this.nowMs, moment });
    const clusterText = JSON.stringify(Object.values(moment).map((one) => ({ ...one, ports: 0 })));
    if (clusterText !== this.#clusterText) this.upheavalAtMs = this.nowMs;
    this.#clusterText = clusterText;
  }

  at(atMs: number): Moment {
    return (this.#moments.findLast((one) => one.atMs <= atMs) ?? this.#moments[0]!).moment;
  }

  /** The periods in which the test held, oldest first. */
  periods(test: Test): readonly { readonly fromMs: number; readonly toMs: number }[] {
    const periods: { fromMs: number; toMs: number }[] = [];
    for (const [at, { atMs, moment }] of this.#moments.entries()) {
      if (!test(moment)) continue;
      const toMs = this.#moments[at + 1]?.atMs ?? this.nowMs;
      const last = periods.at(-1);
      if (last?.toMs === atMs) last.toMs = toMs;
      else periods.push({ fromMs: atMs, toMs });
    }
    return periods;
  }

  /** For how long the test has held without a break. */
  heldForMs(test: Test): number {
    const broken = this.#moments.findLastIndex(({ moment }) => !test(moment));
    return this.nowMs - (this.#moments[broken + 1]?.atMs ?? this.nowMs);
  }

  /** For how long the test held in all, within the last `windowMs`. */
  totalMs(test: Test, windowMs: number): number {
    const sinceMs = this.nowMs - windowMs;
    return this.periods(test).reduce(
      (sum, { fromMs, toMs }) => sum + Math.max(0, toMs - Math.max(fromMs, sinceMs)),
      0,
    );
  }

  #read(name: NodeName): NodeState {
    const { nodes, names, network, copies } = this.#world;
    const { powered, bootId, session, engineSession, services } = nodes.get(name)!;
    const running = powered ? names.filter((other) => nodes.get(other)!.powered) : [];
    const others = running.filter((other) => other !== name);
    return {
      bootId: powered ? bootId : null,
      processes: `${session} ${engineSession} ${services.executor?.session}`,
      reached: running.filter((other) => !network.isCut(name, other)),
      isStale: copies.faults.has(name),
      ports: Object.fromEntries(
        network.segments.map((one) => [one.plan.name, this.#readPort(one, name, others)]),
      ),
    };
  }

  #readPort(segment: Segment, name: NodeName, others: readonly NodeName[]): PortState {
    const evidence = evidenceOf(segment, name, others);
    const { hasRouter = false, isMute = false } = segment.plan;
    // Two nodes without a router cannot tell who is cut, so only the carrier decides
    const trustsCarrier = this.#world.names.length === 2 && !hasRouter && !isMute;
    const isAttached = evidence >= (trustsCarrier ? EVIDENCE.silence : EVIDENCE.peers);
    return {
      evidence,
      hasCarrier: segment.hasCarrier(name),
      reachesClient: segment.reachesClient(name),
      isAttached,
      isDetached: !isAttached && (hasRouter || !segment.reachesClient(name)),
      isSound: isAttached && (evidence === EVIDENCE.router || !segment.isRouterUp),
    };
  }
}

function evidenceOf(segment: Segment, name: NodeName, others: readonly NodeName[]): number {
  if (!segment.hasCarrier(name) || !segment.hasAddress(name)) return EVIDENCE.noLink;
  if (segment.plan.isMute === true) return EVIDENCE.silence;
  if (segment.isRouterUp && segment.reachesClient(name)) return EVIDENCE.router;
  return others.some((other) => segment.joins(name, other)) ? EVIDENCE.peers : EVIDENCE.silence;
}
