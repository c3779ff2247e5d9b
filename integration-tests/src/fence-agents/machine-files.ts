/**
 * Provides files at the fixed paths where agents expect them. The files are mounted in each
 * machine's own namespace, and last until it reboots.
 */
import { mkdtempSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type FencingCluster, NODES } from "./fencing-cluster.ts";

/** `fence_heuristics_ping` runs `/bin/ping`. */
export async function providePing(cluster: FencingCluster): Promise<void> {
  const dir = mkdtempSync(join(cluster.layout.dir, "bin-"));
  const script = `#!/bin/sh\nexec ${cluster.fencePrograms.ping} "$@"\n`;
  writeFileSync(join(dir, "ping"), script, { mode: 0o755 });
  await runEverywhere(
    cluster,
    `[ -x /bin/ping ] || mount -t overlay -o lowerdir=${dir}:/bin/ overlay /bin/`,
  );
}

/**
 * `fence_kdump` resolves the node's name, to recognise the sender of a message. Its monitor fails
 * unless the kernel was booted with `crashkernel`.
 */
export async function provideKdumpFiles(cluster: FencingCluster): Promise<void> {
  const { dir, nodes } = cluster.layout;
  const [hosts, commandLine] = [join(dir, "hosts"), join(dir, "cmdline")];
  writeFileSync(hosts, nodes.map(({ name, address }) => `${address} ${name}\n`).join(""));
  writeFileSync(commandLine, "ro crashkernel=256M\n");
  await runEverywhere(
    cluster,
    `mount --bind ${hosts} /etc/hosts && mount --bind ${commandLine} /proc/cmdline`,
  );
}

async function runEverywhere(cluster: FencingCluster, script: string): Promise<void> {
  for (const node of NODES) {
    const { code, stderr } = await cluster.machine(node).run(script);
    if (code !== 0) throw new Error(`\`${script}\` failed on ${node}: ${stderr}`);
  }
}
