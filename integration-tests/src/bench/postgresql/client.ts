/** Runs client.py on the machines' network until this process exits. */
import { execFile, spawn } from "node:child_process";
import { copyFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { promisify } from "node:util";
import { mountReadOnlyRoot } from "../../systemd/machines/overlay.ts";
import { patroniLayers } from "./images.ts";
import { COMMIT_INTERVAL_MS, type Commit } from "./outage.ts";

const run = promisify(execFile);
const QUERY_TIMEOUT_MS = 30_000;
const PROGRAM = "/tmp/client.py";

export interface Client {
  /** Grows with each acknowledgement. */
  readonly commits: readonly Commit[];
  /** Returns the acknowledged rows that the current primary lacks. */
  missingRows(): Promise<readonly number[]>;
}

/** `dir` is the working directory of the machines. */
export function startClient(dir: string, addresses: readonly string[]): Client {
  const root = join(dir, "client");
  mountReadOnlyRoot(patroniLayers(), root);
  copyFileSync(join(import.meta.dirname, "client.py"), join(root, PROGRAM));
  const env = { PATH: process.env["PATH"], PGUSER: "app", PGPASSWORD: "secret" };
  const words = [root, "python3", PROGRAM, String(COMMIT_INTERVAL_MS), ...addresses];
  const child = spawn("chroot", words, { env, stdio: ["ignore", "pipe", "inherit"] });
  const commits: Commit[] = [];
  createInterface(child.stdout).on("line", (line) => commits.push(JSON.parse(line) as Commit));
  return {
    commits,
    async missingRows() {
      // The list comes first, because the client keeps writing
      const acknowledged = commits.map(({ row }) => row);
      const query = [root, "psql", "-XqAt", "-h", commits.at(-1)!.address, "-c", "table numbers"];
      const limits = { timeout: QUERY_TIMEOUT_MS, maxBuffer: Number.POSITIVE_INFINITY };
      const { stdout } = await run("chroot", query, { env, ...limits });
      const kept = new Set(stdout.split("\n").map(Number));
      return acknowledged.filter((row) => !kept.has(row));
    },
  };
}
