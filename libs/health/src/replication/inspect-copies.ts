/** Judges the set-up and the storage of a database's copies, which may be current nevertheless. */
import { type Server, admissionFault } from "./admission.ts";
import { bytesText } from "./bytes-text.ts";
import type { CopyFacts, KeptData } from "./copy-facts.ts";
import type { CopyFault, InspectedCopy } from "./copy-faults.ts";
import { differencesOf } from "./differences.ts";
import type { ReadCopy } from "./judge-copies.ts";

const NAMES_MAX = 5;
const KEPT_MAX = 2;
const CAUSE_LENGTH_MAX = 300;

/** Keeps the order, and omits the copies without facts. */
export function inspectCopies(all: readonly ReadCopy[]): readonly InspectedCopy[] {
  return all.flatMap(({ resource, primitive, node, reading: { facts } }) => {
    if (facts === undefined) return [];
    const same = all.filter((one) => one.primitive === primitive);
    const faults = [...serverFaults(node, same), ...factFaults(facts)].map(({ kind, cause }) => {
      return { kind, cause: cause.slice(0, CAUSE_LENGTH_MAX) };
    });
    return { resource, primitive, node, ...facts, faults };
  });
}

function* serverFaults(node: string, same: readonly ReadCopy[]): Iterable<CopyFault> {
  const servers = same
    .flatMap((copy): Server[] => {
      const { reading } = copy;
      if (reading.kind !== "read" || !reading.facts?.server) return [];
      return [{ ...reading.facts.server, node: copy.node, isPrimary: reading.isPrimary }];
    })
    .toSorted((a, b) => (a.node < b.node ? -1 : 1));
  const own = servers.find((one) => one.node === node);
  if (own === undefined) return;
  if (own.startFaults.length > 0) yield { kind: "settings", cause: own.startFaults[0]! };
  const nodes = same.map((copy) => copy.node);
  const refusal = admissionFault(own, servers, nodes);
  if (refusal !== null) yield { kind: "access", cause: refusal };
  // A file with an error is read only in part
  const sound = servers.filter(({ startFaults }) => startFaults.length === 0);
  if (!sound.includes(own)) return;
  const { overrides, names } = differencesOf(own, sound);
  if (overrides.length > 0) yield { kind: "override", cause: listText(overrides, NAMES_MAX) };
  if (names.length > 0) yield { kind: "differs", cause: listText(names, NAMES_MAX) };
}

function* factFaults({ server, storage }: CopyFacts): Iterable<CopyFault> {
  if (server === null) yield { kind: "unchecked", cause: "the server has not reported them" };
  if (server?.certificate && server.certificate.state !== "valid") {
    const { path, state, until } = server.certificate;
    const verb = state === "expired" ? "has expired" : "expires";
    yield { kind: "certificate", cause: `${path} ${verb} on ${until}` };
  }
  if (storage === undefined) return;
  if (storage.lowPath !== null) yield { kind: "space", cause: storage.lowPath };
  if (storage.kept.length > 0)
    yield { kind: "kept", cause: listText(storage.kept.map(keptText), KEPT_MAX) };
}

function keptText({ path, bytes }: KeptData): string {
  return bytes === null ? path : `${path} (${bytesText(bytes)})`;
}

function listText(items: readonly string[], max: number): string {
  const more = items.length - max;
  return `${items.slice(0, max).join(", ")}${more > 0 ? ` and ${more} more` : ""}`;
}
