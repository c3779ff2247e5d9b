/**
 * Reads what Quorate's agents have noticed about the storage of their resources. An agent keeps a
 * line `FAULT PATH` in `$HA_RSCTMP/storage-notes/RESOURCE` while the fault lasts, so the
 * policy-engine never touches a shared disk, which may hang.
 */
import { existsSync, readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";

export function readStorageNotes(
  run: string,
): readonly { readonly resource: string; readonly fault: string; readonly path: string }[] {
  const directory = join(run, "agents", "storage-notes");
  if (!existsSync(directory)) return [];
  try {
    return readdirSync(directory)
      .toSorted()
      .flatMap((name) => {
        const lines = readFileSync(join(directory, name), "utf8").matchAll(/^(\S+) (.*)/gm);
        const resource = name.replace(/:\d+$/, "");
        return [...lines].map(([, fault = "", path = ""]) => ({ resource, fault, path }));
      });
  } catch {
    return []; // a note was just removed
  }
}
