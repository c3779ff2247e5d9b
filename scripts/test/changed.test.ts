import { expect, test } from "vitest";
import { affectedBy } from "./changed.mjs";
import { readProject } from "./working-tree.mjs";

const project = readProject();

test("nothing is selected without a change", () => {
  expect(affectedBy([], project)).toEqual({ suites: [], unit: [] });
});

test("a changed unit test selects only itself", () => {
  expect(affectedBy(["libs/raft/src/safety.test.ts"], project)).toEqual({
    suites: ["docs", "format", "lint", "types"],
    unit: ["libs/raft/src/safety.test.ts"],
  });
});

test("a library selects its direct and indirect users, the simulation and the clusters", () => {
  const { suites, unit } = affectedBy(["libs/raft/src/leader.ts"], project);
  expect(suites).toEqual(["clusters", "docs", "format", "lint", "simulation", "types"]);
  expect(unit).toEqual(expect.arrayContaining(["libs/raft/", "libs/sim/", "services/node/"]));
  expect(unit).not.toContain("libs/cib/");
});

test("a service does not select the simulation, and the simulator no cluster", () => {
  expect(affectedBy(["services/notifier/src/x.ts"], project).suites).not.toContain("simulation");
  expect(affectedBy(["libs/sim/src/world.ts"], project)).toEqual({
    suites: ["docs", "format", "lint", "simulation", "types"],
    unit: ["libs/sim/"],
  });
});

test("a page selects the unit tests that read it", () => {
  const { suites, unit } = affectedBy(["docs/reference/recipients.md"], project);
  expect(suites).toEqual(["docs"]);
  expect(unit).toContainEqual(expect.stringMatching(/module-sink\.test\.ts$/));
});

test.each(["proto/a.proto", "package-lock.json", "libs/cib/package.json", "deploy/ocf/Dummy"])(
  "%s selects everything",
  (file) => expect(affectedBy([file], project)).toBe("all"),
);
