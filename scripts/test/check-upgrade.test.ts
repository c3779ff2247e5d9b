/** Runs deploy/host/check-upgrade below a temporary root, with a fake systemd and command. */
import { spawn, spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { LOWEST_LEVEL } from "@quorate/core";
import { afterEach, beforeEach, expect, onTestFinished, test } from "vitest";
import { readConfigFile } from "../../libs/runtime/src/config/config.ts";
import { selectReleases } from "../old-release.mjs";
import { projectDir } from "../setup.mjs";

const SCRIPT = readFileSync(join(projectDir, "deploy/host/check-upgrade"), "utf8");
const LAST_VERSION: string = selectReleases([]).at(-1).version;
const CONFIG = "etc/quorate/quorate.yaml";
const COMMAND = "usr/lib/quorate/bin/quorate";
const OVERRIDE = "run/quorate-force-install";
/** Prints the file units/UNIT. A pending stop job removes the files when it is listed. */
const SYSTEMCTL = `case $1 in
show) cat "units/$3" 2>/dev/null || printf 'MainPID=0\\nActiveState=inactive\\n' ;;
list-jobs) [ ! -e stopping ] || { rm -r stopping units; echo "7 quorate-node stop"; } ;;
esac`;

let root: string;

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "quorate-check-"));
  mkdirSync(join(root, "run/systemd/system"), { recursive: true });
  writeProgram("bin/systemctl", SYSTEMCTL);
  writeProgram("bin/systemd-detect-virt", "test -e chroot");
  write(CONFIG, "cluster: web\n");
  answerLevel(LOWEST_LEVEL);
});
afterEach(() => rmSync(root, { recursive: true, force: true }));

test.each([LAST_VERSION, "0.10.0", "1.0.0"])("services of %s at the lowest level pass", (one) => {
  startService("node", one);
  expect(check()).toEqual({ status: 0, stderr: "" });
});

test("a lower level is refused, with the remedy and the override", () => {
  startService("policy-engine", LAST_VERSION);
  answerLevel(LOWEST_LEVEL - 1);
  const { status, stderr } = check();
  expect(status).toBe(1);
  expect(stderr).toContain(`level ${LOWEST_LEVEL - 1}, and this release needs ${LOWEST_LEVEL}.`);
  expect(stderr).toContain(`Upgrade to ${LAST_VERSION} first`);
  expect(stderr).toContain(`touch ${join(root, OVERRIDE)}`);
});

test.each(["0.1.0", selectReleases([]).at(-2).version])("a service of %s is refused", (version) => {
  startService("policy-engine", LAST_VERSION);
  startService("executor", version);
  expectRefusal(`quorate-executor.service runs a release before ${LAST_VERSION}.`);
});

test.each([
  { name: "fails", script: "echo cannot connect >&2; exit 102", reason: "cannot connect" },
  { name: "hangs", script: "sleep 600", reason: "no answer within 1 s" },
  { name: "prints something else", script: "echo level 9", reason: "level 9" },
])("a command that $name is no answer", ({ script, reason }) => {
  startService("membership", LAST_VERSION);
  writeProgram(COMMAND, script);
  const impatient = SCRIPT.replace(/^ANSWER_SECONDS=.*/m, "ANSWER_SECONDS=1");
  expect(check({ script: impatient })).toEqual({
    status: 1,
    stderr: expect.stringContaining(`do not report the cluster's feature level: ${reason}`),
  });
});

test("a service that keeps failing, and a systemd that does not answer, are refused", () => {
  write("units/quorate-executor.service", "MainPID=0\nActiveState=activating\n");
  expectRefusal("The version of quorate-executor.service is unknown");
  writeProgram("bin/systemctl", "exit 1");
  expectRefusal("systemd does not report the state of quorate-node.service");
});

test("the command asks the node of the services, whatever root has selected", () => {
  startService("node", LAST_VERSION, { QUORATE_CONFIG: "own.yaml" });
  writeProgram(COMMAND, 'echo "$* $QUORATE_CONFIG [$QUORATE_SOCKET]"');
  const { stderr } = check({ env: { QUORATE_SOCKET: join(root, "other.sock") } });
  expect(stderr).toContain(": upgrade own.yaml []\n");
});

test("the override lasts for one installation", () => {
  startService("node", "0.1.0");
  write(OVERRIDE, "");
  expect(check()).toEqual({ status: 0, stderr: expect.stringMatching(/^warning: .*\n.*before/) });
  expect(existsSync(join(root, OVERRIDE))).toBe(false);
  expectRefusal("runs a release before");
});

test.each([
  { name: "a stopped node", change: () => remove("units") },
  { name: "a node whose services are exiting", change: () => write("stopping", "") },
  { name: "a first installation", change: () => remove("usr") },
  { name: "a chroot", change: () => write("chroot", "") },
  { name: "an image without systemd", change: () => remove("run") },
  { name: "dpkg for another root", change: () => {}, env: { DPKG_ROOT: "/image" } },
])("$name passes", ({ change, env = {} }) => {
  startService("node", "0.1.0");
  change();
  expect(check({ env })).toEqual({ status: 0, stderr: "" });
});

/** Each character of `bytes` is one byte of the file. */
const ENCODINGS = [
  { name: "comments", bytes: "# K\xf6ln\na: b  # it's K\xf6ln\nc: 'd' #\xf6\r\n", lines: [] },
  { name: "a comment after the mark", bytes: "\xef\xbb\xbf# K\xf6ln\na: b\n", lines: [] },
  { name: "a comment between apostrophes", bytes: "a: it's\n# \xf6\nb: it's\n", lines: [] },
  { name: "valid UTF-8", bytes: "a: K\xc3\xb6ln \xef\xbf\xbd \xf0\x9f\x98\x80\n", lines: [] },
  { name: "UTF-16", bytes: "\xff\xfea\0:\0 \0\xf6\0\n\0", lines: [] },
  { name: "a value and a key", bytes: "# \xf6\na: K\xf6ln\n\xf6: b", lines: [2, 3] },
  { name: "a URL's fragment", bytes: "a: http://x/#K\xf6ln\n", lines: [1] },
  { name: "quotes", bytes: "a: \"\\\" # \xf6\"\nb: ['it''s # \xf6']\n", lines: [1, 2] },
  { name: "quotes over two lines", bytes: 'a: "b\n  # \xf6"\n', lines: [2] },
  { name: "a block", bytes: "a: | # \xf6\n  b\n\n  # \xf6\n# \xf6\nc: d\n", lines: [4] },
  { name: "a surrogate and a NUL", bytes: "a: \xed\xa0\x80\nb: \0\n", lines: [1, 2] },
];

test.each(ENCODINGS)("quorate.yaml with $name has invalid lines $lines", ({ bytes, lines }) => {
  startService("node", LAST_VERSION);
  write(CONFIG, Buffer.from(bytes, "latin1"));
  const { status, stderr } = check();
  const reported = [...stderr.matchAll(/quorate\.yaml:(\d+) has a byte/g)];
  expect(reported.map(([, line]) => Number(line))).toEqual(lines);
  expect(status, stderr).toBe(lines.length === 0 ? 0 : 1);

  const read = (): string => readConfigFile(join(root, CONFIG));
  if (lines.length === 0) expect(read).not.toThrow();
  else expect(read, "the services agree").toThrow("has a byte that is not valid");
});

test("a stopped node gets a warning about its quorate.yaml", () => {
  write(CONFIG, Buffer.from("a: K\xf6ln\n", "latin1"));
  expect(check()).toEqual({ status: 0, stderr: expect.stringMatching(/^warning: [^]*yaml:1 has/) });
});

function check({ script = SCRIPT, env = {} } = {}): { status: number | null; stderr: string } {
  const moved = script.replaceAll(/\/(?:run|etc|usr\/lib)\//g, (path) => `${root}${path}`);
  const { status, stderr } = spawnSync("sh", ["-c", moved], {
    cwd: root,
    env: { PATH: `${root}/bin:${process.env["PATH"]}`, ...env },
    encoding: "utf8",
    timeout: 60_000,
  });
  return { status, stderr };
}

function expectRefusal(reason: string): void {
  expect(check()).toEqual({ status: 1, stderr: expect.stringContaining(reason) });
}

function startService(name: string, version: string, env: NodeJS.ProcessEnv = {}): void {
  write(`${version}/package.json`, JSON.stringify({ name: "quorate", version }, null, 2));
  const options = { cwd: join(root, version), env: { PATH: process.env["PATH"], ...env } };
  const service = spawn("sleep", ["600"], options);
  onTestFinished(() => void service.kill());
  write(`units/quorate-${name}.service`, `MainPID=${service.pid}\nActiveState=active\n`);
}

function answerLevel(level: number): void {
  writeProgram(COMMAND, `echo "The cluster has feature level ${level}, and this version supports"`);
}

function writeProgram(path: string, script: string): void {
  write(path, `#!/bin/sh\n${script}\n`);
}

function write(path: string, content: string | Uint8Array): void {
  mkdirSync(dirname(join(root, path)), { recursive: true });
  writeFileSync(join(root, path), content, { mode: 0o755 });
}

function remove(path: string): void {
  rmSync(join(root, path), { recursive: true });
}
