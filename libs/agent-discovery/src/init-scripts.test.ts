import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { similarService } from "./init-scripts.ts";

let directory = "";
beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), "quorate-units-"));
  for (const name of [
    "units/bakery.service",
    "units/oven@.service",
    "units/bread.mount",
    "init/mill",
  ]) {
    mkdirSync(join(directory, name, ".."), { recursive: true });
    writeFileSync(join(directory, name), "");
  }
});
afterAll(() => rmSync(directory, { recursive: true, force: true }));

test.each([
  ["systemd", "bakery", null],
  ["systemd", "bakery.service", null],
  ["systemd", "oven@2", null],
  ["systemd", "bread.mount", null],
  ["systemd", "backery", "bakery"],
  ["systemd", "mill", null], // the unit may exist on another machine
  ["lsb", "mil", "mill"],
  ["service", "mill", null],
  ["service", "bakry", "bakery"],
])("for %s:%s suggests %s", async (standard, type, similar) => {
  const places = {
    units: [join(directory, "units"), "/nowhere"],
    scripts: join(directory, "init"),
  };
  expect(await similarService(standard, type, places)).toBe(similar);
});
