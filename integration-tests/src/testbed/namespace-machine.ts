/**
 * A test machine with its own network, PID and mount namespaces, connected to the other machines by
 * a bridge. Needs root. The caller already runs in a private network namespace, so all interfaces
 * created here disappear with that namespace.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { existsSync, openSync, readFileSync, readlinkSync, rmSync, writeFileSync } from "node:fs";
import { runProcess } from "@quorate/runtime";
import { plugIn, setPortForwarding, setPortLosses, unplug } from "./bridge.ts";
import type { TestNode } from "./cluster-addresses-and-paths.ts";
import {
  type Machine,
  NO_HOLDINGS,
  type PacketLoss,
  type ProgramName,
  type MachineEnvironment,
  programsOf,
} from "./machine.ts";
import { beginBoot } from "./node-files.ts";
import type { OwnDisks } from "./private-root-disks.ts";
import { unshareArgs } from "./private-namespaces.ts";
import { type Daemon, firstChild, startDaemon } from "./processes.ts";
import { until } from "./until.ts";

const BOOT_WAIT = { timeoutMs: 60_000, pollMs: 10 };
const WAKE_MS = 10;
const RUN_MS = 60_000;

export interface NamespaceOptions extends MachineEnvironment {
  readonly index: number;
  /** Gives each machine a private root file system. By default all machines share the host's. */
  readonly disks?: OwnDisks;
}

export function namespaceMachine(place: TestNode, options: NamespaceOptions): Machine {
  const { programs } = options;
  const port = `quorate-p${options.index}`;
  const daemons = new Map<ProgramName, Daemon>();
  let holder: ChildProcess | null = null;
  let init = -1;
  let losses: readonly PacketLoss[] = [];
  /**
   * The most recent power change. Each change waits for the previous change, because the power can
   * be cut during a boot.
   */
  let last: Promise<void> = Promise.resolve();
  const inTurn = (action: () => Promise<void>): Promise<void> => {
    const done = last.then(action);
    last = done.catch(() => undefined); // the caller gets the error through `done`
    return done;
  };

  const start = (name: ProgramName): void => {
    const program = programsOf(place, programs).find((candidate) => candidate.name === name);
    if (program === undefined)
      throw new Error(`${place.name} has no program ${name} in this layout`);
    const inside = [...namespacesOf(init), "setsid", program.command, ...program.args];
    daemons.set(name, startDaemon({ ...program, command: "nsenter", args: inside }));
  };

  async function boot(): Promise<void> {
    beginBoot(place);
    rmSync(`${place.dir}/run/booted`, { force: true }); // left by the previous boot
    const script = `${place.dir}/init.sh`;
    writeFileSync(script, initScript(place, options), { mode: 0o755 });
    const log = openSync(`${place.dir}/log/init.log`, "a");
    holder = spawn("unshare", [...unshareArgs("--net", "--uts"), "sh", script], {
      stdio: ["ignore", log, log],
      detached: true,
    });
    init = await childOf(holder.pid!);
    await plugIn({ port, pid: init });
    if (losses.length > 0) await setPortLosses(port, losses);
  }

  async function powerOn(): Promise<void> {
    let started: ChildProcess | null = null;
    await inTurn(async () => {
      if (holder !== null || !options.hasPower()) return;
      await boot();
      started = holder;
    });
    if (started === null) return;
    const hasBooted = (): boolean => existsSync(`${place.dir}/run/booted`);
    await until(`${place.name} to boot`, () => holder !== started || hasBooted(), BOOT_WAIT);
    if (holder === started) for (const { name } of programsOf(place, programs)) start(name);
  }

  async function powerOff(): Promise<void> {
    const dying = holder;
    if (dying === null) return;
    holder = null;
    const gone = new Promise<void>((resolve) => dying.once("exit", () => resolve()));
    process.kill(init, "SIGKILL"); // killing the namespace's init kills all its processes
    // A PID namespace ends only when all its processes are reaped, so resume any stopped nsenter to
    // let it reap its child
    const wake = setInterval(() => daemons.forEach((daemon) => daemon.signal("SIGCONT")), WAKE_MS);
    await Promise.all([gone, unplug(port)]);
    clearInterval(wake);
    daemons.clear();
  }

  return {
    place,
    powerOn,
    powerOff: () => inTurn(powerOff),
    isOn: () => holder !== null,
    async killProgram(name) {
      const pid = innerPid(daemons.get(name)!.pid);
      process.kill(pid, "SIGKILL");
      await daemons.get(name)!.exited;
    },
    async stopProgram(name) {
      process.kill(innerPid(daemons.get(name)!.pid), "SIGTERM");
      await daemons.get(name)!.exited;
    },
    isRunning: (name) => daemons.get(name)?.isRunning() ?? false,
    startProgram: start,
    signalProgram(name, signal) {
      const daemon = daemons.get(name)!;
      process.kill(innerPid(daemon.pid), signal);
      // nsenter stops when its child stops. Send SIGCONT to nsenter too, or nsenter would never
      // reap the child.
      if (signal === "SIGCONT") daemon.signal(signal);
    },
    disconnect: () => setPortForwarding(port, false),
    reconnect: () => setPortForwarding(port, true),
    addCard: (names) => plugIn({ ...names, pid: init }),
    run(script) {
      const env = {
        PATH: "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
        HOME: "/root",
      };
      const args = [...namespacesOf(init), "sh", "-c", `cd /root && ${script}`];
      return runProcess({ command: "nsenter", args, env, timeoutMs: RUN_MS }).result;
    },
    setPacketLoss(wanted) {
      losses = wanted;
      return inTurn(async () => {
        if (holder !== null) await setPortLosses(port, losses);
      });
    },
    holdings: () =>
      holder === null
        ? NO_HOLDINGS
        : {
            addresses: localAddresses(read(`/proc/${init}/net/fib_trie`)),
            mounts: mountPoints(read(`/proc/${init}/mountinfo`)),
          },
  };
}

function namespacesOf(pid: number): readonly string[] {
  return ["--target", String(pid), "--net", "--mount", "--pid", "--uts", "--"];
}

/** Parses /proc/net/fib_trie, which lists each local address twice as `/32 host LOCAL`. */
function localAddresses(fibTrie: string): string[] {
  return [
    ...new Set(
      [...fibTrie.matchAll(/\|-- ([0-9.]+)\n\s+\/32 host LOCAL/g)].map(([, address]) => address!),
    ),
  ];
}

/** Parses /proc/PID/mountinfo, whose fifth field is the mount point. */
function mountPoints(mountInfo: string): string[] {
  return mountInfo.split("\n").flatMap((line) => line.split(" ")[4] ?? []);
}

/**
 * Returns the machine's init script, which sets up private mounts, loopback and the node's address,
 * and then reaps orphans.
 */
function initScript(place: TestNode, { layout, disks }: NamespaceOptions): string {
  return `mount --make-rprivate /
${disks?.bootScript(place) ?? ""}mount -t tmpfs -o mode=755 tmpfs /run
mkdir -p /run/lock /run/resource-agents
hostname ${place.name}
ip link set lo up
until ip link show eth0 >/dev/null 2>&1; do sleep 0.02; done
ip addr add ${place.address}/${layout.networkBits} dev eth0
ip link set eth0 up
if ! command -v modprobe >/dev/null; then
  # the Filesystem agent insists on the command; what it would load is built in
  # The validation sandbox shows a tmpfs. It would hide an overlay, and blame that for failures
  mount -t tmpfs -o mode=755 tmpfs /usr/local/sbin
  printf '#!/bin/sh\\nexit 0\\n' > /usr/local/sbin/modprobe && chmod 755 /usr/local/sbin/modprobe
fi
touch ${place.dir}/run/booted
${disks === undefined ? "" : "[ ! -x /etc/rc.local ] || /etc/rc.local"}
while :; do sleep 1000 & wait $!; done
`;
}

/** Waits for the child of `unshare --fork` to exist in its own network namespace. */
export function childOf(pid: number): Promise<number> {
  const isolatedChild = (): number | null => {
    const child = firstChild(pid);
    return child !== null && namespaceOf(child) !== namespaceOf(process.pid) ? child : null;
  };
  return until("a namespace", isolatedChild, BOOT_WAIT);
}

/** Returns the pid of the actual program, which is the child that `nsenter --pid` forks. */
function innerPid(pid: number): number {
  const child = firstChild(pid);
  if (child === null) throw new Error(`process ${pid} has no child`);
  return child;
}

function namespaceOf(pid: number): string {
  try {
    return readlinkSync(`/proc/${pid}/ns/net`);
  } catch {
    return "";
  }
}

function read(file: string): string {
  try {
    return readFileSync(file, "utf8");
  } catch {
    return "";
  }
}
