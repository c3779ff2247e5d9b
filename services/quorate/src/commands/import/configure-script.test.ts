/**
 * Runs pvfs2-ha-heartbeat-configure.sh in several common shells. That script replaces the script of
 * the same purpose in the 2007 PVFS2 failover document (see docs/reference/glossary.md).
 */
import { execFile } from "node:child_process";
import { randomBytes } from "node:crypto";
import { mkdtempSync, readFileSync, readdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseConfig } from "@quorate/runtime";
import { afterAll, beforeAll, expect, test } from "vitest";
import { findDebianProgram } from "@quorate/fixtures/debian-programs";

const PROJECT = join(import.meta.dirname, "../../../../..");
const SCRIPT = join(PROJECT, "deploy", "pvfs2", "pvfs2-ha-heartbeat-configure.sh");
const KEY = randomBytes(20).toString("hex");
/**
 * The nodes have loopback addresses on which nothing listens, because `quorate import` tries to
 * connect to the other nodes.
 */
const NODES = ["node1=127.77.0.1", "node2=127.77.0.2", "node3=127.77.0.3"];
const ISOLATE_NETWORK = "unshare --net";

let directory = "";
beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), "quorate-configure-"));
  const main = join(import.meta.dirname, "../../../dist/quorate.js");
  // Pass --node, because the test machine is not one of the nodes
  const text = `#!/bin/sh
if ${ISOLATE_NETWORK} true 2>/dev/null; then alone="${ISOLATE_NETWORK}"; fi
exec $alone "${process.execPath}" "${main}" "$@" --node node2
`;
  writeFileSync(join(directory, "quorate"), text, { mode: 0o755 });
});
afterAll(() => rmSync(directory, { recursive: true, force: true }));

interface Ended {
  readonly exit: number;
  readonly errors: string;
}

function run(shell: readonly string[], args: readonly string[], input = ""): Promise<Ended> {
  const [command = "sh", ...options] = shell;
  const env = { ...process.env, QUORATE: join(directory, "quorate"), TMPDIR: directory };
  return new Promise((resolve) => {
    const child = execFile(
      command,
      [...options, SCRIPT, ...args],
      { cwd: directory, env, timeout: 60_000 },
      (error, _, errors) => resolve({ exit: error === null ? 0 : Number(error.code), errors }),
    );
    // Ignore write errors: a script that rejects its arguments exits without reading standard input
    child.stdin?.on("error", () => {});
    child.stdin?.end(input);
  });
}

test.each(["sh", "dash", "busybox"])(
  "%s writes the Heartbeat 2 files and the Quorate node files",
  async (name) => {
    const program = name === "sh" ? "sh" : await findDebianProgram({ package: name, name });
    if (program === null) return; // findDebianProgram reports the skip on standard error
    const shell = name === "busybox" ? [program, "sh"] : [program];
    const ended = await run(shell, [name, "225.0.0.1", "-", ...NODES], `${KEY}\n`);
    expect(ended).toStrictEqual({ exit: 0, errors: "" });
    const read = (file: string): string => readFileSync(join(directory, name, file), "utf8");
    expect(read("authkeys")).toBe(`auth 1\n1 sha1 ${KEY}\n`);
    expect(statSync(join(directory, name, "authkeys")).mode & 0o777).toBe(0o600);
    expect(read("ha.cf").trimEnd().split("\n")).toEqual([
      "logfacility user",
      "mcast eth0 225.0.0.1 3335 1 0",
      "auto_failback off",
      "crm yes",
      "node node1",
      "node node2",
      "node node3",
    ]);
    const { cluster, node, membership } = parseConfig({
      file: "quorate.yaml",
      text: read("quorate.yaml"),
      env: { QUORATE_PATHS_DATA: directory },
    });
    expect([cluster, node]).toEqual(["pvfs2-ha", "node2"]);
    expect(membership.links.map(({ multicast }) => multicast)).toEqual([undefined, "225.0.0.1"]);

    const again = await run(shell, [name, "225.0.0.1", KEY, ...NODES]);
    expect(again).toStrictEqual({ exit: 0, errors: "" });
    const other = await run(shell, [name, "225.0.0.9", KEY, ...NODES]);
    expect(other.exit).toBe(73);
    expect(other.errors).toContain("ha.cf exists and has another content. Nothing was written");
  },
);

test.each([
  { name: "two arguments", args: ["new", "225.0.0.1"], exit: 1, says: /^Usage: .* DIR MCAST / },
  {
    name: "a key of two words",
    args: ["new", "225.0.0.1", `${KEY} 2`, ...NODES],
    exit: 1,
    says: /SHA1KEY must be one word/,
  },
  {
    name: "the paper's key",
    args: ["new", "225.0.0.1", "dcdebc13c41977eac8cca0023266a8b16d234262", ...NODES],
    exit: 65,
    says: /^\S+ SHA1KEY .* on every node\.\nCreate a key once with: openssl rand -hex 20\. .*\n$/,
  },
  {
    name: "a node that would be another directive",
    args: ["new", "225.0.0.1", KEY, "node1\nrespawn root /bin/sh"],
    exit: 1,
    says: /NODE must be one word/,
  },
  {
    name: "no multicast group",
    args: ["new", "10.0.0.1", KEY, ...NODES],
    exit: 65,
    says: /^ha\.cf:2:1: error: mcast: expected DEVICE GROUP/,
  },
])("rejects $name and writes nothing", async ({ args, exit, says }) => {
  const ended = await run(["sh"], args);
  expect(ended.errors).toMatch(says);
  expect(ended.exit).toBe(exit);
  expect(ended.errors).not.toContain(KEY);
  expect(readdirSync(directory).filter((file) => /^new|^tmp/.test(file))).toEqual([]);
});

test("accepts the --address options that import suggests", async () => {
  const advised = NODES.flatMap((node) => ["--address", node]);
  const names = ["node1", "node2", "node3"];
  const ended = await run(["sh"], ["advised", "225.0.0.1", KEY, ...names, ...advised]);
  expect(ended).toStrictEqual({ exit: 0, errors: "" });
  const text = readFileSync(join(directory, "advised", "ha.cf"), "utf8");
  expect(text.match(/^node .*$/gm)).toEqual(names.map((name) => `node ${name}`));
});

test("shellcheck finds nothing", async () => {
  const shellcheck = await findDebianProgram({ package: "shellcheck", name: "shellcheck" });
  if (shellcheck === null) return; // findDebianProgram reports the skip on standard error
  const found = await new Promise<string>((resolve) => {
    execFile(shellcheck, [SCRIPT], { timeout: 60_000 }, (_, out, errors) => resolve(out + errors));
  });
  expect(found).toBe("");
});
