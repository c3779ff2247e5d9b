/** Tells the log what is wrong with the fence devices: once, and again only when that changes. */
import { type Cib, type XmlElement, child } from "@quorate/cib";
import type { MonotonicMs } from "@quorate/core";
import { fencingWarnings } from "@quorate/fencing-gateway";

/** Many changes in a row are looked at together. */
const CHECK_INTERVAL_MS = 1_000;

export class DeviceWarningReporter {
  /** The configuration that was looked at last. */
  #seen: XmlElement | null = null;
  #checkedAtMs = Number.NEGATIVE_INFINITY;
  #logged: ReadonlySet<string> = new Set();

  /** Warnings that were not there before. Cheap while the configuration stays the same. */
  newWarnings(cib: Cib, nowMs: MonotonicMs): readonly string[] {
    const configuration = child(cib.root, "configuration");
    if (configuration === this.#seen || nowMs - this.#checkedAtMs < CHECK_INTERVAL_MS) return [];
    this.#checkedAtMs = nowMs;
    this.#seen = configuration;
    const warnings = fencingWarnings(cib.root).map(({ message }) => message);
    const fresh = warnings.filter((message) => !this.#logged.has(message));
    this.#logged = new Set(warnings);
    return fresh;
  }
}
