/** The answer of `quorate readiness`: would a failover work right now? */
import type { NodeName, ResourceId, WallMs } from "@quorate/core";
import type { Finding, MachineFault } from "@quorate/health";
import type { Move } from "./node-loss.ts";

/** `unknown`: no obstacle was found, but a necessary fact could not be checked. */
export type Verdict = "yes" | "no" | "unknown";

export interface Readiness {
  /**
   * The worst verdict of `nodes`, `domains` and `asked`. Also "no" if guests could not migrate, or
   * differ between their hosts: the first of `warnings` then has the cause.
   */
  readonly verdict: Verdict;
  /** One entry for each node that is up, sorted by name. */
  readonly nodes: readonly NodeReadiness[];
  /** One entry for each declared failure domain, sorted by name. */
  readonly domains: readonly LossReadiness[];
  /** The answer about one given loss. With it, `nodes` and `domains` are empty. */
  readonly asked: LossReadiness | null;
  /** The nodes whose power loss would also disable their fencing. The verdict ignores that. */
  readonly unfencedWithoutPower: readonly NodeName[];
  readonly warnings: readonly string[];
  /** The time of the evaluation, on the same clock as the times of its evidence. */
  readonly atMs: WallMs;
  /** The predicted starts that no check covers. They are not failures. */
  readonly notChecked: readonly NotChecked[];
  /** The configured nodes on which the verdict does not count, sorted by name. */
  readonly unavailable: readonly UnavailableNode[];
  /** What the nodes' own checks found, whether or not a failover depends on it. */
  readonly nodeChecks?: {
    readonly faults: readonly Pick<MachineFault, "node" | "resources" | "cause" | "remedy">[];
    readonly unchecked: readonly NodeName[];
  };
  /** The conditions that the node checks have found. Clients get them as `warnings`. */
  readonly setupFindings?: readonly Finding[];
}

/** A node that could take over no resource now, or a witness that does not vote. */
export interface UnavailableNode {
  readonly node: NodeName;
  /** `offline`, `shutting down`, `in standby` or `in maintenance`. */
  readonly state: string;
}

/** The predicted outcome if one node fails, and its fence devices do not. */
export interface NodeReadiness {
  readonly node: NodeName;
  readonly verdict: Verdict;
  readonly moves: readonly PredictedMove[];
  /** The time until the last move has ended, if every step takes its whole timeout. */
  readonly maxMs: number | null;
  /** The top-level resources that would not run, or not be promoted. */
  readonly staysDown: readonly ResourceId[];
  readonly obstacles: readonly Obstacle[];
  /** That of the first obstacle, otherwise the weakest of the fencing and the moves. */
  readonly evidence: Evidence;
  /** The nodes that would take over, but could not be checked. */
  readonly uncheckedTargets: readonly NodeName[];
  /** Null if fencing is disabled, or the node is a witness. */
  readonly fencing: FenceEvidence | null;
}

/** The simulated outcome if several things lose their power together. */
export interface LossReadiness extends Pick<
  NodeReadiness,
  "verdict" | "moves" | "maxMs" | "staysDown" | "obstacles"
> {
  /** The failure domain, or the names in the question. */
  readonly name: string;
  /** The lost nodes and witnesses. */
  readonly nodes: readonly NodeName[];
  /** The lost fence devices. */
  readonly devices: readonly ResourceId[];
  /** The primitives whose storage is lost. */
  readonly storage: readonly ResourceId[];
  /** The missing facts on which the answer depends. */
  readonly doubts: readonly Doubt[];
  /** The subjects that the answer does not cover, such as networks. */
  readonly notChecked: readonly string[];
}

export type Doubt = Pick<Obstacle, "cause" | "remedy">;

export interface PredictedMove extends Move {
  readonly evidence: Evidence;
  /** True if the resource does not run on the lost node, and moves only for lack of stickiness. */
  readonly isNeedless: boolean;
}

export const EVIDENCE_LEVELS = ["simulated", "checked", "drilled"] as const;

export interface Evidence {
  /**
   * `simulated`: follows from the configuration and the status. `checked`: a machine or a device
   * was asked. `drilled`: it was really tried.
   */
  readonly level: (typeof EVIDENCE_LEVELS)[number];
  readonly atMs: WallMs;
}

export const FENCE_STATES = ["unchecked", "reachable", "proven", "failed"] as const;

export interface FenceEvidence {
  /** `reachable`: the device answered a status query. `proven`: a drill switched the node off. */
  readonly state: (typeof FENCE_STATES)[number];
  readonly atMs: WallMs | null;
  /** Set if a `reachable` device could not show that the login may switch. */
  readonly isStatusOnly?: boolean;
}

export interface NotChecked {
  /** Primitives, or the clone in case of a promotion. */
  readonly resources: readonly ResourceId[];
  readonly nodes: readonly NodeName[];
  readonly reason: string;
}

export interface Obstacle {
  /**
   * `placement`: no remaining node may run the resources, or can. `down`: they are down already,
   * so every node has this obstacle. `replication`: their remaining data is not current.
   * `storage`: their storage is part of the loss.
   */
  readonly kind: "quorum" | "fencing" | "placement" | "down" | "replication" | "storage";
  /** The machine's fault that `cause` quotes. Set only during the evaluation. */
  readonly fault?: string;
  /** Who found it. `device` is a status query, and `ledger` a real attempt to fence. */
  readonly source:
    | "configuration"
    | "votes"
    | "status"
    | "machine"
    | "wiring"
    | "device"
    | "ledger"
    | "drill";
  readonly resources: readonly ResourceId[];
  readonly cause: string;
  readonly remedy: string;
  readonly evidence: Evidence;
}

export type Blocker = Omit<Obstacle, "resources">;

export function verdictOf(obstacles: readonly Obstacle[], hasDoubts: boolean): Verdict {
  if (obstacles.length > 0) return "no";
  return hasDoubts ? "unknown" : "yes";
}

/** Returns the oldest evidence of the lowest level. Without any, there is only the simulation. */
export function weakest(parts: readonly Evidence[], nowMs: WallMs): Evidence {
  const rank = ({ level }: Evidence): number => EVIDENCE_LEVELS.indexOf(level);
  const [first] = parts.toSorted((a, b) => rank(a) - rank(b) || a.atMs - b.atMs);
  return first ?? { level: "simulated", atMs: nowMs };
}

/** Returns each obstacle once, although it may stand in the way of several failovers. */
export function distinctObstacles({ nodes }: Pick<Readiness, "nodes">): readonly Obstacle[] {
  const all = nodes.flatMap(({ obstacles }) => obstacles);
  return [...new Map(all.map((obstacle) => [obstacle.cause, obstacle])).values()];
}

/**
 * Returns the reasons why the cluster cannot spare a node that stops in order. Such a node needs no
 * fencing, and one of two nodes hands over its vote. A run waits for replication by itself.
 */
export function obstaclesToSpare(readiness: Readiness, node: NodeName): readonly Obstacle[] {
  const own = readiness.nodes.find((one) => one.node === node);
  if (own === undefined) return [];
  const found = own.obstacles.filter(
    ({ kind, source }) =>
      kind !== "fencing" && kind !== "replication" && (kind !== "quorum" || source === "votes"),
  );
  if (found.length > 0 || own.uncheckedTargets.length === 0) return found;
  return [
    {
      kind: "placement",
      source: "machine",
      resources: own.moves.map(({ resource }) => resource),
      cause: `${namesText(own.uncheckedTargets)} would take over, but could not be checked`,
      remedy: "Find out why it does not answer: quorate preflight",
      evidence: own.evidence,
    },
  ];
}

/** Lists up to `max` names, and counts the rest. */
export function namesText(names: readonly string[], max = 3): string {
  const more = names.length - max;
  return `${names.slice(0, max).join(", ")}${more > 0 ? ` and ${more} more` : ""}`;
}
