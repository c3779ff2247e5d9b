/** Logs each warning about the fence device configuration once, when the warning first appears. */
import { type Cib, type XmlElement, child } from "@quorate/cib";
import type { MonotonicMs, NodeName } from "@quorate/core";
import { fencingWarnings } from "@quorate/fencing-gateway";

/**
 * The minimum time between two inspections of the configuration, to limit the work during a burst
 * of changes.
 */
const CHECK_INTERVAL_MS = 1_000;

export class DeviceWarningReporter {
  /** The last configuration that was checked. */
  #seen: XmlElement | null = null;
  #checkedAtMs = Number.NEGATIVE_INFINITY;
  #logged: ReadonlySet<string> = new Set();

  /** Returns the warnings that are new. Cheap while the configuration is unchanged. */
  newWarnings(cib: Cib, nowMs: MonotonicMs, witnesses?: readonly NodeName[]): readonly string[] {
    const configuration = child(cib.root, "configuration");
    if (configuration === this.#seen || nowMs - this.#checkedAtMs < CHECK_INTERVAL_MS) return [];
    this.#checkedAtMs = nowMs;
    this.#seen = configuration;
    const warnings = fencingWarnings(cib.root, undefined, witnesses).map(({ message }) => message);
    const fresh = warnings.filter((message) => !this.#logged.has(message));
    this.#logged = new Set(warnings);
    return fresh;
  }
}
