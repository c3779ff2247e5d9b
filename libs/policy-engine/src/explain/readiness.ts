/**
 * Evaluates the loss of each node against the current state: the votes, the fencing, and the
 * scheduler's placement on the remaining nodes, given what those nodes found in their checks. Pure.
 */
import { type Cib, effectiveMeta, parseBoolean, parseScore } from "@quorate/cib";
import type { NodeName, ResourceId } from "@quorate/core";
import {
  type Copy,
  type FailoverFindings,
  blocksWork,
  groupBy,
  replicationFindings,
  asynchronousWarnings,
} from "@quorate/health";
import {
  type Loss,
  type LossOutcome,
  type NodeState,
  type Placements,
  lossScopes,
  nodesOf,
  placementsOf,
  schedule,
  simulateLoss,
} from "@quorate/scheduler";
import { assumingLost } from "../state-queries/scheduler-input.ts";
import { RACE_DELAY_MS } from "../state-queries/race-head-start.ts";
import { cycleObstacles, downObstacles } from "./down-resources.ts";
import {
  type FailoverBudget,
  type NoticeSettings,
  failoverBudget,
  longestPathMs,
} from "./failover-budget.ts";
import { type FenceKnowledge, fenceReadiness } from "./fence-readiness.ts";
import { type Lack, drilledLacks, handlerObstacles, mergedLacks } from "./machine-faults.ts";
import { MoveEvidence } from "./move-evidence.ts";
import { OutageExplainer } from "./outage-causes.ts";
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
  weakest,
} from "./readiness-report.ts";
import { replicationReadiness, uncheckedCopies } from "./replication-readiness.ts";

export interface ReadinessInput extends FenceKnowledge, Partial<FailoverFindings> {
  /** From `schedulerInput`. */
  readonly cib: Cib;
  readonly nowMs: number;
  readonly settings: NoticeSettings;
  readonly votes: Votes;
  readonly copies?: readonly Copy[];
  /** Default: every node that is up. */
  readonly only?: readonly NodeName[];
}

export interface Votes {
  readonly voters: readonly NodeName[];
  /** The voters that are reachable. */
  readonly present: readonly NodeName[];
  readonly witnesses?: readonly NodeName[];
  /** True if both nodes vote in two-node mode, so either may continue after fencing the other. */
  readonly mayContinueAlone: boolean;
  /** The reasons why one of two nodes could not continue alone. */
  readonly twoNodeGaps: readonly {
    readonly kind?: string;
    readonly text: string;
    readonly remedy: string;
  }[];
}

interface Recovery extends Pick<NodeReadiness, "moves" | "obstacles"> {
  /** The moves that wait for the fencing. */
  readonly waiting: readonly ResourceId[];
  readonly startsMs: number;
}

const NO_RECOVERY: Recovery = { moves: [], obstacles: [], waiting: [], startsMs: 0 };
const UNFENCED = "fencing is disabled, so a resource may run twice after a failover";
const FENCE_LEVELS: Record<string, Evidence["level"]> = { proven: "drilled", reachable: "checked" };
const WARNINGS_MAX = 20;
/** Each resource that meets a fatal fault frees its node, which may send another one there. */
const FATAL_ROUNDS_MAX = 3;
/** With fewer losses, finding their scopes costs about as much as it saves. */
const SCOPED_LOSSES_MIN = 6;

export function evaluateReadiness(input: ReadinessInput): Readiness {
  const { cib, nowMs, settings, votes, unchecked = [], doubts = [], setupFindings = [] } = input;
  const { copies = [] } = input;
  const decision = schedule(cib, nowMs, "none");
  const before = placementsOf(decision);
  const online = decision.state.nodes.filter((node) => node.online).map(({ name }) => name);
  const mode = votes.mayContinueAlone ? { twoNodes: { raceDelayMs: RACE_DELAY_MS } } : {};
  const graph = { ...decision.graph, actions: [] };
  const budget = failoverBudget({ cib, nodes: online, graph, settings, ...mode });
  const isOn = (name: string, resource: ResourceId): boolean =>
    parseBoolean(effectiveMeta(cib, resource, name) ?? "") !== false;
  const isExpected = (resource: ResourceId): boolean => isOn("expect-failover", resource);
  const lacks = [
    ...lacksThatApply(input.lacks ?? [], before, (id) => isOn("node-checks", id)),
    ...lacksThatApply(drilledLacks(input.drills, before), before, () => true),
  ];
  const explainer = new OutageExplainer({ nowMs, lacks, size: decision.state.resources.length });
  const moveEvidence = new MoveEvidence(input);
  const down = downObstacles({ cib, nowMs, decision, placements: before, isExpected });
  const running = [...before].flatMap(([id, { primitives }]) => (primitives.size > 0 ? id : []));
  /** The reasons why a node without resources could not be fenced. */
  const unfenceable: Blocker[] = [];
  const isScoped = (input.only ?? online).length >= SCOPED_LOSSES_MIN;
  const scopeOf = isScoped ? lossScopes(cib, nowMs, decision) : null;

  /** Simulates the loss as if the votes and the fencing were no obstacle. */
  function recovery(node: NodeName, canBeFenced: boolean): Recovery {
    const lost = assumingLost(scopeOf?.(node) ?? cib, node, "it is assumed to be lost");
    const outcome = simulateAttempts(lost, nowMs, { node, before, canBeFenced, lacks, online });
    const outages = outcome.outages.filter(({ resource }) => isExpected(resource));
    const wasThere = (resource: ResourceId): boolean => nodesOf(before.get(resource)!).has(node);
    const isLoose = (resource: ResourceId): boolean =>
      parseScore(effectiveMeta(cib, resource, "resource-stickiness") ?? "0") === 0;
    return {
      moves: outcome.moves.map((move) => ({
        ...move,
        evidence: moveEvidence.of(move, outcome.placements),
        isNeedless: !move.isPromotion && !wasThere(move.resource) && isLoose(move.resource),
      })),
      obstacles: [
        ...cycleObstacles(
          cib,
          outcome.moves.map(({ resource }) => resource),
          nowMs,
        ),
        ...explainer.explain({ lost: node, cib: outcome.cib, outages }),
      ],
      waiting: outcome.moves.map(({ resource }) => resource).filter(wasThere),
      startsMs: longestPathMs(outcome.graph),
    };
  }

  function evaluate(node: NodeName): NodeReadiness {
    const fencing = fenceReadiness(node, { ...input, budget, online });
    const quorum = quorumBlockers(node, votes, nowMs);
    const canRecover = online.includes(node) && quorum.every(({ source }) => source !== "votes");
    const recovered = canRecover ? recovery(node, fencing.blockers.length === 0) : NO_RECOVERY;
    const { moves, obstacles: unplaced, waiting, startsMs } = recovered;
    // The gaps of two nodes include those of their fencing, but not a drill's findings
    const fenceBlockers = fencing.blockers.filter(
      ({ evidence }) => quorum.length === 0 || evidence.level === "drilled",
    );
    // A device that switches the wrong machine also harms the resources of other nodes
    const affectedBy = ({ source }: Blocker): readonly ResourceId[] =>
      source === "wiring" && waiting.length === 0 ? running : waiting;
    const replication = replicationReadiness(copies, { node, moves, atMs: nowMs });
    const blocking: readonly Obstacle[] = [
      ...quorum.map((one) => ({ ...one, resources: running })),
      ...fenceBlockers
        .map((one) => ({ ...one, resources: affectedBy(one) }))
        .filter(({ resources }) => resources.length > 0),
      ...handlerObstacles(node, input.handlerFaults ?? [], before),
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
      verdict: worstOf([obstacles.length > 0 ? "no" : "yes", isUnchecked ? "unknown" : "yes"]),
      moves: made,
      maxMs: made.length === 0 ? null : untilFencedMs(node, budget) + startsMs,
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
  const shown = new Set(distinctObstacles({ nodes }).map(({ cause, fault }) => fault ?? cause));
  const isShown = ({ cause }: Pick<Blocker, "cause">): boolean => shown.has(cause);
  const spare = [...lacks, ...(input.fenceFaults ?? [])].filter((one) => !isShown(one));
  const others = unfenceable.filter((one) => one.source !== "machine" && !isShown(one));
  const warnings = [
    ...(budget.fencing === null ? [UNFENCED] : []),
    ...asynchronousWarnings(cib),
    ...(unchecked.length === 0
      ? []
      : [`the agents and devices of ${namesText(unchecked)} could not be checked`]),
    ...setupFindings.filter(({ reason }) => reason !== "drbd").map(({ text }) => text),
    ...replicationFindings(copies)
      .filter((one) => blocksWork(one) && !shown.has(one.summary))
      .map(({ summary }) => summary),
    ...needlessWarnings(nodes),
    ...[...mergedLacks(spare), ...others].map(({ cause, remedy }) => `${cause}. ${remedy}`),
    ...[...groupBy(doubts, ({ text }) => text)].map(
      ([text, same]) => `on ${namesText(same.map(({ node }) => node))}: ${text}`,
    ),
  ];
  return {
    verdict: worstOf(nodes.map(({ verdict }) => verdict)),
    nodes: nodes.map((node) => ({
      ...node,
      obstacles: node.obstacles.map(({ fault: _fault, ...obstacle }) => obstacle),
    })),
    domains: [],
    asked: null,
    unfencedWithoutPower: [],
    warnings: [...new Set(warnings)].slice(0, WARNINGS_MAX),
    atMs: nowMs,
    notChecked: [...moveEvidence.notChecked, ...uncheckedCopies(copies)],
    unavailable: unavailableNodes(decision.state.nodes, votes),
    setupFindings,
  };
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

/**
 * After a failed start the cluster tries another node, so most lacks act as bans. A fatal one does
 * not: the scheduler may choose that node, and the resource then runs nowhere.
 */
function simulateAttempts(
  lost: Cib,
  nowMs: number,
  question: Omit<Loss, "exclusions"> & {
    readonly lacks: readonly Lack[];
    readonly online: readonly NodeName[];
  },
): LossOutcome {
  const { lacks, online, ...loss } = question;
  const bans = lacks.filter(({ isFatal }) => !isFatal);
  const fatal = lacks.filter(({ isFatal }) => isFatal);
  const doomed: ResourceId[] = [];
  for (let round = 1; ; round += 1) {
    const exclusions = [...bans, ...online.map((node) => ({ node, resources: doomed }))];
    const outcome = simulateLoss(lost, nowMs, { ...loss, exclusions });
    if (fatal.length === 0 || round === FATAL_ROUNDS_MAX) return outcome;
    const nodes = nodesOfPrimitives(outcome.placements);
    const hit = fatal.flatMap(({ node, resources }) =>
      resources.filter((id) => nodes.get(id)?.includes(node) === true),
    );
    if (hit.length === 0) return outcome;
    doomed.push(...new Set(hit));
  }
}

function quorumBlockers(node: NodeName, votes: Votes, atMs: number): readonly Blocker[] {
  const { voters, present, mayContinueAlone, twoNodeGaps } = votes;
  const left = present.filter((voter) => voter !== node).length;
  if (2 * left > voters.length) return [];
  const head = { kind: "quorum", evidence: { level: "simulated", atMs } } as const;
  if (twoNodeGaps.length > 0 && left === 1) {
    return twoNodeGaps.map(({ kind, text: cause, remedy }) => {
      return { ...head, source: kind === "mode-off" ? "votes" : "configuration", cause, remedy };
    });
  }
  if (mayContinueAlone) return [];
  const absent = voters.filter((voter) => !present.includes(voter));
  const cause = `only ${left} of ${voters.length} votes would be left, which is no quorum`;
  const remedy =
    absent.length > 0
      ? `Bring back ${namesText(absent)}`
      : "Bring back or add another node: see `quorate status`";
  return [{ ...head, source: "votes", cause, remedy }];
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

function untilFencedMs(node: NodeName, budget: FailoverBudget): number {
  const { noticeMs, raceDelayMs = 0, deviceWaitMs = 0, fencing } = budget;
  return (
    noticeMs + raceDelayMs + deviceWaitMs + (fencing?.find((one) => one.node === node)?.maxMs ?? 0)
  );
}

/** A lack only prevents a start, so it does not apply where the resource runs already. */
function lacksThatApply(
  lacks: readonly Lack[],
  placements: Placements,
  isChecked: (resource: ResourceId) => boolean,
): readonly Lack[] {
  const nodes = nodesOfPrimitives(placements);
  return lacks.flatMap((lack) => {
    const idle = lack.resources.filter((id) => nodes.get(id)?.includes(lack.node) === false);
    const resources = idle.filter(isChecked);
    return resources.length === 0 ? [] : { ...lack, resources };
  });
}

function nodesOfPrimitives(placements: Placements): ReadonlyMap<ResourceId, readonly NodeName[]> {
  return new Map([...placements.values()].flatMap(({ primitives }) => [...primitives]));
}

function worstOf(verdicts: readonly Verdict[]): Verdict {
  return (["no", "unknown"] as const).find((verdict) => verdicts.includes(verdict)) ?? "yes";
}
