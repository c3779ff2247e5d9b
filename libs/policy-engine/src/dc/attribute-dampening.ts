/**
 * Attributes that change on many nodes because of one thing. When a router dies, each node finds
 * out for itself that it reaches nothing, within seconds of the others; who decided after the first
 * would move its resources to a node that reaches nothing either. So a change may say how long the
 * others are waited for, and until then the scheduler sees the values of before.
 *
 * Each change begins the time again, as with Pacemaker, but not for ever: an attribute that never
 * rests is seen too. Known to this DC only: the next one decides by what is stored.
 */
import { type Cib, attribute } from "@quorate/cib";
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
  /** 0: nobody is waited for. */
  readonly dampenMs: number;
}

/** An attribute is waited for at most so many times the delay that was asked for. */
const RENEWALS_MAX = 10;

interface Unsettled {
  readonly sinceMs: MonotonicMs;
  readonly untilMs: MonotonicMs;
  /** Of each node that changed it: the value of before, and that of now. */
  readonly values: Map<NodeName, { readonly before: string | null; readonly now: string | null }>;
}

export class AttributeDampening {
  /** By the name of the attribute. */
  readonly #unsettled = new Map<string, Unsettled>();

  /** `cib` is that of before the change. True: the scheduler need not be asked yet. */
  note(told: AttributeChange, cib: Cib, nowMs: MonotonicMs): boolean {
    const { node, name, value, dampenMs } = told;
    const known = this.#unsettled.get(name);
    if (dampenMs <= 0) {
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

  /** Attributes whose time is over, each once. */
  settled(nowMs: MonotonicMs): readonly string[] {
    const over = [...this.#unsettled].filter(([, { untilMs }]) => nowMs >= untilMs);
    for (const [name] of over) this.#unsettled.delete(name);
    return over.map(([name]) => name);
  }

  /** What the scheduler is to see. A value that something else changed meanwhile stays as it is. */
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
