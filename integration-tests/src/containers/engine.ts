/**
 * A docker of our own: Debian's, with its files in a folder of the checkout, and a socket that
 * nobody else has. It changes no packet filter.
 */
import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { createWriteStream, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { findDebianProgram } from "../../peers/debian-programs.ts";
import { installation } from "../testbed/installation.ts";
import { ownGroup } from "./engine-groups.ts";

export interface Engine {
  /** What `docker` and its like need to find this engine, and no other. */
  readonly env: Readonly<Record<string, string>>;
  readonly socket: string;
  /** Its containers end with it. */
  stop(): Promise<void>;
}

export interface EngineOptions {
  /** For its socket, its log and what it needs while it runs. */
  readonly dir: string;
  /** False: containers have the network of this process, as builds need that download something. */
  readonly hasNetworks: boolean;
  /** Of the control group of its containers. */
  readonly group: string;
}

export interface EnginePrograms {
  readonly dockerd: string;
  readonly compose: string;
}

const IMAGES = join(installation.cacheDir, "containers");
/** Docker's own default may be in use by others. */
const UNUSED_BRIDGE = ["--bip", "172.31.255.1/28"];
const START_MS = 60_000;
const STOP_MS = 30_000;
const LOOK_MS = 100;
/** One group weighs as much as one process: three busy nodes are more. */
const SHARES = "8192";

/** What a run has left that was killed. Images stay. */
const FORGET =
  "docker ps --all --quiet | xargs --no-run-if-empty docker rm --force --volumes; " +
  "docker network prune --force; docker volume prune --force";

/** Null: they cannot be had, and stderr says why. */
export async function findEngine(): Promise<EnginePrograms | null> {
  const dockerd = await findDebianProgram({ package: "docker.io", name: "dockerd" });
  const compose = await findDebianProgram({ package: "docker-compose", name: "docker-compose" });
  return dockerd === null || compose === null ? null : { dockerd, compose };
}

/** @throws Error with the end of its log when it does not answer in time. */
export async function startEngine(
  { dockerd, compose }: EnginePrograms,
  { dir, hasNetworks, group }: EngineOptions,
): Promise<Engine> {
  mkdirSync(dir, { recursive: true });
  const socket = join(dir, "docker.sock");
  const log = join(dir, "dockerd.log");
  const places = ["--data-root", IMAGES, "--exec-root", join(dir, "exec")];
  const others = ["--pidfile", join(dir, "dockerd.pid"), "--host", `unix://${socket}`];
  const network = hasNetworks ? UNUSED_BRIDGE : ["--bridge", "none"];
  const filter = ["--iptables=false", "--ip6tables=false", "--cgroup-parent", ownGroup(group)];
  // Its own programs go before others of their names
  const path = `${dirname(dockerd)}:${dirname(compose)}:/usr/sbin:/usr/bin:/sbin:/bin`;
  // What it mounts goes with it
  const alone = ["--mount", "--propagation", "private", dockerd];
  const child = spawn("unshare", [...alone, ...places, ...others, ...network, ...filter], {
    env: { PATH: path },
    stdio: ["ignore", "pipe", "pipe"],
  });
  const file = createWriteStream(log);
  child.stdout.pipe(file, { end: false });
  child.stderr.pipe(file, { end: false });
  const env = {
    DOCKER_HOST: `unix://${socket}`,
    DOCKER_CONFIG: dir,
    DOCKER_BUILDKIT: "0",
    PATH: path,
  };
  const answers = (): boolean =>
    spawnSync("docker", ["version"], { env, timeout: START_MS }).status === 0;
  for (const untilMs = Date.now() + START_MS; !answers(); await sleep(LOOK_MS)) {
    if (child.exitCode === null && Date.now() < untilMs) continue;
    await end(child);
    throw new Error(readFileSync(log, "utf8").trim().split("\n").slice(-3).join("\n"));
  }
  shareProcessors(group);
  spawnSync("sh", ["-c", FORGET], { env, stdio: "ignore", timeout: START_MS });
  return {
    env,
    socket,
    async stop() {
      await end(child);
      rmSync(join(dir, "exec"), { recursive: true, force: true });
    },
  };
}

function shareProcessors(group: string): void {
  const file = join("/sys/fs/cgroup/cpu", ownGroup(group), "cpu.shares");
  try {
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, SHARES);
  } catch {
    // Groups of the second version, where each container weighs for itself
  }
}

async function end(child: ChildProcess): Promise<void> {
  if (child.exitCode !== null || child.signalCode !== null) return;
  const ended = new Promise((resolve) => child.once("exit", resolve));
  child.kill("SIGTERM");
  const late = setTimeout(() => child.kill("SIGKILL"), STOP_MS);
  await ended;
  clearTimeout(late);
}
