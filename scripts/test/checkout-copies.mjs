// Temporary copies of the checkout. System tests rebuild the executables of their checkout, so
// suites that run at the same time cannot share one.
import { chmodSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { projectDir, run } from "../setup.mjs";

/**
 * Copies the checkout, including its dependencies, caches and uncommitted changes. The copies are
 * deleted when this process exits.
 * @param {number} count @returns {string[]} the directories of the copies
 */
export function copyCheckout(count) {
  const parent = mkdtempSync(join(tmpdir(), "quorate-checkouts-"));
  chmodSync(parent, 0o755); // some tests run commands as another user
  process.on("exit", () => rmSync(parent, { recursive: true, force: true }));
  // Some tests read optional reference files from beside the checkout
  symlinkSync(join(projectDir, "..", "shared"), join(parent, "shared"));
  return Array.from({ length: count }, (_, index) => {
    const copy = join(parent, String(index + 1));
    run("cp", ["--archive", "--reflink=auto", projectDir, copy]);
    return copy;
  });
}
