/**
 * Fast path for reading a large XML file. Most XML files are plain ASCII, which needs no decoding
 * and can be read in chunks without buffering all bytes.
 */
import { isAscii } from "node:buffer";
import { closeSync, openSync, readSync, statSync } from "node:fs";

/**
 * The chunk size in bytes. It is small enough for V8 to keep each chunk's string on the JavaScript
 * heap, where access is fastest.
 */
const PIECE = 2 ** 19;
const LESS = 0x3c;

/**
 * Returns the file's text. Returns null if the file is not a regular file, exceeds `bytesMax` or is
 * not ASCII XML; the caller then falls back to read-text.ts, which reports any problem. Throws
 * system errors.
 */
export function readAsciiFile(path: string, bytesMax: number): string | null {
  // Check the file type before opening the file, because a pipe can be read only once.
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
      if (text.length > bytesMax) return null; // the file grew while being read
    }
    return text;
  } finally {
    closeSync(file);
  }
}
