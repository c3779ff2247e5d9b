/** Decodes text files in the encodings that editors commonly use. */
import { isUtf8 } from "node:buffer";

export interface DecodedText {
  readonly text: string;
  /**
   * If the text is not UTF-8 and was decoded as Windows-1252, the number of the first offending
   * line. Otherwise null.
   */
  readonly guessedLine: number | null;
}

const LINE_FEED = 0x0a;
const DECLARED = /^<\?xml[^>]{0,100}\sencoding\s*=\s*["']([\w.-]{1,40})["']/;

/** Decodes UTF-8, UTF-16 with a byte order mark, or a declared XML encoding. Strips the mark. */
export function decodeText(bytes: Buffer): DecodedText {
  const encoding = markedEncoding(bytes) ?? (isUtf8(bytes) ? "utf-8" : declaredEncoding(bytes));
  if (encoding !== null)
    return { text: new TextDecoder(encoding).decode(bytes), guessedLine: null };
  return { text: new TextDecoder("windows-1252").decode(bytes), guessedLine: foreignLine(bytes) };
}

function markedEncoding(bytes: Buffer): string | null {
  if (bytes[0] === 0xff && bytes[1] === 0xfe) return "utf-16le";
  return bytes[0] === 0xfe && bytes[1] === 0xff ? "utf-16be" : null;
}

function declaredEncoding(bytes: Buffer): string | null {
  const label = DECLARED.exec(bytes.toString("latin1", 0, 200))?.[1];
  if (label === undefined || /^utf-?8$/i.test(label)) return null;
  try {
    return new TextDecoder(label).encoding;
  } catch {
    return null; // unknown encoding
  }
}

function foreignLine(bytes: Buffer): number {
  let line = 1;
  for (let from = 0; from < bytes.length; line += 1) {
    const end = bytes.indexOf(LINE_FEED, from);
    const to = end < 0 ? bytes.length : end;
    if (!isUtf8(bytes.subarray(from, to))) break;
    from = to + 1;
  }
  return line;
}
