/** The interface of a test machine, which can be powered on, crashed and disconnected. */
import { existsSync } from "node:fs";
import type { RunResult } from "@quorate/runtime";
import { installation } from "@quorate/fixtures/installation";
import { natsServerEnvironment } from "@quorate/fixtures/nats-server";
import type { Layout, TestNode } from "./cluster-addresses-and-paths.ts";

/**
 * The name of a process on a node: one of our services, "node" (all services in one process), or
 * "nats-server".
 */
export type ProgramName =
  | "node"
  | "membership"
  | "policy-engine"
  | "executor"
  | "fencing-gateway"
  | "notifier"
  | "nats-server";

export interface Machine {
  readonly place: TestNode;
  /**
   * Boots the machine. Resolves when the processes have started, or when the power was cut again.
   * Does nothing if the machine is already on or its outlet is off.
   */
  powerOn(): Promise<void>;
  /** Simulates a power cut. Resolves when the machine has no process and no network left. */
  powerOff(): Promise<void>;
  isOn(): boolean;
  /** Sends SIGKILL to one process, which is not restarted automatically. */
  killProgram(name: ProgramName): Promise<void>;
  /** Sends SIGTERM, as systemd would. Resolves when the process has exited. */
  stopProgram(name: ProgramName): Promise<void>;
  /**
   * True if the process exists, even if the process hangs. False if the process has exited or the
   * machine is off.
   */
  isRunning(name: ProgramName): boolean;
  /** Restarts a process that was killed or stopped. */
  startProgram(name: ProgramName): void;
  /** Sends a signal, such as SIGSTOP, to a process. */
  signalProgram(name: ProgramName, signal: NodeJS.Signals): void;
  /** Takes the machine off the network, until `reconnect`. Needs namespaces. */
  disconnect(): Promise<void>;
  reconnect(): Promise<void>;
  /** Gives the machine another network card, until it loses its power. Needs namespaces. */
  addCard(names: Readonly<Record<"card" | "port" | "bridge", string>>): Promise<void>;
  /**
   * Sets the packet loss, which persists across reboots. An empty list clears it. Needs namespaces.
   */
  setPacketLoss(losses: readonly PacketLoss[]): Promise<void>;
  /** Runs a shell script on the machine. Needs namespaces. */
  run(script: string): Promise<RunResult>;
  /**
   * Returns the machine's current IP addresses and mounts, or empty lists if the machine is off.
   * The call is cheap, because it only reads files.
   */
  holdings(): Holdings;
}

/** The environment that a machine runs in. */
export interface MachineEnvironment {
  readonly layout: Layout;
  readonly programs: ProgramSettings;
  /** True if the machine's outlet is on. */
  hasPower(): boolean;
}

/** A packet loss rule. `peer` is the address of the other machine, or null for any. */
export interface PacketLoss {
  readonly direction: "in" | "out";
  readonly peer: string | null;
  readonly percent: number;
  /** Restricts the rule to some packets. Default: all. */
  readonly only?: PacketKind;
}

/** `tcpPort` matches the source or the destination, and `longerThan` the IP packet's bytes. */
export type PacketKind = "udp" | { readonly tcpPort: number } | { readonly longerThan: number };

/**
 * A machine's IP addresses and mount points. With root they are read from the kernel, and without
 * root from the lock files of the fake agents.
 */
export interface Holdings {
  readonly addresses: readonly string[];
  readonly mounts: readonly string[];
}

export const NO_HOLDINGS: Holdings = { addresses: [], mounts: [] };

/** The executables of one version of Quorate. */
export interface Release {
  /** Returns the path of an executable's main module. */
  program(name: Exclude<ProgramName, "nats-server">): string;
  /** Extra environment variables for all processes. */
  readonly env?: Readonly<Record<string, string>>;
}

/** How processes are started. These settings apply to every kind of machine. */
export interface ProgramSettings {
  readonly nodeBinary: string;
  readonly natsServer: string;
  /**
   * Selects the processes to start at boot: "node" for all services in one process, "services" for
   * one process per service, or "none" if the test starts its own processes.
   */
  readonly layout: "node" | "services" | "none";
  /**
   * Returns the version that is installed on a node. Called at each process start. Default: the
   * version under test.
   */
  readonly releaseOf?: (node: string) => Release;
}

export interface ProgramCommand {
  readonly name: ProgramName;
  readonly command: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly logFile: string;
}

/**
 * The nice value of each process, as in the units in deploy/systemd. The exception is membership,
 * whose unit uses real-time scheduling. Without root, all processes run at nice value 0 and `nice`
 * logs a warning.
 */
const NICE: Partial<Record<ProgramName, number>> = {
  membership: -20,
  "nats-server": -10,
  "policy-engine": -10,
  "fencing-gateway": -10,
  node: -10,
};
/**
 * A shell wrapper that copies the process's nice value to its scheduler autogroup, and then execs
 * the program. Our services do the same in `honourNice`, but nats-server does not, and the
 * membership service needs its priority from the very start.
 */
const HONOUR_NICE = 'nice > /proc/self/autogroup; exec "$0" "$@"';

/**
 * Returns the nats-server command. If Quorate generates the server's configuration, the server must
 * run in the data directory, which holds the files that the configuration refers to.
 */
function natsServer({ dir }: TestNode, { natsServer: program }: ProgramSettings): string[] {
  const own = `${dir}/data`;
  const variables = Object.entries(natsServerEnvironment(program)).map((pair) => pair.join("="));
  const server = [...variables, program];
  if (!existsSync(`${own}/nats-server.conf`))
    return ["/usr/bin/env", ...server, "-c", `${dir}/nats.conf`];
  return ["/usr/bin/env", `--chdir=${own}`, ...server, "-c", "nats-server.conf"];
}

export function programsOf(place: TestNode, settings: ProgramSettings): ProgramCommand[] {
  if (settings.layout === "none") return [];
  const services: Exclude<ProgramName, "nats-server">[] =
    settings.layout === "node"
      ? ["node"]
      : ["membership", "executor", "fencing-gateway", "policy-engine", "notifier"];
  const release: Release = settings.releaseOf?.(place.name) ?? installation;
  const env = {
    PATH: process.env["PATH"] ?? "/usr/sbin:/usr/bin:/sbin:/bin",
    HOME: place.dir,
    QUORATE_CONFIG: `${place.dir}/quorate.yaml`,
    NODE_OPTIONS: process.env["QUORATE_TEST_NODE_OPTIONS"] ?? "",
    NODE_COMPILE_CACHE: `${installation.cacheDir}/compile`,
    MALLOC_ARENA_MAX: "2", // as in bin/common.sh
    ...release.env,
  };
  const program = (name: ProgramName, ...words: readonly string[]): ProgramCommand => ({
    name,
    command: "nice",
    args: ["-n", String(NICE[name] ?? 0), ...words],
    env,
    logFile: `${place.dir}/log/${name}.log`,
  });
  const inHaste = ["/bin/sh", "-c", HONOUR_NICE];
  return [
    program("nats-server", ...inHaste, ...natsServer(place, settings)),
    ...services.map((name) =>
      program(
        name,
        ...(name === "membership" ? inHaste : []),
        settings.nodeBinary,
        ...(name === "node" || name === "policy-engine" ? ["--max-semi-space-size=4"] : []),
        release.program(name),
      ),
    ),
  ];
}
