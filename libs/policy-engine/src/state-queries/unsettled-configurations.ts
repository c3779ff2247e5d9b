/**
 * The configurations from which a DC may have planned a command that has not ended: the settled
 * revision and all later ones. Source: decision "Suspects".
 */
import { withChild } from "@quorate/cib";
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

/** Returns the log index of a recent revision, 0 for the initial CIB, or else null. */
function settledRevision({ documents, cibHistory }: Replica): number | null {
  const text = documents.get(SETTLED_REVISION_DOCUMENT)?.text;
  if (text === undefined) return null;
  const settled = Number(text);
  const recent = cibHistory.slice(-UNSETTLED_REVISIONS_MAX - 1);
  const isKnown = recent.length === 0 ? settled === 0 : recent.some((one) => one.index === settled);
  return isKnown ? settled : null;
}

function* earlierConfigurations(replica: Replica, settled: number): Generator<Indexed, void> {
  const { cib, index, cibHistory } = replica;
  const unsettled = cibHistory.filter((revision) => revision.index > settled);
  for (const { before } of revisionsOf({ cib, cibHistory: unsettled }))
    yield { cib: { ...cib, root: withChild(cib.root, before) }, index };
}
