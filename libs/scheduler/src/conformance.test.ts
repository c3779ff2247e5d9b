import { execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseCib, parseXml } from "@quorate/cib";
import { Prng } from "@quorate/core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { compareCase, LEVELS } from "../conformance/compare.ts";
import type { ExpectedCase } from "../conformance/compare.ts";
import { decideCase } from "../conformance/run-one-case.ts";
import { KNOWN_DIFFERENCES } from "../conformance/known-differences.ts";
import { rearrange, writeLoosely } from "../conformance/shuffle-cib.ts";
import { schedule } from "./schedule.ts";

const KIT = join(import.meta.dirname, "../../../../shared/conformance");

describe.runIf(existsSync(join(KIT, "xml.tar.xz")))("conformance kit", () => {
  let work = "";
  beforeAll(() => {
    work = mkdtempSync(join(tmpdir(), "quorate-conformance-"));
    for (const archive of ["xml", "expected"])
      execFileSync("tar", ["-xJf", join(KIT, `${archive}.tar.xz`), "-C", work]);
  });
  afterAll(() => rmSync(work, { recursive: true, force: true }));

  test.each([1, 2, 3, 4, 5, 6, 7])(
    "tier %i: every case matches Pacemaker, except for the known differences",
    (tier) => {
      const cases = readdirSync(join(work, "expected")).map(
        (file) => JSON.parse(readFileSync(join(work, "expected", file), "utf8")) as ExpectedCase,
      );
      const mine = cases.filter(
        (expected) => expected.tier === tier && expected.error === undefined,
      );
      const failed = mine.filter((expected) => {
        const same = compareCase(
          expected,
          decideCase(readFileSync(join(work, "xml", `${expected.id}.xml`), "utf8"), expected),
        );
        return LEVELS.some((level) => !same[level]);
      });
      expect(failed.map(({ id }) => id).toSorted()).toEqual(
        mine
          .map(({ id }) => id)
          .filter((id) => KNOWN_DIFFERENCES.has(id))
          .toSorted(),
      );
    },
  );

  test("shuffling unordered elements and varying the XML syntax changes no decision", () => {
    const decide = (text: string): string => {
      const loaded = parseCib(text);
      return loaded.ok ? JSON.stringify(schedule(loaded.value.cib, 1_700_000_000_000)) : "refused";
    };
    const files = readdirSync(join(work, "xml")).filter((_, at) => at % 4 === 0);
    const differing = files.filter((file, seed) => {
      const text = readFileSync(join(work, "xml", file), "utf8"),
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
