import { readFileSync, readdirSync } from "node:fs";
import { expect, test } from "vitest";
import { runScenario } from "../scenario.ts";
import type { StoredScenario } from "./site.ts";

const FOLDER = new URL("../../testdata/sites/", import.meta.url);

test.each(readdirSync(FOLDER))("the scenario %s, which once failed, passes", (name) => {
  const { seed, site } = JSON.parse(readFileSync(new URL(name, FOLDER), "utf8")) as StoredScenario;
  expect(runScenario({ seed, site }).violation).toBeNull();
});
