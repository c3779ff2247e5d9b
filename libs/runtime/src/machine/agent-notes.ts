/**
 * Reads the notes of Quorate's agents. An agent keeps a line `KIND PATH` or `KIND CAUSE` in
 * `$HA_RSCTMP/storage-notes/RESOURCE` while a fault lasts, so the policy-engine never touches a
 * shared disk or libvirt, which may hang. The files outlast an upgrade, so their path and format
 * must stay readable.
 */
import { existsSync, readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import type { AgentNote, ResourceId } from "@quorate/core";

/** Returns the notes in the order of their files' names, without those of an unknown kind. */
export function readAgentNotes(run: string): readonly AgentNote[] {
  const directory = join(run, "agents", "storage-notes");
  if (!existsSync(directory)) return [];
  try {
    return readdirSync(directory)
      .toSorted()
      .flatMap((name) => {
        const lines = readFileSync(join(directory, name), "utf8").matchAll(/^(\S+) (.*)/gm);
        const resource = name.replace(/:\d+$/, "");
        return [...lines].flatMap(([, kind = "", text = ""]) => noteOf(resource, kind, text) ?? []);
      });
  } catch {
    return []; // a note was just removed
  }
}

function noteOf(resource: ResourceId, kind: string, text: string): AgentNote | null {
  if (kind === "space" || kind === "inodes" || kind === "lmdb" || kind === "misplaced")
    return { kind, resource, path: text };
  if (kind === "stalled") return { kind, resource, path: text };
  if (kind === "guest-paused" || kind === "guest-asleep") return { kind, resource, cause: text };
  if (kind === "guest-libvirt" || kind === "guest-definition")
    return { kind, resource, cause: text };
  return null;
}
