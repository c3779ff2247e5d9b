/** Everything that is wrong with a CIB, at once. */
import {
  type Cib,
  type XmlElement,
  liveErrors,
  liveWarnings,
  loadCib,
  parseCib,
  pauseToleranceErrors,
  runtimeWarnings,
} from "@quorate/cib";
import type { Issue } from "@quorate/core";
import { type AgentActions, fencingWarnings } from "@quorate/fencing-gateway";
import { watchdogErrors } from "@quorate/watchdog";

export interface Checked {
  /** Null when it is not valid. */
  readonly cib: Cib | null;
  readonly issues: readonly Issue[];
}

/**
 * `source`: its text, or a tree that was made of it. `live`: also what a running cluster refuses or
 * does not do. `told`: what fence agents say that they can do.
 */
export function checkText(
  source: string | XmlElement,
  live: boolean,
  told?: AgentActions,
): Checked {
  const parsed = typeof source === "string" ? parseCib(source) : loadCib(source);
  if (!parsed.ok) return { cib: null, issues: parsed.error.issues };
  const { cib, issues } = parsed.value;
  const errors = live ? [...liveErrors(cib.root), ...watchdogErrors(cib.root)] : [];
  const ofLive = live ? [...errors, ...liveWarnings(cib.root)] : [];
  const warnings = [...runtimeWarnings(cib.root), ...fencingWarnings(cib.root, told)];
  return { cib, issues: [...issues, ...pauseToleranceErrors(cib.root), ...warnings, ...ofLive] };
}
