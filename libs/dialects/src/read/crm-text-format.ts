/**
 * Separates the comments of crmsh syntax from its values, for the reader of input files. Only the
 * tokenizer can tell them apart, because a `#` may also be a pasted prompt or begin `#uname`.
 */
import { type TextFormat, type TextPart, numberedLines } from "@quorate/core";
import { splitText } from "./tokenize.ts";

export const CRM_TEXT: TextFormat = { valuesOf };

function* valuesOf(text: string): Generator<TextPart> {
  for (const { words, xml } of splitText(text).statements) {
    for (const word of words) yield { line: word.place?.line ?? 1, text: word.text };
    if (xml !== null) yield* numberedLines(xml, words[0]?.place?.line);
  }
}
