/**
 * Below `UNVERIFIED_LEVEL`, the CIB cannot mark a history as unverified, and a cleanup erases it.
 * Each process then keeps the marked histories itself, until the CIB has a newer state. They are
 * not replicated: no snapshot has them, and no command's outcome may depend on them.
 */
import { type Cib, type XmlElement, attribute } from "@quorate/cib";
import type { NodeName } from "@quorate/core";
import type { Replica } from "./replica.ts";
import { changeNodeState, historyOf, nodeState, withHistory } from "./status-section.ts";
import { asUnverified, isPresumed, mayBeActive, supersedes } from "./unverified-history.ts";

export type KnownState = Pick<Replica, "cib" | "localMarks">;

/** Adds marked histories to a node's, and removes the earlier ones that `isOver` selects. */
export function markLocally(
  replica: Replica,
  node: NodeName,
  marked: readonly XmlElement[],
  isOver: (history: XmlElement) => boolean = () => false,
): void {
  const earlier = replica.localMarks.get(node)?.histories.filter((one) => !isOver(one)) ?? [];
  // The CIB's "stopped" is older than a presumption
  const histories = [...byId([...earlier, ...marked, ...earlier.filter(isPresumed)]).values()];
  const marks = { bootId: replica.nodes.get(node)!.bootId, histories };
  replica.localMarks = new Map(replica.localMarks).set(node, marks);
}

/** Call after every command that has changed the CIB. */
export function pruneLocalMarks(replica: Replica): void {
  if (replica.localMarks.size === 0) return;
  const left = [...replica.localMarks].flatMap(([node, { bootId, histories: marked }]) => {
    const [record, state] = [replica.nodes.get(node), nodeState(replica.cib, node)];
    if (state === null || record?.bootId !== bootId || record.condition === "fenced") return [];
    const recorded = byId(historyOf(state));
    const histories = marked.filter((one) => {
      const current = recorded.get(attribute(one, "id"));
      return current === undefined ? mayBeActive(one) : !supersedes(current, one);
    });
    return histories.length === 0 ? [] : [[node, { bootId, histories }] as const];
  });
  replica.localMarks = new Map(left);
}

/** Returns the CIB with the marks, and with the histories that cleanups have erased. */
export function lastKnownCib({ cib, localMarks }: KnownState): Cib {
  return [...localMarks].reduce(
    (known, [node, { histories }]) =>
      changeNodeState(known, node, (state) => {
        const all = byId(historyOf(state));
        for (const [id, marked] of byId(histories)) {
          const current = all.get(id);
          const isStale = current === undefined || (isPresumed(marked) && !mayBeActive(current));
          all.set(id, asUnverified(isStale ? marked : current));
        }
        return withHistory(state, [...all.values()]);
      }),
    cib,
  );
}

function byId(histories: readonly XmlElement[]): Map<string | null, XmlElement> {
  return new Map(histories.map((history) => [attribute(history, "id"), history]));
}
