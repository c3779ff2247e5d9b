/** Puts each node's run directory on a tmpfs, as on a real machine. Needs namespaces. */
import { execFileSync } from "node:child_process";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import type { TestNode } from "./cluster-addresses-and-paths.ts";

const LIMITS = { timeout: 30_000 };

/** Returns a function that unmounts the directory. */
export function mountRunDirectory({ dir }: TestNode): () => void {
  const run = join(dir, "run");
  mkdirSync(run, { recursive: true });
  execFileSync("mount", ["-t", "tmpfs", "-o", "mode=755,size=128m", "tmpfs", run], LIMITS);
  return () => void execFileSync("umount", ["--lazy", run], LIMITS);
}
