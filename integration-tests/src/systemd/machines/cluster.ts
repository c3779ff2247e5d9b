/**
 * A cluster on Debian machines, set up as in docs/operations.md. Its resources are an IP address, a
 * disk and a web server.
 */
import { bootCluster } from "./boot-cluster.ts";
import { SITE, clusterFiles, secureFiles } from "./node-config-files.ts";
import type { ObservedCluster } from "./observed-cluster.ts";
import type { SystemdMachinesOptions } from "./systemd-machines.ts";

const SERVICES = ["membership", "policy-engine", "executor", "fencing-gateway", "notifier"];
const BUS = ["nats-server", "leave"];

export interface SystemdClusterOptions extends SystemdMachinesOptions {
  /** The value "node" runs all services in one process. Default: five separate processes. */
  readonly programs?: "services" | "node";
  /** The resources and properties in crmsh's syntax. Default: the constant `SITE`. */
  readonly site?: string;
  /** If true, the cluster has `secure: true`. Default: false. */
  readonly secure?: boolean;
}

export interface SystemdCluster extends ObservedCluster {
  /**
   * Writes the node's configuration files, and enables and starts its systemd units, as on a new
   * machine.
   */
  setUp(node: string): Promise<void>;
}

/** Configures the nodes by writing their files. Resolves when all resources run. */
export async function startSystemdCluster(options: SystemdClusterOptions): Promise<SystemdCluster> {
  const writeFiles = (options.secure === true ? secureFiles : clusterFiles)(options.site ?? SITE);
  const programs = options.programs === "node" ? ["node"] : SERVICES;
  const names = [...BUS, ...programs].map((name) => `quorate-${name}`);
  const units = ["quorate.target", ...names].join(" ");
  const setUp = async (cluster: ObservedCluster, node: string): Promise<void> => {
    await writeFiles(cluster.machine(node), [...cluster.machines.values()]);
    await cluster.machine(node).must(`systemctl enable --now --no-block ${units}`);
  };
  const cluster = await bootCluster(options, async (booted) => {
    await Promise.all([...booted.machines.keys()].map((node) => setUp(booted, node)));
  });
  return { ...cluster, setUp: (node) => setUp(cluster, node) };
}
