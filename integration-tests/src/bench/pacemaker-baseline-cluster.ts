/**
 * Creates and measures real Pacemaker and Corosync clusters (the "peer"), using scripts in a
 * directory outside the project. See that directory's README.
 */
import { spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { installation } from "@quorate/fixtures/installation";

/**
 * The default directory of the scripts that create a Pacemaker cluster. The directory is optional
 * and may be missing.
 */
export const PEER_DIR: string = join(installation.root, "..", "shared", "peer");
const PYTHON = "/usr/bin/python3";
const INSTANCE = "qbench";
/** Corosync's default token timeout. */
const TOKEN_MS = "3000";
const NEEDED = ["pacemakerd", "corosync", "crmadmin", "losetup", "mkfs.ext4"];
const SIDE_MS_MAX = 60 * 60_000;

export interface PeerCluster {
  /** The directory with peer.py and measure.py. */
  readonly dir: string;
  readonly nodes: number;
  /**
   * If true, the cluster starts with no resource groups. Each group normally has an address, a file
   * system and a server.
   */
  readonly isEmpty?: boolean;
  /**
   * Corosync's effective token timeout. By default Corosync chooses a timeout that grows with the
   * number of nodes.
   */
  readonly tokenMs?: number;
}

/** One result record, with the field names that measure.py uses. */
export type Measured = Readonly<Record<string, number | string | null>>;
/** Runs the subcommand `what` of measure.py. Use each subcommand at most once per cluster. */
export type Measure = (what: string, ...options: readonly string[]) => readonly Measured[];

/** True if Pacemaker can be measured. Otherwise prints the reason to stderr. */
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

/** Returns the programs that a Pacemaker cluster needs and that are not installed. */
function missingForPeer(): readonly string[] {
  return NEEDED.filter((name) => spawnSync("sh", ["-c", `command -v ${name}`]).status !== 0);
}

/**
 * Runs `act` on a new Pacemaker cluster, then removes the cluster. `runDir` holds the power
 * switch's socket and the logs.
 */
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

/** Returns a numeric field, or NaN if measure.py did not measure it. */
export function numberOf(record: Measured, name: string): number {
  const value = record[name];
  return typeof value === "number" ? value : Number.NaN;
}
