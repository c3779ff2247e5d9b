/**
 * Connects the DC's transitions to the interlock: opens their grants, checks their operations, and
 * has the holders probed that a plan has overlooked. An instance lasts for one leadership term.
 * Source: docs/internals/interlock.md.
 */
import { type Cib, type XmlElement, configurationOf } from "@quorate/cib";
import { type NodeName, type Time, assert, type WallMs } from "@quorate/core";
import { type Operation, type OperationResult, isDiskRequest } from "@quorate/executor";
import type { PossibleCopy, Refusal } from "@quorate/interlock";
import { OCF_EXIT } from "@quorate/ocf";
import {
  type Command,
  type Grant,
  type Holder,
  type Replica,
  grantFor,
  hasCrashed,
  isActive,
  isArrival,
  lastOperationOf,
  needsGrant,
  resourceHistory,
} from "@quorate/replica";
import { type OperationAction, isOperation, operationOf } from "../../io/action-to-operation.ts";
import type { DcView } from "../../snapshot/ledger-facts.ts";
import { schedulerInput } from "../../snapshot/scheduler-input.ts";
import { ActionGate, type Verdict } from "./action-gate.ts";
import type { Reconciled } from "./adopt-running-operations.ts";
import { DiskRequests } from "./disk-requests.ts";
import { Grants } from "./grants.ts";
import type { PassContext } from "./graph-passes.ts";
import { HolderProbes } from "./holder-probes.ts";
import type { OpenOperation } from "./in-flight-operations.ts";
import { MaintenanceRules } from "./maintenance-rules.ts";
import { endsOfInstanceMigrations } from "./instance-migrations.ts";
import type { TransitionRun } from "./transition-run.ts";

export type SilentNodes = Pick<DcView, "unresponsive" | "unclaimed">;

export class DcInterlock {
  readonly #replica: Replica;
  readonly #grants: Grants;
  readonly #probes: HolderProbes;
  readonly #diskRequests = new DiskRequests();
  readonly #maintenance = new MaintenanceRules();
  #configuration: XmlElement;
  /** The actions that the last plan has left out. */
  #foreseen: readonly Refusal[] = [];
  /** The actions that were refused when the transition of the last plan ended. */
  #remaining: readonly Refusal[] = [];
  #guarded: { readonly run: TransitionRun; readonly gate: ActionGate } | null = null;

  constructor(replica: Replica) {
    this.#replica = replica;
    this.#grants = new Grants(replica);
    this.#probes = new HolderProbes(replica);
    this.#configuration = configurationOf(replica.cib.root);
  }

  get refusals(): readonly Refusal[] {
    return [...this.#foreseen, ...this.#gated];
  }

  get #gated(): readonly Refusal[] {
    return this.#guarded?.run.refusals ?? this.#remaining;
  }

  get passContext(): Pick<
    PassContext,
    "replica" | "configuration" | "grants" | "probes" | "diskRequests"
  > {
    return {
      replica: this.#replica,
      configuration: this.#configuration,
      grants: this.#grants,
      probes: this.#probes,
      diskRequests: this.#diskRequests,
    };
  }

  /** Call for every scheduler run. Returns its input. */
  nextInput(view: SilentNodes & Pick<DcView, "found" | "skippedRetries">, wallMs: WallMs): Cib {
    this.#probes.onInput();
    this.#dispute(endsOfInstanceMigrations(this.#replica));
    const rechecks = this.#maintenance.rechecks(this.#replica, wallMs);
    const input = this.input({ ...view, rechecks });
    this.#configuration = configurationOf(input.root);
    return input;
  }

  /** Returns the planner's input, with the DC's unsent grants and its disputes. */
  input(view: Omit<DcView, "holders">): Cib {
    const [{ holders }, { disputed }] = [this.#grants, this.#probes];
    return schedulerInput(this.#replica, { ...view, holders, disputed });
  }

  /** A plan that only repeats the refused actions is not carried out, so their refusals stand. */
  onPlan(refusals: readonly Refusal[], isRepeated: boolean): void {
    this.#foreseen = refusals;
    if (!isRepeated) this.#remaining = [];
  }

  /** Returns the grants that the transition's first entry must have. */
  openGrants(
    { graph, adopted }: Reconciled,
    key: Parameters<typeof operationOf>[1],
  ): readonly Grant[] {
    const grants = graph.actions
      .filter(isOperation)
      .filter((action) => needsGrant(action) && !adopted.has(action.id))
      .map((action) => grantFor(action.node, operationOf(action, key)));
    this.#grants.open(grants);
    return grants;
  }

  /** Call before the transition begins. `leftover` returns the operations of earlier ones. */
  guard(
    run: TransitionRun,
    heldProbes: readonly OperationAction[],
    leftover: () => readonly OpenOperation[],
  ): void {
    const gate = new ActionGate({
      ...this.passContext,
      graph: run.graph,
      heldProbes,
      transition: run.transition,
      inProgress: () => [
        ...run.inProgress,
        ...leftover().map(({ node, operation }) => ({ ...operation, node })),
      ],
      hasSucceeded: ({ id }) => run.hasSucceeded(id),
    });
    this.#guarded = { run, gate };
  }

  check(action: OperationAction, key: string): Verdict {
    assert(this.#guarded !== null, `${action.key} belongs to no transition`);
    return this.#guarded.gate.check(action, key);
  }

  onSent({ transitionKey }: Operation): void {
    this.#grants.forget([transitionKey]);
  }

  /** Call when the transition ends. Returns the keys that its last entry must revoke. */
  closeGrants(): readonly string[] {
    // A transition that was cut short might still have ended the holders
    this.#remaining = this.#guarded?.run.end?.outcome === "aborted" ? this.#gated : [];
    this.#guarded = null;
    return this.#grants.close();
  }

  /** Call for every applied entry. Returns the reason for a new decision, or null. */
  onApplied(command: Command, { nowMs }: Time): string | null {
    if (command.kind === "transitionEnded") this.#grants.forget(command.revoked ?? []);
    if (command.kind === "cleanup") {
      this.#probes.endPauses(nowMs);
      this.#diskRequests.endPauses(nowMs);
    }
    if (command.kind === "results") {
      const { node, results } = command;
      const [first] = results.filter((result) => this.#probes.onResult(node, result, nowMs));
      for (const result of results) this.#diskRequests.onResult(node, result, nowMs);
      if (first !== undefined) return `${first.operation.resource} was probed on ${node}`;
      return this.#diskChange(node, results);
    }
    if (command.kind !== "fenceEnded") return null;
    const { nodes, transition } = this.#replica;
    const isInterrupted = (holder: Holder): boolean =>
      isArrival(holder) &&
      holder.missedUntil! >= transition &&
      nodes.get(holder.source!)?.condition === "fenced";
    return this.#grants.holders.some(isInterrupted) ? "a migration was interrupted" : null;
  }

  /**
   * Returns the reason for a new decision if a start needs another disk, or may now get its own.
   */
  #diskChange(node: NodeName, results: readonly OperationResult[]): string | null {
    const request = results.find(isDiskRequest);
    if (request !== undefined) return `${request.operation.resource} has read its disk on ${node}`;
    const rivals = this.#foreseen.flatMap(({ rule, holders }) => (rule === "disk" ? holders : []));
    const ended = results.find(
      ({ operation: { resource, intervalMs } }) =>
        intervalMs === 0 &&
        rivals.some((holder) => holder.resource === resource && holder.node === node),
    );
    if (ended === undefined) return null;
    return `${ended.operation.task} of ${ended.operation.resource} on ${node} ended`;
  }

  /** Call at every step. Returns the reason for a new decision, or null. */
  advance({ nowMs }: Time): string | null {
    const due = this.#probes.tick(nowMs);
    if (due !== null) return `the next probe of ${due} is due`;
    const unread = this.#diskRequests.tick(nowMs);
    if (unread !== null) return `the disk of ${unread} is read again`;
    const isSettling = (holder: PossibleCopy): boolean =>
      holder.basis === "granted" || this.#guarded?.gate.isAddressed(holder) === true;
    const overlooked = this.#gated.flatMap(({ rule, holders }) =>
      rule === "disk" || holders.some(isSettling) ? [] : holders,
    );
    // The holder of a disk is another resource, which is left alone while it visibly runs
    const rivals = this.refusals.flatMap(({ rule, holders }) => (rule === "disk" ? holders : []));
    const unseen = rivals.filter(
      (holder) => holder.basis === "active" && this.#seemsStopped(holder),
    );
    return this.#dispute([...overlooked, ...unseen]);
  }

  /**
   * Returns the reason why the node must be probed before it leaves, or null. A holder that the
   * history shows as stopped or migrated would otherwise delay starts until the node returns.
   */
  doubtBeforeLeave(node: NodeName): string | null {
    return this.#dispute(
      this.#grants.holders.filter((holder) => holder.node === node && this.#seemsStopped(holder)),
    );
  }

  #seemsStopped({ resource, node }: Pick<Holder, "resource" | "node">): boolean {
    const history = resourceHistory(this.#replica.cib, node, resource);
    if (history === null) return false;
    return !isActive(history) || lastOperationOf(history)?.attributes["operation"] === "migrate_to";
  }

  /** A probe would only repeat the monitor's answer, and cannot show what the stop has left. */
  #isBlockedAfterCrash(place: Pick<Holder, "resource" | "node">): boolean {
    if (!hasCrashed(this.#replica, place)) return false;
    const history = resourceHistory(this.#replica.cib, place.node, place.resource);
    const last = history === null ? undefined : lastOperationOf(history)?.attributes;
    return last?.["operation"] === "stop" && Number(last["rc-code"]) === OCF_EXIT.stopBlocked;
  }

  #dispute(holders: readonly Pick<Holder, "resource" | "node">[]): string | null {
    const [first] = holders
      .filter((holder) => !this.#isBlockedAfterCrash(holder))
      .filter((holder) => this.#probes.dispute(holder));
    return first === undefined ? null : `${first.resource} may still run on ${first.node}`;
  }
}
