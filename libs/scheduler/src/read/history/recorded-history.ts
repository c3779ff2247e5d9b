/**
 * Parses and caches each node's operation histories, before the histories are mapped to resources.
 * The cache is keyed by XML element, and elements are immutable, so it never goes stale. Between
 * two scheduler runs, most nodes keep the same `lrm` element and nearly all resources keep the same
 * history.
 */
import type { XmlElement } from "@quorate/cib";
import { UNVERIFIED_ATTRIBUTE, child, children } from "@quorate/cib";
import type { ResourceList } from "../../model/resource-definition-types.ts";
import { historyEntries, isProbe, RC, STATUS, targetRcOf } from "./history-entry.ts";
import type { HistoryEntry } from "./history-entry.ts";

/** The parsed operation history of one resource on one node (an `lrm_resource` element). */
export interface RecordedHistory {
  readonly element: XmlElement;
  /** The history entries, oldest first. */
  readonly entries: readonly HistoryEntry[];
  /** True if the element has no operations, not even invalid ones. */
  readonly empty: boolean;
  /**
   * True if the only entry is a probe with the expected result "not running". Most histories in a
   * large cluster are like this.
   */
  readonly plainAbsence: boolean;
  /** Index of the entry that most recently started the resource, or -1. */
  readonly startIndex: number;
  /** Index of the last completed stop, or -1. */
  readonly stopIndex: number;
}

/** All histories of one node, in document order. */
export interface NodeRecord {
  readonly histories: readonly RecordedHistory[];
  /** The positions of the histories that are unverified and need a probe. */
  readonly unverified: readonly number[];
  /** Cache for `absencesIn` (not-running-probe-cache.ts); null until first used. */
  absences: { readonly resourceList: ResourceList; readonly resources: Int32Array } | null;
}

const OF_NODES = new WeakMap<XmlElement, NodeRecord>();
const OF_RESOURCES = new WeakMap<XmlElement, RecordedHistory>();

/** Returns the parsed histories of a `node_state` element. */
export function recordOf(state: XmlElement): NodeRecord {
  const records = children(state, "lrm").map((element) => remember(OF_NODES, element, readRecord));
  return records.length === 1
    ? records[0]!
    : makeRecord(records.flatMap(({ histories }) => histories));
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
  return makeRecord(histories);
}

/** A probe that has failed may leave the mark in place, but is not repeated. */
function isProbeDue(history: RecordedHistory): boolean {
  const mark = history.element.attributes[UNVERIFIED_ATTRIBUTE];
  if (mark === undefined) return false;
  return !history.entries.some(
    (entry) => isProbe(entry) && entry.callId > Number.parseInt(mark, 10),
  );
}

function makeRecord(histories: readonly RecordedHistory[]): NodeRecord {
  const unverified = [...histories.keys()].filter((at) => isProbeDue(histories[at]!));
  return { histories, unverified, absences: null };
}

/**
 * True if the history is a single "not running" probe in its usual form, judging by the raw XML
 * attributes. A large cluster has thousands of such histories, and parsing and caching each of them
 * would be much slower than this check.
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

  /** The history entries, parsed on demand because they are rarely needed. */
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

/**
 * True if the history is a single probe with the expected result "not running". Such a result is
 * not a failure and cannot expire.
 */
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

/** Unlike in Pacemaker, "degraded" counts, so that changed parameters restart such a copy. */
const ACTIVE: ReadonlySet<number> = new Set([
  RC.ok,
  RC.runningPromoted,
  RC.degraded,
  RC.degradedPromoted,
]);

function activeSpan(
  entries: readonly HistoryEntry[],
): Pick<RecordedHistory, "startIndex" | "stopIndex"> {
  const last = (test: (entry: HistoryEntry) => boolean): number => entries.findLastIndex(test);
  const stopIndex = last((entry) => entry.task === "stop" && entry.status === STATUS.done);
  const started = last((entry) => entry.task === "start" || entry.task === "migrate_from");
  if (started !== -1) return { startIndex: started, stopIndex };
  const promoted = last((entry) => entry.task === "promote" || entry.task === "demote");
  if (promoted !== -1) return { startIndex: promoted, stopIndex };
  const active = (entry: HistoryEntry): boolean => entry.task === "monitor" && ACTIVE.has(entry.rc);
  const afterStop = entries.findIndex((entry, index) => index > stopIndex && active(entry));
  return { startIndex: afterStop !== -1 ? afterStop : entries.findIndex(active), stopIndex };
}
