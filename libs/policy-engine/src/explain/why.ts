/** Answers `why RESOURCE` from the replicated decision history, not from logs. */
import { type NodeName, type ResourceId, type Result, err, ok } from "@quorate/core";
import { reasonKindOf } from "@quorate/health";
import {
  type DecisionRecord,
  type FenceRecord,
  type Replica,
  activeOn,
  configuredId,
  resourceIndex,
} from "@quorate/replica";
import { pauseText, waitingRestarts } from "../resource-state/restart-pause.ts";

export interface Explanation {
  /** The text for display. */
  readonly lines: readonly string[];
  /** The same information as structured data. */
  readonly facts: {
    readonly resource: ResourceId;
    readonly active: readonly {
      readonly resource: ResourceId;
      readonly nodes: readonly NodeName[];
    }[];
    readonly decisions: readonly DecisionRecord[];
    readonly fences: readonly FenceRecord[];
  };
}

export interface WhyQuestion {
  readonly resource: ResourceId;
  /** Shows only this node among the placement candidates. Null shows all candidates. */
  readonly node: NodeName | null;
  /** The current wall time, used to compute ages. */
  readonly nowMs: number;
  /** The state of two-node mode. Absent or null if the mode is not active. */
  readonly twoNodes?: { readonly phase: string; readonly message: string } | null;
}

/** The phases of two-node mode in which this node's log is current. */
const CURRENT_PHASES: ReadonlySet<string> = new Set(["ready", "joining", "sole-voter", "learner"]);

export function explain(
  replica: Replica,
  { resource, node, nowMs, twoNodes = null }: WhyQuestion,
): Result<Explanation, string> {
  const index = resourceIndex(replica);
  const primitives = index.primitivesOf.get(configuredId(resource));
  if (primitives === undefined) return err(`no resource ${resource} in the configuration`);
  if (node !== null && !replica.nodes.has(node)) return err(`no node ${node}`);
  const active = primitives.map((primitive) => ({
    resource: primitive,
    nodes: activeOn(replica, primitive),
  }));
  const records = [...replica.decisions]
    .filter(([id]) => primitives.includes(configuredId(id)))
    .flatMap(([, list]) => list);
  const last = Math.max(0, ...records.map(({ transition }) => transition));
  const decisions = records.filter(({ transition }) => transition === last);
  const mentioned = new Set([
    ...decisions.flatMap(({ reason }) => (reason.from === null ? [] : [reason.from])),
    ...[...replica.displaced]
      .filter(([id]) => id === index.topOf.get(resource))
      .map(([, { from }]) => from),
  ]);
  const fences = replica.fences.filter(({ target }) => mentioned.has(target)).slice(-3);
  const waiting = waitingRestarts(replica, nowMs).filter((pause) =>
    primitives.includes(configuredId(pause.resource)),
  );
  const lines = [
    `${resource}: ${whereLine(active)}`,
    ...(twoNodes === null || CURRENT_PHASES.has(twoNodes.phase)
      ? []
      : [`  This is the last known state: ${twoNodes.message}`]),
    ...waiting.map((pause) => `  ${pauseText(pause)}.`),
    ...decisionLines(decisions, { node, nowMs }),
    ...lossLines(replica, mentioned),
    ...fences.map((fence) => fenceLine(fence)),
    ...unfencedLines(replica),
  ];
  return ok({ lines, facts: { resource, active, decisions, fences } });
}

function whereLine(active: Explanation["facts"]["active"]): string {
  const nodes = [...new Set(active.flatMap((item) => item.nodes))];
  const running = active.filter((item) => item.nodes.length > 0).length;
  if (running === 0) return "runs nowhere";
  const all = running === active.length ? "runs" : `${running} of ${active.length} run`;
  return `${all} on ${nodes.join(", ")}`;
}

function decisionLines(
  decisions: readonly DecisionRecord[],
  { node, nowMs }: { node: NodeName | null; nowMs: number },
): string[] {
  const first = decisions[0];
  if (first === undefined) return ["  No recent decision is recorded for it."];
  const age = Math.max(0, Math.round((nowMs - first.atMs) / 1000));
  const lines = [
    `  Last decision: transition ${first.transition}, ${age} s ago, because ${first.trigger}.`,
  ];
  const printed = new Set<string>();
  for (const { reason } of decisions) {
    const move =
      reason.from !== null && reason.to !== null && reason.from !== reason.to
        ? `${reason.from} -> ${reason.to}`
        : (reason.to ?? reason.from ?? "nowhere");
    lines.push(`  ${reason.resource}: ${reason.task} ${move}`);
    // Members of a group share their reasons, so print each reason once
    for (const cause of reason.causes) {
      if (!printed.has(cause)) lines.push(`    because ${cause}`);
      printed.add(cause);
    }
  }
  const candidates = (
    decisions.find(({ reason }) => reason.candidates.length > 0)?.reason.candidates ?? []
  ).filter((line) => node === null || line.startsWith(`${node}:`));
  if (candidates.length > 0)
    lines.push("  Candidates, best first:", ...candidates.map((line) => `    ${line}`));
  return lines;
}

function lossLines(replica: Replica, nodes: ReadonlySet<NodeName>): string[] {
  return [...nodes].flatMap((node) => {
    const record = replica.nodes.get(node);
    if (record === undefined || record.reason === "") return [];
    // The reason for fencing a member is already a complete sentence
    if (reasonKindOf(node, record) === "fencing") return [`  ${record.reason}`];
    return [`  ${node} ${record.condition === "left" ? "left" : "was lost"}: ${record.reason}`];
  });
}

function fenceLine(fence: FenceRecord): string {
  const through =
    fence.device === null
      ? `through ${fence.gateway}`
      : `by ${fence.device} through ${fence.gateway}`;
  const took =
    fence.endedAtMs === null
      ? "in progress"
      : `${fence.outcome} after ${fence.endedAtMs - fence.startedAtMs} ms`;
  return `  ${fence.target} ${FENCED[fence.outcome]} (${fence.action}) ${through}: ${took}${fence.detail === "" ? "" : ` (${fence.detail})`}`;
}

const FENCED: Readonly<Record<FenceRecord["outcome"], string>> = {
  succeeded: "was fenced",
  pending: "is being fenced",
  failed: "could not be fenced",
  unknown: "may not have been fenced",
};

/** Returns a line for each node whose pending fencing blocks recovery. */
function unfencedLines(replica: Replica): string[] {
  return [...replica.nodes]
    .filter(([, { condition }]) => condition === "lost" || condition === "fencing")
    .map(([node]) => `  ${node} is not confirmed off, so its resources cannot start elsewhere.`);
}
