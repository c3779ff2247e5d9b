/**
 * Below `UNVERIFIED_LEVEL`, a cleanup erases history from the CIB. Each process therefore remembers
 * where resources were active, until the CIB knows again. This memory is not replicated: it is not
 * in snapshots, and no command's outcome may depend on it.
 */
import { type Cib, attribute } from "@quorate/cib";
import type { ErasedHistory, Replica } from "./replica.ts";
import { changeNodeState, changeResourceHistory, resourceHistory } from "./status-section.ts";

/** Call after every command. */
export function pruneErasedHistory(replica: Replica): void {
  if (replica.erased.length === 0) return;
  replica.erased = replica.erased.filter((erased) => {
    const record = replica.nodes.get(erased.node);
    const isSameBoot = record?.bootId === erased.bootId && record.condition !== "fenced";
    return isSameBoot && resourceHistory(replica.cib, erased.node, resourceOf(erased)) === null;
  });
}

/** Returns the CIB with the remembered histories, which are marked as unverified. */
export function lastKnownCib({ cib, erased }: Pick<Replica, "cib" | "erased">): Cib {
  return erased.reduce(
    (known, one) =>
      changeNodeState(known, one.node, (state) =>
        changeResourceHistory(state, resourceOf(one), (newer) => newer ?? one.history),
      ),
    cib,
  );
}

function resourceOf({ history }: ErasedHistory): string {
  return attribute(history, "id") ?? "";
}
