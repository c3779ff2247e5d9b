/**
 * Devices that switch the machines of a `FencingCluster`. Each appends `power off NODE` and
 * `power on NODE` to the journal, and is closed when the calling test ends.
 */
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { mkdtempSync } from "node:fs";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import { type IpmiSim, startIpmiSim } from "@quorate/fixtures/ipmi-sim";
import { type VirtualMachine, startProxmoxServer } from "@quorate/fixtures/proxmox-server";
import { startRedfishServer } from "@quorate/fixtures/redfish-server";
import { type FencingCluster, NODES } from "./fencing-cluster.ts";

const LOGIN = { user: "admin", password: "topsecret" } as const;
const LOGIN_PARAMETERS = `username=${LOGIN.user} password=${LOGIN.password}`;
const FIRST_IPMI_PORT = 6230;
const FIRST_VMID = 101;

/** Returns the statements of one `fence_ipmilan` device per node, whose id is `bmc-NODE`. */
export function ipmiDevices(
  cluster: FencingCluster,
  moreParameters: string = "",
): readonly string[] {
  return NODES.flatMap((node) => [
    `primitive bmc-${node} stonith:fence_ipmilan params ${LOGIN_PARAMETERS} ` +
      `ip=${cluster.layout.hostAddress} ipport=${ipmiPort(node)} lanplus=1 cipher=3 ` +
      `ipmitool_path=${cluster.fencePrograms.ipmitool} pcmk_host_list=${node} ` +
      moreParameters,
    `location bmc-${node}-elsewhere bmc-${node} -inf: ${node}`,
  ]);
}

export interface Bmc {
  /** The power commands that the BMC has received since it last started. */
  commands(): readonly string[];
  /** Stops answering. The returned function counts the packets that have arrived since. */
  die(): Promise<() => number>;
  /** Answers again, for a machine that has power. */
  revive(): Promise<void>;
}

/** Starts the BMCs of `ipmiDevices`, and returns them by node. */
export async function startBmcs(cluster: FencingCluster): Promise<ReadonlyMap<string, Bmc>> {
  return new Map(
    await Promise.all(NODES.map(async (node) => [node, await startBmc(cluster, node)] as const)),
  );
}

async function startBmc(cluster: FencingCluster, node: string): Promise<Bmc> {
  const [address, port] = [cluster.layout.hostAddress, ipmiPort(node)];
  const start = (): Promise<IpmiSim> =>
    startIpmiSim({
      ...LOGIN,
      program: cluster.fencePrograms.ipmiSim,
      dir: mkdtempSync(join(cluster.layout.dir, "bmc-")),
      address,
      port,
      onPower: powerOf(cluster, node),
    });
  let simulator = await start();
  let close = (): Promise<unknown> => simulator.close();
  onTestFinished(async () => {
    await close();
  });
  return {
    commands: () => simulator.orders().filter((line) => line !== ""),
    async die() {
      await close();
      let packets = 0;
      const socket = createSocket("udp4", () => (packets += 1));
      await once(socket.bind(port, address), "listening");
      close = () => once(socket.close(), "close");
      return () => packets;
    },
    async revive() {
      await close();
      simulator = await start();
      close = () => simulator.close();
    },
  };
}

function ipmiPort(node: string): number {
  return FIRST_IPMI_PORT + NODES.indexOf(node);
}

/** Starts a Redfish service per node, and returns the statements of their devices. */
export function startRedfishDevices(
  cluster: FencingCluster,
  type: "redfish" | "fence_redfish",
): Promise<readonly string[]> {
  const address = cluster.layout.hostAddress;
  const start = async (node: string): Promise<string> => {
    const server = await startRedfishServer({ ...LOGIN, address, onPower: powerOf(cluster, node) });
    onTestFinished(() => server.close());
    const trust = type === "redfish" ? `ssl_fingerprint=${server.fingerprint}` : "ssl_insecure=1";
    return (
      `primitive ${type}-${node} stonith:${type} params ${LOGIN_PARAMETERS} ` +
      `ip=${address} ipport=${server.port} ${trust} pcmk_host_list=${node}`
    );
  };
  return Promise.all(NODES.map(start));
}

/** Returns the id of the node's virtual machine in `startProxmox`. */
export function vmidOf(node: string): string {
  return String(FIRST_VMID + NODES.indexOf(node));
}

/**
 * Starts a Proxmox cluster whose virtual machines are the nodes, and returns the parameters of
 * `fence_pve`.
 */
export async function startProxmox(
  cluster: FencingCluster,
  { others = [], loginMs = 0 }: { others?: readonly VirtualMachine[]; loginMs?: number },
): Promise<string> {
  const address = cluster.layout.hostAddress;
  const nodes = NODES.map((name) => ({
    vmid: vmidOf(name),
    name,
    isRunning: true,
    onPower: powerOf(cluster, name),
  }));
  const machines = [...nodes, ...others];
  const server = await startProxmoxServer({ ...LOGIN, address, machines, loginMs });
  onTestFinished(() => server.close());
  return `${LOGIN_PARAMETERS} ip=${address} ipport=${server.port} ssl_insecure=1 pve_node_auto=1`;
}

function powerOf(cluster: FencingCluster, node: string): (powered: boolean) => Promise<void> {
  return async (powered) => {
    await cluster.setPower(node, powered);
    cluster.journal.append(`power ${powered ? "on" : "off"} ${node}`);
  };
}
