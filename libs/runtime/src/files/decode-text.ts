/** Turns the bytes of an input file into text. */
// oxlint-disable-next-line typescript/triple-slash-reference -- other projects compile this file too
/// <reference path="./html-encoding-sniffer.d.ts" />
import { isUtf8 } from "node:buffer";
import type { TextFormat } from "@quorate/core";
import sniffEncoding from "html-encoding-sniffer";
import { badInput } from "./bad-input.ts";

/** The first bytes of compressed files, such as Pacemaker's scheduler inputs, by their unpacker. */
const COMPRESSED: Readonly<Record<string, string>> = {
  gunzip: "1f8b",
  bunzip2: "425a68",
  unxz: "fd377a",
  unzstd: "28b52ffd",
};

/**
 * Decodes in the encoding that a byte order mark or an XML declaration names, or else as UTF-8.
 * Invalid bytes become U+FFFD, which is harmless in a comment.
 * @throws BadInput if an invalid byte or a NUL stands outside the comments of `format`.
 */
export function decodeText(bytes: Buffer, format: TextFormat): string {
  const encoding = sniffEncoding(bytes, { xml: true });
  const text = new TextDecoder(encoding, { ignoreBOM: format.keepsMark === true }).decode(bytes);
  // In valid UTF-8, U+FFFD is an ordinary character. CIBs and backups can contain it.
  const faults = isUtf8(bytes) ? ["\0"] : ["\0", "\uFFFD"];
  const hasFault = (part: string): boolean => faults.some((fault) => part.includes(fault));
  if (!hasFault(text)) return text;
  for (const value of format.valuesOf(text)) {
    if (hasFault(value.text)) throw notText(bytes, encoding, value.line, text);
  }
  return text;
}

function notText(bytes: Buffer, encoding: string, line: number, text: string): Error {
  const start = bytes.toString("hex", 0, 4);
  const [unpacker] = Object.entries(COMPRESSED).find(([, magic]) => start.startsWith(magic)) ?? [];
  if (unpacker !== undefined)
    return badInput("EILSEQ", `is compressed; unpack it with ${unpacker}`);
  const message = `has a byte that is not valid ${encoding} text; save the file as UTF-8`;
  return badInput("EILSEQ", message, { line, replacedText: () => text });
}
