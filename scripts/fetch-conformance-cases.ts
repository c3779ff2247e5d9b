/**
 * Makes the conformance cases of Pacemaker 3 in `.cache/`, without root. The inputs are from Debian
 * 13's source package, and the expected decisions from its `crm_simulate`. The inputs are under the
 * GPL, and must not be committed.
 */
import { execFileSync } from "node:child_process";
import {
  globSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { downloadDebianSource } from "@quorate/fixtures/debian-package";
import { FETCHED_KIT, PACEMAKER_3 } from "../libs/scheduler/conformance/case-sets.ts";
import { askOracle } from "../libs/scheduler/conformance/crm-simulate-oracle.ts";
import { PACEMAKER_SUITE, provideCrmSimulate } from "./debian-crm-simulate.ts";
import { readToolOptions } from "./parse-dev-script-options.ts";

/** The id of each case, and its date if it has one. */
type Cases = ReadonlyMap<string, string | undefined>;

/** The time of a case that has none of its own. */
const DEFAULT_DATE = "2026-01-01 00:00:00Z";
const TAR_TIMEOUT_MS = 600_000;

readToolOptions({});
mkdirSync(FETCHED_KIT, { recursive: true });
const work = mkdtempSync(join(FETCHED_KIT, "unfinished-"));
try {
  console.log("Downloading Pacemaker's source and crm_simulate from Debian 13 ...");
  const cases = await fetchInputs();
  await provideCrmSimulate();
  await decideAll(cases);
  pack();
  console.log(`${cases.size} cases are ready. To run them: npm run compare -- conformance`);
} catch (error) {
  console.error(
    `Cannot fetch the cases: ${error instanceof Error ? error.message : String(error)}`,
  );
  console.error("This needs apt, xz and access to Debian's archive.");
  process.exitCode = 1;
} finally {
  rmSync(work, { recursive: true, force: true });
}

/** Unpacks the CIBs, and returns the cases that Pacemaker's test driver lists. */
async function fetchInputs(): Promise<Cases> {
  await downloadDebianSource("pacemaker", { suite: PACEMAKER_SUITE, dir: work });
  const archive = find(`pacemaker_${PACEMAKER_3.version}.orig.tar.{gz,xz}`);
  const members = ["*/cts/scheduler/xml", "*/cts/cts-scheduler.in"];
  tar("-xf", archive, "--strip-components=2", "--wildcards", ...members);
  const driver = readFileSync(join(work, "cts-scheduler.in"), "utf8");
  const cases = driver.matchAll(/^ *SchedulerTest\("([^"]+)"(?:.*\["-t", "([^"]+)")?/gm);
  return new Map([...cases].map(([, id = "", date]) => [id, date]));
}

/** Writes the expected decisions. */
async function decideAll(cases: Cases): Promise<void> {
  if (cases.size === 0) throw new Error("cts-scheduler.in of the source package lists no case");
  console.log(`Running crm_simulate on ${cases.size} CIBs ...`);
  mkdirSync(join(work, "expected"));
  for (const [id, ownDate] of cases) {
    const xml = readFileSync(join(work, "scheduler", "xml", `${id}.xml`), "utf8");
    const epoch = /<cib\b[^>]*\sexecution-date="(\d+)"/.exec(xml)?.[1];
    const date = ownDate ?? (epoch === undefined ? DEFAULT_DATE : undefined);
    const answer = await askOracle(xml, date);
    if (answer === null) throw new Error(`crm_simulate gave no decision for ${id}`);
    const expected = { ...answer.decision, id, now: date ?? `@${epoch}` };
    writeFileSync(join(work, "expected", `${id}.json`), JSON.stringify(expected));
  }
}

function pack(): void {
  mkdirSync(join(work, "set"));
  tar("-I", "xz -1", "-cf", "set/xml.tar.xz", "-C", "scheduler", "xml");
  tar("-I", "xz -1", "-cf", "set/expected.tar.xz", "expected");
  const target = join(FETCHED_KIT, PACEMAKER_3.folder);
  rmSync(target, { recursive: true, force: true });
  renameSync(join(work, "set"), target);
}

function find(pattern: string): string {
  const [file] = globSync(pattern, { cwd: work });
  if (file === undefined) throw new Error(`Debian's packages contain no ${pattern}`);
  return join(work, file);
}

function tar(...args: readonly string[]): void {
  execFileSync("tar", args, { cwd: work, timeout: TAR_TIMEOUT_MS });
}
