/**
 * Evaluates the loss of each node and failure domain against the current state: the votes, the
 * fencing, and the placement on the remaining nodes, given what those found in their checks. Pure.
 */
import { DOMAINS_MAX } from "@quorate/cib";
import { type NodeName, type ResourceId, type Result, ok } from "@quorate/core";
import {
  type Finding,
  asynchronousWarnings,
  blocksWork,
  failsReadiness,
  powerLossFindings,
  copyFindings,
  unfencedWithoutPower,
  watchdogFindings,
} from "@quorate/health";
import type { NodeState } from "@quorate/scheduler";
import { FailureDomains } from "./failure-domains.ts";
import { fenceReadiness } from "./fence-readiness.ts";
import { untilAllFencedMs } from "./loss-fencing.ts";
import { lossReadiness } from "./loss-readiness.ts";
import { LossSimulator, NO_RECOVERY } from "./loss-simulator.ts";
import { handlerObstacles, mergedLacks } from "./machine-faults.ts";
import type { ReadinessInput, Votes } from "./readiness-input.ts";
import {
  type Blocker,
  type Evidence,
  type FenceEvidence,
  type NodeReadiness,
  type Obstacle,
  type Readiness,
  type UnavailableNode,
  type Verdict,
  distinctObstacles,
  namesText,
  verdictOf,
  weakest,
} from "./readiness-report.ts";
import { replicationReadiness, uncheckedCopies } from "./replication-readiness.ts";
import { quorumBlockers } from "./vote-readiness.ts";

const UNFENCED = "fencing is disabled, so a resource may run twice after a failover";
const FENCE_LEVELS: Record<string, Evidence["level"]> = { proven: "drilled", reachable: "checked" };
const WARNINGS_MAX = 20;
/** A question about a single domain gets the full search for causes. */
const DOMAINS_EFFORT_SHARE = 0.1;

/** Evaluates one loss. Each name is that of a domain, a node, a fence device or a resource. */
export function evaluateLoss(
  input: ReadinessInput,
  names: readonly string[],
): Result<Readiness, string> {
  const simulator = new LossSimulator({ ...input, only: [] });
  const declared = new FailureDomains(input.cib, machinesOf(simulator));
  const question = declared.ofNames(names);
  if (!question.ok) return question;
  const asked = lossReadiness(question.value, simulator, simulator.explainer());
  return ok({
    ...commonParts(simulator),
    verdict: asked.verdict,
    nodes: [],
    domains: [],
    asked,
    warnings: [...setupWarnings(simulator), ...declared.warnings],
  });
}

export function evaluateReadiness(input: ReadinessInput): Readiness {
  const { cib, nowMs, votes, unchecked = [], doubts = [], copies = [] } = input;
  const simulator = new LossSimulator(input);
  const setupFindings = [...(input.setupFindings ?? []), ...doubtfulWatchdogs(simulator)];
  const { before, online, running, budget, lacks, down } = simulator;
  const explainer = simulator.explainer();
  const machines = machinesOf(simulator);
  /** The reasons why a node without resources could not be fenced. */
  const unfenceable: Blocker[] = [];

  function evaluate(node: NodeName): NodeReadiness {
    const fencing = fenceReadiness(node, { ...input, budget, online });
    const quorum = quorumBlockers([node], votes, nowMs);
    const canRecover = online.includes(node) && quorum.every(({ source }) => source !== "votes");
    const loss = { nodes: [node], storage: [], canBeFenced: fencing.blockers.length === 0 };
    const recovered = canRecover ? simulator.recover(loss, explainer) : NO_RECOVERY;
    const { moves, obstacles: unplaced, startsMs } = recovered;
    const waiting = moves
      .map(({ resource }) => resource)
      .filter((id) => simulator.ranOn(id, [node]));
    // The gaps of two nodes include those of their fencing, but not a drill's findings
    const fenceBlockers = fencing.blockers.filter(
      ({ evidence }) => quorum.length === 0 || evidence.level === "drilled",
    );
    // A device that switches the wrong machine also harms the resources of other nodes
    const affectedBy = ({ source }: Blocker): readonly ResourceId[] =>
      source === "wiring" && waiting.length === 0 ? running : waiting;
    const replication = replicationReadiness(copies, {
      cib,
      nodes: [node],
      moves,
      members: machines,
      atMs: nowMs,
    });
    const blocking: readonly Obstacle[] = [
      ...quorum.map((one) => ({ ...one, resources: running })),
      ...fenceBlockers
        .map((one) => ({ ...one, resources: affectedBy(one) }))
        .filter(({ resources }) => resources.length > 0),
      ...handlerObstacles([node], input.handlerFaults ?? [], before),
      ...replication.obstacles,
    ];
    if (waiting.length === 0) unfenceable.push(...fenceBlockers);
    const obstacles = [...blocking, ...unplaced, ...down];
    const uncheckedTargets = unchecked.filter((one) => moves.some(({ to }) => to.includes(one)));
    const isUnchecked = uncheckedTargets.length > 0 || replication.isUnknown;
    const made = blocking.length > 0 ? [] : moves;
    const parts = [...fenceLevel(fencing.evidence, nowMs), ...made.map((one) => one.evidence)];
    return {
      node,
      verdict: verdictOf(obstacles, isUnchecked),
      moves: made,
      maxMs: made.length === 0 ? null : untilAllFencedMs([node], { cib, budget }) + startsMs,
      staysDown: [...new Set(obstacles.flatMap(({ resources }) => resources))],
      obstacles,
      evidence: obstacles[0]?.evidence ?? weakest(parts, nowMs),
      uncheckedTargets,
      fencing: fencing.evidence,
    };
  }

  const nodes = (input.only ?? [...new Set([...online, ...votes.present])].toSorted()).map(
    evaluate,
  );
  const declared = new FailureDomains(cib, machines);
  const brief = simulator.explainer(DOMAINS_EFFORT_SHARE);
  const names = input.skipsDomains === true ? [] : declared.names;
  const domains = names
    .slice(0, DOMAINS_MAX)
    .map((name) => lossReadiness(declared.ofDomain(name), simulator, brief));
  const skipped = namesText(names.slice(DOMAINS_MAX));
  const common = commonParts(simulator);
  const shown = new Set(distinctObstacles({ nodes }).map(({ cause, fault }) => fault ?? cause));
  const isShown = ({ cause }: Pick<Blocker, "cause">): boolean => shown.has(cause);
  const spare = [...lacks, ...(input.fenceFaults ?? [])].filter((one) => !isShown(one));
  const others = unfenceable.filter((one) => one.source !== "machine" && !isShown(one));
  const deciding = [
    ...setupFindings.filter(failsReadiness).map(({ text }) => text),
    ...(input.heldStarts ?? []),
  ];
  const warnings = [
    ...deciding,
    ...(input.fileWarnings ?? []),
    ...setupWarnings(simulator),
    ...powerLossFindings(common.unfencedWithoutPower).map(({ text }) => text),
    ...declared.warnings,
    ...(skipped === "" ? [] : [`only ${DOMAINS_MAX} failure domains are checked, not ${skipped}`]),
    ...(unchecked.length === 0
      ? []
      : [`the agents and devices of ${namesText(unchecked)} could not be checked`]),
    ...setupFindings.filter(({ reason }) => reason !== "drbd").map(({ text }) => text),
    ...copyFindings(copies)
      .filter((one) => blocksWork(one) && !shown.has(one.summary))
      .map(({ summary }) => summary),
    ...needlessWarnings(nodes),
    ...[...mergedLacks(spare), ...others].map(({ cause, remedy }) => `${cause}. ${remedy}`),
    ...[...Map.groupBy(doubts, ({ text }) => text)].map(
      ([text, same]) => `on ${namesText(same.map(({ node }) => node))}: ${text}`,
    ),
    ...(input.pvfs2Warnings ?? []),
  ];
  const verdicts = [...nodes, ...domains].map(({ verdict }) => verdict);
  return {
    verdict:
      deciding.length > 0 ? "no" : worstOf([...verdicts, skipped === "" ? "yes" : "unknown"]),
    nodes: nodes.map((node) => ({
      ...node,
      obstacles: node.obstacles.map(({ fault: _fault, ...obstacle }) => obstacle),
    })),
    domains,
    asked: null,
    warnings: [...new Set(warnings)].slice(0, WARNINGS_MAX),
    ...common,
    setupFindings,
  };
}

/** Call after the losses are simulated, which collects the starts without a check. */
function commonParts(
  simulator: LossSimulator,
): Pick<Readiness, "atMs" | "nodeChecks" | "notChecked" | "unavailable" | "unfencedWithoutPower"> {
  const { input, decision, moveEvidence } = simulator;
  const { votes, copies = [] } = input;
  const cluster = poweredCluster(simulator);
  const faults = simulator.lacks
    .filter(({ isDrilled }) => isDrilled !== true)
    .map(({ node, resources, cause, remedy }) => ({ node, resources, cause, remedy }));
  return {
    atMs: input.nowMs,
    nodeChecks: { faults, unchecked: input.unchecked ?? [] },
    notChecked: [...moveEvidence.notChecked, ...uncheckedCopies(copies)],
    unavailable: unavailableNodes(decision.state.nodes, votes),
    // The gaps of a pair are obstacles already
    unfencedWithoutPower: votes.twoNodeGaps.length > 0 ? [] : unfencedWithoutPower(cluster),
  };
}

function poweredCluster(simulator: LossSimulator): Parameters<typeof unfencedWithoutPower>[0] {
  const { input, online } = simulator;
  const machines = machinesOf(simulator);
  const nodes = machines.filter((name) => input.votes.witnesses?.includes(name) !== true);
  return { cib: input.cib, nodes, online, isPair: machines.length === 2 };
}

function doubtfulWatchdogs(simulator: LossSimulator): readonly Finding[] {
  const kinds = [...(simulator.input.watchdogs ?? [])];
  const doubtful = kinds.flatMap(([node, kind]) => (kind === "hardware" ? [] : node));
  return doubtful.length === 0 ? [] : watchdogFindings(poweredCluster(simulator), doubtful);
}

function setupWarnings({ budget, input }: LossSimulator): readonly string[] {
  return [...(budget.fencing === null ? [UNFENCED] : []), ...asynchronousWarnings(input.cib)];
}

/** Returns the nodes and witnesses. A new witness is not in the CIB yet. */
function machinesOf({ decision, input }: LossSimulator): readonly NodeName[] {
  const nodes = decision.state.nodes.filter(({ kind }) => kind !== "guest");
  return [...new Set([...nodes.map(({ name }) => name), ...input.votes.voters])];
}

/** Guest nodes are left out, because they are resources. */
function unavailableNodes(
  nodes: readonly NodeState[],
  { present, witnesses = [] }: Votes,
): readonly UnavailableNode[] {
  const working = nodes.filter(({ name, kind }) => kind !== "guest" && !witnesses.includes(name));
  const silent = witnesses.filter((name) => !present.includes(name));
  return [
    ...working.map((node) => ({ node: node.name, state: whyUnavailable(node) })),
    ...silent.map((node) => ({ node, state: "offline" })),
  ]
    .filter(({ state }) => state !== "")
    .toSorted((a, b) => (a.node < b.node ? -1 : 1));
}

function whyUnavailable({
  online,
  unclean,
  pending,
  shutdown,
  standby,
  maintenance,
}: NodeState): string {
  if (!online || unclean || pending) return "offline";
  if (shutdown) return "shutting down";
  if (standby) return "in standby";
  return maintenance ? "in maintenance" : "";
}

function fenceLevel(fencing: FenceEvidence | null, nowMs: number): readonly Evidence[] {
  if (fencing === null) return [];
  return [{ level: FENCE_LEVELS[fencing.state] ?? "simulated", atMs: fencing.atMs ?? nowMs }];
}

function needlessWarnings(nodes: readonly NodeReadiness[]): readonly string[] {
  const affected = nodes.filter(({ moves }) => moves.some(({ isNeedless }) => isNeedless));
  if (affected.length === 0) return [];
  const moves = affected.flatMap((node) => node.moves).filter(({ isNeedless }) => isNeedless);
  const resources = namesText([...new Set(moves.map(({ resource }) => resource))]);
  return [
    `the loss of ${namesText(affected.map(({ node }) => node))} would needlessly move ` +
      `${resources} between healthy nodes. To prevent that, run: ` +
      "quorate configure rsc_defaults resource-stickiness=1",
  ];
}

function worstOf(verdicts: readonly Verdict[]): Verdict {
  return (["no", "unknown"] as const).find((verdict) => verdicts.includes(verdict)) ?? "yes";
}
