/** Limits the XML that a running cluster takes in one change. */
import { QuorateError } from "@quorate/core";

const MIB = 1_048_576;
/** In characters. A storage target with its pool and its constraints takes about 2,500. */
export const CHANGE_LENGTH_MAX: number = 16 * MIB;

/**
 * Refuses a change that is too large, without parsing it. A status section does not count.
 * @throws QuorateError QUORATE_CIB_INVALID
 */
export function requireLoadableSize(xml: string): void {
  if (xml.length <= CHANGE_LENGTH_MAX) return;
  const end = xml.lastIndexOf("</configuration>");
  const length = end < 0 ? xml.length : end;
  if (length <= CHANGE_LENGTH_MAX) return;
  throw new QuorateError(
    "QUORATE_CIB_INVALID",
    `the configuration is too large: ${Math.ceil((10 * length) / MIB) / 10} MiB of XML, and the ` +
      `limit is ${CHANGE_LENGTH_MAX / MIB} MiB. Move repeated settings into templates or defaults`,
  );
}
