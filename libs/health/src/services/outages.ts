/** Finds the services that are wanted, but do not serve now or after the decision. */
import {
  type Cluster,
  INFINITY,
  ORDER,
  type PlannedAction,
  type Resource,
  type StoredOrdering,
  asDependent,
  cloneOf,
  displayId,
  isFenceDevice,
  leavesOf,
  mayChange,
  leavesOfAll,
  operationOptions,
  promotionOf,
  wholeOf,
} from "@quorate/scheduler";
import type { Shortfall } from "./shortfall.ts";
import {
  areAllWithdrawn,
  isBannedByFault,
  isDemotionIntended,
  isNoPrimaryIntended,
  isStopIntended,
  lineageOf,
} from "./intended-stops.ts";
import { isRoleAttribute, locationNamed, measuredAttributes } from "./location-rules.ts";

/** A configured primitive in one role. Any one of its instances is enough to provide that. */
interface Duty {
  readonly task: "start" | "promote";
  readonly instances: readonly Resource[];
  /** Set for the duty of a single instance. Other resources do not depend on it. */
  readonly instanceId?: string;
  /** `planned`: actions are still needed. `blocked`: it has a node, but the action cannot run. */
  readonly state: "met" | "planned" | "blocked" | "unassigned";
}

/** An agent may compare its data with its peers' in several monitors before it sets a score. */
const MONITORS_UNTIL_PROMOTION = 4;
const PROMOTION_GRACE_MS_MAX = 300_000;
const MEASURING_AGENTS = /ping|health|ethmonitor|ifspeed|sysinfo|attribute|topology/i;
const measurers = new WeakMap<Cluster, readonly Resource[]>();
const MANDATORY = ORDER.runnableLeft | ORDER.asymmetrical | ORDER.oneOrMore;

/** Returns at most one outage for each top-level resource. Stuck actions never run. */
export function outagesOf(
  cluster: Cluster,
  stuckKeys: ReadonlySet<string>,
  witnesses: readonly string[],
): ReadonlyMap<Resource, Shortfall> {
  const leaves = leavesOfAll(cluster.resources).filter(({ orphan }) => !orphan);
  const shared = [...Map.groupBy(leaves, ({ configId }) => configId).values()].flatMap(dutiesOf);
  const open = [...shared, ...shared.flatMap(instanceDuties)].filter(
    ({ state }) => state !== "met",
  );
  if (open.length === 0) return new Map();
  const needs = needsAmong(cluster, open);
  const unmet = open.filter(({ state }) => state !== "planned");
  const isIdle = areAllWithdrawn(cluster, witnesses);
  const intended = new Set(
    unmet.filter((duty) => (isIdle && duty.task === "start") || isIntended(cluster, duty)),
  );
  for (let size = 0; size < intended.size;) {
    size = intended.size;
    for (const duty of unmet)
      if (needs.get(duty)!.some((one) => intended.has(one))) intended.add(duty);
  }
  const outages = new Map<Resource, Shortfall>();
  for (const [top, duties] of Map.groupBy(
    open.filter(
      (duty) =>
        !intended.has(duty) && !isLeftAlone(cluster, duty) && !keepsServing(duty, stuckKeys),
    ),
    topOfDuty,
  )) {
    const worst = duties.find(({ state }) => state !== "planned") ?? duties[0]!;
    const others = needs
      .get(worst)!
      .map(topOfDuty)
      .filter((one) => one !== top);
    const outage = describe(cluster, worst, duties);
    if (outage.awaits === undefined || !isFenceDevice(worst.instances[0]!))
      outages.set(top, { ...outage, needs: [...new Set(others.map(({ id }) => id))] });
  }
  return outages;
}

function dutiesOf(instances: readonly Resource[]): readonly Duty[] {
  const isPromotable = cloneOf(instances[0]!)?.clone?.promotable === true;
  return (isPromotable ? (["start", "promote"] as const) : (["start"] as const)).map((task) => {
    const states = instances.map((leaf) => stateOf(leaf, task));
    const best = (["met", "planned", "blocked"] as const).find((one) => states.includes(one));
    return { task, instances, state: best ?? "unassigned" };
  });
}

/** Each instance of a globally unique clone is a distinct service. A bundle's replicas are not. */
function instanceDuties({ task, instances, state }: Duty): readonly Duty[] {
  const first = instances[0]!;
  if (task !== "start" || state === "unassigned") return [];
  if (!first.unique || wholeOf(first).kind !== "clone") return [];
  return instances.map((leaf) => ({
    task,
    instances: [leaf],
    instanceId: leaf.id,
    state: stateOf(leaf, task),
  }));
}

function stateOf(leaf: Resource, task: Duty["task"]): Duty["state"] {
  const hasRole = task === "start" ? leaf.runningOn.length > 0 : leaf.role === "Promoted";
  if (!mayChange(leaf)) return hasRole ? "met" : "unassigned";
  if (leaf.assigned === null || (task === "promote" && leaf.nextRole !== "Promoted"))
    return "unassigned";
  const isEnding = (one: PlannedAction): boolean =>
    !one.optional && (one.task === "stop" || (task === "promote" && one.task === "demote"));
  if (hasRole && !leaf.failed && !leaf.startPending && !leaf.actions.some(isEnding)) return "met";
  const isBlocked = (one: PlannedAction): boolean =>
    !one.runnable && [task, "start"].includes(one.task);
  return leaf.actions.some(isBlocked) ? "blocked" : "planned";
}

function isIntended(cluster: Cluster, { task, instances }: Duty): boolean {
  if (task === "start") return instances.every((leaf) => isStopIntended(cluster, leaf));
  return isNoPrimaryIntended(cluster, instances);
}

/** An unmanaged resource is in the administrator's hands, but its managed dependents are not. */
function isLeftAlone(cluster: Cluster, { task, instances }: Duty): boolean {
  return (
    instances.some((one) => !mayChange(one)) &&
    instances.every(
      (leaf) => !mayChange(leaf) || (task === "start" && isStopIntended(cluster, leaf)),
    )
  );
}

/** True if it has lost its node, but cannot stop there. Its dependents may stop all the same. */
function keepsServing({ task, instances }: Duty, stuckKeys: ReadonlySet<string>): boolean {
  const isStuck = ({ task: step, key, runnable, node }: PlannedAction): boolean =>
    step === "stop" && (!runnable || stuckKeys.has(key)) && node?.online === true && !node.unclean;
  return (
    task === "start" &&
    instances.some(
      ({ failed, runningOn, actions }) => !failed && runningOn.length > 0 && actions.some(isStuck),
    )
  );
}

/** Maps each duty to those that a mandatory order or colocation makes it depend on. */
function needsAmong(cluster: Cluster, duties: readonly Duty[]): ReadonlyMap<Duty, readonly Duty[]> {
  const byId = Map.groupBy(
    duties,
    ({ instances, instanceId }) => instanceId ?? instances[0]!.configId,
  );
  const mandatory = cluster.stored.filter(({ flags }) => (flags & MANDATORY) !== 0);
  const orderings = Map.groupBy(mandatory, (one) => one.nextResource ?? one.nextAction);
  const within = (resource: Resource, task: string | null): readonly Duty[] =>
    leavesOf(resource).flatMap(
      ({ configId }) => byId.get(configId)?.find((one) => one.task === task) ?? [],
    );
  // An ordering without a first resource waits for a number of others, as with `clone-min`
  const before = ({ firstResource, firstTask, firstAction }: StoredOrdering): readonly Duty[] => {
    if (firstResource !== null) return within(firstResource, firstTask);
    const alternatives = (orderings.get(firstAction) ?? []).map(before);
    const viable = alternatives.filter((one) => one.every(({ state }) => state === "planned"));
    const wanted = alternatives.filter((one) => !one.some((duty) => isIntended(cluster, duty)));
    return ([viable, wanted].find(({ length }) => length > 0) ?? alternatives).flat();
  };
  const needsOf = ({ task, instances }: Duty): readonly Duty[] => {
    const leaf = instances[0]!;
    const host = leaf.container ?? leaf.assigned?.connection ?? null;
    return [
      ...(task === "promote" ? within(leaf, "start") : []),
      ...(host === null ? [] : within(host, "start")),
      ...lineageOf(leaf)
        .flatMap((one) => orderings.get(one) ?? [])
        .filter(
          ({ nextTask, firstResource }) =>
            nextTask === task && !lineageOf(leaf).includes(firstResource!),
        )
        .flatMap(before),
      ...asDependent(leaf)
        .filter(
          ({ score, dependentRole }) =>
            score >= INFINITY && (task === "promote" || dependentRole !== "Promoted"),
        )
        .flatMap(({ primary, primaryRole }) =>
          within(primary, primaryRole === "Promoted" ? "promote" : "start"),
        ),
    ];
  };
  return new Map(duties.map((duty) => [duty, needsOf(duty)]));
}

function topOfDuty({ instances }: Duty): Resource {
  return wholeOf(instances[0]!);
}

/** `all` has the open duties of the same top-level resource. */
function describe(cluster: Cluster, duty: Duty, all: readonly Duty[]): Shortfall {
  const { task, instances, state } = duty;
  const leaf = instances.find(({ assigned }) => assigned !== null) ?? instances[0]!;
  const { id: resource } = topOfDuty(duty);
  const head = { resource, node: null, id: task === "start" ? displayId(leaf) : resource };
  const roles = all.map((one) => ({
    id: one.instanceId ?? one.instances[0]!.configId,
    isPromoted: one.task === "promote",
  }));
  const awaits = { roles, isPlanned: state === "planned" };
  if (state !== "unassigned") {
    const name = task === "start" ? "resource-stopped/waiting" : "resource-unpromoted";
    if (state === "planned")
      return {
        ...head,
        id: resource,
        name,
        cause: "the planned actions have not completed",
        awaits,
      };
    return { ...head, name, cause: `its ${task} waits for an action that cannot run`, awaits };
  }
  if (task === "promote") {
    const wanted = instances.find(
      (one) => one.assigned !== null && !isDemotionIntended(cluster, one),
    );
    const cause = promotionOf(wanted ?? leaf)?.obstacle ?? "no instance is eligible";
    return { ...head, name: "resource-unpromoted", cause, ...promotionGrace(cluster, instances) };
  }
  // A joining node may take it, or an agent that is starting may set the attribute of a rule
  const mayGetNode = cluster.nodes.some(
    (node) => node.pending || (node.online && isBannedByFault(cluster, leaf, node)),
  );
  return {
    ...head,
    name: "resource-stopped/unplaced",
    cause: leaf.choice ?? "",
    ...(mayGetNode && { awaits: { ...awaits, writers: attributeWriters(cluster, leaf) } }),
  };
}

/** Returns the top-level resources whose agents may set an attribute that admits the resource. */
function attributeWriters(cluster: Cluster, leaf: Resource): readonly string[] {
  const followsRole = leaf.terms
    .flatMap(({ term }) => locationNamed(cluster, term.id) ?? [])
    .flatMap((one) => measuredAttributes(cluster, one))
    .some((name) => isRoleAttribute(cluster, name));
  if (!measurers.has(cluster))
    measurers.set(
      cluster,
      leavesOfAll(cluster.resources)
        .filter(({ agent }) => MEASURING_AGENTS.test(agent.type))
        .map(wholeOf),
    );
  const databases = followsRole ? cluster.resources.filter(({ clone }) => clone?.promotable) : [];
  return [...new Set([...measurers.get(cluster)!, ...databases])].map(({ id }) => id);
}

/** Only a running agent sets a promotion score, so a clone that starts gets time for that. */
function promotionGrace(cluster: Cluster, leaves: readonly Resource[]): Pick<Shortfall, "extraMs"> {
  const hasRun = ({ runningOn, failures }: Resource): boolean =>
    runningOn.length > 0 || failures.some((failure) => failure !== "");
  if (leaves.some(hasRun)) return {};
  const timesMs = leavesOf(wholeOf(leaves[0]!)).map(
    (leaf) =>
      operationOptions(cluster, leaf, "start", 0).timeoutMs +
      MONITORS_UNTIL_PROMOTION *
        Math.max(0, ...leaf.operations.map(({ intervalMs }) => intervalMs)),
  );
  return { extraMs: Math.min(Math.max(...timesMs), PROMOTION_GRACE_MS_MAX) };
}
