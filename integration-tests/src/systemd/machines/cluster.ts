/**
 * Starts a cluster on Debian machines. By default it is what `quorate init` and `quorate join`
 * install: encrypted, in separate services, with default settings.
 */
import { CREATE_FENCE_DEVICE, initAndJoin, webGroup } from "./init-and-join.ts";
import type { SystemdMachine } from "./machine.ts";
import { SITE, clusterFiles, secureFiles } from "./node-config-files.ts";
import { type ObservedCluster, observe } from "./observed-cluster.ts";
import { type SystemdMachinesOptions, makeSystemdMachines } from "./systemd-machines.ts";

const SERVICES = ["membership", "policy-engine", "executor", "fencing-gateway", "notifier"];
const BUS = ["nats-server", "leave"];

/** By default there are three machines, each with a data disk that can be stalled. */
export interface InitOptions extends Partial<SystemdMachinesOptions> {
  /** The number of machines that form the cluster. The others only boot. Default: all. */
  readonly members?: number;
  /** The value "node" runs all services in one process. Default: five separate processes. */
  readonly programs?: "services" | "node";
  /** A configuration in crmsh's syntax, with its fence devices. Default: the device `power`. */
  readonly site?: string;
  /** The commands that create further resources. Default: `webGroup()`, or none with `site`. */
  readonly commands?: readonly string[];
  /** Runs on each machine after its first boot, before Quorate is set up. */
  readonly prepare?: (machine: SystemdMachine) => Promise<void>;
}

/** The layouts in which an administrator writes each node's files. */
export interface FileOptions extends SystemdMachinesOptions {
  readonly setup: "plain files" | "secure files";
  /** The value "node" runs all services in one process. Default: five separate processes. */
  readonly programs?: "services" | "node";
  /** The resources and properties in crmsh's syntax. Default: the constant `SITE`. */
  readonly site?: string;
  /** The secret from which an import derived those in the plain files. Default: a random one. */
  readonly oldSecret?: string;
}

export interface SystemdCluster extends ObservedCluster {
  /**
   * Writes the node's configuration files, and enables and starts its systemd units, as on a new
   * machine.
   */
  setUp(node: string): Promise<void>;
}

/** Resolves when all resources run. Removes the machines on an error. */
export function startSystemdCluster(options: FileOptions): Promise<SystemdCluster>;
export function startSystemdCluster(options?: InitOptions): Promise<ObservedCluster>;
export async function startSystemdCluster(
  options: InitOptions | FileOptions = {},
): Promise<ObservedCluster> {
  const hardware = "setup" in options ? options : { machines: 3, dataDisks: true, ...options };
  const cluster = observe(await makeSystemdMachines(hardware));
  try {
    await Promise.all([...cluster.machines.values()].map((machine) => machine.powerOn()));
    return await ("setup" in options
      ? setUpByFiles(cluster, options)
      : setUpByInit(cluster, options));
  } catch (error) {
    await cluster.close();
    throw error;
  }
}

async function setUpByInit(
  cluster: ObservedCluster,
  options: InitOptions,
): Promise<ObservedCluster> {
  const members = [...cluster.machines.keys()].slice(0, options.members);
  for (const machine of cluster.machines.values()) await options.prepare?.(machine);
  const { programs, site, commands = site === undefined ? webGroup() : [] } = options;
  const machines = members.map((name) => cluster.machine(name));
  await initAndJoin(machines, { nodeOptions: programs === "node" ? "--single-process" : "" });
  for (const command of [site === undefined ? CREATE_FENCE_DEVICE : loadSite(site), ...commands])
    await cluster.machine("node1").must(command);
  await cluster.settled(undefined, members);
  return cluster;
}

function loadSite(site: string): string {
  return `cat >/root/site.crm <<'END'\n${site}\nEND\nquorate configure load update /root/site.crm`;
}

async function setUpByFiles(
  cluster: ObservedCluster,
  options: FileOptions,
): Promise<SystemdCluster> {
  const { setup, site = SITE } = options;
  const writeFiles =
    setup === "secure files" ? secureFiles(site) : clusterFiles(site, options.oldSecret);
  const programs = options.programs === "node" ? ["node"] : SERVICES;
  const names = [...BUS, ...programs].map((name) => `quorate-${name}`);
  const units = ["quorate.target", ...names].join(" ");
  const setUp = async (node: string): Promise<void> => {
    await writeFiles(cluster.machine(node), [...cluster.machines.values()]);
    await cluster.machine(node).must(`systemctl enable --now --no-block ${units}`);
  };
  await Promise.all([...cluster.machines.keys()].map(setUp));
  await cluster.settled();
  return { ...cluster, setUp };
}
