/**
 * Follows the first probes after a maintenance. A former holder that they find stopped is owed a
 * stop before the next start. On any other node, neither their failure nor that of the following
 * stop is a reason to fence.
 */
import { type Call, RC, describe, isProbe, meaningOf, primitiveOf } from "./call.ts";
import type { Copy } from "./copies.ts";
import { isManaged } from "./judge-harm.ts";
import type { Rules } from "./rules.ts";

/** The state of one copy, as the agent calls of this boot have reported it. */
interface Knowledge {
  state: "stopped" | "active" | "unknown";
  /** When the last operation was ordered. One operation may call the agent several times. */
  orderedAtMs: number | null;
  /** While the first probe after a maintenance is the last operation, the state before it. */
  before: Knowledge["state"] | null;
  isFailedSpare: boolean;
  isOwedStop: boolean;
}

export class AfterMaintenance {
  readonly #known = new Map<Copy, Knowledge>();
  /** When each primitive became managed again. */
  readonly #endedAtMs = new Map<string, number>();

  onChange(
    { before, after }: { readonly before: Rules; readonly after: Rules },
    nowMs: number,
  ): void {
    for (const [id, primitive] of after.primitives)
      if (primitive.isManaged && before.primitives.get(id)?.isManaged === false)
        this.#endedAtMs.set(id, nowMs);
    for (const [copy, known] of this.#known) {
      if (!after.primitives.has(copy.primitive)) this.#known.delete(copy);
      else if (!isManaged(copy, after)) {
        known.isOwedStop = false;
        known.before = null;
        if (known.state !== "stopped") this.#endedAtMs.delete(copy.primitive);
      } else if (known.state === "active" && !isManaged(copy, before))
        this.#endedAtMs.set(copy.primitive, nowMs);
    }
    for (const [id, { isManaged: is }] of after.primitives) if (!is) this.#endedAtMs.delete(id);
  }

  /** Returns the objection to the call, or null. */
  onBegin(call: Call, copy: Copy, rules: Rules): string | null {
    const { task, intervalMs, orderedAtMs } = call;
    const known = this.#known.get(copy);
    if (known !== undefined && intervalMs === 0 && orderedAtMs !== known.orderedAtMs) {
      const endedAtMs = this.#endedAtMs.get(copy.primitive) ?? Infinity;
      const isFirst = (known.orderedAtMs ?? Infinity) < endedAtMs && endedAtMs < (orderedAtMs ?? 0);
      known.before = isFirst && isProbe(call) && isManaged(copy, rules) ? known.state : null;
      known.orderedAtMs = orderedAtMs;
      known.isFailedSpare &&= !isProbe(call) && task !== "start";
    }
    if (known !== undefined && task === "stop") known.isOwedStop = false;
    return task === "start" ? this.#missingStop(call, rules) : null;
  }

  /** Call when `copy` already shows the result. */
  onEnd(call: Call, rc: number, copy: Copy): void {
    if (call.task === "notify") return;
    const known = this.#known.get(copy) ?? {
      state: "unknown",
      orderedAtMs: call.orderedAtMs,
      before: null,
      isFailedSpare: false,
      isOwedStop: false,
    };
    this.#known.set(copy, known);
    const meaning = meaningOf(call, rc);
    const isGone = isProbe(call) ? meaning === RC.notRunning : call.task === "stop" && rc === RC.ok;
    if (isProbe(call)) {
      known.isFailedSpare = known.before === "stopped" && meaning === RC.error;
      known.isOwedStop = known.before === "active" && isGone && !copy.has.started;
    }
    if (isGone && !copy.has.started) {
      known.state = "stopped";
      known.isFailedSpare = false;
    } else if (meaning === RC.ok || meaning === RC.promoted) known.state = "active";
    else if (call.intervalMs === 0 && !isGone) known.state = "unknown";
  }

  /** Called when the calls so far say nothing more about these copies. */
  forget(isAffected: (copy: Copy) => boolean): void {
    for (const copy of this.#known.keys()) if (isAffected(copy)) this.#known.delete(copy);
  }

  /** True if its first probe after a maintenance has failed, and it was stopped until then. */
  isFailedSpare(copy: Copy): boolean {
    return this.#known.get(copy)?.isFailedSpare === true;
  }

  #missingStop(call: Call, { primitives }: Rules): string | null {
    const isSingle = primitives.get(primitiveOf(call.resource))?.most.started === 1;
    for (const [{ resource, node }, { isOwedStop }] of this.#known)
      if (isOwedStop && resource === call.resource && (isSingle || node === call.node))
        return `${describe(call)} before the stop of its former holder ${node}`;
    return null;
  }
}
