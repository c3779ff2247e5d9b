/**
 * Lists the looks that must precede the operations of a plan. The DC times them and judges their
 * answers (dc/transition/looks.ts). Source: docs/adr/0052-looks.md.
 */
import { relationsOf } from "@quorate/cib";
import type { ResourceId } from "@quorate/core";
import { isProbe, isRetry } from "@quorate/executor";
import { usesOf } from "@quorate/interlock";
import { OCF_EXIT } from "@quorate/ocf";
import { configuredId, resourceHistory } from "@quorate/replica";
import { type CopyCheck, copyChecks } from "@quorate/scheduler";
import type { Action, Graph } from "@quorate/transition";
import { type OperationAction, isLowering, isOperation } from "../io/action-to-operation.ts";
import type { LookCall, LookSet } from "../io/effects.ts";
import { topOf } from "../resource-state/related-resources.ts";
import { type Place, placeKey, placesOf } from "../snapshot/facts.ts";
import type { Draft } from "./rules/rule.ts";

const GAINS: ReadonlySet<string> = new Set(["start", "migrate_to", "promote"]);

export function planLooks(graph: Graph, draft: Draft): readonly LookSet[] {
  const { configuration, resources } = draft;
  const operations = graph.actions
    .filter(isOperation)
    .filter(({ agent }) => agent?.class !== "stonith");
  const changes = operations.filter((action) => GAINS.has(action.task) || isLowering(action));
  if (changes.length === 0) return [];
  const { stackOf } = relationsOf(configuration);
  const calls = new Calls(operations, draft);
  const starts = placesOf(
    operations.filter(({ task }) => ["start", "migrate_from"].includes(task)),
  );
  const byStack = Map.groupBy(changes, ({ resource }) => stackOf(topOf(resources, resource)));

  /** The users of a clone are not in its stack. */
  const aroundUsers = (stack: readonly ResourceId[], stops: readonly Place[]): ResourceId[] => {
    const users = stops
      .flatMap(({ resource }) => usesOf(configuration, configuredId(resource)))
      .flatMap((use) => use.users);
    const stacks = new Set([stack, ...users.map((user) => stackOf(topOf(resources, user)))]);
    return [...new Set([...stacks].flat())];
  };

  const sets = [...byStack].flatMap(([stack, actions]): LookSet[] => {
    const name = stack[0]!;
    const gains = actions.filter((action) => GAINS.has(action.task) || calls.isAdoptable(action));
    const stops = actions.filter(isLowering);
    const local = [...Map.groupBy(stops, ({ node }) => node)].map(([node, own]) => ({
      stack: name,
      calls: aroundUsers(stack, own).flatMap((top) => calls.absentOn(top, node)),
      before: own,
      beforeUnlessRecovering: [],
    }));
    if (gains.length === 0) return local;
    // Somebody may be working where a start has failed, so a retry looks at its target too
    const hasRetry = gains.some(isRetry);
    const everywhere = stack
      .flatMap((top) => calls.of(top))
      .filter((call) => hasRetry || !starts.has(call) || calls.mayBePromoted(call));
    return [
      ...local,
      { stack: name, calls: everywhere, before: gains, beforeUnlessRecovering: stops },
    ];
  });
  return sets.filter((set) => set.calls.length > 0);
}

/** Makes each call once, and only for the top-level resources that are asked for. */
class Calls {
  readonly #draft: Draft;
  readonly #checksOf: (top: ResourceId) => readonly CopyCheck[];
  readonly #probes: ReadonlyMap<string, Action>;
  readonly #stops: { has(place: Place): boolean };
  readonly #unexpected: { has(place: Place): boolean };
  readonly #adoptable: { has(place: Place): boolean };
  readonly #promotable = new Set<ResourceId>();
  /** The top-level resources with an unexpected primary. */
  readonly #contested: ReadonlySet<ResourceId>;
  readonly #checks = new Map<ResourceId, readonly CopyCheck[]>();
  readonly #calls = new Map<CopyCheck, LookCall | null>();

  constructor(operations: readonly OperationAction[], draft: Draft) {
    const withTask = (name: string): OperationAction[] =>
      operations.filter(({ task }) => task === name);
    const topsOf = (actions: readonly Place[]): Set<ResourceId> =>
      new Set(actions.map(({ resource }) => topOf(draft.resources, resource)));
    const surprises = Map.groupBy(withTask("demote"), (place) => surpriseAt(draft, place));
    const unexpected = surprises.get("monitor") ?? [];
    const adoptable = [...unexpected, ...(surprises.get("probe") ?? [])];
    const probes = operations.filter(
      (action) => isProbe(action) && action.targetRc === OCF_EXIT.notRunning,
    );
    this.#draft = draft;
    this.#checksOf = copyChecks(draft.decision);
    this.#probes = new Map(probes.map((probe) => [placeKey(probe), probe]));
    this.#stops = placesOf(withTask("stop"));
    this.#unexpected = placesOf(unexpected);
    this.#adoptable = placesOf(adoptable);
    this.#contested = topsOf(adoptable);
  }

  /** True for the demotion of an instance that the cluster has not promoted. */
  isAdoptable(action: OperationAction): boolean {
    return action.task === "demote" && this.#adoptable.has(action);
  }

  /** A start adopts a copy on its node without harm, but would hide that copy's promotion. */
  mayBePromoted({ resource }: LookCall): boolean {
    return this.#promotable.has(resource);
  }

  of(top: ResourceId): readonly LookCall[] {
    return this.#checksFor(top).flatMap((check) => this.#callOf(top, check) ?? []);
  }

  absentOn(top: ResourceId, node: string): readonly LookCall[] {
    return this.#checksFor(top)
      .filter((check) => check.node === node && check.role === "Stopped")
      .flatMap((check) => this.#callOf(top, check) ?? []);
  }

  #checksFor(top: ResourceId): readonly CopyCheck[] {
    if (!this.#checks.has(top)) {
      const silent = this.#draft.facts.unresponsive.map(({ node }) => node);
      this.#checks.set(
        top,
        this.#checksOf(top).filter(({ node }) => !silent.includes(node)),
      );
    }
    return this.#checks.get(top)!;
  }

  #callOf(top: ResourceId, check: CopyCheck): LookCall | null {
    if (!this.#calls.has(check)) this.#calls.set(check, this.#newCall(top, check));
    return this.#calls.get(check)!;
  }

  #newCall(top: ResourceId, check: CopyCheck): LookCall | null {
    const { resource, node, role, hasFailed, isPromotable } = check;
    if (isPromotable) this.#promotable.add(resource);
    // The monitor of a failed copy would only fail or hang again
    const needsRole = this.#contested.has(top) || (isPromotable && !hasFailed);
    const monitor = role !== "Stopped" && needsRole ? check.monitor() : null;
    const needsProbe = role === "Stopped" || this.#stops.has(check);
    const probe = needsProbe ? (this.#probes.get(placeKey(check)) ?? check.probe()) : null;
    if (monitor === null && probe === null) return null;
    return {
      resource,
      node,
      ...(probe && { probe }),
      ...(monitor && { monitor }),
      ...(this.#unexpected.has(check) && { isUnexpectedPrimary: true }),
    };
  }
}

/** Says whether the newest result is the "promoted" of a probe, or of a replica's monitor. */
function surpriseAt({ cib }: Draft, { resource, node }: Place): "probe" | "monitor" | null {
  const newest = (resourceHistory(cib, node, resource)?.children ?? [])
    .map(({ attributes }) => attributes)
    .toSorted((a, b) => Number(b["call-id"]) - Number(a["call-id"]))[0];
  if (newest === undefined) return null;
  const isPromoted = [OCF_EXIT.promoted, OCF_EXIT.promotedDegraded].some(
    (rc) => newest["rc-code"] === String(rc),
  );
  if (!isPromoted) return null;
  if (newest["interval"] === "0") return "probe";
  return newest["transition-key"]?.split(":")[2] === String(OCF_EXIT.ok) ? "monitor" : null;
}
