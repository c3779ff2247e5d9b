/** Separates YAML's comments from its values, for the reader of input files. */
import { type TextFormat, type TextPart, numberedLines } from "@quorate/core";
import { CST, Lexer } from "yaml";
import { withLineFeeds } from "./config-source.ts";

export const YAML_TEXT: TextFormat = { valuesOf };

function valuesOf(text: string): Iterable<TextPart> {
  const kept: string[] = [];
  let previous = "";
  for (const token of new Lexer().lex(withLineFeeds(text))) {
    // The lexer announces each scalar, so a block scalar that begins with `#` is no comment
    if (previous === CST.SCALAR || CST.tokenType(token) !== "comment") kept.push(token);
    previous = token;
  }
  return numberedLines(kept.join(""));
}
