/** Stores or deletes a shared file or secret. Its text is opaque here, and reaches no event. */
import { type LogIndex, SHARED_LIMITS, type SharedItem, sharedItems } from "@quorate/core";
import type { Command } from "../state/command.ts";
import { draft } from "../state/event-draft.ts";
import type { Applied, Replica } from "../state/replica.ts";

type ChangeDocument = Extract<Command, { kind: "document" }>;

/** An empty text deletes the item. */
export function applySharedItem(
  replica: Replica,
  index: LogIndex,
  command: ChangeDocument,
  item: SharedItem,
): Applied {
  const { name, text, by, atMs } = command;
  const error = sharedItemError(replica, command, item);
  const before = replica.documents.get(name)?.text ?? "";
  if (error !== null || before === text) return { events: [], error };
  if (text === "") replica.documents.delete(name);
  else replica.documents.set(name, { version: index, text });
  const changes = text === "" ? "removed" : before === "" ? "added" : "changed";
  const message = `${by} ${changes} the shared ${item.kind} ${item.name}`;
  const about = { data: { document: name, by, changes } };
  return { events: [draft("cluster.document-changed", "info", atMs, message, about)], error };
}

/** Returns why the replica would refuse this change, or null. */
export function sharedItemError(
  { documents }: Pick<Replica, "documents">,
  { name, expected, text }: Pick<ChangeDocument, "name" | "expected" | "text">,
  item: SharedItem,
): Applied["error"] {
  const { kind } = item;
  if ((documents.get(name)?.version ?? 0) !== expected) {
    const message = `the shared ${kind} ${item.name} was changed concurrently: check it and retry`;
    return { code: "QUORATE_CIB_STALE", message };
  }
  if (text === "") return null;
  const limits = SHARED_LIMITS[kind];
  const others = [...sharedItems(documents, kind)].filter(([other]) => other !== item.name);
  const total = others.reduce((sum, [, other]) => sum + other.text.length, text.length);
  const refusal = (message: string): Applied["error"] => ({ code: "QUORATE_USAGE", message });
  if (text.length > limits.length) return refusal(`the ${kind} ${item.name} is too large to share`);
  if (others.length >= limits.count)
    return refusal(`the cluster shares at most ${limits.count} ${kind}s: remove one first`);
  if (total > limits.totalLength)
    return refusal(`the shared ${kind}s have no room for ${item.name}: remove another one first`);
  return null;
}
