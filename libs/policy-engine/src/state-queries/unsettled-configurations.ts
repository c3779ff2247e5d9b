/**
 * The configurations from which a DC may have planned a command that has not ended: the settled
 * revision and all later ones. Source: decision "Suspects".
 */
import { type CibVersion, withChild } from "@quorate/cib";
import { type Replica, SETTLED_REVISION_DOCUMENT, revisionsOf } from "@quorate/replica";
import type { Indexed } from "./constrained-resources.ts";

/** Each revision is rebuilt and read in the DC's own thread. With more, nothing is proved. */
export const UNSETTLED_REVISIONS_MAX = 32;

/** Computes a value from the configurations that precede the current one, newest first. */
type Query<T> = (replica: Replica, earlier: Iterable<Indexed>) => T;

/**
 * Returns a function that runs the query, or returns null if the configurations are not all known.
 * It caches its last result, which many decisions in a row need.
 */
export function queryUnsettled<T>(query: Query<T>): (replica: Replica) => T | null {
  const cache = new WeakMap<Replica, { readonly key: string; readonly value: T }>();
  return (replica) => {
    const settled = settledRevision(replica);
    if (settled === null) return null;
    const key = `${settled} ${replica.cibHistory.at(-1)?.index}`;
    if (cache.get(replica)?.key !== key)
      cache.set(replica, { key, value: query(replica, earlierConfigurations(replica, settled)) });
    return cache.get(replica)!.value;
  };
}

/** Returns the text that records the current revision as settled. */
export function currentRevisionName({ cib, cibHistory }: Replica): string {
  return String(cibHistory.at(-1)?.index ?? initialName(cib.version));
}

/** The initial CIB has no log index. Its version shows whether the history still reaches it. */
function initialName({ adminEpoch, epoch }: CibVersion): string {
  return `initial-${adminEpoch}.${epoch}`;
}

/** Returns the log index of a recent revision, 0 for the initial CIB, or else null. */
function settledRevision({ cib, documents, cibHistory }: Replica): number | null {
  const name = documents.get(SETTLED_REVISION_DOCUMENT)?.text;
  const isShort = cibHistory.length <= UNSETTLED_REVISIONS_MAX;
  if (isShort && name === initialName(cibHistory[0]?.previous ?? cib.version)) return 0;
  const recent = cibHistory.slice(-UNSETTLED_REVISIONS_MAX - 1);
  return recent.find(({ index }) => String(index) === name)?.index ?? null;
}

function* earlierConfigurations(replica: Replica, settled: number): Generator<Indexed, void> {
  const { cib, index, cibHistory } = replica;
  const unsettled = cibHistory.filter((revision) => revision.index > settled);
  for (const { before } of revisionsOf({ cib, cibHistory: unsettled }))
    yield { cib: { ...cib, root: withChild(cib.root, before) }, index };
}
