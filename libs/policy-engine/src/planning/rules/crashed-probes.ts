/**
 * A copy's former definition may no longer be callable, for example because its program has been
 * uninstalled. That leaves no doubt if a monitor had already found the copy not running, which only
 * the log remembers.
 */
import { CRASHED_META, isProbe } from "@quorate/executor";
import type { Graph } from "@quorate/transition";
import { isOperation } from "../../io/action-to-operation.ts";
import { placesOf } from "../../snapshot/facts.ts";
import type { Draft, Ruling } from "./rule.ts";

export function markCrashedProbes({ actions }: Graph, { facts }: Draft): Ruling {
  const crashed = placesOf(facts.copies.filter(({ crashedAs }) => crashedAs !== undefined));
  const marks = actions
    .filter(isOperation)
    .filter((action) => isProbe(action) && crashed.has(action))
    .map(({ id }) => ({ action: id, meta: { [CRASHED_META]: "true" } }));
  return { marks };
}
