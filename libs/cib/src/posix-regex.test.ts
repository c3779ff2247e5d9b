import { Prng } from "@quorate/core";
import { describe, expect, test } from "vitest";
import { compilePattern } from "./posix-regex.ts";

/** Returns the match as `whole|group|group`, or "no pattern" or "no match". */
function outcome(pattern: string, text: string, ignoreCase = false): string {
  const compiled = compilePattern(pattern, { ignoreCase });
  return compiled === null ? "no pattern" : (compiled.match(text)?.join("|") ?? "no match");
}

// The expected results come from `grep -E` and bash's `[[ =~ ]]`, which use the same library as
// Pacemaker
test.each<readonly [pattern: string, text: string, want: string]>([
  ["web", "my-web-1", "web"],
  ["^web", "my-web", "no match"],
  ["^web-[0-9]+$", "web-12", "web-12"],
  ["^vm-(.*)-(a|b)$", "vm-x-y-b", "vm-x-y-b|x-y|b"],
  ["[[:digit:]]{2}", "a1b234", "23"],
  ["[^[:alpha:]_]", "ab_1", "1"],
  ["[]a]+", "x]a]", "]a]"],
  ["[a\\]+", "x\\a", "\\a"],
  ["[a-c-]+", "xb-d", "b-"],
  ["a|ab|abc", "xabcd", "abc"],
  ["(a|ab)(c|bcd)?", "abcd", "abcd|a|bcd"],
  ["x*", "aaa", ""],
  ["(a*)*b", "aaab", "aaab|aaa"],
  ["(a)|b", "b", "b|"],
  ["a{2,}", "aaaa", "aaaa"],
  ["a{,2}b", "aaab", "aab"],
  ["a{0}b", "ab", "b"],
  ["(ab){2}", "ababab", "abab|ab"],
  ["a.c", "a\u{1f600}c", "a\u{1f600}c"],
  ["\\.", "a.b", "."],
  ["\\d", "1d", "d"],
  ["\\w+", "-ab_1-", "ab_1"],
  ["a)", "a)", "a)"],
  ["()", "a", "|"],
  ["a||b", "b", "b"],
  ["$^", "", ""],
  ["(", "a", "no pattern"],
  ["*a", "a", "no pattern"],
  ["[a", "a", "no pattern"],
  ["[b-a]", "a", "no pattern"],
  ["a{3,2}", "a", "no pattern"],
  ["a{300}", "a", "no pattern"],
  ["a\\", "a", "no pattern"],
  ["\\<a", "a", "no pattern"],
  ["[[.a.]]", "a", "no pattern"],
  ["^*", "a", "no pattern"],
  ["[[:nonsense:]]", "a", "no pattern"],
  ["((a{200}){200}){200}", "a", "no pattern"],
  ["(".repeat(100_000), "", "no pattern"],
])("%s in %s: %s", (pattern, text, want) => expect(outcome(pattern, text)).toBe(want));

test("can match case-insensitively", () =>
  expect(["web[a-c]", "WEB[A-C]"].map((pattern) => outcome(pattern, "WebB", true))).toEqual([
    "WebB",
    "WebB",
  ]));

describe("patterns that take exponential time in a backtracking matcher", () => {
  test.each(["^(a+)+$", "^(a|a)*$", "^(a|aa)+$", "(.*)*(.*)*(.*)*x$"])("%s", (pattern) =>
    expect(outcome(pattern, `${"a".repeat(2_000)}!`)).toBe("no match"),
  );
});

test("property: matches at the same position as JavaScript's RegExp", () => {
  const pieces = [
    "a",
    "b",
    "c",
    ".",
    "[ab]",
    "[^a]",
    "(a|b)",
    "(ab)",
    "a*",
    "b+",
    "(a|bc)?",
    "c{1,2}",
    "(b*)",
    "|",
  ];
  for (let seed = 0; seed < 3_000; seed++) {
    const prng = new Prng(seed);
    const pattern = Array.from(
      { length: 1 + prng.below(5) },
      () => pieces[prng.below(pieces.length)],
    ).join("");
    const text = Array.from({ length: prng.below(8) }, () => "abc"[prng.below(3)]).join("");
    const theirs = new RegExp(pattern).exec(text),
      ours = compilePattern(pattern)?.match(text) ?? null;
    expect(ours === null, `${pattern} in ${text}`).toBe(theirs === null);
    // JavaScript returns the first match that it finds, whereas POSIX returns the longest match
    if (ours !== null && theirs !== null)
      expect(ours[0]?.startsWith(theirs[0]), `${pattern} in ${text}: ${ours[0]}`).toBe(true);
  }
});
