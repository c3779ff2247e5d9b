/** Have the agents of a node noticed a fault in a resource's storage, or in a guest? */
import type { AgentNote, NodeName } from "@quorate/core";
import type { Finding } from "../condition.ts";
import { finding } from "../finding.ts";

const CONDITIONS = {
  stalled: "storage/stalled",
  space: "storage/space",
  inodes: "storage/inodes",
  lmdb: "pvfs2-lmdb",
  misplaced: "pvfs2-misplaced",
  "guest-paused": "guest/paused",
  "guest-asleep": "guest/asleep",
  "guest-libvirt": "guest/libvirt",
  "guest-definition": "guest/definition",
} as const;

export function agentNoteFindings(node: NodeName, notes: readonly AgentNote[]): readonly Finding[] {
  return notes.map((note) =>
    "path" in note
      ? finding(CONDITIONS[note.kind], { node, resource: note.resource, path: note.path })
      : finding(CONDITIONS[note.kind], { node, resource: note.resource, cause: note.cause }),
  );
}
