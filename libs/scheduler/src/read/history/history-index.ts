import { type XmlElement, children } from "@quorate/cib";
import { type WithNodes, nodeOfEntry } from "../../model/find-node.ts";
import type { Node } from "../../model/working-types.ts";
import { type AmendedHistories, assumedEntry } from "./amended-histories.ts";
import { type HistoryEntry, historyElements, readHistoryEntry } from "./history-entry.ts";

/**
 * An index of all operation history entries by node and `lrm_resource` id. The index also covers
 * nodes whose history the scheduler has not replayed yet.
 */
export class HistoryIndex {
  readonly #status: XmlElement | null;
  readonly #amended: AmendedHistories;
  /**
   * The entries by node and resource id. The map is built on first use, because only live
   * migrations need it.
   */
  #entries: Map<string, HistoryEntry[]> | null = null;

  constructor(status: XmlElement | null, amended: AmendedHistories) {
    this.#amended = amended;
    this.#status = status;
  }

  of(cluster: WithNodes, node: Node, id: string): readonly HistoryEntry[] {
    const { assumed } = this.#amended.of(node.name, id);
    if (assumed !== undefined) return [assumedEntry(id, assumed)];
    this.#entries ??= readAll(cluster, this.#status);
    return this.#entries.get(`${node.index} ${id}`) ?? [];
  }
}

function readAll(cluster: WithNodes, status: XmlElement | null): Map<string, HistoryEntry[]> {
  const all = new Map<string, HistoryEntry[]>();
  for (const state of status === null ? [] : children(status, "node_state")) {
    const node = nodeOfEntry(cluster, state);
    if (node === null) continue;
    for (const element of historyElements(state)) {
      const key = `${node.index} ${element.attributes["id"] ?? ""}`;
      const entries = children(element, "lrm_rsc_op").flatMap(
        (item) => readHistoryEntry(item) ?? [],
      );
      all.set(key, [...(all.get(key) ?? []), ...entries]);
    }
  }
  return all;
}
