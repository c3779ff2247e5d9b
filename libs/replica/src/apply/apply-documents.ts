/**
 * Short texts that the cluster keeps beside the CIB, each under a name: the addresses of its nodes,
 * and who may control it from elsewhere. What they mean is not known here: whoever writes one
 * checks it. An older version is never overwritten by mistake, as each change names the one that it
 * replaces.
 */
import { DOCUMENTS_LEVEL, type LogIndex } from "@quorate/core";
import type { Command } from "../state/command.ts";
import { type EventDraft, draft } from "../state/event-draft.ts";
import type { Applied, Replica } from "../state/replica.ts";

type ChangeDocument = Extract<Command, { kind: "document" }>;

const NAME = /^[a-z][a-z-]{0,31}$/;
const TEXT_LENGTH_MAX = 262_144;
const DOCUMENTS_MAX = 16;

/** Why the cluster does not take a document now, whatever is in it; null: it does. */
export function documentsRefusal({ featureLevel }: Pick<Replica, "featureLevel">): string | null {
  if (featureLevel >= DOCUMENTS_LEVEL) return null;
  return "the cluster still has the feature level of an older version: run `quorate upgrade finish` first";
}

export function applyDocument(replica: Replica, index: LogIndex, command: ChangeDocument): Applied {
  const { name, text } = command;
  const error = errorOf(replica, command);
  if (error !== null) return { events: [], error };
  if (replica.documents.get(name)?.text === text) return { events: [], error: null };
  replica.documents.set(name, { version: index, text });
  return { events: eventsOf(command), error: null };
}

function eventsOf({ name, by, atMs }: ChangeDocument): readonly EventDraft[] {
  if (name === "recipients") return []; // notifiers write it by themselves
  if (name === "silences") {
    const message = `${by} changed who is silenced`;
    return [draft("notifier.silences-changed", "info", atMs, message, { data: { by } })];
  }
  const message = `${by} changed the document "${name}" of the cluster`;
  const about = { data: { document: name, by } };
  return [draft("cluster.document-changed", "info", atMs, message, about)];
}

function errorOf({ documents }: Replica, command: ChangeDocument): Applied["error"] {
  const { name, expected, text } = command;
  const present = documents.get(name)?.version ?? 0;
  if (present !== expected) {
    const message = `somebody else has just changed the document "${name}": read it again`;
    return { code: "QUORATE_CIB_STALE", message };
  }
  const isFull = present === 0 && documents.size >= DOCUMENTS_MAX;
  if (NAME.test(name) && text.length <= TEXT_LENGTH_MAX && !isFull) return null;
  const message = `the cluster keeps ${DOCUMENTS_MAX} documents of ${TEXT_LENGTH_MAX} characters at most`;
  return { code: "QUORATE_USAGE", message };
}
