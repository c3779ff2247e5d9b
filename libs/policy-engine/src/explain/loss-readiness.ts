/**
 * Evaluates the loss of several nodes, fence devices and storage at once: the votes, the fencing
 * and the placement. Pure. Source: docs/reference/failure-domains.md.
 */
import type { NodeName, ResourceId } from "@quorate/core";
import type { Placements } from "@quorate/scheduler";
import type { LossQuestion, LossSet } from "./failure-domains.ts";
import { lossFencing, untilAllFencedMs } from "./loss-fencing.ts";
import type { LossSimulator } from "./loss-simulator.ts";
import { handlerObstacles } from "./machine-faults.ts";
import type { OutageExplainer } from "./outage-causes.ts";
import { type Doubt, type LossReadiness, namesText, verdictOf } from "./readiness-report.ts";
import { replicationReadiness } from "./replication-readiness.ts";
import { quorumBlockers } from "./vote-readiness.ts";

type Outcome = Pick<LossReadiness, "moves" | "maxMs" | "obstacles" | "doubts">;

const MODE_GAPS = ["mode-off", "fencing-disabled"];
const NOT_CHECKED = [
  "networks",
  "storage without a label",
  "the location of synchronous replicas",
] as const;

export function lossReadiness(
  { name, loss, worstCase }: LossQuestion,
  simulator: LossSimulator,
  explainer: OutageExplainer,
): LossReadiness {
  const own = outcomeOf(loss, simulator, explainer);
  const { moves, obstacles } = own;
  const doubts = [...own.doubts];
  let { maxMs } = own;
  if (worstCase !== null && obstacles.length === 0) {
    const worst = outcomeOf(worstCase.loss, simulator, explainer);
    if (worst.obstacles.length > 0 || worst.doubts.length > doubts.length)
      doubts.push(...worstCase.doubts);
    else if (worst.maxMs !== null) maxMs = Math.max(maxMs ?? 0, worst.maxMs);
  }
  return {
    name,
    verdict: verdictOf(obstacles, doubts.length > 0),
    ...loss,
    moves,
    maxMs,
    staysDown: [...new Set(obstacles.flatMap(({ resources }) => resources))],
    obstacles,
    doubts: [...new Map(doubts.map((doubt) => [doubt.cause, doubt])).values()],
    notChecked: NOT_CHECKED,
  };
}

function outcomeOf(loss: LossSet, simulator: LossSimulator, explainer: OutageExplainer): Outcome {
  const { input, online, budget, before, running, down, unclean } = simulator;
  const { votes, nowMs: atMs, copies = [], handlerFaults = [], unchecked = [] } = input;
  // The fencing below covers the devices of a pair, of which only those for the lost node matter
  const twoNodeGaps = votes.twoNodeGaps.filter(({ kind = "" }) => MODE_GAPS.includes(kind));
  const quorum = quorumBlockers(loss.nodes, { ...votes, twoNodeGaps }, atMs);
  if (quorum.length > 0) {
    const obstacles = [...quorum.map((one) => ({ ...one, resources: running })), ...down];
    return { moves: [], maxMs: null, obstacles, doubts: [] };
  }
  // The loss may also take the last device of a node that already waits for its fencing
  const nodes = [...new Set([...loss.nodes.filter((one) => online.includes(one)), ...unclean])];
  const survivors = online.filter((node) => !nodes.includes(node));
  const isStarted = (device: ResourceId): boolean => simulator.isStarted(device);
  const question = { ...input, budget, loss, survivors, isStarted };
  const fencings = nodes.map((node) => ({ node, ...lossFencing(node, question) }));
  const canBeFenced = fencings.every(({ blockers }) => blockers.length === 0);
  const recovery = simulator.recover({ nodes, storage: loss.storage, canBeFenced }, explainer);
  const evidence = { level: "simulated", atMs } as const;
  const moves = recovery.moves.map((move) => ({ ...move, evidence }));
  const waitingFor = (node: NodeName): readonly ResourceId[] =>
    moves.map(({ resource }) => resource).filter((id) => simulator.ranOn(id, [node]));
  const members = simulator.decision.state.nodes.map(({ name }) => name);
  const replication = replicationReadiness(copies, { cib: input.cib, nodes, moves, members, atMs });
  const blocking = [
    ...fencings.flatMap(({ node, blockers }) =>
      blockers.map((one) => ({ ...one, resources: waitingFor(node) })),
    ),
    ...handlerObstacles(nodes, handlerFaults, before),
    ...replication.obstacles,
  ];
  const made = blocking.length > 0 ? [] : moves;
  const silent = unchecked.filter((node) => moves.some(({ to }) => to.includes(node)));
  return {
    moves: made,
    maxMs: made.length === 0 ? null : untilAllFencedMs(nodes, question) + recovery.startsMs,
    obstacles: [...blocking, ...recovery.obstacles, ...down],
    doubts: [
      ...fencings.flatMap(({ doubts }) => doubts),
      ...checkDoubts(silent, replication.isUnknown),
      ...stopDoubts(loss, before),
    ],
  };
}

function* stopDoubts({ nodes, storage }: LossSet, before: Placements): Iterable<Doubt> {
  const stranded = [...before.values()]
    .flatMap(({ primitives }) => [...primitives])
    .filter(([id, on]) => storage.includes(id) && on.some((node) => !nodes.includes(node)))
    .map(([id]) => id);
  if (stranded.length === 0) return;
  yield {
    cause: `${namesText(stranded)} may fail to stop without its storage, which fences a survivor`,
    remedy: "Run it only on the nodes that fail with its storage",
  };
}

function* checkDoubts(silent: readonly NodeName[], isCopyUnknown: boolean): Iterable<Doubt> {
  if (silent.length > 0) {
    const cause = `${namesText(silent)} would take over, but could not be checked`;
    yield { cause, remedy: "Find out why it does not answer: quorate preflight" };
  }
  if (isCopyUnknown) {
    const cause = "a copy of replicated data could not be checked";
    yield { cause, remedy: "Find out why: quorate health" };
  }
}
