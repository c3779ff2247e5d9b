/**
 * Hands the delivery to a sink over to another node if this node's notifier cannot reach it, and
 * reports the recipients that keep failing.
 *
 * A node that gives up marks the sink in its transient attribute `#unreached`. The node that then
 * succeeds begins a new round with a mark of its own: it keeps the sink, and the marks of earlier
 * rounds expire. Every node derives the same deliverer from the committed marks. A disagreement
 * only causes duplicates, because the cursors are in the log.
 */
import { HANDOVER_LEVEL, type NodeName, type SinkReach } from "@quorate/core";
import { type Finding, finding, parseList } from "@quorate/health";
import { transientAttribute } from "@quorate/replica";
import { UNREACHED_SINKS } from "../problems/store-problems-in-attributes.ts";
import { fitNotifiers } from "./alarm-watch.ts";
import type { AttributeWriter } from "./attribute-writer.ts";
import { membersWithout } from "./recipient-coverage.ts";
import type { TaskContext } from "./task-context.ts";

interface Mark {
  readonly sink: string;
  /** Counts the successful deliveries that followed a hand-over. */
  readonly round: number;
  /** `REACHED`, or for a node that gave up, greater than that of the round's earlier marks. */
  readonly turn: number;
}

type NodeMark = Mark & { readonly node: NodeName };

/** The turn of the node whose delivery began the round. */
const REACHED = 0;
/** How long a node tries before the first hand-over. */
const FIRST_TURN_MS = 3_000;
/**
 * How long a node tries that has failed in this round. If the recipient is down, the nodes take
 * turns this slowly. A turn outlasts the minute after which `notifier.delivery-failing` is raised.
 */
const LATER_TURN_MS = 90_000;
const MARKS_MAX = 200;
/** A notifier that has not polled for this long no longer knows how its recipients are. */
const REPORT_AGE_MS_MAX = 10_000;

export class DeliveryHandover {
  readonly #context: TaskContext;
  readonly #attributes: AttributeWriter;
  #failing: readonly string[] = [];
  #reportedAtMs = 0;

  constructor(context: TaskContext, attributes: AttributeWriter) {
    this.#context = context;
    this.#attributes = attributes;
  }

  get findings(): readonly Finding[] {
    const { node, timers } = this.#context;
    if (this.#failing.length === 0 || timers.nowMs() - this.#reportedAtMs > REPORT_AGE_MS_MAX)
      return [];
    return [finding("recipient-failing", { node, names: this.#failing.join(", ") })];
  }

  /**
   * The node that delivers to each sink that has a mark: the one that last reached it, or else the
   * first without a mark, or else the one whose turn was longest ago. The choice ignores the DC, so
   * that an election moves nothing.
   */
  get deliverers(): Readonly<Record<string, NodeName>> {
    const marks = current(this.#committedMarks());
    const chosen = [...Map.groupBy(marks, ({ sink }) => sink)].flatMap(([sink, ofSink]) => {
      const candidates = this.#candidates(sink);
      const unmarked = candidates.filter((name) => !ofSink.some(({ node }) => node === name));
      const marked = ofSink
        .filter(({ node }) => candidates.includes(node))
        .toSorted((a, b) => a.turn - b.turn);
      const [first] = marked;
      const node = first?.turn === REACHED ? first.node : (unmarked[0] ?? first?.node);
      return node === undefined ? [] : [[sink, node] as const];
    });
    return Object.fromEntries(chosen);
  }

  /** Takes the notifier's report on all its sinks. */
  onReport(reports: readonly SinkReach[]): void {
    const { node, engine, timers } = this.#context;
    this.#failing = reports.flatMap(({ failing }) => failing).toSorted();
    this.#reportedAtMs = timers.nowMs();
    // A notifier of the previous release delivers to all sinks or to none
    if (engine.replica.featureLevel < HANDOVER_LEVEL) return;
    const own = marksIn(this.#attributes.get(node, UNREACHED_SINKS));
    const others = this.#committedMarks().filter((mark) => mark.node !== node);
    const all = current([...others, ...own.map((mark) => ({ ...mark, node }))]);
    const bySink = Map.groupBy(all, ({ sink }) => sink);
    // The marks of removed sinks and of earlier rounds are dropped
    const marks = reports
      .flatMap((report) => this.#markAfter(report, bySink.get(report.sink) ?? []) ?? [])
      .map(({ sink, round, turn }) => ({ sink, round, turn }))
      .toSorted((a, b) => (a.sink < b.sink ? -1 : 1));
    const value = marks.length === 0 ? null : JSON.stringify(marks.slice(-MARKS_MAX));
    this.#attributes.set({ node, name: UNREACHED_SINKS, value, dampenMs: 0 });
  }

  /** Returns this node's mark for a sink. `marks` are those of the sink's current round. */
  #markAfter(
    { sink, isReached, unreachedMs }: SinkReach,
    marks: readonly NodeMark[],
  ): Mark | undefined {
    const { node, log } = this.#context;
    const own = marks.find((mark) => mark.node === node);
    const hasFailed = own !== undefined && own.turn !== REACHED;
    const isChanged = isReached
      ? marks.length > 0 && own?.turn !== REACHED
      : unreachedMs >= (hasFailed ? LATER_TURN_MS : FIRST_TURN_MS);
    // The notifier learns of a hand-over only from the answer to this report
    if (!isChanged || (this.deliverers[sink] ?? node) !== node) return own;
    const round = marks[0]?.round ?? 0;
    if (isReached) return { sink, round: round + 1, turn: REACHED };
    if (this.#candidates(sink).every((name) => name === node)) return own;
    log.warn({ sink, unreachedMs }, "cannot reach a recipient; handing it over to another node");
    return { sink, round, turn: Math.max(REACHED, ...marks.map(({ turn }) => turn)) + 1 };
  }

  /** Returns the members that could deliver to the sink, sorted. */
  #candidates(sink: string): readonly NodeName[] {
    const { replica } = this.#context.engine;
    const lacking = membersWithout(replica, sink);
    return fitNotifiers(replica)
      .filter((node) => !lacking.includes(node))
      .toSorted();
  }

  #committedMarks(): readonly NodeMark[] {
    const { cib, view } = this.#context.engine.replica;
    return view.members.flatMap(({ node }) =>
      marksIn(transientAttribute(cib, node, UNREACHED_SINKS)).map((mark) => ({ ...mark, node })),
    );
  }
}

/** Returns the marks of each sink's latest round. */
function current(marks: readonly NodeMark[]): readonly NodeMark[] {
  return [...Map.groupBy(marks, ({ sink }) => sink).values()].flatMap((ofSink) => {
    const latest = Math.max(...ofSink.map(({ round }) => round));
    return ofSink.filter(({ round }) => round === latest);
  });
}

function marksIn(text: string | null): readonly Mark[] {
  return parseList<Mark>(text).filter(
    ({ sink, round, turn }) => typeof sink === "string" && [round, turn].every(Number.isInteger),
  );
}
