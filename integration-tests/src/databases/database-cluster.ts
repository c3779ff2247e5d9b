/**
 * The environment for the database tests: three Debian nodes, a power switch and a client machine.
 */
import { startSystemdCluster } from "../systemd/machines/cluster.ts";
import { TEST_ADDRESS } from "../systemd/machines/network.ts";
import type { ObservedCluster } from "../systemd/machines/observed-cluster.ts";
import { type Workstation, makeWorkstation } from "./client-machine.ts";

/**
 * The initial configuration. Fencing powers a node off instead of rebooting it, because these test
 * machines would come back unrealistically fast.
 */
export const FENCING: string = `property stonith-enabled=true stonith-action=off
rsc_defaults resource-stickiness=1
primitive power stonith:fence_test_power params ip=${TEST_ADDRESS} op monitor interval=60s
`;

export interface Site {
  readonly cluster: ObservedCluster;
  readonly workstation: Workstation;
  close(): Promise<void>;
}

export async function startSite(hardware: { readonly diskMb?: number } = {}): Promise<Site> {
  const cluster = await startSystemdCluster({
    machines: 3,
    servers: true,
    site: FENCING,
    dataDisks: false,
    ...hardware,
  });
  const workstation = makeWorkstation(cluster.dir);
  return {
    cluster,
    workstation,
    async close() {
      await workstation.remove();
      await cluster.close();
    },
  };
}
