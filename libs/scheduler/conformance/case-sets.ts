/** The two sets of regression cases in the conformance kit. */
// oxlint-disable-next-line no-restricted-imports -- this test tool must run tar
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import type { ExpectedCase } from "./compare.ts";
import { CONTRADICTED_CASES } from "./contradicted-cases.ts";

/** Where `npm run compare -- fetch-cases` puts the set of Pacemaker 3. */
export const FETCHED_KIT: string = join(import.meta.dirname, "../../../.cache/conformance");
/** An optional kit beside the checkout, which may have both sets. */
const OUTER_KIT = join(import.meta.dirname, "../../../../shared/conformance");

export interface CaseSet {
  /** The version of Pacemaker that made the expected decisions. */
  readonly version: string;
  /** The folder in the kit that has `xml.tar.xz` and `expected.tar.xz`. */
  readonly folder: string;
  readonly isOfPacemaker3: boolean;
  /** The sorted ids of the cases that must differ. */
  readonly contradicted: readonly string[];
}

export const PACEMAKER_3: CaseSet = {
  version: "3.0.0",
  folder: "pacemaker-3",
  isOfPacemaker3: true,
  contradicted: [],
};
export const CASE_SETS: readonly CaseSet[] = [
  PACEMAKER_3,
  { version: "2.1.5", folder: ".", isOfPacemaker3: false, contradicted: CONTRADICTED_CASES },
];

const UNPACK_TIMEOUT_MS = 120_000;

/** Returns the kit that has the set, or null. Without `named`, the default places are tried. */
export function findKit({ folder }: CaseSet, named?: string): string | null {
  const kits = named === undefined ? [FETCHED_KIT, OUTER_KIT] : [named];
  return kits.find((kit) => existsSync(join(kit, folder, "xml.tar.xz"))) ?? null;
}

/** Unpacks a set into the folder of `work` that is named after its version, and returns it. */
export function unpack(kit: string, { version, folder }: CaseSet, work: string): string {
  const target = join(work, version);
  mkdirSync(target, { recursive: true });
  for (const archive of ["xml.tar.xz", "expected.tar.xz"])
    execFileSync("tar", ["-xJf", join(kit, folder, archive), "-C", target], {
      timeout: UNPACK_TIMEOUT_MS,
    });
  return target;
}

/** Reads the cases of an unpacked set, except those for which Pacemaker made no decision. */
export function* casesIn(
  folder: string,
): Generator<{ readonly expected: ExpectedCase; readonly xml: string }> {
  for (const file of readdirSync(join(folder, "expected")).toSorted()) {
    const text = readFileSync(join(folder, "expected", file), "utf8");
    const expected = JSON.parse(text) as ExpectedCase;
    if (expected.error !== undefined) continue;
    yield { expected, xml: readFileSync(join(folder, "xml", `${expected.id}.xml`), "utf8") };
  }
}
