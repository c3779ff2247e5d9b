/** Separates XML's comments from its values, for the reader of input files. */
import { type TextFormat, numberedLines } from "@quorate/core";

/** An unclosed comment matches too, which keeps the search linear. The parser reports it. */
const COMMENT = /<!--.*?(?:-->|$)/gs;

export const XML_TEXT: TextFormat = {
  valuesOf: (text) =>
    numberedLines(text.replaceAll(COMMENT, (comment) => comment.replaceAll(/[^\r\n]+/g, " "))),
};
