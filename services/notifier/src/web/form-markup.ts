/**
 * Values of events as the markup of a service shows them: every sign stays what it is, and nobody
 * is called by an `@` in them. Pure.
 *
 * Source: Slack, "Formatting message text" (these three are escaped; it has no way to escape
 * others); CommonMark 0.31, 2.4; Mattermost, "Mention teammates".
 */
import type { Markup } from "@quorate/runtime";

const OF_SLACK: Readonly<Record<string, string>> = { "&": "&amp;", "<": "&lt;", ">": "&gt;" };
const OF_MARKDOWN = /[\\`*_[\]#~|<>]/;
/** Is not seen, and keeps a name from being one that is called. */
const ZERO_WIDTH_SPACE = "\u200B";
const CUT = "…";

/** At most `max` characters long, and without half an escape at the end. */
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
      return OF_SLACK[sign] ?? sign;
    case "markdown":
      if (sign === "@" && !/\w/.test(before)) return `@${ZERO_WIDTH_SPACE}`;
      return OF_MARKDOWN.test(sign) ? `\\${sign}` : sign;
  }
}
