/** The version of this program, from the package.json that it comes with. */
import { readFileSync } from "node:fs";

/**
 * To be called when a process starts, while its own files are there: an upgrade replaces them.
 * Empty: not known.
 */
export function programVersion(): string {
  try {
    // Beside src and dist in a checkout, and beside dist in the npm package
    const file = new URL("../package.json", import.meta.url);
    const { version } = JSON.parse(readFileSync(file, "utf8")) as { readonly version?: unknown };
    return typeof version === "string" ? version : "";
  } catch {
    return "";
  }
}
