/**
 * Named text documents that the cluster stores beside the CIB, such as node addresses and remote
 * access rules. This file treats the content as opaque; the writer of a document validates the
 * content. Each update names the version that it replaces, so concurrent updates cannot overwrite
 * each other.
 */
import { CLUSTER_STOP_DOCUMENT, isClusterStopRequested, withClusterStop } from "@quorate/cib";
import {
  CHANGE_DETAILS_LEVEL,
  CLUSTER_STOP_LEVEL,
  type LogIndex,
  POWER_ON_LEVEL,
  SETTLED_REVISION_LEVEL,
  SHARED_ITEMS_LEVEL,
  sharedItemOf,
} from "@quorate/core";
import type { Command } from "../state/command.ts";
import { type EventDraft, draft } from "../state/event-draft.ts";
import type { Applied, Replica } from "../state/replica.ts";
import { applySharedItem } from "./apply-shared-items.ts";

type ChangeDocument = Extract<Command, { kind: "document" }>;

/** Written and read only by a DC of release 0.6.0. */
export const SETTLED_REVISION_DOCUMENT = "settled-revision";

const NAME = /^[a-z][a-z-]{0,31}$/;
const TEXT_LENGTH_MAX = 262_144;
const DOCUMENTS_MAX = 16;

export function applyDocument(replica: Replica, index: LogIndex, command: ChangeDocument): Applied {
  const { name, text } = command;
  const item = replica.featureLevel >= SHARED_ITEMS_LEVEL ? sharedItemOf(name) : null;
  if (item !== null) return applySharedItem(replica, index, command, item);
  const error = errorOf(replica, command);
  if (error !== null) return { events: [], error };
  if (replica.documents.get(name)?.text === text) return { events: [], error: null };
  replica.documents.set(name, { version: index, text });
  const isClusterStop =
    name === CLUSTER_STOP_DOCUMENT && replica.featureLevel >= CLUSTER_STOP_LEVEL;
  if (isClusterStop) return { events: applyClusterStop(replica, command), error: null };
  return { events: eventsOf(replica, command), error: null };
}

/** Copies the request into the CIB's status section. Its text lists the running boots. */
function applyClusterStop(replica: Replica, command: ChangeDocument): readonly EventDraft[] {
  const { text, by, atMs } = command;
  const isRequested = text !== "";
  const wasRequested = isClusterStopRequested(replica.cib);
  const known = [...replica.nodes.values()].flatMap(({ bootId }) => bootId ?? []);
  const bootIds = [...new Set([...known, ...text.split(" ")])];
  replica.cib = withClusterStop(replica.cib, isRequested ? bootIds : null);
  if (isRequested === wasRequested) return [];
  const about = { data: { by } };
  return isRequested
    ? [draft("cluster.stopping", "info", atMs, `${by} is stopping the cluster`, about)]
    : [draft("cluster.starting", "info", atMs, `${by} is starting the cluster`, about)];
}

function eventsOf({ featureLevel }: Replica, command: ChangeDocument): readonly EventDraft[] {
  const { name, by, atMs } = command;
  // no event, because notifiers update this document automatically
  if (name === "recipients") return [];
  if (name === "power-ons" && featureLevel >= POWER_ON_LEVEL) return [];
  if (name === SETTLED_REVISION_DOCUMENT && featureLevel >= SETTLED_REVISION_LEVEL) return [];
  const changes = featureLevel < CHANGE_DETAILS_LEVEL ? undefined : command.changes;
  const [details, suffix] = changes === undefined ? [{}, ""] : [{ changes }, `: ${changes}`];
  if (name === "silences") {
    const message = `${by} changed the notification silences${suffix}`;
    const about = { data: { by, ...details } };
    return [draft("notifier.silences-changed", "info", atMs, message, about)];
  }
  const message = `${by} changed the document "${name}" of the cluster${suffix}`;
  const about = { data: { document: name, by, ...details } };
  return [draft("cluster.document-changed", "info", atMs, message, about)];
}

function errorOf({ documents }: Replica, command: ChangeDocument): Applied["error"] {
  const { name, expected, text } = command;
  const present = documents.get(name)?.version ?? 0;
  if (present !== expected) {
    const message = `the document "${name}" was changed concurrently: read it again and retry`;
    return { code: "QUORATE_CIB_STALE", message };
  }
  const isFull =
    present === 0 && [...documents.keys()].filter((one) => NAME.test(one)).length >= DOCUMENTS_MAX;
  if (NAME.test(name) && text.length <= TEXT_LENGTH_MAX && !isFull) return null;
  const message = `the cluster keeps ${DOCUMENTS_MAX} documents of ${TEXT_LENGTH_MAX} characters at most`;
  return { code: "QUORATE_USAGE", message };
}
