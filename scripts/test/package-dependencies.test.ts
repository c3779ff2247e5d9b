/** Checks the rules for dependencies between packages that lint cannot see in a single file. */
import { globSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";

const ROOT = join(import.meta.dirname, "../..");

const packages = globSync("{libs,services}/*/package.json", { cwd: ROOT }).map((file) => {
  const manifest = JSON.parse(readFileSync(join(ROOT, file), "utf8"));
  const { name, dependencies = {}, devDependencies = {} } = manifest;
  const uses = Object.keys(dependencies);
  return { folder: dirname(file), name, uses, all: [...uses, ...Object.keys(devDependencies)] };
});

/** Returns the packages that one depends on, directly or not. */
function reached(name: string, kind: "uses" | "all"): ReadonlySet<string> {
  const direct = (from: string) => packages.find((one) => one.name === from)?.[kind] ?? [];
  const found = new Set(direct(name));
  for (const one of found) for (const next of direct(one)) found.add(next);
  return found;
}

test("no package depends on itself, not even for its tests", () => {
  expect(packages.filter(({ name }) => reached(name, "all").has(name))).toEqual([]);
});

test("no daemon depends on the command's library", () => {
  const daemons = packages.filter(
    ({ folder }) => folder.startsWith("services/") && folder !== "services/quorate",
  );
  expect(daemons.length).toBeGreaterThan(5);
  expect(daemons.filter(({ name }) => reached(name, "uses").has("@quorate/cli"))).toEqual([]);
});
