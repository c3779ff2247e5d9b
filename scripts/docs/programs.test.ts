/**
 * Checks that the build compiles all packages, and that the launchers in bin/ find their modules.
 */
import { existsSync, globSync, readdirSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { PROJECT, readText } from "./project-files.ts";

test("every launcher in bin/ has a built module", () => {
  const modules = readdirSync(join(PROJECT, "bin")).flatMap((program) =>
    [...readText(join("bin", program)).matchAll(/^find_main \S+ (\S+)$/gm)].map(
      ([, path]) => path!,
    ),
  );
  expect(modules).toContain("services/node/dist/main.js");
  expect(modules.filter((path) => !existsSync(join(PROJECT, path)))).toEqual([]);
});

test("every package is compiled", () => {
  const { references } = JSON.parse(readText("tsconfig.json")) as {
    references: { path: string }[];
  };
  // The fixtures run from their sources
  const packages = globSync("{libs,services}/!(fixtures)/tsconfig.json", { cwd: PROJECT }).map(
    dirname,
  );
  expect(references.map(({ path }) => join(path)).toSorted()).toEqual(packages.toSorted());
});
