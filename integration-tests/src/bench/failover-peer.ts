/**
 * The peer's side of the failover benchmark: real Pacemaker and Corosync clusters, made and
 * measured by the programs in a folder that is not part of the project (see its README).
 */
import { spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { installation } from "../testbed/installation.ts";
import type { Sample } from "./failover-table.ts";

/** Where the folder is, if there is one. */
export const PEER_DIR: string = join(installation.root, "..", "shared", "peer");
const PYTHON = "/usr/bin/python3";
const INSTANCE = "qbench";
const NODES = "5";
/** Corosync's default. */
const TOKEN_MS = "3000";
const NEEDED = ["pacemakerd", "corosync", "crmadmin", "losetup", "mkfs.ext4"];
const WATCHED_SECONDS = "20";
const SIDE_MS_MAX = 60 * 60_000;

export interface PeerOptions {
  /** Folder with peer.py and measure.py. */
  readonly dir: string;
  readonly runs: number;
  readonly colds: number;
  /** Whether it is watched while nothing happens. Default: yes. */
  readonly watched?: boolean;
}

/** Says why not. */
export function isPeerReady(dir: string): boolean {
  if (!existsSync(join(dir, "measure.py"))) {
    process.stderr.write(`No peer in ${dir}: only our cluster is measured.\n`);
    return false;
  }
  const missing = missingForPeer();
  if (missing.length === 0) return true;
  const text = `The peer needs ${missing.join(", ")}: only our cluster is measured. Debian has them in
pacemaker corosync crmsh resource-agents cluster-glue e2fsprogs psmisc kmod.\n`;
  process.stderr.write(text);
  return false;
}

/** Programs that the peer lacks on this machine. */
function missingForPeer(): readonly string[] {
  return NEEDED.filter((name) => spawnSync("sh", ["-c", `command -v ${name}`]).status !== 0);
}

export function measurePeer(options: PeerOptions): readonly Sample[] {
  const { dir, runs, colds, watched = true } = options;
  const work = mkdtempSync(join(tmpdir(), "quorate-peer-"));
  try {
    cpSync(dir, work, { recursive: true });
    const run = (program: string, ...args: readonly string[]): void => {
      const command = [join(work, program), ...args];
      const { status } = spawnSync(PYTHON, command, {
        env: { ...process.env, PEER_BASE: work },
        stdio: ["ignore", 2, 2],
        timeout: SIDE_MS_MAX,
      });
      if (status !== 0) throw new Error(`the peer's ${program} ${args[0]} failed`);
    };
    try {
      run("peer.py", "up", "-i", INSTANCE, "-n", NODES, "-t", TOKEN_MS);
      const measure = (what: string, count: number, ...more: readonly string[]): void => {
        if (count === 0) return;
        run("measure.py", what, "-i", INSTANCE, "-k", String(count), "--label", what, ...more);
      };
      measure("crash", runs, "--victim", "nondc");
      measure("cold", colds);
      if (watched) {
        run("measure.py", "idle", "-i", INSTANCE, "--secs", WATCHED_SECONDS, "--label", "idle");
      }
      return [
        ...(watched ? records(work, "idle").flatMap(toLooks) : []),
        ...(runs > 0 ? records(work, "crash").map(toFailover) : []),
        ...(colds > 0 ? records(work, "cold").map(toColdStart) : []),
      ];
    } finally {
      run("peer.py", "down", "-i", INSTANCE);
    }
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
}

type Measured = Readonly<Record<string, number | null>>;

function records(work: string, label: string): Measured[] {
  const lines = readFileSync(join(work, "results", `${label}.json`), "utf8")
    .trim()
    .split("\n");
  return lines.map((line) => JSON.parse(line) as Measured);
}

function toFailover(record: Measured): Sample {
  const ms = (name: string): number => record[name] ?? Number.NaN;
  return {
    kind: "failover",
    noticedMs: ms("pcmk_lost"),
    orderedMs: ms("fence_begin"),
    offMs: ms("fence_end"),
    confirmedMs: ms("fence_te"),
    addressMs: ms("addr_ok"),
    filesystemMs: ms("fs_ok"),
    lastMs: ms("last_rsc"),
  };
}

function toLooks(record: Measured): Sample[] {
  return [
    { kind: "rest", daemonsPercent: record["cpu_daemons_pct"] ?? Number.NaN },
    { kind: "memory", megabytes: record["pss_mib"] ?? Number.NaN },
  ];
}

function toColdStart(record: Measured): Sample {
  return { kind: "cold", runningMs: record["all_running"] ?? Number.NaN };
}
