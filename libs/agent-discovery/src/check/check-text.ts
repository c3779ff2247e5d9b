/** Validates a CIB and collects all errors and warnings in one pass. */
import {
  type Cib,
  type XmlElement,
  abbreviatedZoneWarnings,
  liveErrors,
  liveWarnings,
  loadCib,
  orderCycleWarnings,
  parseCib,
  pauseToleranceErrors,
  pingWarnings,
  runtimeWarnings,
  timeZoneErrors,
  timeZoneWarnings,
  interleaveWarnings,
} from "@quorate/cib";
import type { Issue, NodeName } from "@quorate/core";
import {
  type AgentReadings,
  fencingErrors,
  fencingWarnings,
  missingCommunityWarnings,
} from "@quorate/fencing-gateway";
import { watchdogErrors } from "@quorate/watchdog";
import { machineTimeZone } from "@quorate/machine/agents";

export interface Checked {
  /** The parsed CIB, or null if the document is invalid. */
  readonly cib: Cib | null;
  readonly issues: readonly Issue[];
  /** The issues that are probably typing mistakes, such as a misspelt name. */
  readonly written: readonly Issue[];
}

interface Surroundings {
  /** Describes fence agents by their metadata. */
  readonly readings?: AgentReadings;
  readonly witnesses?: readonly NodeName[];
  readonly machineZone?: () => string | null;
}

/**
 * Validates a CIB given as text or as a parsed tree. If `live` is true, also reports features that
 * a running cluster rejects or ignores.
 */
export function checkText(
  source: string | XmlElement,
  live: boolean,
  { readings, witnesses, machineZone = machineTimeZone }: Surroundings = {},
): Checked {
  const parsed = typeof source === "string" ? parseCib(source) : loadCib(source);
  if (!parsed.ok) return { cib: null, issues: parsed.error.issues, written: [] };
  const { cib } = parsed.value;
  const issues = [...parsed.value.issues, ...orderCycleWarnings(cib.root)];
  const errors = live
    ? [...liveErrors(cib.root), ...watchdogErrors(cib.root), ...fencingErrors(cib.root)]
    : [];
  const ofLive = live
    ? [...errors, ...liveWarnings(cib.root), ...timeZoneWarnings(cib.root, machineZone)]
    : [];
  const warnings = [
    ...runtimeWarnings(cib.root),
    ...interleaveWarnings(cib),
    ...pingWarnings(cib),
    ...fencingWarnings(cib.root, readings, witnesses),
  ];
  const ofValues = [...pauseToleranceErrors(cib.root), ...timeZoneErrors(cib.root)];
  const written = [
    ...issues,
    ...abbreviatedZoneWarnings(cib.root),
    ...missingCommunityWarnings(cib.root),
  ];
  return { cib, issues: [...written, ...ofValues, ...warnings, ...ofLive], written };
}
