/**
 * Reads the version of Quorate from the root package.json; workspace packages have no version of
 * their own. This module is also exported as `@quorate/runtime/version`, so that the CLI need not
 * load the whole library.
 */
import { readFileSync } from "node:fs";

/**
 * Paths of the root package.json relative to this module: from `dist` in an installed package, and
 * from a workspace's `src` or `dist` in a checkout.
 */
const MANIFEST_PATHS = ["../package.json", "../../../package.json"];

interface Manifest {
  readonly name?: unknown;
  readonly version?: unknown;
}

/**
 * Returns the version, or an empty string if it cannot be read. Call it when the process starts:
 * an upgrade may replace the files later.
 */
export function programVersion(moduleUrl: string | URL = import.meta.url): string {
  for (const path of MANIFEST_PATHS) {
    const manifest = readManifest(new URL(path, moduleUrl));
    if (manifest?.name === "quorate" && typeof manifest.version === "string") {
      return manifest.version;
    }
  }
  return "";
}

function readManifest(file: URL): Manifest | null {
  try {
    return JSON.parse(readFileSync(file, "utf8")) as Manifest | null;
  } catch {
    return null;
  }
}
