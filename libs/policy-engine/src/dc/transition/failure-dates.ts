/**
 * Corrects failures that are dated in the future, because a wall clock is or was ahead.
 * `failure-timeout` counts from a failure's date, so such a failure could keep a resource stopped
 * for hours. In the scheduler's input, it is dated at the time when this DC first noticed it.
 */
import { type Cib, type XmlElement, attribute } from "@quorate/cib";
import type { MonotonicMs, NodeName, Time } from "@quorate/core";
import { changeNodeState, nodeState, transientAttributes } from "@quorate/replica";

/** Smaller differences between clocks, and smaller steps of a clock, are ignored. */
const SKEW_MS_MAX = 5_000;
const LAST_FAILURE = /^last-failure-(.+)#[^#]*$/;

/** Returns the corrected form of a date, in seconds since 1970, of the resource's history. */
type Correct = (resource: string, date: string) => string;

export class FailureDates {
  /** When each future date was first noticed, keyed by node, resource and date. */
  #noticedAtMs: ReadonlyMap<string, MonotonicMs> = new Map();
  /** The wall time minus the monotonic time at the last correction; null if nothing had failed. */
  #offsetMs: number | null = null;

  /** True if the last input needed no correction. */
  get isEmpty(): boolean {
    return this.#noticedAtMs.size === 0;
  }

  /** True if the wall clock was set back since the scheduler was last given a failure. */
  isClockSetBack({ nowMs, wallMs }: Time): boolean {
    return this.#offsetMs !== null && wallMs - nowMs < this.#offsetMs - SKEW_MS_MAX;
  }

  corrected(cib: Cib, nodes: Iterable<NodeName>, { nowMs, wallMs }: Time): Cib {
    const noticedAtMs = new Map<string, MonotonicMs>();
    this.#offsetMs = null;
    let result = cib;
    for (const node of nodes) {
      const state = nodeState(cib, node);
      const names = state === null ? [] : [...transientAttributes(state).keys()];
      const failed = new Set(names.flatMap((name) => LAST_FAILURE.exec(name)?.[1] ?? []));
      if (state === null || failed.size === 0) continue;
      this.#offsetMs = wallMs - nowMs;
      const changed = withDates(state, null, (resource, date) => {
        if (!failed.has(resource)) return date;
        const key = `${node}/${resource}/${date}`;
        const isFuture = Number(date) * 1000 > wallMs + SKEW_MS_MAX;
        const atMs = this.#noticedAtMs.get(key) ?? (isFuture ? nowMs : null);
        if (atMs === null) return date;
        noticedAtMs.set(key, atMs);
        return String(Math.floor((wallMs - (nowMs - atMs)) / 1000));
      });
      if (changed !== state) result = changeNodeState(result, node, () => changed);
    }
    this.#noticedAtMs = noticedAtMs;
    return result;
  }
}

/**
 * Corrects the dates in a part of a `node_state` element, which is inside the history of `owner`,
 * if that is not null. Returns the same element if nothing changes.
 */
function withDates(element: XmlElement, owner: string | null, correct: Correct): XmlElement {
  if (element.name === "lrm_rsc_op") return withDate(element, "last-rc-change", owner, correct);
  if (element.name === "nvpair") {
    const resource = LAST_FAILURE.exec(attribute(element, "name") ?? "")?.[1] ?? null;
    return withDate(element, "value", resource, correct);
  }
  const resource = element.name === "lrm_resource" ? attribute(element, "id") : owner;
  const children = element.children.map((child) => withDates(child, resource, correct));
  const isSame = children.every((child, index) => child === element.children[index]);
  return isSame ? element : { ...element, children };
}

function withDate(
  element: XmlElement,
  name: string,
  resource: string | null,
  correct: Correct,
): XmlElement {
  const before = attribute(element, name);
  if (resource === null || before === null) return element;
  const after = correct(resource, before);
  if (after === before) return element;
  return { ...element, attributes: { ...element.attributes, [name]: after } };
}
