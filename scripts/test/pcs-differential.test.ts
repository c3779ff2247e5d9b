/** Compares `quorate pcs` with the recorded results of the real pcs 0.12. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { olderForms, readCases, writtenLines } from "../pcs-differential/cases.ts";
import { judgeWith, runnersIn } from "../pcs-differential/compare.ts";

/** `npm run compare -- pcs` runs all lines through the whole command. */
const COMMAND_STRIDE = 100;

const directory = mkdtempSync(join(tmpdir(), "quorate-pcs-"));
afterAll(() => rmSync(directory, { recursive: true, force: true }));
const cases = readCases();
const judge = judgeWith(cases);
const runners = runnersIn(directory);

test("every written line has a recorded result", () => {
  const recorded = new Set(cases.map(({ text }) => text));
  const texts = [...writtenLines().map(({ text }) => text), ...[...olderForms()].flat()];
  expect(texts.length).toBeGreaterThan(300);
  expect(texts.filter((text) => !recorded.has(text))).toEqual([]);
});

test("no line has another result than in pcs, and 95 % of valid lines are accepted", async () => {
  const found = { same: [], older: [], refused: [], different: [] };
  for (const real of cases) found[judge(real, await runners.interpreter(real))].push(real.text);
  expect(found.different).toEqual([]);
  const valid = cases.filter(({ exit }) => exit === 0);
  expect(found.refused.length / valid.length).toBeLessThan(0.05);
  await expect(`${found.refused.join("\n")}\n`).toMatchFileSnapshot(
    "../pcs-differential/testdata/refused.txt",
  );
});

test("the whole command gives the same results as its interpreter", async () => {
  for (const real of cases.filter((_, at) => at % COMMAND_STRIDE === 0)) {
    const { exit, change } = await runners.interpreter(real);
    expect(await runners.command(real), real.text).toMatchObject({ exit, change });
  }
});

test("--force after -- forces nothing", async () => {
  const run = (text: string) => runners.interpreter({ ...cases[0]!, text });
  expect(await run("--force -- property set unheard-of=1")).toMatchObject({ exit: 0 });
  expect(await run("-- property set unheard-of=1 --force")).toMatchObject({ exit: 1, change: [] });
});
