/** Reads a command's input. Imported on demand, because most commands read no file. */
import { XML_LIMITS, XML_TEXT } from "@quorate/cib";
import type { TextFormat } from "@quorate/core";
import { decodeText, readBytes } from "@quorate/runtime/input";

/** The limit of a CIB, which is the largest input. */
const BYTES_MAX = XML_LIMITS.lengthMax;

/** @throws BadInput, or the system error */
export async function readText(
  source: string | AsyncIterable<Uint8Array>,
  format: TextFormat = XML_TEXT,
): Promise<string> {
  return decodeText(await readBytes(source, BYTES_MAX), format);
}
