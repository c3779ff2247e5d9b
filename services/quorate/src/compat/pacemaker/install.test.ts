/** Tests deploy/crm-tools/install.sh in temporary directories. */
import { execFile, execFileSync } from "node:child_process";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readlinkSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { TOOLS } from "./tools.ts";

const PROJECT = join(import.meta.dirname, "../../../../..");
const SCRIPT = join(PROJECT, "deploy/crm-tools/install.sh");

let directory: string;
let links: string;
let peers: string;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "quorate-links-"));
  [links, peers] = [join(directory, "links"), join(directory, "peers")];
  for (const path of [links, peers]) mkdirSync(path);
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

interface Run {
  readonly code: number;
  readonly errors: string;
}

/** The script looks for Pacemaker's tools in these directories, in addition to PATH. */
const SYSTEM = ["/usr/sbin", "/usr/bin"];

/** Runs install.sh. The directory of the links is not in PATH, so they can hide no tool. */
function install(...args: string[]): Promise<Run> {
  return installWith([], args);
}

/** Runs install.sh with `folders` at the start of PATH. */
function installWith(folders: readonly string[], args: readonly string[]): Promise<Run> {
  const PATH = [...folders, ...SYSTEM].join(":");
  return new Promise((resolve) => {
    execFile(SCRIPT, args, { env: { PATH }, timeout: 30_000 }, (error, _, errors) => {
      resolve({ code: error === null ? 0 : Number(error.code), errors });
    });
  });
}

const ofAgents = ["attrd_updater", "crm_master"];
const names = ["crm", ...TOOLS.map(({ name }) => name), ...ofAgents].sort();

test("links every tool, is idempotent, and removes the links with --remove", async () => {
  expect(await install(links)).toStrictEqual({ code: 0, errors: "" });
  expect(readdirSync(links).sort()).toStrictEqual(names);
  expect(readlinkSync(join(links, "cibadmin"))).toBe(join(PROJECT, "bin/quorate"));
  expect(readlinkSync(join(links, "crm_master"))).toBe(
    join(PROJECT, "deploy/ocf/tools/crm_master"),
  );
  expect(execFileSync(join(links, "crm_master"), ["--help"], { encoding: "utf8" })).toMatch(
    /^usage/,
  );
  expect((await install(links)).code).toBe(0);
  expect((await install("--remove", links)).code).toBe(0);
  expect(readdirSync(links)).toStrictEqual([]);
});

test("in a directory of PATH, links exactly the tools that this machine lacks", async () => {
  const isOurs = (path: string): boolean => realpathSync(path).startsWith(`${PROJECT}/`);
  const lacking = names.filter((name) =>
    SYSTEM.map((folder) => join(folder, name)).every((path) => !existsSync(path) || isOurs(path)),
  );
  const { code } = await installWith([links], [links]);
  expect(readdirSync(links).sort()).toStrictEqual(lacking);
  expect(code).toBe(lacking.length === names.length ? 0 : 1);
});

test("tools of an installed Pacemaker are neither overwritten nor hidden", async () => {
  writeFileSync(join(links, "crm_mon"), "theirs");
  writeFileSync(join(peers, "cibadmin"), "theirs");
  const { code, errors } = await installWith([peers, links], [links]);
  expect(code).toBe(1);
  expect(errors).toContain(`${join(links, "crm_mon")}: left alone`);
  expect(errors).toContain(`it would hide ${join(peers, "cibadmin")}`);
  expect(existsSync(join(links, "cibadmin"))).toBe(false);
  await install("--remove", links);
  expect(readdirSync(links)).toStrictEqual(["crm_mon"]);
});

test("reads the whole command line before it links anything", async () => {
  expect((await install(links, "--help")).code).toBe(0);
  expect((await install(links, "--remove")).code).toBe(0);
  expect((await install(links, "--dry-run")).code).toBe(64);
  expect((await install(links, peers)).code).toBe(64);
  expect(readdirSync(links)).toStrictEqual([]);
});

test("reports a missing directory", async () => {
  const { code, errors } = await install(join(directory, "none"));
  expect(code).toBe(66);
  expect(errors).toContain("there is no such directory");
});
