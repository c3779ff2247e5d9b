/**
 * Stores what each guest of ocf:quorate:VirtualDomain has last written to. The records are in the
 * storage document, under keys that no PVFS2 server has. `guest-reports.ts` decides with them.
 */
import {
  type Cib,
  type XmlElement,
  child,
  children,
  configurationOf,
  expandReferences,
  memoized,
  referenceResolver,
} from "@quorate/cib";
import type { NodeName, ResourceId, WallMs } from "@quorate/core";
import { STORAGE_DOCUMENT, parseStorageRecords, storageText } from "@quorate/pvfs2";
import type { Replica } from "@quorate/replica";

export interface GuestRecord {
  /** The parameter `config`, by which a renamed resource finds its record. */
  readonly config: string;
  /** That of its definition, or "". */
  readonly uuid: string;
  /** `yes` from the removal of its resource until a report shows that the same guest is back. */
  readonly removed: string;
  /** Where the guest has last run, or "" if that is unknown, and when it began to run there. */
  readonly node: NodeName;
  readonly sinceMs: WallMs;
  /** The disks that it has last written to. */
  readonly disks: readonly string[];
  /** The written disks that its definition lacks, on the host that has last compared them. */
  readonly unlisted: readonly string[];
  /** The host that has last used the state of its TPM, or "" if no state is recorded. */
  readonly tpmNode: NodeName;
  /** A state with a lower stamp is outdated. */
  readonly stamp: number;
  /** Unless 0, only failed starts have raised the stamp above this one. It counts after a stop. */
  readonly unusedStamp: number;
  /**
   * Tells the state from its copies while it may change. "" after a stop, when any copy will do.
   */
  readonly origin: string;
  /** `SIGNATURE@NODE` for each state that a probe has found before any was recorded. */
  readonly found: readonly string[];
  /**
   * `held`: a start was held for the TPM. `accepted`: the next start may use any state, or none.
   */
  readonly tpmDecision: string;
}

export type GuestRecords = ReadonlyMap<ResourceId, GuestRecord>;

export const NO_GUEST_RECORD: GuestRecord = {
  config: "",
  uuid: "",
  removed: "",
  node: "",
  sinceMs: 0,
  disks: [],
  unlisted: [],
  tpmNode: "",
  stamp: 0,
  unusedStamp: 0,
  origin: "",
  found: [],
  tpmDecision: "",
};

const PREFIX = "guest/";
/** No id begins like this, so only `config` leads to such a record. */
const REMOVED_PREFIX = `${PREFIX}-`;
const REMOVED_MAX = 100;

/** Every monitor of a guest asks. */
const known = new WeakMap<XmlElement, { readonly text: string; readonly records: GuestRecords }>();

/**
 * Returns the values that `config` can have, for each guest. A clone has no single set of disks.
 */
export function configuredGuests({ root }: Cib): ReadonlyMap<ResourceId, readonly string[]> {
  return guestsIn(configurationOf(root));
}

/** Returns the same map until the document or the configuration changes. */
export function guestRecords({ cib, documents }: Pick<Replica, "cib" | "documents">): GuestRecords {
  const text = documents.get(STORAGE_DOCUMENT)?.text ?? "";
  const configuration = configurationOf(cib.root);
  if (known.get(configuration)?.text !== text)
    known.set(configuration, { text, records: recordsOf(text, cib) });
  return known.get(configuration)!.records;
}

export function isSameRecord(one: GuestRecord, other: GuestRecord): boolean {
  return recordText(one) === recordText(other);
}

/** Returns the records of the configured guests. Two resources may have swapped their ids. */
export function recordsOf(document: string, cib: Cib): GuestRecords {
  const stored = new Map(
    [...parseStorageRecords(document)]
      .filter(([key]) => key.startsWith(PREFIX))
      .map(([key, text]) => [key.slice(PREFIX.length), parseRecord(text)]),
  );
  if (stored.size === 0) return stored;
  const byConfig = new Map([...stored.values()].map((record) => [record.config, record]));
  return new Map(
    [...configuredGuests(cib)].flatMap(([id, configs]) => {
      const own = stored.get(id);
      if (own !== undefined && configs.includes(own.config)) return [[id, own] as const];
      const record = configs.flatMap((config) => byConfig.get(config) ?? [])[0] ?? own;
      return record === undefined ? [] : [[id, record] as const];
    }),
  );
}

/**
 * Returns the document with these records for the configured guests. The latest records of removed
 * guests stay if they could hold a start, because the removal may be undone.
 */
export function withGuestRecords(document: string, records: GuestRecords): string {
  const own = new Map([...records].map(([id, record]) => [PREFIX + id, recordText(record)]));
  const configs = new Set([...records.values()].map(({ config }) => config));
  const stored = [...parseStorageRecords(document)];
  const isLeftOver = (key: string): boolean => key.startsWith(PREFIX) && !own.has(key);
  const leftOver = stored.filter(([key]) => isLeftOver(key)).map(([, text]) => parseRecord(text));
  const removed = leftOver
    .filter((record) => !configs.has(record.config) && couldHold(record))
    .toSorted((one, other) => other.removed.length - one.removed.length)
    .slice(-REMOVED_MAX)
    .map((record, at) => [REMOVED_PREFIX + at, recordText({ ...record, removed: "yes" })] as const);
  return storageText(new Map([...stored.filter(([key]) => !isLeftOver(key)), ...own, ...removed]));
}

function couldHold({ unlisted, tpmNode, found }: GuestRecord): boolean {
  return unlisted.length > 0 || tpmNode !== "" || found.length > 0;
}

function parseRecord(text: string): GuestRecord {
  const pairs = [...text.matchAll(/(\w+)=([^,]*)/g)];
  const fields = Object.entries(NO_GUEST_RECORD).map(([name, empty]) => {
    const values = pairs.filter(([, key]) => key === name).map(([, , value]) => unescaped(value!));
    if (Array.isArray(empty)) return [name, values];
    return [name, typeof empty === "number" ? Number(values[0]) || 0 : (values[0] ?? "")];
  });
  return Object.fromEntries(fields) as GuestRecord;
}

/** Events show the text, so it stays readable. A backup ends it at a question mark. */
function recordText(record: GuestRecord): string {
  return (Object.keys(NO_GUEST_RECORD) as (keyof GuestRecord)[])
    .flatMap((name) =>
      [record[name]]
        .flat()
        .filter((value) => value !== "" && value !== 0)
        .map((value) => `${name}=${String(value).replaceAll(/[\s%,?]/g, encodeURIComponent)}`),
    )
    .join(",");
}

function unescaped(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

const guestsIn = memoized((configuration): ReadonlyMap<ResourceId, readonly string[]> => {
  const resolve = referenceResolver(configuration);
  const tops = child(configuration, "resources")?.children ?? [];
  const templates = new Map(
    tops.filter(({ name }) => name === "template").map((one) => [one.attributes["id"], one]),
  );
  const primitives = tops
    .flatMap((top) => (top.name === "group" ? top.children : [top]))
    .filter(({ name }) => name === "primitive");
  return new Map(
    primitives.flatMap((primitive) => {
      const template = templates.get(primitive.attributes["template"]) ?? primitive;
      const { provider, type } = template.attributes;
      if (provider !== "quorate" || type !== "VirtualDomain") return [];
      const configs = [...new Set([primitive, template])]
        .flatMap((owner) => children(owner, "instance_attributes"))
        .flatMap((set) => expandReferences(set, resolve).children)
        .filter(({ attributes }) => attributes["name"] === "config")
        .map(({ attributes }) => attributes["value"] ?? "");
      return [[primitive.attributes["id"]!, configs] as const];
    }),
  );
});
