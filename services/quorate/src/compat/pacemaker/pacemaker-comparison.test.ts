/**
 * Compares Quorate's tools with Pacemaker's tools on the same CIB files, without a cluster. Runs
 * only if Debian's pacemaker-cli-utils package is available.
 */
import { type SpawnSyncReturns, spawnSync } from "node:child_process";
import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { parseXml, serializeXml, withAttributes } from "@quorate/cib";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { fakeCliEnvironment } from "@quorate/fixtures/cli-environment";
import { findDebianProgram } from "@quorate/fixtures/debian-programs";
import { spellingsOf } from "./parse-flags.ts";
import { runCrm } from "./run-crm.ts";
import { TOOLS } from "./tools.ts";

const SAMPLE_CIB = join(import.meta.dirname, "../../../testdata/cib-with-failures.xml");
/**
 * A generous timeout, since each call starts a process or runs the scheduler and the machine may be
 * busy.
 */
const PEER_MS = 60_000;

const crmMon = await findDebianProgram({ package: "pacemaker-cli-utils", name: "crm_mon" }, []);
const xmllint = await findDebianProgram({ package: "libxml2-utils", name: "xmllint" });
const programs = dirname(crmMon ?? "");
const schemas = join(programs, "../usr/share/pacemaker");

let directory: string;
let file: string;
beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), "quorate-crm-peer-"));
  file = join(directory, "cib.xml");
  copyFileSync(SAMPLE_CIB, join(directory, "old.xml"));
  const text = readFileSync(SAMPLE_CIB, "utf8");
  const changed = text
    .replace('value="freeze"', 'value="stop"')
    .replace('rsc="web" node="n2"', 'rsc="disk" node="n2"')
    .replace(/<nvpair id="nodes-1-rack".*/, "")
    .replace('epoch="42"', 'epoch="43"');
  writeFileSync(join(directory, "new.xml"), changed);
});
afterAll(() => rmSync(directory, { recursive: true, force: true }));

interface Outcome {
  readonly exit: number | null;
  readonly out: string;
  /** The content of the CIB file after the tool has run, without the CIB's version attributes. */
  readonly cib: string;
}

const ENV = { ...process.env, TZ: "UTC" };
beforeAll(() => void vi.stubEnv("TZ", "UTC"));
afterAll(() => void vi.unstubAllEnvs());

function theirs(args: readonly string[]): Outcome {
  const [tool = "", ...rest] = args;
  const env = {
    ...ENV,
    CIB_file: file,
    PCMK_schema_directory: schemas,
    PATH: `${programs}:${process.env["PATH"]}`,
  };
  const ran: SpawnSyncReturns<string> = spawnSync(join(programs, tool), rest, {
    cwd: directory,
    env,
    encoding: "utf8",
    timeout: PEER_MS,
  });
  return { exit: ran.status, out: comparable(ran.stdout), cib: content() };
}

async function ours(args: readonly string[]): Promise<Outcome> {
  let out = "";
  const environment = fakeCliEnvironment({
    env: { CIB_file: file, PCMK_schema_directory: schemas },
    cwd: directory,
    write: (text) => void (out += text),
  });
  const exit = await runCrm(args, environment, { version: "1" });
  return { exit, out: comparable(out), cib: content() };
}

/** Normalises output by removing timestamps, the request attribute and trailing spaces. */
function comparable(out: string): string {
  return out
    .replace(/Last updated: .*/, "Last updated:")
    .replace(/<last_update time="[^"]*"/, "<last_update")
    .replace(/ request="[^"]*"/, "")
    .replaceAll("&apos;", "'")
    .replaceAll(/[ \t]+\n/g, "\n");
}

function content(): string {
  const parsed = parseXml(readFileSync(file, "utf8"));
  if (!parsed.ok) throw new Error("the file is not well-formed any more");
  const versions = { admin_epoch: null, epoch: null, num_updates: null };
  return serializeXml(withAttributes(parsed.value, versions), { indent: true });
}

/** Splits a command line into words, honouring single quotes. */
function wordsOf(line: string): string[] {
  return [...line.matchAll(/'([^']*)'|\S+/g)].map(([word, quoted]) => quoted ?? word);
}

const SAME = `
crm_mon -1
crm_mon -1rfA
crm_mon -1RrfA --fence-history=3
crm_mon -1n
crm_mon -1rn
crm_mon -1nb
crm_mon -1Rr
crm_mon -1br
crm_mon -1ro
crm_mon -1tcL
crm_mon -1 -Lcli -D
crm_mon -1Q -I options
crm_mon -1 --node=n2 -r
crm_mon -1 --resource=disk
crm_mon -1 -U all -I nodes,resources
crm_mon -1 -m9
crm_mon --output-as=xml
crm_mon --output-as=xml -f -U all
crm_mon -1 -X
crm_mon -1 -X -r
cibadmin -Q
cibadmin -Q -o nodes
cibadmin -Q -o tags
cibadmin -Q -A //nvpair
cibadmin -Q -A //nvpair[@name="rack"] -e
cibadmin -Q -A //nothing
cibadmin -5 -x old.xml
cibadmin -C -o resources -X '<primitive id="new" class="ocf" provider="pacemaker" type="Dummy"/>'
cibadmin -M -X '<nvpair id="opt-quorum" value="stop"/>'
cibadmin -M -X '<nvpair id="gone" value="stop"/>'
cibadmin -D -X '<nvpair id="web-meta-managed"/>'
cibadmin -D -X '<primitive id="web" type="Nope"/>'
cibadmin -D -A //nvpair[@name="rack"]
cibadmin -d -f -A //nvpair[@name="rack"]
cibadmin -R -o constraints -X <constraints/>
cibadmin -R -X '<primitive id="web" class="ocf" provider="pacemaker" type="Dummy"/>'
cibadmin -R -x new.xml
cibadmin -E
cibadmin --nope
crm_resource -l
crm_resource -L
crm_resource -W -r web
crm_resource -W -r nope
crm_resource -W -r web --output-as=xml
crm_resource -l --output-as=xml
crm_resource -L --output-as=xml
crm_resource -q -r web
crm_resource -r web -g state
crm_resource -r web -g is-managed -m
crm_resource -r web -p state -v /x
crm_resource -r db -p foo -v bar
crm_resource -r files -p foo -v bar -m
crm_resource -r web -p cpu -v 3 -z
crm_resource -r web -d is-managed -m
crm_resource -M -r web -N n1
crm_resource -B -r web -N n1 -Q
crm_resource --quiet --clear --resource web
crm_resource -U -r web
crm_resource -U -r files -N n5
crm_attribute -G -n stonith-enabled
crm_attribute -G -n nope
crm_attribute -n no-quorum-policy -v ignore
crm_attribute -D -n no-quorum-policy
crm_attribute -N n1 -n rack -v B2
crm_attribute -N n1 -n x -v 1 -l reboot
crm_attribute -t status -P ^fail-count- -N n1 -v 5
crm_attribute -t status -P ^fail-count- -N n1 -G
crm_attribute -t status -P ^nothing -N n1 -v 5
crm_attribute -N n3 -z -n cpu -v 4
crm_attribute -t crm_config -n redis_REPL_INFO -s redis_replication -v n1 -q
crm_attribute -t crm_config -n redis_REPL_INFO -s redis_replication -q
crm_attribute -t crm_config -n stonith-enabled -s redis_replication -q
crm_attribute -N n1 -n rack -s nodes-1 -G
crm_attribute -N n1 -n rack -s more -v C3
crm_attribute -G -n stonith-enabled --output-as=xml
crmadmin -N
crmadmin -N cluster -B
crmadmin -N all -q
crmadmin -N remote
crmadmin -N --output-as=xml
crm_standby -v on -N n1
crm_standby -D -N n2
crm_standby -G -N n1
crm_failcount -G -r disk -N n1
crm_failcount -G -r share -N n1 -q
crm_verify -x nothing-valid.xml
crm_diff -o old.xml -n new.xml
crm_diff -u -o old.xml -n new.xml
`
  .trim()
  .split("\n")
  .filter((line) => !line.includes("nothing-valid"));

// Skipped without programs from Debian's archive
describe.runIf(crmMon !== null)("output, exit code and resulting file match Pacemaker's", () => {
  test.each(SAME)("%s", { timeout: 3 * PEER_MS }, async (line) => {
    const args = wordsOf(line);
    copyFileSync(SAMPLE_CIB, file);
    const want = theirs(args);
    copyFileSync(SAMPLE_CIB, file);
    expect(await ours(args)).toStrictEqual(want);
  });

  test(
    "Pacemaker's cibadmin applies a patch from our crm_diff",
    { timeout: 3 * PEER_MS },
    async () => {
      copyFileSync(SAMPLE_CIB, file);
      const { out } = await ours(["crm_diff", "-o", "old.xml", "-n", "new.xml"]);
      writeFileSync(join(directory, "patch.xml"), out);
      expect(theirs(["cibadmin", "-P", "-x", "patch.xml"]).exit).toBe(0);
      expect(content()).toContain('<rsc_location id="web-avoids-n2" rsc="disk"');
    },
  );
});

/** Extracts the flags that start a line of help text. */
function flagsIn(help: string): string[] {
  return help.split("\n").flatMap((line) => {
    const start = /^\s+(-[^-\s])?(?:, )?(--[a-z][a-z0-9_-]*)?/.exec(line);
    return [start?.[1], start?.[2]].filter((flag) => flag !== undefined);
  });
}

describe.runIf(crmMon !== null)("every flag in Pacemaker's help is recognised", () => {
  const ofPacemaker = TOOLS.filter(({ name }) => !name.startsWith("corosync-"));
  test.each(ofPacemaker.map((tool) => ({ name: tool.name, tool })))("$name", ({ name, tool }) => {
    copyFileSync(SAMPLE_CIB, file);
    const all = theirs([name, "--help-all"]);
    const help = all.exit === 0 ? all.out : theirs([name, "--help"]).out;
    const flags = flagsIn(help).filter((flag) => !flag.startsWith("--help-"));
    const known = spellingsOf(tool.flags);
    expect(flags.length).toBeGreaterThan(5);
    expect(flags.filter((flag) => !known.has(flag))).toStrictEqual([]);
  });
});

describe.runIf(crmMon !== null && xmllint !== null)("XML follows Pacemaker's schema", () => {
  test.each([
    "crm_mon --output-as=xml",
    "crm_mon --output-as=xml -n",
    "crm_mon --output-as=xml -U all -I failcounts,bans",
    "crm_resource -L --output-as=xml",
    "crm_resource -l --output-as=xml",
    "crm_resource -W -r db --output-as=xml",
    "crm_resource -O --output-as=xml",
    "crm_resource -g state -r web --output-as=xml",
    "crm_attribute -G -n stonith-enabled --output-as=xml",
    "stonith_admin -L --output-as=xml",
    "crm_verify -x old.xml --output-as=xml",
  ])("%s", { timeout: 3 * PEER_MS }, async (line) => {
    copyFileSync(SAMPLE_CIB, file);
    const result = join(directory, "result.xml");
    const { out } = await ours(wordsOf(line));
    writeFileSync(
      result,
      out
        .replace("<pacemaker-result", '<pacemaker-result request=""')
        .replace("<last_update", '<last_update time=""'),
    );
    const schema = join(schemas, "api/api-result-2.25.rng");
    const checked = spawnSync(xmllint ?? "", ["--noout", "--relaxng", schema, result], {
      encoding: "utf8",
    });
    expect(checked.stderr).toContain("validates");
  });
});
