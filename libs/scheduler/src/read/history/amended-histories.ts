/** Applies the amendments that overrule an operation history, or make its probe due. */
import { type XmlElement, makeElement } from "@quorate/cib";
import type { NodeName, ResourceId } from "@quorate/core";
import type { Amendment } from "../../model/amendment.ts";
import type { Resource } from "../../model/working-types.ts";
import { type HistoryEntry, RC, STATUS } from "./history-entry.ts";
import type { NodeRecord, RecordedHistory } from "./recorded-history.ts";

/** The amendments of one copy. */
interface Amended {
  assumed?: "assumeStopped" | "assumeActive";
  probe?: "probe" | "recheck";
  isBesidePart?: true;
  isOverlooked?: true;
}

/** An assumed entry has no parameters and no time. */
const NO_ATTRIBUTES = makeElement("lrm_rsc_op");

export class AmendedHistories {
  readonly #byNode = new Map<NodeName, Map<ResourceId, Amended>>();

  constructor(amendments: readonly Amendment[]) {
    for (const { kind, resource, node } of amendments) {
      if (kind === "probe" || kind === "recheck") this.#at(node, resource).probe = kind;
      else if (kind === "beside-part") this.#at(node, resource).isBesidePart = true;
      else if (kind === "overlook") this.#at(node, resource).isOverlooked = true;
      else if (kind === "assumeStopped" || kind === "assumeActive")
        this.#at(node, resource).assumed = kind;
    }
  }

  of(node: NodeName, resource: ResourceId): Readonly<Amended> {
    return this.#byNode.get(node)?.get(resource) ?? {};
  }

  /** A start in progress is newer than any amendment, and overrules it. */
  recordOf(
    byId: ReadonlyMap<ResourceId, Resource>,
    node: NodeName,
    recorded: NodeRecord,
  ): NodeRecord {
    const amended = this.#byNode.get(node);
    if (amended === undefined) return recorded;
    const histories = [...recorded.histories];
    const positions = new Map(histories.map(({ element }, at) => [element.attributes["id"], at]));
    const unverified = new Set(recorded.unverified);
    for (const [id, { assumed, probe }] of amended) {
      const at = positions.get(id) ?? histories.length;
      const history = histories[at];
      if (history === undefined ? assumed !== "assumeActive" : isPending(history)) continue;
      if (assumed !== undefined) {
        const element = history?.element ?? elementOf(id, byId.get(id) ?? byId.get(`${id}:0`));
        histories[at] = assumedHistory(element, assumed);
        unverified.delete(at);
      }
      if (probe !== undefined) unverified.add(at);
    }
    return { histories, unverified: [...unverified].sort((a, b) => a - b), absences: null };
  }

  #at(node: NodeName, resource: ResourceId): Amended {
    if (!this.#byNode.has(node)) this.#byNode.set(node, new Map());
    const copies = this.#byNode.get(node)!;
    if (!copies.has(resource)) copies.set(resource, {});
    return copies.get(resource)!;
  }
}

/** Returns the one result that stands for an assumed state. */
export function assumedEntry(id: ResourceId, assumed: Required<Amended>["assumed"]): HistoryEntry {
  const rc = assumed === "assumeActive" ? RC.ok : RC.notRunning;
  return {
    element: NO_ATTRIBUTES,
    id: `${id}_last_0`,
    key: `${id}_monitor_0`,
    task: "monitor",
    intervalMs: 0,
    callId: 0,
    status: STATUS.done,
    rc,
    targetRc: rc,
    changedAt: null,
  };
}

function assumedHistory(
  element: XmlElement,
  assumed: Required<Amended>["assumed"],
): RecordedHistory {
  const isActive = assumed === "assumeActive";
  return {
    element,
    entries: [assumedEntry(element.attributes["id"]!, assumed)],
    empty: false,
    plainAbsence: !isActive,
    startIndex: isActive ? 0 : -1,
    stopIndex: -1,
  };
}

/** A copy without a history is taken to have the configured agent. */
function elementOf(id: ResourceId, resource: Resource | undefined): XmlElement {
  const { class: standard = "", type = "", provider = null } = resource?.agent ?? {};
  return makeElement("lrm_resource", { id, class: standard, type, ...(provider && { provider }) });
}

function isPending(history: RecordedHistory): boolean {
  return !history.plainAbsence && history.entries.some(({ status }) => status === STATUS.pending);
}
