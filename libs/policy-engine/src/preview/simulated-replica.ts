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
import { LOWEST_LEVEL, QuorateError, type QuorateErrorCode } from "@quorate/core";
import { strandedFindings } from "@quorate/health";
import {
  type Command,
  type Replica,
  applyCommand,
  createReplica,
  updateDeletions,
  seedLedger,
} from "@quorate/replica";
import {
  type ClusterState,
  type ResourceState,
  injectOperation,
  readState,
} from "@quorate/scheduler";
import { orderedAction } from "../fence-state/manual-fencing.ts";
import { withStoppedNodes } from "../node-state/stopped-nodes.ts";
import { withDeleted } from "../snapshot/with-deleted.ts";
import { withFormerOrders } from "../snapshot/with-former-orders.ts";
import { formerOrderTexts } from "./former-order-texts.ts";
import { type Plan, planTransition } from "../planning/plan-transition.ts";
import { simulatePlan } from "../planning/simulate-plan.ts";
import { factsOf, withFacts } from "../snapshot/facts.ts";
import { visibleFacts } from "./visible-facts.ts";
import { knownHolds } from "../problems/reported-holds.ts";

interface SimulatedPlan extends Plan {
  /** Describes the stops that keep an order which the change removes. */
  readonly keptOrders: readonly string[];
}

/** A plan, a follow-up after a fencing or a cleared failure, and one after a stop. */
const DECISIONS_MAX = 3;

export interface SimulatedReplica {
  readonly replica: Replica;
  /** The scheduler's decisions so far. */
  readonly decisions: readonly SimulatedPlan[];
  /** @throws QuorateError if the state machine rejects the command */
  apply(this: void, commandOf: (about: CommandHeader) => Command): void;
  /**
   * Runs the scheduler and simulates its transition. As in a real cluster, several changes in a row
   * cause only one transition.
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
  const startState = readState(start, nowMs);
  const replica = replicaOf(start, startState, nowMs);
  /** The CIB before the changes that the next transition is for. */
  let settled = start;
  const decisions: SimulatedPlan[] = [];
  let index = 0;
  const apply = (commandOf: (about: CommandHeader) => Command): void => {
    index += 1;
    const command = commandOf({ atMs: nowMs, requestId: `dry-run/${index}` });
    const known = command.kind === "cleanup" ? readState(replica.cib, nowMs).resources : null;
    // Simulated actions change only the history
    seedLedger(replica);
    const { error } = applyCommand(replica, index, command);
    if (error !== null) throw new QuorateError(error.code as QuorateErrorCode, error.message);
    // Unless the caller has set it, this replica does not have the cluster's feature level
    if (replica.featureLevel < LOWEST_LEVEL)
      replica.deletions = sparesUsers
        ? []
        : replica.deletions.map((one) => ({ ...one, sparesUsers: false }));
    const { notes } = replica;
    if (sparesUsers)
      notes.formerOrders = notes.formerOrders.map((one) => ({ ...one, isBinding: false }));
    if (known !== null) replica.cib = afterReprobe(replica.cib, known, nowMs);
  };
  const transition = (): void => {
    const known = withStoppedNodes(replica.cib, replica);
    const input = withFormerOrders(withDeleted(known, replica), replica);
    const state = settled === start ? startState : readState(settled, nowMs);
    const facts = visibleFacts(state, factsOf(input));
    const decision = planTransition(withFacts(input, facts), nowMs, "acted");
    const fencing = decision.fencing.map((one) => {
      const op = orderedAction(replica, one.node, one.op);
      return op === "off" || op === "reboot" ? { ...one, op } : one;
    });
    const keptOrders = formerOrderTexts(decision.graph, configurationOf(input.root));
    decisions.push({ ...decision, fencing, keptOrders });
    const { root } = simulatePlan(input, decision, nowMs);
    replica.cib = makeCib(withSection(root, configurationOf(replica.cib.root)));
  };
  const stopDeleted = (): void => {
    transition();
    // Dependents are blocked only until the deleted resources are gone
    const stop = decisions.pop()!;
    const actions = stop.actions.filter(({ task, blocked }) => !blocked || task === "Stop");
    decisions.push({ ...stop, actions });
  };
  const runTransitions = (): void => {
    const { deletions } = replica;
    if (deletions.length > 0) {
      stopDeleted();
      seedLedger(replica);
      updateDeletions(replica);
      if (replica.deletions === deletions) return;
    }
    for (let count = 0; count < DECISIONS_MAX; count += 1) {
      transition();
      // The DC plans again once a failure is cleared, as after the correction of a parameter
      const { needsFollowUp, graph } = decisions.at(-1)!;
      if (!needsFollowUp && !graph.actions.some(({ task }) => task === "clear_failcount")) return;
    }
  };
  const settle = (): void => {
    if (index === 0) return;
    runTransitions();
    replica.notes.formerOrders = [];
    settled = replica.cib;
  };
  if (stops.length > 0) {
    const { root } = replica.cib;
    for (const operation of stops)
      apply((header) => ({ kind: "cib", ...header, by: "preview", operation }));
    stopDeleted();
    // The deletion was planned for the original version
    replica.cib = makeCib(withSection(root, child(replica.cib.root, "status")!));
  }
  return { replica, decisions, apply, settle };
}

/** Describes the stops in a removed order, and the actions that stay held in the end. */
export function holdWarnings({
  replica,
  decisions,
}: Pick<SimulatedReplica, "replica" | "decisions">): string[] {
  const holds = decisions
    .slice(-1)
    .flatMap((plan) => [...knownHolds(replica.cib, plan), ...strandedFindings(plan)]);
  return [...decisions.flatMap(({ keptOrders }) => keptOrders), ...holds.map(({ text }) => text)];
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
  // Without a `lastChange`, the replica would still be waiting for its initial CIB.
  replica.lastChange = { atMs: Math.max(1, nowMs), by: "" };
  return replica;
}

/**
 * Simulates the probes that follow a resource cleanup: each node finds that its resources are still
 * running.
 */
function afterReprobe(cib: Cib, known: readonly ResourceState[], nowMs: number): Cib {
  const now = new Map(readState(cib, nowMs).resources.map((one) => [one.id, one.runningOn]));
  const forgotten = known.flatMap(({ id, role, runningOn }) =>
    runningOn
      .filter((node) => now.get(id)?.includes(node) !== true)
      .map((node) => ({ resource: id, node, rc: role === "Promoted" ? 8 : 0 })),
  );
  return forgotten.reduce((before, found) => {
    const injected = injectOperation(before, { ...found, task: "monitor", intervalMs: 0 }, nowMs);
    return injected.ok ? injected.value.cib : before;
  }, cib);
}
