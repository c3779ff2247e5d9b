/** Finds the machines that an operator must attend to, because a device has isolated them. */
import type { Replica } from "@quorate/replica";
import type { SimNode } from "../sim-node.ts";
import type { World } from "../world.ts";

/** Returns the machines that the cluster asks the operator to reboot. */
export function isolatedNodes(world: World): readonly SimNode[] {
  if (world.power.storage === null) return [];
  return [...world.nodes.values()].filter(({ name, powered, bootId }) =>
    replicasOf(world).some(({ nodes }) => {
      const record = nodes.get(name);
      return powered && record?.isIsolated === true && record.bootId === bootId;
    }),
  );
}

/**
 * Returns the members whose port was closed just after they had booted, by the fencing of their
 * previous boot. The cluster opens no port unless the agent asks for unfencing.
 */
export function membersWithClosedPort(world: World): readonly SimNode[] {
  const { storage } = world.power;
  if (storage === null || storage.needsUnfencing) return [];
  const isMember = ({ name, bootId }: SimNode): boolean =>
    replicasOf(world).every(({ nodes }) => {
      const record = nodes.get(name);
      return record?.condition === "member" && record.bootId === bootId;
    });
  return [...world.nodes.values()].filter(
    (node) => node.engine !== null && storage.isBlocked(node.name) && isMember(node),
  );
}

function replicasOf({ names, nodes }: World): readonly Replica[] {
  return names.flatMap((name) => nodes.get(name)!.engine?.replica ?? []);
}
