/**
 * `npm run compare -- record-crm --root DIR [--seed N --cibs N --count N] [--again]` runs random
 * lines through the real crmsh and crm_resource of the Debian 13 in DIR, which may be `/`. `--seed`
 * adds `--count` lines for each of `--cibs` CIBs, and `--again` records all lines anew. The tools
 * only change a temporary file, never a cluster. Needs root.
 */
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { join, relative } from "node:path";
import { readToolOptions, usage, whole } from "../parse-dev-script-options.ts";
import { type Case, type Line, readCases, writeCases } from "../pcs-differential/cases.ts";
import { type Ending, RECORDING, cibOf, equivalentOf, outcomeOf } from "./cases.ts";
import { randomLines } from "./random-lines.ts";

const TIMEOUT_MS = 120_000;

const options = readToolOptions({
  root: { type: "string" },
  seed: { type: "string" },
  cibs: { type: "string", default: "2" },
  count: { type: "string", default: "60" },
  again: { type: "boolean", default: false },
});
const root = options.root ?? usage("--root DIR is required");
const directory = mkdtempSync(join(root, "tmp", "crm-"));
const file = join(directory, "cib.xml");
try {
  const versions = [
    await versionOf("crm", "crm 5."),
    await versionOf("crm_resource", "Pacemaker 3."),
  ];
  const old = readCases(RECORDING);
  const keyOf = ({ cib, text }: Line): string => `${cib} ${text}`;
  const known = new Map(options.again ? [] : old.map((one) => [keyOf(one), one]));
  const lines = [...old, ...newLines()].flatMap(({ batch, text }) => {
    const line = { batch, cib: cibOf({ batch }).digest, text };
    return [line, { ...line, text: equivalentOf(line) ?? text }];
  });
  const cases: Case[] = [];
  for (const [key, line] of new Map(lines.map((one) => [keyOf(one), one])))
    cases.push(known.get(key) ?? { ...line, ...(await outcomeOf(line, file, run)) });
  const title = `Results of ${versions.join(" and ")}, written by \`npm run compare -- record-crm\`.`;
  writeCases(RECORDING, title, cases);
  process.stdout.write(`${cases.length} lines are recorded\n`);
} finally {
  rmSync(directory, { recursive: true });
}

function newLines(): Pick<Line, "batch" | "text">[] {
  if (options.seed === undefined) return [];
  const [first, count] = [whole("--seed", options.seed, 0), whole("--count", options.count, 1)];
  const seeds = Array.from({ length: whole("--cibs", options.cibs, 1) }, (_, at) => first + at);
  return seeds.flatMap((seed) =>
    randomLines(seed, count).map((text) => ({ batch: `${seed}`, text })),
  );
}

async function versionOf(tool: string, expected: string): Promise<string> {
  const [version = ""] = (await run([tool, "--version"])).output.split("\n");
  if (version.startsWith(expected)) return version;
  throw new Error(`expected ${expected}x in ${root}, found "${version}"`);
}

async function run(words: readonly string[]): Promise<Ending> {
  const env = {
    PATH: "/usr/sbin:/usr/bin:/sbin",
    HOME: "/root",
    CIB_file: `/${relative(root, file)}`,
  };
  const how = { env, input: "", encoding: "utf8", timeout: TIMEOUT_MS } as const;
  const nowMs = Date.now();
  const { status, stdout, stderr, error } = spawnSync("chroot", [root, ...words], how);
  if (status === null) throw new Error(`${words.join(" ")} did not finish`, { cause: error });
  return { exit: status, output: stdout, errors: stderr, nowMs };
}
