/** All fence agents of a Debian release, unpacked into the checkout's `.cache`. Needs no root. */
import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { unpackDebianPackage } from "./debian-package.ts";

const run = promisify(execFile);
const CACHE = join(import.meta.dirname, "..", "..", ".cache", "debian");
const SCRIPT = join(import.meta.dirname, "fence-metadata.py");
/**
 * An apt pattern for every package built from fence-agents (Debian 13 has one per agent), and for
 * the libraries of the compiled agents.
 */
const PACKAGES =
  "?or(?source-package(^fence-agents$),?name(^libc6$),?name(^libnss3$),?name(^libnspr4$))";
/** The server of fence_virt, which is installed beside the agents. */
const DAEMON = "fence_virtd";
/** A shell script that has no actions. */
const WITHOUT_METADATA = "fence_ack_manual";
const OUTPUT_MAX = 16 * 1024 * 1024;
const LIMIT_MS = 300_000;

/**
 * Returns the metadata of each agent by its name; "" if the agent prints none. Returns null if the
 * archive or Python is unavailable: the reason is then on stderr, and the caller should skip.
 */
export async function debianFenceMetadata(
  suite: string,
): Promise<ReadonlyMap<string, string> | null> {
  const home = join(CACHE, suite, "all-fence-agents");
  try {
    await run("python3", ["--version"], { timeout: LIMIT_MS });
    if (!existsSync(home)) await unpackDebianPackage(PACKAGES, home, { suite });
  } catch (error) {
    process.stderr.write(`Skipping tests: no fence agents of ${suite}: ${String(error)}\n`);
    return null;
  }
  const programs = await readdir(join(home, "usr", "sbin"));
  const agents = programs.filter((name) => name.startsWith("fence_") && name !== DAEMON).sort();
  const asked = agents.filter((name) => name !== WITHOUT_METADATA);
  const { stdout } = await run("python3", ["-I", "-S", "-B", SCRIPT, home, ...asked], {
    maxBuffer: OUTPUT_MAX,
    timeout: LIMIT_MS,
  });
  const metadata = JSON.parse(stdout) as Readonly<Record<string, string>>;
  return new Map(agents.map((name) => [name, metadata[name] ?? ""]));
}
