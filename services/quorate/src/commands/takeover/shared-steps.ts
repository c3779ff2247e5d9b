/** The steps that are the same whichever cluster manager hands over to the other. */
import { type Cib, attribute, clusterValue, isTrue } from "@quorate/cib";
import { CommandFailure, EXIT } from "@quorate/cli";
import {
  type Journal,
  MAINTENANCE,
  type Snapshot,
  attributesToCopy,
  hasSameConfiguration,
  propertyPairs,
  travellingAttributes,
} from "@quorate/setup";
import { readState } from "@quorate/scheduler";
import { actionText, activeResources, disruptions } from "./planned-actions.ts";
import type { ClusterManager, LiveCib } from "./cluster-managers.ts";
import { type Handover, NotYet } from "./handover.ts";
import type { NodeSession } from "./node-session.ts";

const LISTED_MAX = 10;

export function isInMaintenance(cib: Cib): boolean {
  return clusterValue(cib, MAINTENANCE);
}

/** Returns the property as it is written, or null if it is not set. */
export function maintenanceValue({ root }: Cib): string | null {
  const [pair] = propertyPairs(root, MAINTENANCE);
  return pair === undefined ? null : attribute(pair, "value");
}

/** Returns the nodes that are not full members of the cluster. */
export function absentNodes(handover: Handover, cib: Cib): readonly string[] {
  const present = readState(cib, handover.nowMs())
    .nodes.filter(
      ({ online, unclean, pending, shutdown }) => online && !unclean && !pending && !shutdown,
    )
    .map(({ name }) => name);
  return handover.nodes.map(({ name }) => name).filter((name) => !present.includes(name));
}

/** Waits until all nodes are online, all probes have run, and no action is left. */
export function awaitIdle(handover: Handover, manager: ClusterManager): Promise<LiveCib> {
  return handover.until(async () => {
    const live = await manager.read();
    const absent = absentNodes(handover, live.cib);
    if (absent.length > 0) throw new NotYet(`${manager.name} is waiting for ${absent.join(", ")}`);
    const activity = await manager.activity(live);
    if (activity !== null) throw new NotYet(activity);
    const actions = await manager.plan(live, "as it is");
    const [next] = [
      ...disruptions(actions),
      ...actions.filter(({ task }) => task === "probe" || task === "cancel").map(actionText),
    ];
    if (next !== undefined) throw new NotYet(`${manager.name} has yet to ${next}`);
    return live;
  });
}

/** Puts the cluster into maintenance mode, but not in the middle of a transition. */
export async function hold(handover: Handover, manager: ClusterManager): Promise<void> {
  const { cib } = await awaitIdle(handover, manager);
  if (!isInMaintenance(cib)) await manager.setMaintenance("true");
  // A node that loses quorum decides by its own copy of the CIB
  await handover.until(() =>
    handover.onAll(async (node) => {
      if (isInMaintenance((await manager.read(node)).cib)) return;
      throw new NotYet(`${node.name} is not in maintenance mode`);
    }),
  );
}

export async function takeSnapshot(handover: Handover, manager: ClusterManager): Promise<Snapshot> {
  const bootIds = await handover.bootIds();
  const { xml, cib } = await awaitIdle(handover, manager);
  if (!isInMaintenance(cib)) throw unsafe(`${manager.name} has left maintenance mode`);
  return { cib: xml, attributes: travellingAttributes(cib), bootIds };
}

/**
 * Refuses to go on unless the manager on this node can be stopped: outside maintenance mode it
 * would stop the resources, and a configuration change made after `saved` would be lost.
 */
export async function requireUnchanged(
  manager: ClusterManager,
  node: NodeSession,
  { saved, advice }: { readonly saved: Snapshot | null; readonly advice: string },
): Promise<void> {
  const { cib } = await manager.read(node);
  const where = `${manager.name} on ${node.name}`;
  if (!isInMaintenance(cib)) throw unsafe(`${where} has left maintenance mode. ${advice}`);
  if (saved === null || hasSameConfiguration(cib, await manager.parse(saved.cib))) return;
  throw unsafe(`the configuration of ${where} has changed since it was saved. ${advice}`);
}

/** Gives the incoming manager the saved attributes, after its probes have set their own. */
export async function copyAttributes(
  handover: Handover,
  manager: ClusterManager,
  { snapshot }: Journal,
): Promise<void> {
  if (snapshot === null) return;
  await awaitIdle(handover, manager);
  await handover.until(async () => {
    const { cib } = await manager.read();
    // An administrator has ended maintenance mode, so the agents' own values are the newer ones
    if (!isInMaintenance(cib)) return;
    const present = new Set(travellingAttributes(cib).map(keyOf));
    const wanted = attributesToCopy(snapshot, await handover.bootIds());
    const missing = wanted.filter((pair) => !present.has(keyOf(pair)));
    for (const pair of missing) await manager.setAttribute(pair);
    const [first] = missing;
    if (first !== undefined) throw new NotYet(`${first.name} of ${first.node} is not set yet`);
  });
}

/**
 * Ends maintenance mode if the incoming manager has found every resource and would change nothing.
 * `saved` is the outgoing manager's CIB.
 */
export async function release(
  handover: Handover,
  manager: ClusterManager,
  { maintenance, saved }: { readonly maintenance: string | null; readonly saved: Cib | null },
): Promise<void> {
  const live = await awaitIdle(handover, manager);
  if (!isInMaintenance(live.cib)) return;
  const found = activeResources(live.cib, handover.nowMs());
  const expected = saved === null ? [] : activeResources(saved, handover.nowMs());
  const objections = [
    ...expected.filter((one) => !found.includes(one)).map((one) => `it does not find ${one}`),
    ...disruptions(await manager.plan(live, "managed")).map((one) => `it would ${one}`),
  ];
  const list = shortList(objections).map((line) => `  ${line}`);
  if (isTrue(maintenance)) {
    handover.say("The cluster was in maintenance mode before, and stays in it.");
    if (list.length > 0) handover.say([`If ${manager.name} leaves it now:`, ...list].join("\n"));
    return;
  }
  if (list.length > 0) {
    const head = `${manager.name} stays in maintenance mode, because:`;
    const advice = `Remove the cause, or accept these changes: ${manager.releaseCommand}`;
    throw unsafe([head, ...list, advice].join("\n"));
  }
  await manager.setMaintenance(maintenance);
  await handover.until(async () => {
    if (isInMaintenance((await manager.read()).cib)) throw new NotYet("maintenance mode is on");
  });
}

export function shortList(lines: readonly string[]): readonly string[] {
  const more = lines.length - LISTED_MAX;
  return more > 0 ? [...lines.slice(0, LISTED_MAX), `and ${more} more`] : lines;
}

export function unsafe(message: string): CommandFailure {
  return new CommandFailure(EXIT.unsafe, message);
}

function keyOf({ node, name, value }: Snapshot["attributes"][number]): string {
  return JSON.stringify([node, name, value]);
}
