/** Does the answering node have quorum and a DC, and are all members there? */
import type { NodeName } from "@quorate/core";
import type { Finding } from "../condition.ts";
import { finding } from "../finding.ts";

export interface MemberFacts {
  readonly node: NodeName;
  readonly dc: NodeName | null;
  readonly haveQuorum: boolean;
  readonly nodes: readonly {
    readonly name: NodeName;
    readonly online: boolean;
    readonly unclean: boolean;
    /** `witness` for a witness that votes. It is never online. */
    readonly state?: string;
  }[];
}

export interface QuorumFacts extends Pick<MemberFacts, "node" | "haveQuorum"> {
  /** Null unless two-node mode is on. */
  readonly twoNodes: { readonly phase: string; readonly message: string } | null;
  /** True if a majority is connected, but stalled disks prevent an election. */
  readonly waitsForDisks: boolean;
  readonly unreachable: readonly NodeName[];
  /** The nodes that a cold start waits for. */
  readonly awaited: readonly NodeName[];
  /** Set while the node has yet to apply `no-quorum-policy`. */
  readonly countdown: { readonly time: string; readonly policy: string } | null;
}

/** `conflict` is reported as `two-clusters`. */
const UNREPORTED_PHASES: ReadonlySet<string> = new Set(["ready", "joining", "conflict"]);
/** The phases in which the node keeps its resources, and is about to continue alone. */
const TAKING_OVER = new Set(["listening", "suspecting", "fencing", "fence-failed"]);

export function* memberFindings({ dc, haveQuorum, nodes }: MemberFacts): Iterable<Finding> {
  if (dc === null) yield finding("no-dc", {});
  for (const { name: node, online, unclean, state } of nodes) {
    if (online || state === "witness") continue;
    // Without quorum, an unreachable node may be healthy and part of the majority
    if (!haveQuorum) yield finding("node-offline/unknown", { node });
    else yield finding(unclean ? "node-offline/unclean" : "node-offline/down", { node });
  }
}

export function* quorumFindings(facts: QuorumFacts): Iterable<Finding> {
  const { node, twoNodes, waitsForDisks, unreachable, awaited, countdown } = facts;
  const isTakingOver = TAKING_OVER.has(twoNodes?.phase ?? "");
  if (twoNodes !== null && !UNREPORTED_PHASES.has(twoNodes.phase)) {
    const lead = twoNodes.phase === "fence-failed" ? "NO FAILOVER YET: " : "";
    yield finding("two-node", { cause: lead + twoNodes.message });
  }
  if (!facts.haveQuorum) {
    const ofPolicy = isTakingOver
      ? "This node has NO QUORUM yet: it starts nothing, and leaves its resources running"
      : "This node has NO QUORUM: it starts nothing, and follows no-quorum-policy";
    const ofDisks = "No DC can be elected until the disks are back: nothing is started or stopped";
    const cause = twoNodes?.message ?? "it starts nothing";
    yield finding("quorum/lost", { node, cause, effect: waitsForDisks ? ofDisks : ofPolicy });
    if (twoNodes === null && !waitsForDisks && unreachable.length > 0)
      yield finding("quorum/unreachable", { peers: unreachable.join(", ") });
  }
  if (awaited.length > 0) yield finding("cold-start", { peers: awaited.join(", ") });
  if (countdown !== null && !isTakingOver) yield finding("quorum/waiting", countdown);
}
