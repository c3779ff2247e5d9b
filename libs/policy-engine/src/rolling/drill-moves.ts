/**
 * The moves of a drill. A node that is back in service takes over the services of each other node
 * in turn, as it might after that node's failure. They are ordinary moves, which override no ban.
 * A service's home is its node at the start of the run, to which it returns at the end.
 */
import type { NodeName, ResourceId } from "@quorate/core";
import {
  type DrilledStart,
  RUN_PHASES,
  type RollingRun,
  type RunMove,
  configuredId,
  resourceIndex,
} from "@quorate/replica";
import { namesText } from "../explain/readiness-report.ts";
import { definitionOf } from "../fence-state/drill-results.ts";
import { type ClusterSurvey, missingInstances } from "./cluster-survey.ts";
import type { TurnContext, Verdict } from "./run-kind.ts";

/** The last step of the run. No node has such a name. */
const HOME_STEP = "(home)";

/** Returns the facts that name each node's services. Clones and pinned services are not moved. */
export function homeFacts({ services }: ClusterSurvey): RollingRun["facts"] {
  const movable = services.filter(({ isClone, mustRun }) => !isClone && mustRun);
  const idsOn = (node: NodeName): string =>
    movable.flatMap(({ resource, nodes }) => (nodes[0] === node ? resource : [])).join(" ");
  const homes = new Set(movable.flatMap(({ nodes }) => nodes[0] ?? []));
  return Object.fromEntries([...homes].map((node) => [node, idsOn(node)]));
}

/** The name of a step is the node whose services are being moved. */
export function moveServices(context: TurnContext): Verdict {
  const { run, turn, cluster } = context;
  if (cluster === null || cluster.busy !== null)
    return { kind: "wait", text: cluster === null ? "" : `the ${cluster.busy}` };
  if (turn.step === HOME_STEP) return { kind: "done" };
  const homes = homesOf(run);
  const isNew = ({ resource }: RunMove): boolean =>
    recordOf(context, { resource, node: turn.node })?.failure !== null;
  const trial = nextTrial(homes, turn, isNew);
  if (trial !== null) return { kind: "next", ...trial };
  const isLast = run.nodes.every(
    ({ node, outcome }) => node === turn.node || outcome !== "pending",
  );
  const isAway = ({ resource, node }: RunMove): boolean =>
    cluster.services.some((one) => one.resource === resource && !one.nodes.includes(node));
  if (!isLast || !homes.some(isAway)) return { kind: "done" };
  return { kind: "next", step: HOME_STEP, text: "moving all services back", moves: homes };
}

/** Returns the next step in which the turn's node takes over services that are new to it. */
export function nextTrial(
  homes: readonly RunMove[],
  turn: Pick<TurnContext["turn"], "node" | "step">,
  isNew: (home: RunMove) => boolean,
): { readonly step: NodeName; readonly text: string; readonly moves: readonly RunMove[] } | null {
  const open = homes.filter((home) => home.node > turn.step && isNew(home));
  const [source] = open.map(({ node }) => node).toSorted();
  if (source === undefined) return null;
  // The other services go home, so that no node has to carry those of the whole cluster
  const moves = homes.map((home) => (home.node === source ? { ...home, node: turn.node } : home));
  const names = homes.flatMap(({ resource, node }) => (node === source ? resource : []));
  return { step: source, text: `trying ${namesText(names)} on it`, moves };
}

/** Returns the starts of this run, successful or not, that the replica has no record of yet. */
export function unrecordedStarts(context: TurnContext): readonly DrilledStart[] {
  const { replica, run, turn, cluster } = context;
  if (cluster === null) return [];
  const { primitivesOf } = resourceIndex(replica);
  const missing = new Set(missingInstances(turn.expected, cluster, turn.node));
  const homes = new Map(homesOf(run).map(({ resource, node }) => [resource, node]));
  return cluster.services.flatMap(({ resource, nodes, isClone }) => {
    const primitives = primitivesOf.get(resource) ?? [];
    const definition = definitionOf(replica, resource);
    if (definition === null) return [];
    const failures = new Map<NodeName, string | null>();
    const isWhole = cluster.busy === null && !primitives.some((id) => missing.has(id));
    for (const node of isWhole ? nodes : []) {
      const hasMoved = !isClone && homes.has(resource) && homes.get(resource) !== node;
      if (hasMoved || wasDrained(context, node)) failures.set(node, null);
    }
    for (const { resource: id, node, task, text } of cluster.failures)
      if (task === "start" && primitives.includes(configuredId(id))) failures.set(node, text);
    return [...failures]
      .filter(([node, failure]) => recordOf(context, { resource, node })?.failure !== failure)
      .map(([node, failure]) => ({ resource, node, definition, failure }));
  });
}

/** True if everything that runs on the node has started during this run. */
function wasDrained({ run, turn }: TurnContext, node: NodeName): boolean {
  if (node === turn.node) return RUN_PHASES.indexOf(turn.phase) > RUN_PHASES.indexOf("restore");
  return run.nodes.some((one) => one.node === node && one.outcome === "done");
}

function recordOf(
  { replica, run }: TurnContext,
  { resource, node }: RunMove,
): DrilledStart | undefined {
  return replica.drills.starts.find(
    (one) => one.resource === resource && one.node === node && one.atMs >= run.startedAtMs,
  );
}

export function homesOf({ facts }: Pick<RollingRun, "facts">): readonly RunMove[] {
  return Object.entries(facts).flatMap(([node, ids]) =>
    ids.split(" ").map((resource: ResourceId) => ({ resource, node })),
  );
}
