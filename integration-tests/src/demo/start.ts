/**
 * The entry point of `npm run demo` and `quorate demo`. It downloads the demo's prerequisites and
 * then execs main.ts. As root, each node is a set of namespaces; otherwise it is a group of
 * processes on 127.0.0.0/8.
 */
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { reasonOf } from "@quorate/core";
import { findNatsServer, installedNatsServers } from "@quorate/fixtures/nats-server";
import { bundlePrograms, installation, isCheckout } from "@quorate/fixtures/installation";

const NEEDED_FOR_NAMESPACES = ["unshare", "nsenter", "ip", "losetup", "mkfs.ext4", "mount"];
const PROBE_TIMEOUT_MS = 30_000;

const args = process.argv.slice(2);
bundlePrograms();
// A browser could not reach a console inside the private network of the namespaces
const needsLoopback = args.includes("--no-root") || args.includes("--console");
const natsServer = await chooseNatsServer();
const namespaces =
  process.getuid?.() === 0 && !needsLoopback && hasNamespaceTools() && hasKernelAccess();
const program = [
  process.execPath,
  ...process.execArgv,
  join(import.meta.dirname, isCheckout ? "main.ts" : "demo-main.js"),
];
const options = [
  ...args.filter((arg) => arg !== "--no-root"),
  "--nats-server",
  natsServer,
  "--kind",
  namespaces ? "namespaces" : "loopback",
];
// Private namespaces make the demo's bridge, interfaces and mounts vanish when it exits
const wrapper = namespaces ? ["unshare", "--net", "--mount", "--propagation", "private", "--"] : [];
process.execve?.("/usr/bin/env", ["env", ...wrapper, ...program, ...options], process.env);

/** Downloads the server if necessary, which is impossible inside the demo's private network. */
async function chooseNatsServer(): Promise<string> {
  try {
    return await findNatsServer(installation.cacheDir);
  } catch (error) {
    const [older] = installedNatsServers();
    const outcome = older === undefined ? "needs nats-server" : `uses ${older}`;
    process.stderr.write(`The demo ${outcome}: ${reasonOf(error)}\n`);
    return older ?? process.exit(1);
  }
}

function hasNamespaceTools(): boolean {
  const missing = NEEDED_FOR_NAMESPACES.filter(
    (name) => spawnSync("sh", ["-c", `command -v ${name}`]).status !== 0,
  );
  if (missing.length > 0)
    process.stderr.write(`Not found: ${missing.join(", ")}. The demo runs without namespaces.\n`);
  return missing.length === 0;
}

/** In a container, even root may lack namespaces or loop devices. */
function hasKernelAccess(): boolean {
  const probe = ["--net", "--mount", "losetup", "--find"];
  if (spawnSync("unshare", probe, { timeout: PROBE_TIMEOUT_MS }).status === 0) return true;
  process.stderr.write("Namespaces or loop devices are unavailable. The demo runs without them.\n");
  return false;
}
