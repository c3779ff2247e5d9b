/** Holds the state before any loss, and asks the planner about the state after one. Pure. */
import { type Cib, effectiveMeta, parseBoolean, parseScore } from "@quorate/cib";
import type { NodeName, ResourceId } from "@quorate/core";
import { configuredId } from "@quorate/replica";
import {
  type Decision,
  type Placements,
  lossScopes,
  nodesOf,
  placementsOf,
} from "@quorate/scheduler";
import { RACE_DELAY_MS } from "../fence-state/race-head-start.ts";
import { assumptionsOf, planTransition } from "../planning/plan-transition.ts";
import { assumingLost } from "../snapshot/scheduler-input.ts";
import { cycleObstacles, downObstacles } from "./down-resources.ts";
import { type FailoverBudget, failoverBudget, longestPathMs } from "./failover-budget.ts";
import { type Lack, attachmentLacks, drilledLacks } from "./machine-faults.ts";
import { MoveEvidence } from "./move-evidence.ts";
import { type Loss, type LossOutcome, type Outage, simulateLoss } from "./node-loss.ts";
import { OutageExplainer } from "./outage-causes.ts";
import type { ReadinessInput } from "./readiness-input.ts";
import { type NodeReadiness, type Obstacle, namesText } from "./readiness-report.ts";

export interface Recovery extends Pick<NodeReadiness, "moves" | "obstacles"> {
  readonly startsMs: number;
}

interface AssumedLoss extends Pick<Loss, "nodes" | "canBeFenced"> {
  /** The primitives that could run nowhere. */
  readonly storage: readonly ResourceId[];
}

export const NO_RECOVERY: Recovery = { moves: [], obstacles: [], startsMs: 0 };
/** Each resource that meets a fatal fault frees its node, which may send another one there. */
const FATAL_ROUNDS_MAX = 3;
/** With fewer losses, finding their scopes costs about as much as it saves. */
const SCOPED_LOSSES_MIN = 6;

export class LossSimulator {
  readonly input: ReadinessInput;
  readonly decision: Decision;
  readonly before: Placements;
  readonly online: readonly NodeName[];
  /** The top-level resources that run. */
  readonly running: readonly ResourceId[];
  readonly budget: FailoverBudget;
  readonly lacks: readonly Lack[];
  /** The resources that are down already. */
  readonly down: readonly Obstacle[];
  readonly moveEvidence: MoveEvidence;
  readonly #scopeOf: ReturnType<typeof lossScopes>;
  /** Several questions may lose the same nodes. */
  readonly #known = new Map<string, Recovery>();

  constructor(input: ReadinessInput) {
    const { cib, nowMs, settings, votes } = input;
    const decision = planTransition(cib, nowMs, "none");
    const before = placementsOf(decision);
    const online = decision.state.nodes.filter((node) => node.online).map(({ name }) => name);
    const mode = votes.mayContinueAlone ? { twoNodes: { raceDelayMs: RACE_DELAY_MS } } : {};
    const graph = { ...decision.graph, actions: [] };
    this.input = input;
    this.decision = decision;
    this.before = before;
    this.online = online;
    this.running = [...before].flatMap(([id, { primitives }]) => (primitives.size > 0 ? id : []));
    this.budget = failoverBudget({ cib, nodes: online, graph, settings, ...mode });
    this.lacks = [
      ...lacksThatApply(input.lacks ?? [], before, (id) => isOn(cib, id, "node-checks")),
      ...lacksThatApply(drilledLacks(input.drills, before), before, () => true),
      ...lacksThatApply(attachmentLacks(cib, online, nowMs), before, () => true),
    ];
    this.down = downObstacles({ cib, nowMs, decision });
    this.moveEvidence = new MoveEvidence(input);
    const isScoped =
      (input.only ?? online).length >= SCOPED_LOSSES_MIN && assumptionsOf(cib).length === 0;
    this.#scopeOf = isScoped ? lossScopes(cib, nowMs, decision) : null;
  }

  /** `share` is its part of the usual effort. */
  explainer(share = 1): OutageExplainer {
    const size = this.decision.state.resources.length;
    return new OutageExplainer({ nowMs: this.input.nowMs, lacks: this.lacks, size, share });
  }

  get unclean(): readonly NodeName[] {
    return this.decision.state.nodes.filter(({ unclean }) => unclean).map(({ name }) => name);
  }

  isStarted(device: ResourceId): boolean {
    return this.decision.state.resources.some(
      ({ id, runningOn, failed }) => runningOn.length > 0 && !failed && configuredId(id) === device,
    );
  }

  ranOn(resource: ResourceId, nodes: readonly NodeName[]): boolean {
    const own = nodesOf(this.before.get(resource)!);
    return nodes.some((node) => own.has(node));
  }

  /** Simulates the loss as if the votes and the fencing were no obstacle. */
  recover(loss: AssumedLoss, explainer: OutageExplainer): Recovery {
    if (loss.nodes.length + loss.storage.length === 0) return NO_RECOVERY;
    const key = JSON.stringify([loss.nodes, loss.storage, loss.canBeFenced]);
    if (!this.#known.has(key)) this.#known.set(key, this.#simulate(loss, explainer));
    return this.#known.get(key)!;
  }

  #simulate(loss: AssumedLoss, explainer: OutageExplainer): Recovery {
    const { nodes, storage } = loss;
    const { before, lacks, online } = this;
    const { cib, nowMs } = this.input;
    const scope = storage.length > 0 ? cib : (this.#scopeOf?.(nodes) ?? cib);
    const lost = nodes.reduce(
      (input, node) => assumingLost(input, node, "it is assumed to be lost"),
      scope,
    );
    const outcome = simulateAttempts(lost, nowMs, { ...loss, before, lacks, online });
    // No ban stops an unmanaged resource, but the loss of its storage does
    const unstopped = [...outcome.placements].flatMap(([resource, placement]) => {
      const primitives = storage.filter((id) => placement.primitives.has(id));
      return primitives.length === 0 ? [] : { resource, primitives };
    });
    const outages = [...outcome.outages, ...unstopped].filter((outage) =>
      isOn(cib, outage.resource, "expect-failover"),
    );
    const lacksStorage = (outage: Outage): boolean =>
      outage.primitives.some((id) => storage.includes(id));
    const unplaced = outages.filter((outage) => !lacksStorage(outage));
    const isLoose = (resource: ResourceId): boolean =>
      parseScore(effectiveMeta(cib, resource, "resource-stickiness") ?? "0") === 0;
    const moved = outcome.moves.map(({ resource }) => resource);
    return {
      moves: outcome.moves.map((move) => ({
        ...move,
        evidence: this.moveEvidence.of(move, outcome.placements),
        isNeedless:
          !move.isPromotion && !this.ranOn(move.resource, nodes) && isLoose(move.resource),
      })),
      obstacles: [
        ...storageObstacles(outages.filter(lacksStorage), nowMs),
        ...cycleObstacles(cib, moved, nowMs),
        ...explainer.explain({ lost: nodes, cib: outcome.cib, outages: unplaced }),
      ],
      startsMs: outcome.graphs.reduce((sum, graph) => sum + longestPathMs(graph), 0),
    };
  }
}

function isOn(cib: Cib, resource: ResourceId, name: string): boolean {
  return parseBoolean(effectiveMeta(cib, resource, name) ?? "") !== false;
}

function storageObstacles(outages: readonly Outage[], atMs: number): readonly Obstacle[] {
  if (outages.length === 0) return [];
  const resources = outages.map(({ resource }) => resource);
  return [
    {
      kind: "storage",
      source: "configuration",
      resources,
      cause: `the storage of ${namesText(resources)} would be lost`,
      remedy:
        "Replicate it to another location. To accept the outage instead: " +
        `quorate resource set-meta ${resources[0]} expect-failover false`,
      evidence: { level: "simulated", atMs },
    },
  ];
}

/**
 * After a failed start the cluster tries another node, so most lacks act as bans. A fatal one does
 * not: the scheduler may choose that node, and the resource then runs nowhere.
 */
function simulateAttempts(
  lost: Cib,
  nowMs: number,
  question: AssumedLoss & {
    readonly before: Placements;
    readonly lacks: readonly Lack[];
    readonly online: readonly NodeName[];
  },
): LossOutcome {
  const { lacks, online, storage, ...loss } = question;
  const bans = lacks.filter(({ isFatal }) => !isFatal);
  const fatal = lacks.filter(({ isFatal }) => isFatal);
  const doomed = [...storage];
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
