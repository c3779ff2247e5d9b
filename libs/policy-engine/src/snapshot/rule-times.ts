/** When the DC evaluates recurring rules again. */
import { type Cib, attribute, child, localDates } from "@quorate/cib";
import type { WallMs } from "@quorate/core";

const MINUTE_MS = 60_000;
/** In every time zone, hours and days begin at a quarter of an hour of UTC. */
const QUARTER_MS = 15 * MINUTE_MS;

/**
 * Returns the next time at which a `date_spec` may change its result, or null if the CIB has none.
 * Like Pacemaker's, the scheduler reports such times only for the other date expressions.
 */
export function nextDateSpecCheck({ root }: Cib, wallMs: WallMs): WallMs | null {
  const dates = localDates(child(root, "configuration") ?? root);
  const specs = dates.filter(({ name }) => name === "date_spec");
  if (specs.length === 0) return null;
  const isFine = specs.some(
    (one) => (attribute(one, "minutes") ?? attribute(one, "seconds")) !== null,
  );
  const stepMs = isFine ? MINUTE_MS : QUARTER_MS;
  return (Math.floor(wallMs / stepMs) + 1) * stepMs;
}
