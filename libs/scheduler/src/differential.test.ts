import { describe, expect, test, vi } from "vitest";
import { decideCase } from "../conformance/run-one-case.ts";
import { injectFaults } from "../conformance/inject-faults.ts";
import { NOW } from "../conformance/generator-state.ts";
import { FEATURES, generateCib, parseFeatures } from "../conformance/generate.ts";
import type { Feature } from "../conformance/generate.ts";
import { compareWithPacemaker } from "../conformance/compare-with-pacemaker.ts";
import { oracleIsInstalled } from "../conformance/crm-simulate-oracle.ts";
import { whyNoPacemaker } from "../conformance/pacemaker-shell.ts";
import { shrink } from "../conformance/shrink.ts";

const SEEDS = Array.from({ length: 25 }, (_, seed) => seed + 1);
const all = parseFeatures("all");

/** For each feature, a pattern that appears in a CIB only if the feature is enabled. */
const TRACES: Readonly<Partial<Record<Feature, RegExp>>> = {
  groups: /<group /,
  clones: /<clone /,
  promotable: /name="promotable"/,
  sets: /<resource_set /,
  tickets: /<rsc_ticket /,
  utilization: /<utilization /,
  migration: /name="allow-migrate"/,
  remote: /type="remote"|name="remote-node"/,
  bundles: /<bundle /,
  rules: /<rule /,
  failures: /_last_failure_0/,
  history: /op-status="-1"|old-value|id="orphan"/,
  templates: /<template |<tag |rsc-pattern/,
  unfencing: /unfencing/,
  locks: /shutdown-lock/,
  options: /priority-fencing-delay|stop-orphan-actions|node-health-base|fencing-level/,
};

describe("random CIBs", () => {
  test("the same seed and features give the same CIB; different seeds give different CIBs", () => {
    for (const seed of SEEDS) expect(generateCib(seed, all)).toBe(generateCib(seed, all));
    expect(new Set(SEEDS.map((seed) => generateCib(seed, all))).size).toBe(SEEDS.length);
  });

  test.each(Object.entries(TRACES))("generates %s only if requested", (feature, trace) => {
    const others = new Set(
      FEATURES.filter((one) => one !== feature && !(feature === "clones" && one === "promotable")),
    );
    expect(SEEDS.some((seed) => trace.test(generateCib(seed, all)))).toBe(true);
    expect(SEEDS.filter((seed) => trace.test(generateCib(seed, others)))).toEqual([]);
  });

  test("rejects an unknown feature and lists the valid ones", () => {
    expect(() => parseFeatures("groups,clowns")).toThrow(
      "Unknown feature clowns. Valid features: all, primitives, groups",
    );
  });

  test("every CIB can be scheduled, also after fault injection", () => {
    for (const seed of SEEDS.slice(0, 6)) {
      const xml = generateCib(seed, all);
      expect(() => decideCase(xml, { now: `@${NOW}` })).not.toThrow();
      expect(injectFaults(xml, seed)).toBe(injectFaults(xml, seed));
      expect(() => decideCase(injectFaults(xml, seed), { now: `@${NOW}` })).not.toThrow();
    }
  });
});

test("shrinking removes elements and attributes that do not affect the difference", async () => {
  const small = await shrink(
    '<cib><nodes id="n"/><resources><group id="g"><primitive id="a"/><primitive id="b"/></group><clone id="c" score="1"><group id="d"/></clone></resources></cib>',
    async (xml) => xml.includes('id="b"') && xml.includes("<clone "),
  );
  expect(small).toBe(
    '<cib><resources><group id="g"><primitive id="b"/></group><clone id="c"/></resources></cib>',
  );
});

// Skipped without an installed crm_simulate of Pacemaker 3
describe.runIf(oracleIsInstalled())("comparison with Pacemaker", () => {
  test.each(SEEDS.slice(6, 14))("seed %i matches, also after fault injection", async (seed) => {
    let xml = generateCib(seed, all);
    for (let round = 0; round < 2; round++) {
      const verdict = await compareWithPacemaker(xml);
      if (verdict === null) throw new Error("Pacemaker rejected the CIB");
      expect(verdict.lines).toEqual([]);
      xml = injectFaults(verdict.cibAfter, seed);
    }
  });
});

test("names the package to install if crm_simulate is missing", () => {
  vi.stubEnv("QUORATE_PACEMAKER_SHELL", "/nonexistent");
  try {
    expect(whyNoPacemaker()).toMatch(
      /^crm_simulate is not installed\. Install pacemaker-cli-utils/,
    );
  } finally {
    vi.unstubAllEnvs();
  }
});
