import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseCib, parseXml } from "@quorate/cib";
import { Prng } from "@quorate/core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { compareCase, LEVELS } from "../conformance/compare.ts";
import { CASE_SETS, casesIn, findKit, unpack } from "../conformance/case-sets.ts";
import { decideCase } from "../conformance/run-one-case.ts";
import { rearrange, writeLoosely } from "../conformance/shuffle-cib.ts";
import { schedule } from "./schedule.ts";

const FOUND = CASE_SETS.filter((set) => findKit(set) !== null);
// This line keeps a release check incomplete
if (FOUND.length === 0) process.stderr.write("Skipping tests: no conformance cases\n");

// Skipped without the cases (for 3.0.0: npm run compare -- fetch-cases)
describe.runIf(FOUND.length > 0)("conformance kit", () => {
  let work = "";
  beforeAll(() => {
    work = mkdtempSync(join(tmpdir(), "quorate-conformance-"));
    for (const set of FOUND) unpack(findKit(set), set, work);
  });
  afterAll(() => rmSync(work, { recursive: true, force: true }));

  test.for(CASE_SETS)(
    "every case of Pacemaker $version matches, unless a newer version contradicts it",
    (set, { skip }) => {
      skip(!FOUND.includes(set));
      const { version, isOfPacemaker3, contradicted } = set;
      const failed: string[] = [];
      for (const { expected, xml } of casesIn(join(work, version))) {
        const same = compareCase(expected, decideCase(xml, { now: expected.now, isOfPacemaker3 }));
        if (LEVELS.some((level) => !same[level])) failed.push(expected.id);
      }
      expect(failed.toSorted()).toEqual(contradicted);
    },
  );

  test("shuffling unordered elements and varying the XML syntax changes no decision", () => {
    const decide = (text: string): string => {
      const loaded = parseCib(text);
      return loaded.ok ? JSON.stringify(schedule(loaded.value.cib, 1_700_000_000_000)) : "refused";
    };
    const folder = join(work, FOUND.at(-1).version, "xml");
    const files = readdirSync(folder).filter((_, at) => at % 4 === 0);
    const differing = files.filter((file, seed) => {
      const text = readFileSync(join(folder, file), "utf8"),
        parsed = parseXml(text);
      return (
        parsed.ok &&
        decide(text) !==
          decide(writeLoosely(rearrange(parsed.value, new Prng(seed)), new Prng(seed)))
      );
    });
    expect(differing).toEqual([]);
  });
});
