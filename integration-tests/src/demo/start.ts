/**
 * The entry point of `npm run demo` and `quorate demo`. It downloads the demo's prerequisites and
 * then execs main.ts. As root, each node is a set of namespaces; otherwise it is a group of
 * processes on 127.0.0.0/8.
 */
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { reasonOf } from "@quorate/core";
import { findNatsServer } from "@quorate/fixtures/nats-server";
import { bundlePrograms, installation, isCheckout } from "@quorate/fixtures/installation";

const NEEDED_FOR_NAMESPACES = ["unshare", "nsenter", "ip", "losetup", "mkfs.ext4", "mount"];

const args = process.argv.slice(2);
bundlePrograms();
// A browser could not reach a console inside the private network of the namespaces
const needsLoopback = args.includes("--no-root") || args.includes("--console");
const namespaces = await prepare(process.getuid?.() === 0 && !needsLoopback);
const program = [
  process.execPath,
  ...process.execArgv,
  join(import.meta.dirname, isCheckout ? "main.ts" : "demo-main.js"),
];
const options = [
  ...args.filter((arg) => arg !== "--no-root"),
  "--kind",
  namespaces ? "namespaces" : "loopback",
];
// Private namespaces make the demo's bridge, interfaces and mounts vanish when it exits
const wrapper = namespaces ? ["unshare", "--net", "--mount", "--propagation", "private", "--"] : [];
process.execve?.("/usr/bin/env", ["env", ...wrapper, ...program, ...options], process.env);

/**
 * Downloads the prerequisites, which is impossible inside the demo's private network. Returns true
 * if nodes can run as namespaces.
 */
async function prepare(root: boolean): Promise<boolean> {
  try {
    await findNatsServer(installation.cacheDir);
  } catch (error) {
    process.stderr.write(`The demo needs nats-server: ${reasonOf(error)}\n`);
    process.exit(1);
  }
  if (!root) return false;
  const missing = NEEDED_FOR_NAMESPACES.filter(
    (name) => spawnSync("sh", ["-c", `command -v ${name}`]).status !== 0,
  );
  if (missing.length > 0)
    process.stderr.write(`Not found: ${missing.join(", ")}. The demo runs without namespaces.\n`);
  return missing.length === 0;
}
