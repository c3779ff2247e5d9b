/**
 * The one place where the DC asks the interlock, just before it sends an operation. An instance
 * lasts for one transition. Source: docs/internals/interlock.md.
 */
import type { XmlElement } from "@quorate/cib";
import type { ResourceId } from "@quorate/core";
import { BLOCKS_META, grantedDisk, isProbe } from "@quorate/executor";
import {
  Interlock,
  type PossibleCopy,
  type Refusal,
  type Step,
  gainOf,
  mayIgnoreFailedGain,
} from "@quorate/interlock";
import {
  type Replica,
  configuredId,
  hasCrashed,
  holdersOf,
  isLost,
  lastOperationOf,
  needsGrant,
  resourceHistory,
} from "@quorate/replica";
import type { Action, Graph } from "@quorate/transition";
import { hasSurvivedFencing } from "../../fence-state/fencing-survivors.ts";
import {
  type OperationAction,
  fencesOnFailure,
  isLowering,
  isOperation,
} from "../../io/action-to-operation.ts";
import { diskRuleOf, mountsOf } from "../../resource-state/held-mounts.ts";
import { isAtSystemShutdown } from "../../node-state/leave-request.ts";
import { type Successor, placeKey } from "../../snapshot/facts.ts";
import { successorsOf } from "../../snapshot/ledger-facts.ts";
import type { Grants } from "./grants.ts";
import type { HolderProbes } from "./holder-probes.ts";

/** `ungranted`: the transition's first entry, which has its grants, is not committed yet. */
export type Verdict = "allowed" | "ungranted" | Refusal;

export interface GateOptions {
  readonly replica: Replica;
  /** The configuration from which the transition was planned. */
  readonly configuration: XmlElement;
  readonly graph: Graph;
  /** The probes that a hold has removed from the graph. */
  readonly heldProbes: readonly OperationAction[];
  readonly transition: number;
  readonly grants: Grants;
  readonly probes: HolderProbes;
  /** Returns the operations of all transitions that were sent, and have no result yet. */
  readonly inProgress: () => readonly Step[];
  readonly hasSucceeded: (action: Action) => boolean;
}

export class ActionGate {
  readonly #options: GateOptions;
  readonly #interlock: Interlock;
  /** The planned probes, stops and demotions, by primitive. */
  readonly #evidence: ReadonlyMap<ResourceId, readonly OperationAction[]>;
  /** The places of the held probes that a start would wait for. */
  readonly #heldProbes: ReadonlySet<string>;
  /** The end of a deleted resource causes a new transition, so these stay valid. */
  readonly #successors: ReadonlyMap<ResourceId, Successor>;

  constructor(options: GateOptions) {
    const { replica, configuration, graph, grants, probes, inProgress } = options;
    this.#options = options;
    this.#successors = new Map(successorsOf(replica).map((one) => [one.id, one]));
    this.#evidence = Map.groupBy(
      graph.actions
        .filter(isOperation)
        .filter((one) => isLowering(one) || (isProbe(one) && !probes.isUnconfirmed(one))),
      ({ resource }) => configuredId(resource),
    );
    this.#heldProbes = new Set(
      options.heldProbes.filter((one) => !probes.isUnconfirmed(one)).map(placeKey),
    );
    this.#interlock = new Interlock({
      configuration,
      copiesOf: (primitive) => [
        ...grants.copiesOf(primitive).flatMap((one) => this.#withHistory(one)),
        ...this.#unprobed(primitive),
      ],
      ending: () => inProgress().filter(isLowering),
      isLost: (node) => isLost(replica, node),
      hasSurvivedFencing: (node) => hasSurvivedFencing(replica, node),
      recoversCrash: (step) =>
        hasCrashed(replica, step) &&
        (step.task === "demote"
          ? !fencesOnFailure(step)
          : step.meta?.[BLOCKS_META] === "beside-user"),
    });
  }

  /** `key` is the transition key with which the operation would be sent. */
  check(action: OperationAction, key: string): Verdict {
    const { replica, grants, transition } = this.#options;
    if (action.agent?.class === "stonith") return "allowed";
    if (needsGrant(action) && !grants.isCommitted(action.resource, key)) return "ungranted";
    // The ledger dates an arrival by transition numbers, and a new DC reuses uncommitted ones
    const isMigrating = holdersOf(replica.ledger, action.resource).some(
      (one) => one.source !== undefined,
    );
    if (isMigrating && replica.transition < transition) return "ungranted";
    const refusal =
      this.#interlock.check(action) ?? this.#checkDisk(action) ?? this.#checkSuccessor(action);
    if (refusal === null) return "allowed";
    // The machine goes down regardless, so only a user that the cluster can stop is awaited
    const mustEnd = isLowering(action) && isAtSystemShutdown(replica.cib, action.node);
    return mustEnd && !refusal.holders.some((one) => this.#isManaged(one)) ? "allowed" : refusal;
  }

  /** True if the transition has yet to probe, stop or demote the copy. */
  isAddressed({ resource, node }: PossibleCopy): boolean {
    return this.#awaited(configuredId(resource)).some((one) => one.node === node);
  }

  #checkDisk(action: OperationAction): Refusal | null {
    const { replica, configuration, grants } = this.#options;
    const [{ resource, node }, disk] = [action, grantedDisk(action)];
    if (disk === undefined) return null;
    const rule = diskRuleOf(replica, configuration);
    return rule.check({ resource, node, disk }, mountsOf(grants.holders));
  }

  /** The resource may be a deleted one under a new name, which rule 1 cannot know. */
  #checkSuccessor(action: OperationAction): Refusal | null {
    const { task, resource, node } = action;
    const successor = this.#successors.get(configuredId(resource));
    if (successor === undefined || gainOf(action) === null) return null;
    return { rule: successor.rule, task, resource, node, holders: successor.holders };
  }

  /** A copy that this transition starts is managed too, so the next one will stop it. */
  #isManaged(copy: PossibleCopy): boolean {
    const starts = (action: OperationAction): boolean =>
      action.resource === copy.resource && gainOf(action)?.node === copy.node;
    return this.isAddressed(copy) || this.#options.graph.actions.filter(isOperation).some(starts);
  }

  /** Adds what the ledger lacks: a failed operation, and a probe that the plan has held. */
  #withHistory(copy: PossibleCopy): readonly PossibleCopy[] {
    if (copy.basis !== "active") return [copy];
    const known = this.#hasFailed(copy) ? { ...copy, hasFailed: true } : copy;
    return this.#heldProbes.has(placeKey(copy)) ? [known, { ...copy, basis: "unprobed" }] : [known];
  }

  #hasFailed({ resource, node }: PossibleCopy): boolean {
    const { replica, configuration } = this.#options;
    const history = resourceHistory(replica.cib, node, resource);
    const last = history === null ? undefined : lastOperationOf(history)?.attributes;
    if (last === undefined || last["rc-code"] === "0") return false;
    // An ignored stop has ended its holder. The planner counts on a copy whose start is ignored
    const task = last["operation"];
    if (task !== "start" && task !== "promote") return task === "stop";
    return !mayIgnoreFailedGain(configuration, configuredId(resource), task);
  }

  #unprobed(primitive: ResourceId): readonly PossibleCopy[] {
    return this.#awaited(primitive)
      .filter(isProbe)
      .map(({ resource, node }) => ({ resource, node, role: "promoted", basis: "unprobed" }));
  }

  #awaited(primitive: ResourceId): readonly OperationAction[] {
    return (this.#evidence.get(primitive) ?? []).filter((one) => !this.#options.hasSucceeded(one));
  }
}
