/** Describes the state of two-node mode on this node, for `quorate status`. */
import type { NodeName } from "@quorate/core";
import type { Replica } from "@quorate/replica";
import { secondsText } from "../liveness/format-seconds.ts";
import { holdsFencing } from "../fence-state/drill-hold.ts";
import { plugGap } from "../fence-state/fence-planning.ts";
import type { PeerFailoverProgress } from "./peer-failover.ts";

/**
 * - `ready`: both nodes vote, and either may continue alone.
 * - `joining`: both nodes vote, but one of them may not continue alone yet.
 * - `sole-voter`, `learner`: this node, or its peer, is the only voter.
 * - `listening`: this sole voter has booted, and listens for its peer before it continues.
 * - `waiting`: this node may not continue without its peer.
 * - `suspecting`, `fencing`: this node will fence its peer after `leftMs`, or is fencing it.
 * - `fence-failed`: the last fencing failed, and will be repeated.
 * - `cannot-fence`: this node may continue alone, but cannot fence its peer.
 * - `conflict`: each node has continued without the other.
 */
export type TwoNodePhase =
  | "ready"
  | "joining"
  | "sole-voter"
  | "learner"
  | "listening"
  | "waiting"
  | "suspecting"
  | "fencing"
  | "fence-failed"
  | "cannot-fence"
  | "conflict";

export interface TwoNodeStatus {
  readonly peer: NodeName;
  readonly phase: TwoNodePhase;
  /** The state in words, with what to type if an administrator must act. */
  readonly message: string;
  /** The time until this node acts, or null if it is not counting down. */
  readonly leftMs: number | null;
}

export interface TwoNodeFacts extends PeerFailoverProgress {
  readonly node: NodeName;
  readonly peer: NodeName;
  readonly voters: readonly NodeName[];
  /** True if a leader is known, and this node is connected to a quorum. */
  readonly isWorking: boolean;
  readonly hasStaleStore: boolean;
  readonly areBothMarked: boolean;
  readonly isEligible: boolean;
  readonly canFence: boolean;
  /** How a drill affects the fencing of the peer, or null if none does. */
  readonly drillNote: string | null;
  readonly hasRival: boolean;
  readonly listenLeftMs: number;
}

export function describeTwoNodes(facts: TwoNodeFacts): TwoNodeStatus {
  const phase = phaseOf(facts);
  const counts = phase === "suspecting" || phase === "fence-failed";
  const waitMs = counts ? (facts.suspect?.leftMs ?? null) : null;
  const leftMs = phase === "listening" ? facts.listenLeftMs : waitMs;
  return { peer: facts.peer, phase, leftMs, message: messageOf(phase, facts, leftMs ?? 0) };
}

export function drillNote(
  state: Replica,
  { node, peer }: Pick<TwoNodeFacts, "node" | "peer">,
): string | null {
  const drill = state.drills.current;
  if (!holdsFencing(drill, peer)) return plugGap(state, peer)?.cause ?? null;
  return drill?.target === peer
    ? `a drill is switching ${peer} off and on`
    : `it went down during the drill of ${node}, so the plugs may be swapped. ${node} switches ` +
        `the drilled plug on again, and waits for ${peer}`;
}

function phaseOf(facts: TwoNodeFacts): TwoNodePhase {
  const { node, voters, isWorking } = facts;
  if (facts.hasRival) return "conflict";
  if (voters.length === 1) {
    if (facts.listenLeftMs > 0) return "listening";
    if (voters.includes(node)) return facts.hasStaleStore ? "waiting" : "sole-voter";
    return isWorking ? "learner" : "waiting";
  }
  if (facts.failure !== null) return "fence-failed";
  if (facts.isFencing) return "fencing";
  if (isWorking) return facts.areBothMarked ? "ready" : "joining";
  if (!facts.isEligible) return "waiting";
  return facts.canFence ? "suspecting" : "cannot-fence";
}

function messageOf(phase: TwoNodePhase, facts: TwoNodeFacts, leftMs: number): string {
  const { node, peer, failure, suspect, drillNote: note } = facts;
  const confirm = `Power ${peer} off, then run: quorate fence confirm ${peer}`;
  switch (phase) {
    case "ready":
      return "either node can continue alone after fencing the other";
    case "joining":
      return "failover is not ready until both nodes have joined";
    case "sole-voter":
      return `${node} continues alone. There is no failover until ${peer} has rejoined`;
    case "learner":
      return `${peer} is the only voter. There is no failover until ${node} has rejoined`;
    case "listening":
      return `${node} listens for ${peer}, and continues alone in ${secondsText(leftMs)}`;
    case "waiting":
      return (
        `${node} waits for ${peer}, which may have newer data. Start ${peer}, or repair the ` +
        `network. If ${peer} is gone for good, run: quorate recover`
      );
    case "suspecting": {
      if (suspect === null) return `${node} has lost contact with ${peer}`;
      const carrier = `${node} had no carrier to its clients, so it lets ${peer} fence first`;
      const why = note ?? (facts.yieldsForCarrier ? carrier : null);
      const text = `${peer} does not respond, and will be fenced in ${secondsText(leftMs)}`;
      return why === null ? text : `${text} (${why})`;
    }
    case "fencing":
      return `${node} is fencing ${peer} in order to continue alone`;
    case "fence-failed":
      return `fencing of ${peer} failed, and is being retried: ${failure}. ${confirm}`;
    case "cannot-fence":
      if (note !== null)
        return `${peer} does not respond, and cannot be fenced: ${note}. If it stays down: ${confirm}`;
      return (
        `${peer} does not respond, and cannot be fenced: no device can cut its power, fencing ` +
        `is disabled, or no resource is managed, as in maintenance mode. ${confirm}`
      );
    case "conflict":
      return (
        `${node} and ${peer} have each continued alone, so resources may run twice. Power one of ` +
        "them off, delete its policy-engine's store, and rejoin it with: quorate node replace NODE"
      );
  }
}
