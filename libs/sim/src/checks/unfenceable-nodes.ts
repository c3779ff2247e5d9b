/** Finds machines that must be fenced, but that no member can power off. */
import type { NodeName } from "@quorate/core";
import { fenceDevices, isSbd } from "@quorate/fencing-gateway";
import type { SimNode } from "../sim-node.ts";
import type { World } from "../world.ts";

/** Returns the machines that an operator has to restart by hand before the cluster can continue. */
export function outOfReach(world: World): readonly SimNode[] {
  const replicas = world.names.flatMap((name) => world.nodes.get(name)!.engine?.replica ?? []);
  const [newest] = replicas.toSorted((a, b) => b.applied - a.applied);
  if (newest === undefined) return [];
  const members = newest.view.members.map(({ node }) => node);
  const hasDevices = fenceDevices(newest.cib.root).some((device) => !isSbd(device));
  /** The nodes that the status reports as possibly replaced by another machine. */
  const possiblyReplaced = world.names.flatMap(
    (name) => world.nodes.get(name)!.engine?.possiblyReplaced ?? [],
  );
  return world.names
    .map((name) => world.nodes.get(name)!)
    .filter(({ name, bootId, powered }) => {
      const known = newest.nodes.get(name);
      const hasFenceIntent = known?.condition === "fencing" && known.bootId === bootId;
      // The cluster no longer uses a device that wrongly reported this boot as off
      const hasFalseReport = newest.fences.some(
        (fence) => fence.contradicted === true && fence.bootId === known?.bootId,
      );
      if (powered && possiblyReplaced.includes(name) && (!hasDevices || hasFalseReport))
        return true;
      return powered && hasFenceIntent && !canSwitchOff(world, name, members);
    });
}

/** True if the members can reach every device of at least one of the target's power circuits. */
function canSwitchOff({ power }: World, target: NodeName, members: readonly NodeName[]): boolean {
  const { circuits, devices } = power.plan;
  const isReached = (id: string): boolean =>
    members.some((node) => node !== target && power.isReachedFrom(node, id));
  return circuits.some((ids) => {
    const own = devices.filter(({ id, feeds }) => ids.includes(id) && feeds.includes(target));
    return own.length > 0 && own.every(({ id }) => isReached(id));
  });
}
