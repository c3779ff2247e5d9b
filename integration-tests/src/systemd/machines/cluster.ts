/**
 * A cluster on Debian machines: an address, a disk and a web server, set up as deploy/README.md
 * says.
 */
import { type SystemdMachinesOptions, makeSystemdMachines } from "./systemd-machines.ts";
import { SITE, clusterFiles, secureFiles } from "./files.ts";
import { type ObservedCluster, observe } from "./observe.ts";

const SERVICES = ["membership", "policy-engine", "executor", "fencing-gateway", "notifier"];
const BUS = ["nats-server", "leave"];

export interface SystemdClusterOptions extends SystemdMachinesOptions {
  /** `node`: all services in one process. Default: the five. */
  readonly programs?: "services" | "node";
  /** Resources and properties in crmsh's syntax, instead of SITE. */
  readonly site?: string;
  /** With `secure: true`. Default: false. */
  readonly secure?: boolean;
}

export interface SystemdCluster extends ObservedCluster {
  /** Writes the files of the node, and enables and starts its units, as on a new machine. */
  setUp(node: string): Promise<void>;
}

/** Resolves when everything runs. */
export async function startSystemdCluster(options: SystemdClusterOptions): Promise<SystemdCluster> {
  const rack = await makeSystemdMachines(options);
  const hosts = [...rack.machines.values()];
  const writeFiles = (options.secure === true ? secureFiles : clusterFiles)(options.site ?? SITE);
  const programs = options.programs === "node" ? ["node"] : SERVICES;
  const names = [...BUS, ...programs].map((name) => `quorate-${name}`);
  const units = ["quorate.target", ...names].join(" ");
  const setUp = async (node: string): Promise<void> => {
    await writeFiles(rack.machine(node), hosts);
    await rack.machine(node).must(`systemctl enable --now --no-block ${units}`);
  };
  const cluster = { ...observe(rack), setUp };
  try {
    await Promise.all(hosts.map((machine) => machine.powerOn()));
    await Promise.all(hosts.map(({ name }) => setUp(name)));
    await cluster.settled();
    return cluster;
  } catch (error) {
    await cluster.close();
    throw error;
  }
}
