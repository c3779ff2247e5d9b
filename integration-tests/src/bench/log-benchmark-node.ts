/**
 * One quorate-node with its nats-server on loopback, for the log benchmark. The node is restarted
 * repeatedly on a growing store.
 */
import { lstatSync, mkdtempSync, readFileSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { connectClient } from "@quorate/client";
import { reasonOf } from "@quorate/core";
import { loadConfig, openStore } from "@quorate/runtime";
import { createLogStore } from "@quorate/service-policy-engine";
import { makeTestbed } from "../testbed/cluster.ts";
import { installation } from "@quorate/fixtures/installation";
import { makeLayout } from "../testbed/cluster-addresses-and-paths.ts";
import { killAllOf, processesOf } from "../testbed/processes.ts";
import { writeLog } from "./fill-raft-log.ts";

export interface LogNode {
  start(): Promise<Start>;
  stop(): Promise<void>;
  /**
   * Grows the log to `entries` entries and reports progress to `onIndex`. The node must be stopped.
   */
  write(entries: number, onIndex: (index: number) => void): Promise<void>;
  /** Reads the size of the store. The node must be stopped. */
  stored(): Promise<Stored>;
  close(): Promise<void>;
}

/** The time from starting the node until it reports quorum. */
export interface Start {
  readonly startMs: number;
  /**
   * The CPU time of the start, summed over all cores. CPU time barely depends on the machine's
   * other load.
   */
  readonly processorMs: number;
}

export interface Stored {
  /** The number of entries ever written. */
  readonly entries: number;
  /** The number of entries after the snapshot, which the node must replay when it starts. */
  readonly behind: number;
  /** The allocated size of the data directory. `fileBytes` is the sum of its file lengths. */
  readonly diskBytes: number;
  readonly fileBytes: number;
}

const NAME = "node1";
const START_MS_MAX = 120_000;
const ASK_AGAIN_MS = 25;
/** The unit of the CPU times in /proc. */
const TICK_MS = 10;

export async function makeLogNode(natsServer: string): Promise<LogNode> {
  const dir = mkdtempSync(join(tmpdir(), "quorate-bench-"));
  const network = `127.${64 + (process.pid % 128)}.${process.pid % 250}`;
  const layout = makeLayout({ cluster: "bench", dir, network, nodes: 1, groups: 0 });
  const cluster = await makeTestbed({
    layout,
    kind: "loopback",
    programs: { nodeBinary: process.execPath, natsServer, layout: "node" },
    settings: {
      ocfRoot: "/usr/lib/ocf",
      ocfAgents: [join(installation.root, "deploy", "ocf")],
      fenceAgents: ["/usr/sbin"],
      initialDeadTimeMs: 60_000,
      logLevel: "warn",
      sinks: [],
    },
    initialCib: () => null,
  });
  const machine = cluster.machine(NAME);
  const address = `unix:${join(machine.place.dir, "run", "policy-engine.sock")}`;
  const data = join(machine.place.dir, "data");
  process.once("exit", () => {
    killAllOf(`${dir}/`);
    rmSync(dir, { recursive: true, force: true });
  });
  return {
    async start() {
      const startedMs = performance.now();
      if (machine.isOn()) machine.startProgram("node");
      else await machine.powerOn();
      await quorum(address);
      return { startMs: performance.now() - startedMs, processorMs: processorMs(`${dir}/`) };
    },
    stop: () => machine.stopProgram("node"),
    write(entries, onIndex) {
      const env = { QUORATE_CONFIG: join(machine.place.dir, "quorate.yaml") };
      const config = loadConfig({ file: env.QUORATE_CONFIG, env });
      return writeLog({ config, entries, onIndex });
    },
    async stored() {
      const store = openStore(join(data, "policy-engine"));
      const { entries, snapshot } = await createLogStore(store).load();
      await store.close();
      const last = entries.at(-1)?.index ?? snapshot?.index ?? 0;
      return { entries: last, behind: last - (snapshot?.index ?? 0), ...sizeOf(data) };
    },
    close: () => cluster.stop(),
  };
}

/**
 * Waits for quorum. Each poll uses a new client, because a client whose connection was refused
 * delays its next attempt.
 */
async function quorum(address: string): Promise<void> {
  const limitMs = performance.now() + START_MS_MAX;
  let last = "it has no quorum";
  while (performance.now() < limitMs) {
    const client = connectClient({ address, limitsMs: { read: 1_000 } });
    try {
      const { haveQuorum, dc } = await client.status();
      if (haveQuorum && dc !== null) return;
    } catch (error) {
      last = reasonOf(error);
    } finally {
      client.close();
    }
    await sleep(ASK_AGAIN_MS);
  }
  throw new Error(`the node did not start within ${START_MS_MAX} ms: ${last}`);
}

/** Returns the CPU time that the node's process has used. */
function processorMs(marker: string): number {
  const pid = processesOf(marker).find((one) =>
    readFileSync(`/proc/${one}/cmdline`, "latin1").includes(installation.program("node")),
  );
  const stat = readFileSync(`/proc/${pid}/stat`, "latin1");
  const [user, system] = stat.slice(stat.lastIndexOf(")")).split(" ").slice(12, 14);
  return (Number(user) + Number(system)) * TICK_MS;
}

function sizeOf(folder: string): Pick<Stored, "diskBytes" | "fileBytes"> {
  const names = readdirSync(folder, { recursive: true, encoding: "utf8" });
  const files = names.map((name) => lstatSync(join(folder, name))).filter((file) => file.isFile());
  const sum = (sizes: readonly number[]): number => sizes.reduce((all, size) => all + size, 0);
  return {
    diskBytes: sum(files.map(({ blocks }) => blocks * 512)),
    fileBytes: sum(files.map(({ size }) => size)),
  };
}
