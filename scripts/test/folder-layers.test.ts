/**
 * Checks that the policy engine's directories form layers: a source file never imports from a
 * higher layer.
 */
import { globSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";

const SOURCE = join(import.meta.dirname, "../../libs/policy-engine/src");

/** The layers, from the lowest to the highest. */
const LAYERS = [
  "io",
  "node-state",
  "shared-files",
  "resource-state",
  "fence-state",
  "snapshot",
  "planning/graph",
  "planning/rules",
  "planning",
  "liveness",
  "device-checks",
  "problems",
  "explain",
  "preview",
  "rolling",
  "consensus",
  "migration",
  "requests",
  "local",
  "background",
  "dc/fencing",
  "dc/transition",
  "dc/view",
  "dc",
  "two-node",
  "fence-drill",
  "routing",
  ".",
  "testbed",
];

const files = globSync("**/*.ts", { cwd: SOURCE }).filter((file) => !file.endsWith(".test.ts"));

test("every folder is a layer", () => {
  expect([...new Set(files.map(dirname))].sort()).toEqual(LAYERS.toSorted());
});

test("no file imports from a higher layer", () => {
  const upward = files.flatMap((file) =>
    [...readFileSync(join(SOURCE, file), "utf8").matchAll(/(?:from |import\()"(\.[^"]+)"/g)]
      .map(([, path]) => join(dirname(file), path!))
      .filter((target) => LAYERS.indexOf(dirname(target)) > LAYERS.indexOf(dirname(file)))
      .map((target) => `${file} imports ${target}`),
  );
  expect(upward).toEqual([]);
});
