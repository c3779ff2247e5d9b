/** The startup steps that all clusters on systemd machines share. */
import { type ObservedCluster, observe } from "./observed-cluster.ts";
import { type SystemdMachinesOptions, makeSystemdMachines } from "./systemd-machines.ts";

/**
 * Boots the machines, runs `configure` and waits for the cluster to settle. Cleans up on error.
 * `members` lists the machines that `configure` puts into the cluster. Default: all.
 */
export async function bootCluster(
  options: SystemdMachinesOptions,
  configure: (cluster: ObservedCluster) => Promise<void>,
  members?: readonly string[],
): Promise<ObservedCluster> {
  const cluster = observe(await makeSystemdMachines(options));
  try {
    await Promise.all([...cluster.machines.values()].map((machine) => machine.powerOn()));
    await configure(cluster);
    await cluster.settled(undefined, members);
    return cluster;
  } catch (error) {
    await cluster.close();
    throw error;
  }
}
