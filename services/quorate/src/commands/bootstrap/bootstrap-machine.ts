/** The host checks and actions that `quorate init` and `join` need. */
import { existsSync } from "node:fs";
import { createSocket } from "node:dgram";
import { createServer, isIPv6 } from "node:net";
import { networkInterfaces } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import {
  type ClusterNetwork,
  DEFAULT_PORTS,
  NATS_SERVER_DIRECTORIES,
  installCommand,
} from "@quorate/core";
import { localFamily } from "@quorate/machine/agents";
import { type Platform, closedPortsText, listenersOf } from "@quorate/health";
import { type Machine, localMachine } from "../import/local-machine.ts";
import type { OwnAddress } from "./node-identity.ts";
import {
  type NodeLayout,
  isActive,
  restartServices,
  startUnits,
  systemctl,
  unitVariables,
} from "./systemd-units.ts";
import { runSystemProgram } from "../run-system-program.ts";

export interface BootstrapMachine extends Machine {
  addresses(): readonly OwnAddress[];
  platform(): Promise<Platform>;
  /** Returns the local source address for packets to `address`, or null if there is no route. */
  addressTowards(address: string): Promise<string | null>;
  /**
   * Returns the problems that prevent starting Quorate's services on this machine, each with its
   * remedy.
   */
  obstacles(ports: BusPorts): Promise<readonly string[]>;
  /** Describes the node's ports that the firewall blocks, with the command that opens them. */
  firewallWarnings(network: ClusterNetwork, node: string): Promise<readonly string[]>;
  /** Enables and starts Quorate's systemd units. */
  startUnits(layout: NodeLayout): Promise<void>;
  /** Restarts the running services one by one, waiting for each to be ready. */
  restartServices(printProgress: (text: string) => void): Promise<void>;
  isActive(unit: string): Promise<boolean>;
  /** Returns the names of the QUORATE_* variables that the systemd units set. */
  unitVariables(): Promise<readonly string[]>;
}

export interface BusPorts {
  readonly tcp: readonly number[];
  readonly udp: readonly number[];
}

/** The directories where `quorate install` and the packages put the systemd units. */
const UNIT_DIRECTORIES = ["/etc/systemd/system", "/usr/lib/systemd/system"];
export const DISTRIBUTION_BUS = "nats-server.service";
/**
 * How many times to check whether a port is free. A server that was just stopped may hold its port
 * for a moment.
 */
const PORT_TRIES = 20;
const PORT_PAUSE_MS = 100;
const SS_MS = 90_000;

export function bootstrapMachine(): BootstrapMachine {
  const units = { startUnits, restartServices, isActive, unitVariables };
  const checks = { obstacles, firewallWarnings, platform };
  return { ...localMachine(), addresses, addressTowards, ...checks, ...units };
}

async function platform(): Promise<Platform> {
  const { detectPlatform } = await import("@quorate/machine");
  const { runProcess } = await import("@quorate/runtime");
  return detectPlatform(runProcess);
}

function addresses(): readonly OwnAddress[] {
  return Object.entries(networkInterfaces()).flatMap(([device, all = []]) =>
    all
      .filter(({ internal, address }) => !internal && !address.startsWith("fe80:"))
      .map(({ address }) => ({ address, device })),
  );
}

/**
 * Returns the local source address for packets to `address`, by connecting a UDP socket. Connecting
 * sends no packets; the kernel only selects a route.
 */
async function addressTowards(address: string): Promise<string | null> {
  const socket = createSocket(isIPv6(address) ? "udp6" : "udp4");
  try {
    return await new Promise<string | null>((resolve) => {
      socket.on("error", () => resolve(null));
      socket.connect(9, address, () => resolve(socket.address().address));
    });
  } finally {
    socket.close();
  }
}

async function obstacles(ports: BusPorts): Promise<readonly string[]> {
  const missing = missingPrerequisites();
  if (missing.length > 0) return missing;
  const inUse = await stopDistributionBus();
  return inUse === null ? takenPorts(ports) : [inUse];
}

/** Like `obstacles`, but leaves Debian's default nats-server running. */
export async function foreseenObstacles(ports: BusPorts): Promise<readonly string[]> {
  const missing = missingPrerequisites();
  if (missing.length > 0) return missing;
  if (!(await isActive(DISTRIBUTION_BUS))) return takenPorts(ports);
  const inUse = await distributionBusUse();
  const tcp = ports.tcp.filter((port) => port !== DEFAULT_PORTS.nats);
  return inUse === null ? takenPorts({ ...ports, tcp }) : [inUse];
}

function missingPrerequisites(): readonly string[] {
  if (process.getuid?.() !== 0) return ["this command must be run as root"];
  const found: string[] = [];
  if (!existsSync("/run/systemd/system")) {
    const advice = "write quorate.yaml by hand, based on the example deploy/quorate.yaml";
    found.push(`this command needs systemd, which is not running here: ${advice}`);
  }
  if (!UNIT_DIRECTORIES.some((directory) => existsSync(`${directory}/quorate.target`))) {
    found.push("the systemd units are not installed: run `quorate install` first");
  }
  if (!NATS_SERVER_DIRECTORIES.some((directory) => existsSync(`${directory}/nats-server`))) {
    const remedy =
      localFamily() === "debian"
        ? installCommand("debian", "nats-server")
        : "install Quorate's RPM, which includes it, or copy the program to /usr/local/bin";
    found.push(`nats-server is missing: ${remedy}`);
  }
  return found;
}

async function firewallWarnings(network: ClusterNetwork, node: string): Promise<readonly string[]> {
  const { GATHER_MS, createInspector, firewallFacts } = await import("@quorate/machine");
  const { runProcess } = await import("@quorate/runtime");
  const inspector = createInspector(runProcess, GATHER_MS);
  const closed = (await firewallFacts(inspector, listenersOf(network, node))) ?? [];
  return [
    ...closed.map((one) => `${closedPortsText(one)}\n  -> ${one.command}`),
    ...inspector.problems.map(({ text }) => text),
  ];
}

async function takenPorts(ports: BusPorts): Promise<readonly string[]> {
  const taken = [
    ...(await Promise.all(ports.tcp.map(tcpObstacle))),
    ...(await Promise.all(ports.udp.map(udpObstacle))),
  ];
  return taken.filter((text) => text !== null);
}

/**
 * Stops Debian's default nats-server.service, which occupies the ports that the cluster needs, and
 * returns null. If that server has clients, leaves the server running and returns an error message
 * instead.
 */
export async function stopDistributionBus(): Promise<string | null> {
  const { code } = await systemctl("is-enabled", "--quiet", DISTRIBUTION_BUS);
  const { code: isActive } = await systemctl("is-active", "--quiet", DISTRIBUTION_BUS);
  if (code !== 0 && isActive !== 0) return null;
  const inUse = await distributionBusUse();
  if (inUse === null) await systemctl("disable", "--now", DISTRIBUTION_BUS);
  return inUse;
}

async function distributionBusUse(): Promise<string | null> {
  const { stdout } = await runSystemProgram("ss", ["-Hntp", "state", "established"], SS_MS);
  const clients = stdout.split("\n").filter((line) => line.includes('("nats-server",')).length;
  if (clients > 0) {
    const advice = "move it to other ports and another unit, or stop it";
    return `${DISTRIBUTION_BUS} uses the cluster's ports and has ${clients} connections: ${advice}`;
  }
  return null;
}

async function tcpObstacle(port: number): Promise<string | null> {
  for (let tries = 1; ; tries += 1) {
    const error = await new Promise<NodeJS.ErrnoException | null>((resolve) => {
      const server = createServer();
      server.on("error", resolve);
      server.listen({ port, host: "0.0.0.0" }, () => server.close(() => resolve(null)));
    });
    if (error === null) return null;
    if (tries === PORT_TRIES) return portText("tcp", port, error);
    await sleep(PORT_PAUSE_MS);
  }
}

async function udpObstacle(port: number): Promise<string | null> {
  const error = await new Promise<NodeJS.ErrnoException | null>((resolve) => {
    const socket = createSocket("udp4");
    socket.on("error", (reason: NodeJS.ErrnoException) => resolve(reason));
    socket.bind({ port, address: "0.0.0.0" }, () => socket.close(() => resolve(null)));
  });
  return error === null ? null : portText("udp", port, error);
}

async function portText(
  protocol: "tcp" | "udp",
  port: number,
  { code = "error" }: NodeJS.ErrnoException,
): Promise<string> {
  if (code !== "EADDRINUSE") return `${protocol} port ${port} cannot be opened (${code})`;
  const flag = protocol === "tcp" ? "-Hlntp" : "-Hlnup";
  const { stdout } = await runSystemProgram("ss", [flag, `sport = :${port}`], SS_MS);
  const user = /users:\(\("([^"]+)",pid=(\d+)/.exec(stdout);
  const who = user === null ? "" : ` by ${user[1]} (process ${user[2]})`;
  return `${protocol} port ${port} is in use${who}: stop the process that uses it`;
}
