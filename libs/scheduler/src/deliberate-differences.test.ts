import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { differences } from "../conformance/compare.ts";
import type { KitDecision } from "../conformance/conformance-format.ts";
import { askOracle, oracleIsInstalled } from "../conformance/crm-simulate-oracle.ts";
import { deliberateCauses } from "../conformance/deliberate-differences.ts";
import { NOW } from "../conformance/generator-state.ts";
import { decideCase } from "../conformance/run-one-case.ts";
import { DELIBERATE_RULES, applies, withoutRules } from "./model/deliberate-rules.ts";

const TESTDATA = join(import.meta.dirname, "../testdata");

/** Each has a random CIB, reduced with `--shrink`, and a recording of Pacemaker's decision. */
const CASES = [
  { name: "blocked-instance" },
  { name: "cloned-group" },
  { name: "inherited-colocations" },
  { name: "interleaved-apart" },
  {
    name: "interleaved-node-max",
    cib: "pacemaker-regressions/pairs-by-what-is-written",
    causes: ["interleaved-apart", "interleaved-node-max"],
  },
  { name: "interleaved-unpaired" },
  { name: "migration-spares" },
  { name: "remote-without-quorum" },
  { name: "unexpected-only", cib: "pacemaker-regressions/active-twice-and-wanted-elsewhere" },
].map(({ name, cib = `deliberate-differences/${name}`, causes = [name] }) => ({
  name,
  causes,
  xml: readFileSync(join(TESTDATA, `${cib}.cib`), "utf8"),
  recording: join(TESTDATA, `deliberate-differences/${name}.pacemaker`),
}));

const decide = (xml: string): KitDecision => decideCase(xml, { now: `@${NOW}` });

test("every rule has a case, and is on the page of differences", () => {
  expect(CASES.map(({ name }) => name)).toEqual(DELIBERATE_RULES);
  const page = readFileSync(
    join(import.meta.dirname, "../../../docs/reference/pacemaker-differences.md"),
    "utf8",
  );
  expect(DELIBERATE_RULES.filter((rule) => !page.includes(`\`${rule}\``))).toEqual([]);
});

test("a suspended rule applies again after a decision that throws", () => {
  expect(() => withoutRules(["cloned-group"], () => decide("<"))).toThrow();
  expect(applies("cloned-group")).toBe(true);
});

describe.each(CASES)("$name", ({ name, causes, xml, recording }) => {
  const pacemaker = (): KitDecision => JSON.parse(readFileSync(recording, "utf8"));

  test("is recognised", () => {
    expect(deliberateCauses(xml, pacemaker(), () => decide(xml))).toEqual(causes);
  });

  test("excuses no second difference in the same case", () => {
    const fencesToo = (): KitDecision => {
      const decision = decide(xml);
      return { ...decision, fencing: [...decision.fencing, { node: "n9", op: "off", reason: "" }] };
    };
    expect(deliberateCauses(xml, pacemaker(), fencesToo)).toEqual([]);
  });

  test("is no excuse where the rule acts outside its situation", () => {
    const other = CASES.find((candidate) => candidate.name === otherThan(name));
    const expected = JSON.parse(readFileSync(other.recording, "utf8"));
    // In this faulty scheduler, the rule under test causes the difference of the other case
    const faulty = (): KitDecision =>
      withoutRules(applies(name) ? [] : other.causes, () => decide(other.xml));
    expect(differences(expected, withoutRules([name], faulty))).toEqual([]);
    expect(deliberateCauses(other.xml, expected, faulty)).toEqual([]);
  });

  // Skipped without an installed crm_simulate of Pacemaker 3
  test.runIf(oracleIsInstalled())("has a true recording", async () => {
    const { decision } = await askOracle(xml);
    const text = JSON.stringify(decision, (key, value) => (key === "reason" ? "" : value));
    await expect(`${text}\n`).toMatchFileSnapshot(recording);
  });
});

function otherThan(name: string): string {
  return name === "remote-without-quorum" ? "cloned-group" : "remote-without-quorum";
}
