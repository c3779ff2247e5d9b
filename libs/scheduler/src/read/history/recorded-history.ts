/**
 * Histories as a node recorded them, before it is asked which resource they are about. Elements
 * never change, so what was read from one stays true: from one decision to the next most nodes have
 * the same `lrm` element, and nearly all resources the same history.
 */
import type { XmlElement } from "@quorate/cib";
import { child, children } from "@quorate/cib";
import type { Roster } from "../../model/definition.ts";
import { historyEntries, isProbe, RC, STATUS, targetRcOf } from "./history-entry.ts";
import type { HistoryEntry } from "./history-entry.ts";

/** One `lrm_resource`. */
export interface RecordedHistory {
  readonly element: XmlElement;
  /** Oldest first. */
  readonly entries: readonly HistoryEntry[];
  /** No operation at all, not even one that cannot be read. */
  readonly empty: boolean;
  /**
   * A probe found nothing where nothing was expected, and that is all: by far the most histories of
   * a large cluster.
   */
  readonly plainAbsence: boolean;
  /** Index of the entry with which the present life of the resource starts; -1: none. */
  readonly startIndex: number;
  /** Index of the entry with which its last life ended; -1: none. */
  readonly stopIndex: number;
}

/** All that one node recorded, in document order. */
export interface NodeRecord {
  readonly histories: readonly RecordedHistory[];
  /** See roster.ts; null: not asked for yet. */
  absences: { readonly roster: Roster; readonly resources: Int32Array } | null;
}

const OF_NODES = new WeakMap<XmlElement, NodeRecord>();
const OF_RESOURCES = new WeakMap<XmlElement, RecordedHistory>();

/** Of a `node_state`. */
export function recordOf(state: XmlElement): NodeRecord {
  const records = children(state, "lrm").map((element) => remember(OF_NODES, element, readRecord));
  return records.length === 1
    ? records[0]!
    : { histories: records.flatMap(({ histories }) => histories), absences: null };
}

function remember<T>(
  known: WeakMap<XmlElement, T>,
  element: XmlElement,
  read: (element: XmlElement) => T,
): T {
  let value = known.get(element);
  if (value === undefined) known.set(element, (value = read(element)));
  return value;
}

function readRecord(lrm: XmlElement): NodeRecord {
  const histories = children(lrm, "lrm_resources").flatMap((list) =>
    children(list, "lrm_resource").map((element) =>
      isUsualAbsence(element)
        ? new UsualAbsence(element)
        : remember(OF_RESOURCES, element, readHistory),
    ),
  );
  return { histories, absences: null };
}

/**
 * A plain absence as executors write it, told from its text: thousands of these are looked through,
 * and to read and remember each would take longer than all else that is done with them.
 */
function isUsualAbsence({ children: operations }: XmlElement): boolean {
  if (operations.length !== 1 || operations[0]!.name !== "lrm_rsc_op") return false;
  const { attributes } = operations[0]!;
  return (
    attributes["operation"] === "monitor" &&
    attributes["interval"] === "0" &&
    attributes["op-status"] === "0" &&
    attributes["rc-code"] === "7" &&
    attributes["id"]?.endsWith("_last_failure_0") === false &&
    targetRcOf(attributes["transition-key"] ?? "") === RC.notRunning
  );
}

class UsualAbsence implements RecordedHistory {
  readonly element: XmlElement;

  constructor(element: XmlElement) {
    this.element = element;
  }

  /** Hardly ever asked for. */
  get entries(): readonly HistoryEntry[] {
    return historyEntries(this.element);
  }

  get empty(): boolean {
    return false;
  }

  get plainAbsence(): boolean {
    return true;
  }

  get startIndex(): number {
    return NEVER_ACTIVE.startIndex;
  }

  get stopIndex(): number {
    return NEVER_ACTIVE.stopIndex;
  }
}

function readHistory(element: XmlElement): RecordedHistory {
  const entries = historyEntries(element),
    plainAbsence = isPlainAbsence(entries);
  const { startIndex, stopIndex } = plainAbsence ? NEVER_ACTIVE : activeSpan(entries);
  return {
    element,
    entries,
    empty: child(element, "lrm_rsc_op") === null,
    plainAbsence,
    startIndex,
    stopIndex,
  };
}

const NEVER_ACTIVE = { startIndex: -1, stopIndex: -1 };

/** Nothing of such a history can fail or expire. */
function isPlainAbsence(entries: readonly HistoryEntry[]): boolean {
  const [only] = entries;
  if (only === undefined || entries.length > 1) return false;
  return (
    isProbe(only) &&
    only.status === STATUS.done &&
    only.rc === RC.notRunning &&
    only.targetRc === RC.notRunning &&
    !only.id.endsWith("_last_failure_0")
  );
}

function activeSpan(
  entries: readonly HistoryEntry[],
): Pick<RecordedHistory, "startIndex" | "stopIndex"> {
  const last = (test: (entry: HistoryEntry) => boolean): number => entries.findLastIndex(test);
  const stopIndex = last((entry) => entry.task === "stop" && entry.status === STATUS.done);
  const started = last((entry) => entry.task === "start" || entry.task === "migrate_from");
  if (started !== -1) return { startIndex: started, stopIndex };
  const promoted = last((entry) => entry.task === "promote" || entry.task === "demote");
  if (promoted !== -1) return { startIndex: promoted, stopIndex };
  const active = (entry: HistoryEntry): boolean =>
    entry.task === "monitor" && (entry.rc === 0 || entry.rc === 8);
  const afterStop = entries.findIndex((entry, index) => index > stopIndex && active(entry));
  return { startIndex: afterStop !== -1 ? afterStop : entries.findIndex(active), stopIndex };
}
