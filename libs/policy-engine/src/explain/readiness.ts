/**
 * Evaluates the loss of each node against the current state: first the votes, then the fencing,
 * then the scheduler's placement on the remaining nodes. Pure.
 */
import { type Cib, effectiveMeta, parseBoolean } from "@quorate/cib";
import type { NodeName, ResourceId } from "@quorate/core";
import {
  WATCHDOG_DEVICE,
  disabledDevices,
  fenceDevices,
  fencingGap,
} from "@quorate/fencing-gateway";
import { asLost, changeNodeState } from "@quorate/replica";
import { type Placements, nodesOf, placementsOf, schedule, simulateLoss } from "@quorate/scheduler";
import { lastDeviceCheck } from "../device-checks/check-schedule.ts";
import { withoutPrivateAttributes } from "../state-queries/private-attributes.ts";
import { RACE_DELAY_MS } from "../state-queries/race-head-start.ts";
import {
  type FailoverBudget,
  type NoticeSettings,
  failoverBudget,
  longestPathMs,
} from "./failover-budget.ts";
import { type Lack, OutageExplainer } from "./outage-causes.ts";
import {
  type NodeReadiness,
  type Obstacle,
  type Readiness,
  type Verdict,
  namesText,
} from "./readiness-report.ts";

export interface ReadinessInput {
  /** With its private attributes, which hold the results of the fence device checks. */
  readonly cib: Cib;
  readonly nowMs: number;
  readonly settings: NoticeSettings;
  readonly votes: Votes;
  readonly lacks: readonly Lack[];
  /** Nodes that did not say what they lack. */
  readonly unchecked: readonly NodeName[];
  /** Default: every node that is up. */
  readonly only?: readonly NodeName[];
}

export interface Votes {
  readonly voters: readonly NodeName[];
  /** The voters that are reachable. */
  readonly present: readonly NodeName[];
  /** True if both nodes vote in two-node mode, so either may continue after fencing the other. */
  readonly mayTakeOver: boolean;
  /** The reasons why one of two nodes could not continue alone. */
  readonly twoNodeGaps: readonly { readonly text: string; readonly remedy: string }[];
}

type Blocker = Omit<Obstacle, "resources">;

const UNFENCED = "fencing is disabled, so a resource may run twice after a failover";

export function evaluateReadiness(input: ReadinessInput): Readiness {
  const { nowMs, settings, votes, unchecked } = input;
  const cib = withoutPrivateAttributes(input.cib);
  const decision = schedule(cib, nowMs, "none");
  const before = placementsOf(decision);
  const online = decision.state.nodes.filter((node) => node.online).map(({ name }) => name);
  const mode = votes.mayTakeOver ? { twoNodes: { raceDelayMs: RACE_DELAY_MS } } : {};
  const graph = { ...decision.graph, actions: [] };
  const budget = failoverBudget({ cib: input.cib, nodes: online, graph, settings, ...mode });
  const lacks = lacksOfIdleResources(input.lacks, before);
  const explainer = new OutageExplainer({ nowMs, lacks, size: decision.state.resources.length });
  const isExpected = (resource: ResourceId): boolean =>
    parseBoolean(effectiveMeta(cib, resource, "expect-failover") ?? "") !== false;

  function evaluate(node: NodeName): NodeReadiness {
    const running = [...before].filter(([, placement]) => placement.primitives.size > 0);
    const quorum = quorumBlockers(node, votes);
    if (quorum.length > 0)
      return blocked(
        node,
        running.map(([id]) => id),
        quorum,
      );
    const nothing = {
      node,
      verdict: "yes",
      moves: [],
      maxMs: null,
      staysDown: [],
      obstacles: [],
    } as const;
    if (!online.includes(node)) return nothing;
    const fencing = fencingBlocker(node, input.cib, budget, online);
    const lost = changeNodeState(cib, node, (state) => asLost(state, "it is assumed to be lost"));
    const outcome = simulateLoss(lost, nowMs, {
      node,
      before,
      exclusions: lacks,
      canBeFenced: fencing === null,
    });
    const { moves } = outcome;
    const outages = outcome.outages.filter(({ resource }) => isExpected(resource));
    const staysDown = outages.map(({ resource }) => resource);
    const obstacles = explainer.explain({ lost: node, cib: outcome.cib, outages });
    const waiting = moves
      .map(({ resource }) => resource)
      .filter((resource) => nodesOf(before.get(resource)!).has(node));
    if (fencing !== null && waiting.length > 0) {
      const stuck = blocked(node, waiting, [fencing]);
      const all = [...new Set([...waiting, ...staysDown])];
      return { ...stuck, staysDown: all, obstacles: [...stuck.obstacles, ...obstacles] };
    }
    const isUnchecked = moves.some(({ to }) => to.some((target) => unchecked.includes(target)));
    const verdict = worstOf([staysDown.length > 0 ? "no" : "yes", isUnchecked ? "unknown" : "yes"]);
    const maxMs =
      moves.length === 0 ? null : untilFencedMs(node, budget) + longestPathMs(outcome.graph);
    return { node, verdict, moves, maxMs, staysDown, obstacles };
  }

  const nodes = (input.only ?? [...new Set([...online, ...votes.present])].toSorted()).map(
    evaluate,
  );
  const warnings = [
    ...(budget.fencing === null ? [UNFENCED] : []),
    ...(unchecked.length === 0
      ? []
      : [`the agents and devices of ${namesText(unchecked)} could not be checked`]),
  ];
  return { verdict: worstOf(nodes.map(({ verdict }) => verdict)), nodes, warnings };
}

function blocked(
  node: NodeName,
  resources: readonly ResourceId[],
  blockers: readonly Blocker[],
): NodeReadiness {
  const obstacles = blockers.map((blocker) => ({ ...blocker, resources }));
  return { node, verdict: "no", moves: [], maxMs: null, staysDown: resources, obstacles };
}

function quorumBlockers(node: NodeName, votes: Votes): readonly Blocker[] {
  const { voters, present, mayTakeOver, twoNodeGaps } = votes;
  const left = present.filter((voter) => voter !== node).length;
  if (2 * left > voters.length) return [];
  if (twoNodeGaps.length > 0 && left === 1)
    return twoNodeGaps.map(({ text: cause, remedy }) => ({ kind: "quorum", cause, remedy }));
  if (mayTakeOver) return [];
  const absent = voters.filter((voter) => !present.includes(voter));
  const cause = `only ${left} of ${voters.length} votes would be left, which is no quorum`;
  const remedy =
    absent.length > 0
      ? `Bring back ${namesText(absent)}`
      : "Bring back or add another node: see `quorate status`";
  return [{ kind: "quorum", cause, remedy }];
}

function fencingBlocker(
  node: NodeName,
  cib: Cib,
  { fencing }: FailoverBudget,
  online: readonly NodeName[],
): Blocker | null {
  const steps = fencing?.find((one) => one.node === node)?.steps;
  if (steps === undefined) return null;
  const [devices, disabled] = [fenceDevices(cib.root), disabledDevices(cib.root)];
  const gap = fencingGap({ cib, target: node, devices, disabled, gateways: online });
  if (gap !== null && devices.length + disabled.length > 0) return { kind: "fencing", ...gap };
  if (steps.length === 0) {
    const remedy = `Add a fence device for ${node}: quorate fence create`;
    return { kind: "fencing", cause: `no fence device can fence ${node}`, remedy };
  }
  const check = lastDeviceCheck({ cib }, node);
  const hasWatchdog = steps.some(({ devices }) => devices.includes(WATCHDOG_DEVICE.id));
  if (check === null || check.failedSinceMs === null || hasWatchdog) return null;
  const cause = `the fence device of ${node} failed its last check: ${check.detail}`;
  return {
    kind: "fencing",
    cause,
    remedy: "Repair the device, then test it: quorate fence rehearse",
  };
}

function untilFencedMs(node: NodeName, budget: FailoverBudget): number {
  const { noticeMs, raceDelayMs = 0, deviceWaitMs = 0, fencing } = budget;
  return (
    noticeMs + raceDelayMs + deviceWaitMs + (fencing?.find((one) => one.node === node)?.maxMs ?? 0)
  );
}

/** A lack only prevents a start, so it does not apply where the resource runs already. */
function lacksOfIdleResources(lacks: readonly Lack[], placements: Placements): readonly Lack[] {
  const nodes = new Map([...placements.values()].flatMap(({ primitives }) => [...primitives]));
  return lacks.map((lack) => ({
    ...lack,
    resources: lack.resources.filter((id) => nodes.get(id)?.includes(lack.node) === false),
  }));
}

function worstOf(verdicts: readonly Verdict[]): Verdict {
  return (["no", "unknown"] as const).find((verdict) => verdicts.includes(verdict)) ?? "yes";
}
