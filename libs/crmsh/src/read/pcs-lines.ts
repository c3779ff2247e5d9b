/** How-tos for Red Hat's systems configure Pacemaker with pcs, whose grammar is another one. */
import type { Issue } from "@quorate/core";

/** `[root@n1 ~]# `, `root@n1:~# `, `$ `; a # alone begins a comment. */
const PROMPT = "(?:(?:\\[[^\\]\\n]{1,80}\\]|[\\w.-]{1,80}@[\\w.:~/ -]{1,80})[#$]|\\$)";
/** Not where a \\ joins the line to the one before: there it is a name. */
const PCS_LINE = new RegExp(
  `(?<!\\\\\\r?\\n)^[ \\t]*(?:${PROMPT}[ \\t]+)?(?:sudo[ \\t]+)?pcs(?=[ \\t]|$)`,
  "m",
);
/** A page that shows root's prompt has nothing else. */
const ALL_COMMENTS = /^(?:\s*(?:#.*)?\n)*\s*(?:#.*)?$/;
const PCS_COMMENT = /^[ \t]*#[ \t]+pcs(?=[ \t]+[a-z])/m;

/** One for the whole text: what holds for the first command holds for all. */
export function pcsIssue(text: string): Issue | null {
  const found = PCS_LINE.exec(text) ?? (ALL_COMMENTS.test(text) ? PCS_COMMENT.exec(text) : null);
  if (found === null) return null;
  const before = text.slice(0, found.index);
  const place = { line: before.split("\n").length, column: found[0].length - "pcs".length + 1 };
  const message =
    "this is a command of pcs, and configure reads the words of crmsh. Type it as `quorate pcs ...`; " +
    'in a script, `pcs() { quorate pcs "$@"; }` before the lines does it';
  return { severity: "error", path: "", place, message };
}
