/**
 * The quick way to read a large document: most are plain ASCII, which needs no decoding, and whose
 * bytes need not all be in memory beside the text.
 */
import { isAscii } from "node:buffer";
import { closeSync, openSync, readSync, statSync } from "node:fs";

/** Texts of this length still lie in the JavaScript heap, where they are read fastest. */
const PIECE = 2 ** 19;
const LESS = 0x3c;

/**
 * Null when the file is no regular one, is longer than `bytesMax`, or holds anything but an XML
 * document in ASCII: read-text.ts then reads it, and says what is wrong with it. Throws the error
 * of the system.
 */
export function readAsciiFile(path: string, bytesMax: number): string | null {
  // A pipe must be opened once only
  const stat = statSync(path, { throwIfNoEntry: false });
  if (stat?.isFile() !== true || stat.size > bytesMax) return null;
  const file = openSync(path, "r");
  try {
    const bytes = Buffer.allocUnsafeSlow(Math.min(stat.size + 1, PIECE));
    let text = "";
    for (let size = readSync(file, bytes); size > 0; size = readSync(file, bytes)) {
      const piece = bytes.subarray(0, size);
      if (!isAscii(piece) || piece.includes(0) || (text === "" && piece[0] !== LESS)) return null;
      text += piece.toString("latin1");
      if (text.length > bytesMax) return null; // it has grown meanwhile
    }
    return text;
  } finally {
    closeSync(file);
  }
}
