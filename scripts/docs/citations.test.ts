/**
 * Checks that every cited rule, decision and invariant is defined in the docs, and that the
 * simulation checks the documented invariants.
 */
import { expect, test } from "vitest";
import { placeOf, readText, textFiles } from "./project-files.ts";

interface Source {
  /** A pattern for the word that precedes the ids in a citation. */
  readonly name: string;
  readonly page: string;
  readonly id: string;
  /** Matches the definition of an id in `page`. */
  readonly definition: RegExp;
}

const RULES = /^(?:- |\| )\*\*([A-Z]\d+)\b|^## ([A-Z])\. /gm;
const RULE_PAGES = ["1-state", "2-assignment", "3-actions"];

const SOURCES: readonly Source[] = [
  ...RULE_PAGES.map((name) => ({
    name,
    page: `libs/scheduler/rules/${name}.md`,
    id: String.raw`[A-Z]\d*`,
    definition: RULES,
  })),
  {
    name: "[Dd]ecisions?",
    page: "docs/decisions.md",
    id: String.raw`"[A-Z][^"]*"`,
    definition: /^### (.+)$/gm,
  },
  {
    name: "[Ii]nvariants?",
    page: "docs/decisions.md",
    id: String.raw`\d+`,
    definition: /^(\d+)\. /gm,
  },
];

/** Matches whitespace, including a line break inside a comment. */
const GAP = String.raw`\s+(?:(?:\*|//|#)\s+)?`;

/**
 * Matches citations such as `3-actions.md N18 to N20, I23`. The `.md` is optional, and a remark in
 * brackets may follow an id.
 */
function citationsOf({ name, id }: Source): RegExp {
  const next = String.raw`(?:${GAP}\([^()]*\))?(?:,|${GAP}(?:and|or|to))${GAP}${id}(?!\w)`;
  return new RegExp(String.raw`\b${name}(?:\.md)?${GAP}(${id}(?!\w)(?:${next})*)`, "g");
}

function definedIn({ page, definition }: Source): ReadonlySet<string> {
  return new Set([...readText(page).matchAll(definition)].map((match) => match[1] ?? match[2]!));
}

test.each(SOURCES)("every citation of $name is defined in $page", (source) => {
  const defined = definedIn(source);
  const ids = new RegExp(String.raw`(?<!\w)${source.id}(?!\w)`, "g");
  let count = 0;
  const missing = textFiles().flatMap((path) => {
    const text = readText(path);
    return [...text.matchAll(citationsOf(source))].flatMap((citation) => {
      const list = citation[1]!.replaceAll(/\([^()]*\)/g, "");
      const cited = [...list.matchAll(ids)].map(([id]) =>
        id.replaceAll(new RegExp(GAP, "g"), " ").replaceAll('"', ""),
      );
      count += cited.length;
      const place = placeOf(path, text, citation.index);
      return cited.filter((id) => !defined.has(id)).map((id) => `${place} cites ${id}`);
    });
  });
  expect(missing).toEqual([]);
  expect(count).toBeGreaterThan(0);
});

test("a rule is cited with its page", () => {
  const bare = /\((?:[A-Z]\d{1,2}(?:, | to )?)+\)/g;
  const outside = textFiles("libs").filter((path) => !path.startsWith("libs/scheduler/rules/"));
  const places = outside.flatMap((path) => {
    const text = readText(path);
    return [...text.matchAll(bare)].map(
      ({ 0: ids, index }) => `${placeOf(path, text, index)} ${ids}`,
    );
  });
  expect(places).toEqual([]);
});

test.each(RULE_PAGES)("every bare rule id in %s is defined on that page", (name) => {
  const source = SOURCES.find((one) => one.name === name)!;
  const defined = definedIn(source);
  const elsewhere = SOURCES.map((other) => citationsOf(other).source).join("|");
  const text = readText(source.page).replaceAll(new RegExp(`\`[^\`]*\`|${elsewhere}`, "g"), "");
  const mentioned = text.matchAll(/(?<![\w./:<-])[A-Z]\d{1,2}(?![\w%])/g);
  expect([...mentioned].map(([id]) => id).filter((id) => !defined.has(id))).toEqual([]);
});

test("the simulation checks the invariants of docs/decisions.md, and its page says how", () => {
  const defined = [...definedIn(SOURCES.find(({ name }) => name.includes("nvariant"))!)];
  const checks = textFiles("libs/sim/src").filter((path) => !path.endsWith(".test.ts"));
  const violations = checks.flatMap((path) => [...readText(path).matchAll(/`invariant (\d+): /g)]);
  expect(numbers(violations)).toEqual(defined);
  expect(numbers(readText("docs/internals/simulation.md").matchAll(/^\| (\d+) \| /gm))).toEqual(
    defined,
  );
});

function numbers(matches: Iterable<RegExpMatchArray>): readonly string[] {
  return [...new Set(Array.from(matches, (match) => match[1]!))].toSorted(
    (a, b) => Number(a) - Number(b),
  );
}
