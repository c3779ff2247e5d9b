/**
 * Tests `crm_shadow` and the commands that work on shadow CIBs. A CIB file is used instead of a
 * real cluster.
 */
import { mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { emptyCib, serializeCib } from "@quorate/cib";
import { afterEach, beforeEach, expect, test } from "vitest";
import { fakeCliEnvironment } from "@quorate/fixtures/cli-environment";
import { runCli } from "../run-cli.ts";

let directory: string;
let out: string;
let errors: string;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "quorate-shadow-"));
  writeFileSync(join(directory, "live.xml"), serializeCib(emptyCib()));
  [out, errors] = ["", ""];
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

function run(line: string, env: Readonly<Record<string, string>> = {}): Promise<number> {
  const environment = fakeCliEnvironment({
    env: {
      CIB_file: join(directory, "live.xml"),
      CIB_shadow_dir: join(directory, "shadows"),
      ...env,
    },
    cwd: directory,
    write: (text: string) => void (out += text),
    writeError: (text: string) => void (errors += text),
  });
  return runCli(line.split(" "), environment, "1");
}

const live = (): string => readFileSync(join(directory, "live.xml"), "utf8");
const shadow = { CIB_shadow: "try" };

test("changes go to the shadow CIB and are committed all at once", async () => {
  expect(await run("crm cib new try")).toBe(0);
  expect(out).toContain("export CIB_shadow=try");
  expect(await run("configure primitive a Dummy op monitor 9s", shadow)).toBe(0);
  expect(await run("crm crm_attribute -n stonith-enabled -v false", shadow)).toBe(0);
  expect(live()).not.toContain("Dummy");
  expect(await run("crm crm_shadow --diff", shadow)).toBe(1);
  expect(out).toContain("<diff");
  expect(await run("crm crm_shadow -C try", shadow)).toBe(64);
  expect(await run("crm crm_shadow -C try --force", shadow)).toBe(0);
  expect(live()).toMatch(/type="Dummy"[^]*name="monitor"/);
  expect(live()).toContain(`name="stonith-enabled" value="false"`);
  expect(await run("crm crm_shadow -D try --force", shadow)).toBe(0);
  expect(readdirSync(join(directory, "shadows"))).toEqual([]);
});

test("refuses to commit over a concurrent change", async () => {
  expect(await run("configure primitive old Dummy op monitor 9s")).toBe(0);
  expect(await run("crm crm_shadow --create=try")).toBe(0);
  expect(await run("configure primitive mine Dummy op monitor 9s", shadow)).toBe(0);
  expect(await run("configure primitive theirs Dummy op monitor 9s")).toBe(0);
  expect(await run("crm cib commit try")).toBe(103);
  expect(errors).toContain("the cluster was changed since try was created");
  expect(live()).toMatch(/id="theirs"/);
});

test.each([
  { line: "crm crm_shadow -w", exit: 105, says: "no shadow CIB is in use" },
  { line: "crm crm_shadow -s none", exit: 105, says: "there is no shadow CIB none" },
  { line: "crm crm_shadow -c ../etc", exit: 64, says: "cannot be the name of a shadow CIB" },
  { line: "configure show", shadow: "../x", exit: 64, says: "cannot be the name of a shadow CIB" },
  { line: "resource list", shadow: "none", exit: 69, says: "needs a running cluster" },
])("$line with $shadow: $says", async ({ line, shadow: name, exit, says }) => {
  expect(await run(line, name === undefined ? {} : { CIB_shadow: name })).toBe(exit);
  expect(errors).toContain(says);
});

test("overwrites an existing shadow CIB only with -f", async () => {
  expect(await run("crm crm_shadow -c try")).toBe(0);
  expect(await run("crm crm_shadow -e try")).toBe(108);
  expect(await run("crm crm_shadow -e try -f")).toBe(0);
});
