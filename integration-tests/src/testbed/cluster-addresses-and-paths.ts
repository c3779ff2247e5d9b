/** The addresses, ports and directories of one test cluster. */
import { join } from "node:path";

export type NodeLayout = "node" | "services";

export interface TestNode {
  readonly name: string;
  readonly address: string;
  /** The directory with all files of the node. The directory survives power cuts. */
  readonly dir: string;
}

export interface Layout {
  readonly cluster: string;
  /** The working directory of the cluster. */
  readonly dir: string;
  /**
   * The directory that all nodes share. It holds the shared disks and, in tests without root, the
   * lock files that simulate ownership of addresses and disks.
   */
  readonly sharedDir: string;
  readonly nodes: readonly TestNode[];
  /** The address of everything outside the cluster: power switch, mail, webhook and clients. */
  readonly hostAddress: string;
  /** The virtual address of each group, by group number. */
  readonly virtualAddresses: readonly string[];
  readonly networkBits: number;
}

export const NATS_PORT = 4222;
export const ROUTE_PORT = 6222;
export const HEARTBEAT_PORT = 7694;
export const CONTROL_PORT = 7421;

/**
 * Returns a cluster's layout. `network` is the first three octets of the IP addresses, for example
 * `127.80.3` or `10.77.0`.
 */
export function makeLayout(options: {
  cluster: string;
  dir: string;
  network: string;
  nodes: number;
  groups: number;
}): Layout {
  const { cluster, dir, network } = options;
  const count = (length: number): number[] => Array.from({ length }, (_, index) => index + 1);
  return {
    cluster,
    dir,
    sharedDir: join(dir, "shared"),
    nodes: count(options.nodes).map((i) => ({
      name: `node${i}`,
      address: `${network}.${i}`,
      dir: join(dir, `node${i}`),
    })),
    hostAddress: `${network}.254`,
    virtualAddresses: count(options.groups).map((i) => `${network}.${100 + i}`),
    networkBits: 24,
  };
}
