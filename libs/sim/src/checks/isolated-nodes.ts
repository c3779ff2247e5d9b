/** Finds the machines that the cluster asks an operator to reboot, because it has isolated them. */
import type { SimNode } from "../sim-node.ts";
import type { World } from "../world.ts";

export function isolatedNodes({ power, nodes }: World): readonly SimNode[] {
  if (power.storage === null) return [];
  const replicas = [...nodes.values()].flatMap(({ engine }) => engine?.replica ?? []);
  return [...nodes.values()].filter(({ name, powered, bootId }) =>
    replicas.some((replica) => {
      const record = replica.nodes.get(name);
      return powered && record?.isIsolated === true && record.bootId === bootId;
    }),
  );
}
