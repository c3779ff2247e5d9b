/** Submits a change of a replicated document, with a description of the change for its event. */
import { SESSIONS_DOCUMENT, USERS_DOCUMENT, parseLogins, parseUsers } from "@quorate/access";
import {
  CONSOLES_DOCUMENT,
  SINKS_DOCUMENT,
  type SharedItem,
  parseConsoleUrls,
  parseNetwork,
  parseSharedSinks,
} from "@quorate/core";
import { HOST_KEYS_DOCUMENT, parseHostKeys } from "@quorate/fencing-gateway";
import { ACCEPTED_DOCUMENT, parseAcceptances } from "@quorate/health";
import { SILENCES_DOCUMENT, inForce, parseSilences } from "@quorate/notifier";
import type { Engine } from "@quorate/policy-engine";
import { STORAGE_DOCUMENT, parseStorageRecords } from "@quorate/pvfs2";
import { sharedItemError } from "@quorate/replica";
import type { Clock } from "@quorate/runtime";
import { type Requests, refusalError } from "./submit-to-log.ts";

export interface DocumentWriterParts {
  readonly engine: Pick<Engine, "replica">;
  readonly requests: Pick<Requests, "submit">;
  readonly clock: Pick<Clock, "wallMs">;
}

export interface DocumentChange {
  readonly name: string;
  /** The version that is replaced, or 0 for a new document. */
  readonly expected: number;
  readonly text: string;
  readonly by: string;
}

/** A document's entries, each as a name and a description. Never contains a secret. */
type Entries = ReadonlyMap<string, string>;

const DESCRIPTION_LENGTH_MAX = 1_000;

export async function submitDocument(
  { engine, requests, clock }: DocumentWriterParts,
  { name, expected, text, by }: DocumentChange,
): Promise<void> {
  const atMs = clock.wallMs();
  const present = engine.replica.documents.get(name);
  // This replica may lag behind the one from which the client read the document
  const isCurrent = (present?.version ?? 0) === expected;
  const changes = isCurrent
    ? differences(entriesOf(name, present?.text ?? null, atMs), entriesOf(name, text, atMs))
    : "";
  const command = { kind: "document", atMs, name, expected, text, by } as const;
  await requests.submit((requestId) => ({
    ...command,
    requestId,
    ...(changes === "" ? {} : { changes }),
  }));
}

/** For a dry run: throws the error with which the log would refuse a shared file or secret. */
export function requireAcceptable(
  { engine }: Pick<DocumentWriterParts, "engine">,
  change: DocumentChange,
  item: SharedItem,
): void {
  const error = sharedItemError(engine.replica, change, item);
  if (error !== null) throw refusalError(error);
}

function entriesOf(document: string, text: string | null, nowMs: number): Entries {
  if (text === null) return new Map();
  if (document === USERS_DOCUMENT) return userEntries(text);
  if (document === SESSIONS_DOCUMENT) return loginEntries(text, nowMs);
  if (document === CONSOLES_DOCUMENT) return parseConsoleUrls(text);
  if (document === SILENCES_DOCUMENT) return silenceEntries(text, nowMs);
  if (document === ACCEPTED_DOCUMENT) return acceptanceEntries(text, nowMs);
  if (document === SINKS_DOCUMENT) return sinkEntries(text);
  if (document === STORAGE_DOCUMENT) return parseStorageRecords(text);
  if (document === HOST_KEYS_DOCUMENT)
    return new Map([...parseHostKeys(text)].map(([address, { trusted }]) => [address, trusted]));
  return document === "network" ? networkEntries(text) : new Map();
}

function acceptanceEntries(text: string, nowMs: number): Entries {
  return new Map(
    parseAcceptances(text, nowMs).map(({ kind, subject, untilMs }) => [
      `${kind} ${subject ?? ""}`.trimEnd(),
      untilMs === null ? "no time limit" : `for ${Math.ceil((untilMs - nowMs) / 60_000)} min`,
    ]),
  );
}

function sinkEntries(text: string): Entries {
  const all = (parseSharedSinks(text) ?? []).map(({ settings }) => settings);
  return new Map(all.map(({ name, kind }) => [`recipient ${name}`, String(kind)]));
}

function userEntries(text: string): Entries {
  const users = parseUsers(text);
  return new Map(
    Object.entries(users.ok ? users.value : {}).flatMap(([name, { certificates }]) => [
      [`user ${name}`, ""] as const,
      ...certificates.map(
        ({ key, from }) => [`key ${key.slice(0, 8)} of ${name}`, `from ${from}`] as const,
      ),
    ]),
  );
}

function loginEntries(text: string, nowMs: number): Entries {
  return new Map(
    parseLogins(text)
      .filter(({ expiresAtMs }) => nowMs < expiresAtMs)
      .map(({ id, user, sessions }) => [
        `console login ${id.slice(0, 8)} of ${user.name}`,
        sessions.length === 0 ? "unused link" : `session ${sessions.length}`,
      ]),
  );
}

function silenceEntries(text: string, nowMs: number): Entries {
  const entries = new Map<string, string>();
  for (const silence of parseSilences(text).filter((one) => inForce(one, nowMs))) {
    const name = `silence of ${silence.recipients.join(" ")}`;
    const until = `until ${new Date(silence.untilMs).toISOString().slice(0, 19)}Z`;
    entries.set(name, entries.has(name) ? `${entries.get(name)} and ${until}` : until);
  }
  return entries;
}

function networkEntries(text: string): Entries {
  const network = parseNetwork(text);
  if (!network.ok) return new Map();
  const { nodes, links, ports, times = {} } = network.value;
  return new Map([
    ...nodes.map(
      ({ name, address, witness }) => [`${witness ? "witness" : "node"} ${name}`, address] as const,
    ),
    ...links.flatMap(({ name, port, multicast, addresses }) => [
      [`link ${name}`, `port ${port}${multicast === undefined ? "" : ` to ${multicast}`}`] as const,
      ...Object.entries(addresses).map(
        ([node, address]) => [`${node} on link ${name}`, address] as const,
      ),
    ]),
    ...Object.entries(ports).map(([name, port]) => [`${name} port`, String(port)] as const),
    ...Object.entries(times).map(([name, ms]) => [name, String(ms)] as const),
  ]);
}

function differences(before: Entries, after: Entries): string {
  const withValue = (verb: string, value: string): string =>
    value === "" ? verb : `${verb} (${value})`;
  const text = [...new Set([...after.keys(), ...before.keys()])]
    .flatMap((name) => {
      const [was, is] = [before.get(name), after.get(name)];
      if (was === is) return [];
      if (was === undefined) return `${name}: ${withValue("added", is!)}`;
      return is === undefined
        ? `${name}: ${withValue("removed", was)}`
        : `${name}: ${was} -> ${is}`;
    })
    .join("; ");
  return text.length <= DESCRIPTION_LENGTH_MAX
    ? text
    : `${text.slice(0, text.lastIndexOf(" ", DESCRIPTION_LENGTH_MAX))} ...`;
}
