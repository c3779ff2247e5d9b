/**
 * `npm run compare -- record-pcs --pcs COMMAND [--seed N --count N] [--again] [--directory DIR]`
 * runs the lines that have no recorded result through a real pcs. `--seed` adds a batch of random
 * lines, and `--again` records all lines anew. pcs only changes a file in DIR, never a cluster.
 */
import { spawnSync } from "node:child_process";
import { copyFileSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { readToolOptions, usage, whole } from "../parse-dev-script-options.ts";
import {
  type Case,
  type Line,
  argumentsOf,
  olderForms,
  readCases,
  rootOf,
  testdata,
  writeCases,
  writtenLines,
} from "./cases.ts";
import { changeOf } from "./cib-change.ts";
import { randomLines } from "./random-lines.ts";

const TIMEOUT_MS = 120_000;

const options = readToolOptions({
  pcs: { type: "string" },
  seed: { type: "string" },
  count: { type: "string", default: "200" },
  again: { type: "boolean", default: false },
  directory: { type: "string", default: tmpdir() },
});
const [program = "", ...leading] = (options.pcs ?? usage("--pcs COMMAND is required")).split(" ");
const directory = mkdtempSync(join(options.directory, "pcs-"));
try {
  const version = pcs(["--version"]).output.trim();
  if (!version.startsWith("0.12.")) throw new Error(`expected pcs 0.12, found "${version}"`);
  const old = readCases();
  const keyOf = ({ cib, text }: Line): string => `${cib} ${text}`;
  const known = new Map(options.again ? [] : old.map((one) => [keyOf(one), one]));
  const older = [...olderForms()].flat().map((text) => ({ batch: "written", cib: "site", text }));
  const random = old.filter(({ batch }) => batch !== "written");
  const wanted = new Map<string, Line>();
  for (const line of [...writtenLines(), ...random, ...older, ...newBatch()]) {
    if (!wanted.has(keyOf(line))) wanted.set(keyOf(line), line);
  }
  const cases = [...wanted].map(([key, line]) => ({
    ...(known.get(key) ?? record(line)),
    batch: line.batch,
  }));
  const title = `Results of pcs ${version}, written by \`npm run compare -- record-pcs\`.`;
  writeCases(testdata("recorded.txt"), title, cases);
  process.stdout.write(`${cases.length} lines are recorded\n`);
} finally {
  rmSync(directory, { recursive: true });
}

function newBatch(): Line[] {
  if (options.seed === undefined) return [];
  const seed = whole("--seed", options.seed, 0);
  const texts = randomLines(seed, whole("--count", options.count, 1));
  return texts.map((text) => ({ batch: `seed-${seed}`, cib: "site", text }));
}

function record(line: Line): Case {
  const [start, file] = [testdata(`${line.cib}.xml`), join(directory, "cib.xml")];
  copyFileSync(start, file);
  const words = argumentsOf(line.text, file);
  const nowMs = Date.now();
  const { exit } = pcs(words);
  return { ...line, exit, change: changeOf(rootOf(start), rootOf(file), { words, nowMs }) };
}

function pcs(args: readonly string[]): { readonly exit: number; readonly output: string } {
  const how = { cwd: directory, input: "", encoding: "utf8", timeout: TIMEOUT_MS } as const;
  const { status, stdout, error } = spawnSync(program, [...leading, ...args], how);
  if (status === null) throw new Error(`pcs ${args.join(" ")} did not finish`, { cause: error });
  return { exit: status, output: stdout };
}
