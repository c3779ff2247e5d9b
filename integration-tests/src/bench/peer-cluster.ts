/**
 * Real Pacemaker and Corosync clusters, made and measured by the programs in a folder that is not
 * part of the project (see its README).
 */
import { spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { installation } from "../testbed/installation.ts";

/** Where the folder is, if there is one. */
export const PEER_DIR: string = join(installation.root, "..", "shared", "peer");
const PYTHON = "/usr/bin/python3";
const INSTANCE = "qbench";
/** Corosync's default. */
const TOKEN_MS = "3000";
const NEEDED = ["pacemakerd", "corosync", "crmadmin", "losetup", "mkfs.ext4"];
const SIDE_MS_MAX = 60 * 60_000;

export interface PeerCluster {
  /** Folder with peer.py and measure.py. */
  readonly dir: string;
  readonly nodes: number;
  /** It begins without the groups of address, file system and server. */
  readonly isEmpty?: boolean;
  /** The effective token timeout. Default: Corosync's own, which grows with the nodes. */
  readonly tokenMs?: number;
}

/** One result, with the names that the peer's programs give its parts. */
export type Measured = Readonly<Record<string, number | string | null>>;
/** `what`: a command of measure.py, once for each cluster. */
export type Measure = (what: string, ...options: readonly string[]) => readonly Measured[];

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

/** The cluster is gone when this resolves. `runDir` holds its power switch's socket and its logs. */
export async function withPeerCluster<T>(
  { dir, nodes, isEmpty = false, tokenMs }: PeerCluster,
  act: (measure: Measure, runDir: string) => T | Promise<T>,
): Promise<T> {
  const work = mkdtempSync(join(process.env["QUORATE_TEST_DIR"] ?? tmpdir(), "quorate-peer-"));
  const token = tokenMs === undefined ? ["-t", TOKEN_MS] : ["-t", String(tokenMs), "-c", "0"];
  const run = (program: string, command: string, ...options: readonly string[]): void => {
    const words = [join(work, program), command, "-i", INSTANCE, ...options];
    const { status } = spawnSync(PYTHON, words, {
      env: { ...process.env, PEER_BASE: work },
      stdio: ["ignore", 2, 2],
      timeout: SIDE_MS_MAX,
    });
    if (status !== 0) throw new Error(`the peer's ${program} ${command} failed`);
  };
  const measure: Measure = (what, ...options) => {
    run("measure.py", what, "--label", what, ...options);
    const lines = readFileSync(join(work, "results", `${what}.json`), "utf8").trim();
    return lines.split("\n").map((line) => JSON.parse(line) as Measured);
  };
  try {
    cpSync(dir, work, { recursive: true });
    try {
      run("peer.py", "up", "-n", String(nodes), ...token, ...(isEmpty ? ["--nogroups"] : []));
      return await act(measure, join(work, "run", INSTANCE));
    } finally {
      run("peer.py", "down");
    }
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
}

/** NaN: the peer did not get that far. */
export function numberOf(record: Measured, name: string): number {
  const value = record[name];
  return typeof value === "number" ? value : Number.NaN;
}
