/**
 * A machine that can be switched on, switched off in the middle of everything, and cut off from the
 * others.
 */
import { existsSync } from "node:fs";
import type { RunResult } from "@quorate/runtime";
import { installation } from "./installation.ts";
import type { Layout, Place } from "./layout.ts";

/** A program of a node: one of our services, `node` (all in one), or its nats-server. */
export type ProgramName =
  | "node"
  | "membership"
  | "policy-engine"
  | "executor"
  | "fencing-gateway"
  | "notifier"
  | "nats-server";

export interface Machine {
  readonly place: Place;
  /**
   * Nothing happens when it is on, or its outlet is off. Resolves when its programs are started, or
   * the power was cut again.
   */
  powerOn(): Promise<void>;
  /** As if the power were cut. Resolves when nothing of the machine runs or answers any more. */
  powerOff(): Promise<void>;
  isOn(): boolean;
  /** kill -9 of one program; it is not restarted by itself. */
  killProgram(name: ProgramName): Promise<void>;
  /** As systemd stops it. Resolves when it has ended. */
  stopProgram(name: ProgramName): Promise<void>;
  /** Whether the program runs, or hangs; false when it ended or the machine is off. */
  isRunning(name: ProgramName): boolean;
  /** Starts a program that was killed or stopped. */
  startProgram(name: ProgramName): void;
  /** Signals a program, for example SIGSTOP. */
  signalProgram(name: ProgramName, signal: NodeJS.Signals): void;
  /** Takes the machine off the network, or puts it back. Not possible without namespaces. */
  disconnect(): Promise<void>;
  reconnect(): Promise<void>;
  /**
   * Its cable loses packets from now on, in this life and the next; none: it is sound. Not possible
   * without namespaces.
   */
  setPacketLoss(losses: readonly PacketLoss[]): Promise<void>;
  /** Runs a shell script on the machine. Not possible without namespaces. */
  run(script: string): Promise<RunResult>;
  /**
   * What it holds at this moment; nothing when it is off. Reads files only, so that it may be asked
   * often.
   */
  holdings(): Holdings;
}

/** What a machine is plugged into. */
export interface Socket {
  readonly layout: Layout;
  readonly programs: ProgramSettings;
  /** Whether the outlet gives power. */
  hasPower(): boolean;
}

/** `peer`: address of the machine at the other end; null: whoever it is. */
export interface PacketLoss {
  readonly direction: "in" | "out";
  readonly peer: string | null;
  readonly percent: number;
}

/**
 * Addresses and mount points of a machine, as its kernel (or, without privileges, the locks of its
 * agents) says.
 */
export interface Holdings {
  readonly addresses: readonly string[];
  readonly mounts: readonly string[];
}

export const NO_HOLDINGS: Holdings = { addresses: [], mounts: [] };

/** Programs of one version. */
export interface Release {
  /** Main module of a program. */
  program(name: Exclude<ProgramName, "nats-server">): string;
  /** Beside what all programs are given. */
  readonly env?: Readonly<Record<string, string>>;
}

/** How programs are started: the same for every kind of machine. */
export interface ProgramSettings {
  readonly nodeBinary: string;
  readonly natsServer: string;
  /**
   * `none`: nothing is started by the machine's supply; what runs there is the test's own affair.
   */
  readonly layout: "node" | "services" | "none";
  /** What a node has installed, asked at each start of a program. Default: what is tested. */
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
 * As in deploy/systemd, where membership is real-time; without privileges they run at 0, and `nice`
 * says so in their log.
 */
const NICE: Partial<Record<ProgramName, number>> = {
  membership: -20,
  "nats-server": -10,
  "policy-engine": -10,
  "fencing-gateway": -10,
  node: -10,
};
/**
 * What our services do for themselves (`honourNice`), for a program that does not, or that has to
 * hurry from its first moment; then it takes the place of the shell.
 */
const HONOUR_NICE = 'nice > /proc/self/autogroup; exec "$0" "$@"';

/** One that is configured by Quorate itself has files beside its configuration. */
function natsServer({ dir }: Place, { natsServer: program }: ProgramSettings): string[] {
  const own = `${dir}/data`;
  if (!existsSync(`${own}/nats-server.conf`)) return [program, "-c", `${dir}/nats.conf`];
  return ["/usr/bin/env", `--chdir=${own}`, program, "-c", "nats-server.conf"];
}

export function programsOf(place: Place, settings: ProgramSettings): ProgramCommand[] {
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
    MALLOC_ARENA_MAX: "2", // as in bin/quorate-node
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
