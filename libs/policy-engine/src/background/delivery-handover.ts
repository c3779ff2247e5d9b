/**
 * Hands the delivery to a sink over to another node if this node's notifier cannot reach it, and
 * reports the recipients that keep failing.
 *
 * A node that gives up marks the sink in its transient attribute `#unreached`, and clears the mark
 * after its next successful delivery. Every node derives the same deliverer from the committed
 * marks. A disagreement only causes duplicates, because the cursors are in the log.
 */
import { HANDOVER_LEVEL, type NodeName, type SinkReach } from "@quorate/core";
import { type Finding, finding, parseList } from "@quorate/health";
import { transientAttribute } from "@quorate/replica";
import { UNREACHED_SINKS } from "../problems/store-problems-in-attributes.ts";
import { fitNotifiers } from "./alarm-watch.ts";
import type { AttributeWriter } from "./attribute-writer.ts";
import type { TaskContext } from "./task-context.ts";

interface Mark {
  readonly sink: string;
  /** Greater than that of the sink's earlier marks, on any node. */
  readonly turn: number;
}

/** How long a node tries before the first hand-over. */
const FIRST_TURN_MS = 3_000;
/**
 * How long a node tries that has failed before. If the recipient itself is down, the nodes take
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
   * The node that delivers to each sink that has a mark: the first node without a mark, or else the
   * one whose turn was longest ago. The choice ignores the DC, so that an election moves nothing.
   */
  get deliverers(): Readonly<Record<string, NodeName>> {
    const marks = this.#committedMarks();
    if (marks.length === 0) return {};
    const nodes = fitNotifiers(this.#context.engine.replica).toSorted();
    const chosen = [...Map.groupBy(marks, ({ sink }) => sink)].flatMap(([sink, ofSink]) => {
      const turnOf = (name: NodeName): number =>
        ofSink.find(({ node }) => node === name)?.turn ?? 0;
      const [node] = nodes.toSorted((a, b) => turnOf(a) - turnOf(b));
      return node === undefined ? [] : [[sink, node] as const];
    });
    return Object.fromEntries(chosen);
  }

  /** Takes the notifier's report on the sinks that it delivers to. */
  onReport(reports: readonly SinkReach[]): void {
    const { node, engine, timers } = this.#context;
    this.#failing = reports.flatMap(({ failing }) => failing).toSorted();
    this.#reportedAtMs = timers.nowMs();
    // A notifier of the previous release delivers to all sinks or to none
    if (engine.replica.featureLevel < HANDOVER_LEVEL) return;
    const own = marksIn(this.#attributes.get(node, UNREACHED_SINKS));
    const marks = reports.reduce((before, report) => this.#updated(before, report), own);
    if (marks === own) return;
    const value = marks.length === 0 ? null : JSON.stringify(marks.slice(-MARKS_MAX));
    this.#attributes.set({ node, name: UNREACHED_SINKS, value, dampenMs: 0 });
  }

  #updated(marks: readonly Mark[], { sink, isReached, unreachedMs }: SinkReach): readonly Mark[] {
    const { node, engine, log } = this.#context;
    const others = marks.filter((mark) => mark.sink !== sink);
    const isMarked = others.length < marks.length;
    const isChanged = isReached
      ? isMarked
      : unreachedMs >= (isMarked ? LATER_TURN_MS : FIRST_TURN_MS);
    // The notifier learns of a hand-over only from the answer to this report
    if (!isChanged || (this.deliverers[sink] ?? node) !== node) return marks;
    if (isReached) return others;
    if (!fitNotifiers(engine.replica).some((name) => name !== node)) return marks;
    log.warn({ sink, unreachedMs }, "cannot reach a recipient; handing it over to another node");
    const turns = this.#committedMarks().flatMap((mark) => (mark.sink === sink ? mark.turn : []));
    return [...others, { sink, turn: Math.max(0, ...turns) + 1 }];
  }

  #committedMarks(): readonly (Mark & { readonly node: NodeName })[] {
    const { cib, view } = this.#context.engine.replica;
    return view.members.flatMap(({ node }) =>
      marksIn(transientAttribute(cib, node, UNREACHED_SINKS)).map((mark) => ({ ...mark, node })),
    );
  }
}

function marksIn(text: string | null): readonly Mark[] {
  return parseList<Mark>(text).filter(
    ({ sink, turn }) => typeof sink === "string" && Number.isInteger(turn),
  );
}
