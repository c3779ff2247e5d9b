/**
 * Dampens attributes that change on many nodes for one cause. When a router dies, the nodes notice
 * a few seconds apart. Scheduling after the first report would move resources to a node that has
 * lost the router too. So a change may carry a delay, during which the scheduler sees the previous
 * values.
 *
 * Each change restarts the delay, as in Pacemaker, but only up to a limit, so that the scheduler
 * eventually sees a constantly changing attribute. The delays are not replicated: a new DC uses the
 * stored attribute values at once.
 *
 * Nothing is dampened in maintenance mode, in which no resource moves. The DC's first decision
 * afterwards is thus the one that the stored CIB predicts, which `quorate takeover` relies on.
 */
import { type Cib, attribute, clusterValue } from "@quorate/cib";
import type { MonotonicMs, NodeName } from "@quorate/core";
import {
  changeNodeState,
  nodeState,
  transientAttribute,
  transientAttributes,
  withTransientAttributes,
} from "@quorate/replica";

export interface AttributeChange {
  readonly node: NodeName;
  readonly name: string;
  readonly value: string | null;
  /** 0 disables dampening for this change. */
  readonly dampenMs: number;
}

/** The total wait is at most this multiple of the requested delay. */
const RENEWALS_MAX = 10;

interface Unsettled {
  readonly sinceMs: MonotonicMs;
  readonly untilMs: MonotonicMs;
  /** The previous and the current value for each node that changed the attribute. */
  readonly values: Map<NodeName, { readonly before: string | null; readonly now: string | null }>;
}

export class AttributeDampening {
  /** The changes whose delay is still running, by attribute name. */
  readonly #unsettled = new Map<string, Unsettled>();

  get isEmpty(): boolean {
    return this.#unsettled.size === 0;
  }

  /**
   * Records an attribute change, and returns true if the change is dampened. `cib` is the CIB
   * before the change.
   */
  note(change: AttributeChange, cib: Cib, nowMs: MonotonicMs): boolean {
    const { node, name, value, dampenMs } = change;
    const known = this.#unsettled.get(name);
    if (dampenMs <= 0 || clusterValue(cib, "maintenance-mode")) {
      known?.values.delete(node);
      return false;
    }
    const { sinceMs, values } = known ?? { sinceMs: nowMs, values: new Map() };
    const untilMs = Math.min(nowMs + dampenMs, sinceMs + RENEWALS_MAX * dampenMs);
    const first = values.get(node) ?? { before: transientAttribute(cib, node, name) };
    values.set(node, { before: first.before, now: value });
    this.#unsettled.set(name, { sinceMs, untilMs, values });
    return true;
  }

  /** Returns the attributes whose delay has ended, and stops tracking them. */
  settled(nowMs: MonotonicMs): readonly string[] {
    const over = [...this.#unsettled].filter(([, { untilMs }]) => nowMs >= untilMs);
    for (const [name] of over) this.#unsettled.delete(name);
    return over.map(([name]) => name);
  }

  /**
   * Returns the CIB with dampened changes undone. A value that has since been changed by other
   * means is left as it is.
   */
  asBefore(cib: Cib): Cib {
    let seen = cib;
    for (const [name, { values }] of this.#unsettled) {
      for (const [node, { before, now }] of values) {
        if (transientAttribute(cib, node, name) === now)
          seen = withValue(seen, { node, name, value: before });
      }
    }
    return seen;
  }
}

function withValue(
  cib: Cib,
  { node, name, value }: { node: NodeName; name: string; value: string | null },
): Cib {
  const state = nodeState(cib, node);
  if (state === null || attribute(state, "in_ccm") === null) return cib;
  return changeNodeState(cib, node, (now) => {
    const values = new Map(transientAttributes(now));
    if (value === null) values.delete(name);
    else values.set(name, value);
    return withTransientAttributes(now, values);
  });
}
