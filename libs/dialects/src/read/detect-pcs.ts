/**
 * Detects pcs commands in the input. How-tos for Red Hat systems use pcs, whose syntax differs from
 * crmsh's.
 */
import type { Issue } from "@quorate/core";

/**
 * Matches a shell prompt: `[root@n1 ~]# `, `root@n1:~# ` or `$ `. A bare `#` is not matched,
 * because it starts a comment.
 */
const PROMPT = "(?:(?:\\[[^\\]\\n]{1,80}\\]|[\\w.-]{1,80}@[\\w.:~/ -]{1,80})[#$]|\\$)";
/**
 * Matches a line that starts with the command `pcs`. Does not match a continuation line, where
 * `pcs` would be a resource name.
 */
const PCS_LINE = new RegExp(
  `(?<!\\\\\\r?\\n)^[ \\t]*(?:${PROMPT}[ \\t]+)?(?:sudo[ \\t]+)?pcs(?=[ \\t]|$)`,
  "m",
);
/**
 * Matches a text in which every non-blank line starts with `#`. In such a text, `#` is probably
 * root's shell prompt and not a comment marker.
 */
const ALL_COMMENTS = /^(?:\s*(?:#.*)?\n)*\s*(?:#.*)?$/;
const PCS_COMMENT = /^[ \t]*#[ \t]+pcs(?=[ \t]+[a-z])/m;

/** Returns a single error for the first pcs command in the text, or null if there is none. */
export function pcsIssue(text: string): Issue | null {
  const found = PCS_LINE.exec(text) ?? (ALL_COMMENTS.test(text) ? PCS_COMMENT.exec(text) : null);
  if (found === null) return null;
  const before = text.slice(0, found.index);
  const place = { line: before.split("\n").length, column: found[0].length - "pcs".length + 1 };
  const message =
    "this is a pcs command, but configure expects crmsh syntax. Run it as `quorate pcs ...`; " +
    'in a script, first define `pcs() { quorate pcs "$@"; }`';
  return { severity: "error", path: "", place, message };
}
