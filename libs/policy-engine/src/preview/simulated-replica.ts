/** Applies commands to a copy of the state machine, and simulates their transitions. Pure. */
import {
  type Cib,
  type CibOperation,
  child,
  configurationOf,
  makeCib,
  withAttribute,
  withSection,
} from "@quorate/cib";
import { QuorateError, type QuorateErrorCode } from "@quorate/core";
import { type Finding, strandedFindings } from "@quorate/health";
import {
  type Command,
  type Replica,
  applyCommand,
  configuredId,
  createReplica,
  updateDeletions,
  seedLedger,
} from "@quorate/replica";
import type { ClusterState, SummaryAction } from "@quorate/scheduler";
import { orderedAction } from "../fence-state/manual-fencing.ts";
import { withStoppedNodes } from "../node-state/stopped-nodes.ts";
import { withDeleted } from "../snapshot/with-deleted.ts";
import { withFormerOrders } from "../snapshot/with-former-orders.ts";
import { formerOrderTexts } from "./former-order-texts.ts";
import { type Plan, plannedState } from "../planning/plan-transition.ts";
import { settle as settlePlans } from "../planning/settle.ts";
import { factsOf, withFacts } from "../snapshot/facts.ts";
import { visibleFacts } from "./visible-facts.ts";
import { knownHolds } from "../problems/reported-holds.ts";

interface SimulatedPlan extends Plan {
  /** Describes the stops that keep an order which the change removes. */
  readonly keptOrders: readonly string[];
}

export interface SimulatedReplica {
  readonly replica: Replica;
  /** The decisions so far. None repeats a step that was blocked or stuck in its predecessor. */
  readonly decisions: readonly SimulatedPlan[];
  /** Describes the stops in a removed order, and the actions that stay held in the end. */
  holdWarnings(this: void): readonly string[];
  /** @throws QuorateError if the state machine rejects the command */
  apply(this: void, commandOf: (about: CommandHeader) => Command): void;
  /**
   * Simulates the transitions until the cluster has settled. As in a real cluster, several changes
   * in a row cause only one series of transitions.
   */
  settle(this: void): void;
}

/**
 * The fields that all state machine commands have. The request id prevents a command from being
 * applied twice.
 */
interface CommandHeader {
  readonly atMs: number;
  readonly requestId: string;
}

export interface DeletionSteps {
  /** Disable resources that are about to be deleted. They take effect before any command. */
  readonly stops?: readonly CibOperation[];
  /** True for `delete --no-stop`. */
  readonly sparesUsers?: boolean;
}

export function simulatedReplica(
  start: Cib,
  nowMs: number,
  { stops = [], sparesUsers = false }: DeletionSteps = {},
): SimulatedReplica {
  const startState = plannedState(start, nowMs);
  const replica = replicaOf(start, startState, nowMs);
  /** The CIB before the changes that the next transition is for. */
  let settled = start;
  const decisions: SimulatedPlan[] = [];
  let holds: readonly Finding[] = [];
  let index = 0;
  const apply = (commandOf: (about: CommandHeader) => Command): void => {
    index += 1;
    const command = commandOf({ atMs: nowMs, requestId: `dry-run/${index}` });
    followHistory(replica);
    const { error } = applyCommand(replica, index, command);
    if (error !== null) throw new QuorateError(error.code as QuorateErrorCode, error.message);
    if (!sparesUsers) return;
    const { notes } = replica;
    replica.deletions = [];
    notes.formerOrders = notes.formerOrders.map((order) => ({ ...order, isBinding: false }));
  };
  const runTransitions = (isStopOfDeleted: boolean): void => {
    const state = settled === start ? startState : plannedState(settled, nowMs);
    const inputs: { readonly cib: Cib; readonly isDeleting: boolean }[] = [];
    const input = (): Cib => {
      const known = withStoppedNodes(replica.cib, replica);
      const cib = withFormerOrders(withDeleted(known, replica), replica);
      inputs.push({ cib, isDeleting: isStopOfDeleted || replica.deletions.length > 0 });
      return cib;
    };
    const nextInput = ({ root }: Cib): Cib => {
      replica.cib = makeCib(withSection(root, configurationOf(replica.cib.root)));
      if (replica.deletions.length > 0) followHistory(replica);
      updateDeletions(replica);
      return input();
    };
    const first = withFacts(input(), visibleFacts(state, factsOf(replica.cib)));
    const { plans, last } = settlePlans(first, nowMs, { ranked: "acted", nextInput });
    const shown = [...plans, last].map((plan, at): SimulatedPlan => {
      const { cib, isDeleting } = inputs[at]!;
      const fencing = plan.fencing.map((planned) => {
        const op = orderedAction(replica, planned.node, planned.op);
        return op === "off" || op === "reboot" ? { ...planned, op } : planned;
      });
      // Dependents are blocked only until the deleted resources are gone
      const actions = plan.actions.filter(
        ({ task, blocked }) => !isDeleting || !blocked || task === "Stop",
      );
      const keptOrders = formerOrderTexts(plan.graph, configurationOf(cib.root));
      return { ...plan, fencing, actions, keptOrders };
    });
    holds = [...knownHolds(replica.cib, last), ...strandedFindings(shown.at(-1)!)];
    decisions.push(...withoutRepeatedSteps(shown));
  };
  const settle = (): void => {
    if (index === 0) return;
    runTransitions(false);
    replica.notes.formerOrders = [];
    settled = replica.cib;
  };
  if (stops.length > 0) {
    const { root } = replica.cib;
    for (const operation of stops)
      apply((header) => ({ kind: "cib", ...header, by: "preview", operation }));
    runTransitions(true);
    // The deletion was planned for the original version
    replica.cib = makeCib(withSection(root, child(replica.cib.root, "status")!));
  }
  const holdWarnings = (): readonly string[] => [
    ...decisions.flatMap(({ keptOrders }) => keptOrders),
    ...holds.map(({ text }) => text),
  ];
  return { replica, decisions, holdWarnings, apply, settle };
}

/** Simulated actions change only the history, and none is in progress on any node. */
function followHistory(replica: Replica): void {
  seedLedger(replica);
  for (const node of replica.nodes.keys()) replica.ledger.covered.add(node);
}

/** Also omits the plan that ends the series, unless it is the only one. */
function withoutRepeatedSteps(series: readonly SimulatedPlan[]): readonly SimulatedPlan[] {
  const keyOf = ({ task, resource, from, to, blocked }: SummaryAction): string =>
    `${task} ${configuredId(resource)} ${from} ${to} ${blocked}`;
  return series.slice(0, Math.max(1, series.length - 1)).map((plan, at) => {
    const { actions = [], stuck = [] } = series[at - 1] ?? {};
    const open = new Set(actions.filter(({ blocked }) => blocked || stuck.length > 0).map(keyOf));
    return { ...plan, actions: plan.actions.filter((step) => !open.has(keyOf(step))) };
  });
}

/**
 * Builds the state machine's state from `cib`, with each node in the state that `cib` records.
 * Resets `num_updates` to 0. Otherwise a CIB that the user read earlier could be rejected as stale
 * merely because the status section has changed since.
 */
function replicaOf(cib: Cib, { nodes }: ClusterState, nowMs: number): Replica {
  const names = nodes.map(({ name }) => name);
  const replica = createReplica(names, makeCib(withAttribute(cib.root, "num_updates", "0")));
  for (const { name, online, pending, unclean } of nodes) {
    const condition = unclean ? "lost" : online || pending ? "member" : "left";
    replica.nodes.set(name, { ...replica.nodes.get(name)!, condition });
  }
  replica.featureLevel = factsOf(cib).featureLevel;
  // Without a `lastChange`, the replica would still be waiting for its initial CIB.
  replica.lastChange = { atMs: Math.max(1, nowMs), by: "" };
  return replica;
}
