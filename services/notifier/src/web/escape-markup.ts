/**
 * Escapes event values for a chat service's markup, so that the values display literally and an `@`
 * does not mention a user.
 *
 * Source: Slack, "Formatting message text" (only `&`, `<` and `>` can be escaped); CommonMark 0.31,
 * 2.4; Mattermost, "Mention teammates".
 */
import type { Markup } from "@quorate/setup";

const SLACK_ESCAPES: Readonly<Record<string, string>> = { "&": "&amp;", "<": "&lt;", ">": "&gt;" };
const MARKDOWN_SPECIALS = /[\\`*_[\]#~|<>]/;
/** Inserted after `@` to prevent a mention. */
const ZERO_WIDTH_SPACE = "\u200B";
const CUT = "…";

/** Escapes `text` and truncates it to `max` characters without splitting an escape sequence. */
export function inMarkup(text: string, markup: Markup, max: number): string {
  const signs = Array.from(text).map((sign, at, all) => escaped(sign, markup, all[at - 1] ?? ""));
  if (signs.reduce((sum, { length }) => sum + length, 0) <= max) return signs.join("");
  let cut = "";
  for (const sign of signs) {
    if (cut.length + sign.length + CUT.length > max) break;
    cut += sign;
  }
  return cut + CUT;
}

function escaped(sign: string, markup: Markup, before: string): string {
  switch (markup) {
    case "none":
      return sign;
    case "slack":
      return SLACK_ESCAPES[sign] ?? sign;
    case "markdown":
      if (sign === "@" && !/\w/.test(before)) return `@${ZERO_WIDTH_SPACE}`;
      return MARKDOWN_SPECIALS.test(sign) ? `\\${sign}` : sign;
  }
}
