/**
 * The definitions under which a resource may be active in this boot. An agent sees only what its
 * parameters name, so a probe of a new directory says nothing about the old one.
 * Source: docs/internals/interlock.md.
 */
import { OCF_EXIT, meansActive } from "@quorate/ocf";
import type { RunOutcome } from "./effect.ts";
import { isRejection } from "./failure.ts";
import { isProbe, isReload } from "./history.ts";
import type { Definition, Held, HeldDefinition, Operation } from "./types.ts";

/** Only repeated changes without a stop add definitions. Beyond this, the last in the list goes. */
const HELD_MAX = 16;
/** A parameter of single operations, which does not identify a copy. */
const CHECK_LEVEL = "OCF_CHECK_LEVEL";

/** Returns the definitions that are held after one call of the agent. */
export function heldAfter(held: Held, call: Operation, outcome: RunOutcome): Held {
  const { task, agent, intervalMs } = call;
  if (agent.class === "stonith" || intervalMs > 0) return held;
  if (isProbe(call)) {
    if (isStopped(outcome)) return without(held, call);
    if (isRunning(outcome)) return withFound(held, call);
    return cannotCall(outcome) ? held : withFailed(held, call, "possible");
  }
  if (task === "stop") return hasSucceeded(outcome) ? without(held, call) : held;
  if (isReload(task)) return hasSucceeded(outcome) ? withFound(held.slice(1), call) : held;
  if (task !== "start" && task !== "migrate_from") return held;
  if (hasSucceeded(outcome)) return withFound(held, call);
  return withFailed(held, call, cannotCall(outcome) ? "rejected" : "possible");
}

export function isSameDefinition(a: Definition, b: Definition): boolean {
  const isSameAgent =
    a.agent.class === b.agent.class &&
    a.agent.provider === b.agent.provider &&
    a.agent.type === b.agent.type;
  return (
    isSameAgent &&
    Object.keys({ ...a.parameters, ...b.parameters }).every(
      (name) => name === CHECK_LEVEL || a.parameters[name] === b.parameters[name],
    )
  );
}

export function hasSucceeded({ status, rc }: RunOutcome): boolean {
  return status === "done" && rc === OCF_EXIT.ok;
}

export function isRunning({ status, rc }: RunOutcome): boolean {
  return status === "done" && meansActive(rc);
}

export function isStopped({ status, rc }: RunOutcome): boolean {
  return status === "done" && rc === OCF_EXIT.notRunning;
}

/** True if the agent is missing, or has rejected the definition without looking at the resource. */
export function cannotCall({ rc }: RunOutcome): boolean {
  return isRejection(rc) || rc === OCF_EXIT.neverRun;
}

function without(held: Held, definition: Definition): Held {
  return held.filter((one) => !isSameDefinition(one, definition));
}

function withFound(held: Held, { agent, parameters }: Definition): Held {
  const found = { agent, parameters, state: "found" } as const;
  return [found, ...without(held, found)].slice(0, HELD_MAX);
}

/** A rejection says nothing about an earlier call, and so never lowers a state. */
function withFailed(held: Held, call: Definition, state: HeldDefinition["state"]): Held {
  if (held.some((one) => isSameDefinition(one, call) && one.state !== "rejected")) return held;
  const { agent, parameters } = call;
  return [...without(held, call), { agent, parameters, state }].slice(0, HELD_MAX);
}
