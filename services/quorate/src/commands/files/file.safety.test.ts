/** Runs `quorate file` against a real policy-engine, in every role. */
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { Readable } from "node:stream";
import type { FileCopy } from "@quorate/client";
import {
  type CommandResult,
  PLANTED,
  type RoleCluster,
  startRoleCluster,
} from "@quorate/fixtures/access-control-cluster";
import { fakeCliEnvironment } from "@quorate/fixtures/cli-environment";
import { readBytes } from "@quorate/runtime/input";
import { afterAll, afterEach, beforeAll, beforeEach, expect, test, vi } from "vitest";
import { runCli } from "../../run-cli.ts";

vi.setConfig({ testTimeout: 60_000 });

const [owner, group] = ["-un", "-gn"].map((flag) => String(execFileSync("id", [flag])).trim());
const FIRST = `password ${PLANTED}\nport 80\n`;
const EDITED = `password ${PLANTED}\nport 81\n`;

let cluster: RoleCluster;
let folder: string;
let path: string;
beforeAll(async () => void (cluster = await startRoleCluster()), 120_000);
afterAll(() => cluster.stop());
beforeEach(() => {
  folder = mkdtempSync(join(cluster.folder, "etc-"));
  path = join(folder, "shop.conf");
});
afterEach(async () => {
  for (const file of await root().listFiles({ withoutNodes: true }))
    await root().forgetFile({ path: file.path, by: "test" });
});

const root = () => cluster.client("root");
const text = (): string => readFileSync(path, "utf8");
const file = (...args: string[]): Promise<CommandResult> => cluster.run("root", "file", ...args);
const push = (...args: string[]): Promise<CommandResult> => file("push", "--node", "n1", ...args);
const state = async () => (await root().listFiles({ paths: [path] }))[0]!.nodes[0]!;

async function share(content: string, more: Partial<FileCopy> = {}): Promise<unknown> {
  const base = { path, owner: owner!, group: group!, mode: 0o640, makesDirectory: false };
  const copy = { ...base, content: Buffer.from(content), ...more };
  const [present] = await root().listFiles({ paths: [copy.path], withoutNodes: true });
  return root().shareFile({ file: copy, expected: present?.version ?? 0, by: "test" });
}

async function shared(content: string, more: Partial<FileCopy> = {}) {
  await share(content, more);
  return state();
}

/** Runs `file push PATH --stdin` as a remote administrator. */
async function pipe(content: string | Buffer, ...args: string[]): Promise<CommandResult> {
  let output = "";
  const write = (part: string): void => void (output += part);
  const environment = fakeCliEnvironment({
    env: { QUORATE_SOCKET: join(cluster.nodeFolder, "policy-engine.sock") },
    write,
    writeError: write,
    connect: async () => ({ ...cluster.client("administrator"), close: () => {} }),
    readInputBytes: (bytesMax) => readBytes(Readable.from([Buffer.from(content)]), bytesMax),
  });
  const code = await runCli(["file", "push", path, "--stdin", ...args], environment, "0.0.0");
  return { code, text: output };
}

const OURS = ["--owner", owner!, "--group", group!];

test("--stdin writes any bytes, keeps the old file, and then the owner and mode", async () => {
  writeFileSync(path, "stock");
  const bytes = Buffer.alloc(512 * 1_024, "\xff\0\r\n", "latin1");
  expect((await pipe(bytes, ...OURS, "--mode", "600")).text).toContain("n1 has kept its old file");
  expect(readFileSync(path).equals(bytes)).toBe(true);
  expect(readFileSync((await state()).kept, "utf8")).toBe("stock");
  expect(await pipe(FIRST)).toMatchObject({ code: 0 });
  expect([text(), statSync(path).mode & 0o7777]).toEqual([FIRST, 0o600]);
  expect(await pipe(FIRST)).toEqual({ code: 0, text: `${path}: unchanged\n` });
  expect([(await pipe("", "--force")).code, text()]).toEqual([0, ""]);
});

test.runIf(owner === "root")("--stdin defaults to root, also where that cannot work", async () => {
  await pipe(FIRST);
  expect(await root().listFiles()).toMatchObject([{ owner: "root", group: "root", mode: 0o644 }]);
  execFileSync("chown", ["daemon:", folder]);
  const refused = await pipe(EDITED);
  expect(refused).toMatchObject({ code: 107, text: expect.stringContaining("--owner daemon") });
  expect(String((await root().readFile({ path })).file?.content)).toBe(FIRST);
});

test("--stdin leaves a local edit alone, and a dry run says so", async () => {
  await shared(FIRST);
  writeFileSync(path, EDITED);
  expect((await pipe(FIRST, "--dry-run")).code).toBe(1);
  expect((await pipe("next", "--dry-run")).text).toContain("n1 would keep its local change");
  expect([(await pipe("next")).code, text()]).toEqual([1, EDITED]);
});

test("a file with `onlyWith` waits for that file, also after a push", async () => {
  const onlyWith = join(folder, "marker");
  writeFileSync(path, "stock");
  await share(FIRST, { onlyWith });
  expect([(await shared(EDITED)).state, text()]).toEqual(["unused", "stock"]);
  expect((await file("diff")).code).toBe(0);
  expect((await push(path)).text).toContain("n1 has never had the shared version");
  writeFileSync(onlyWith, "");
  expect([(await state()).state, text()]).toEqual(["current", EDITED]);
});

test("--stdin --mkdir creates the directory", async () => {
  path = join(folder, "new", "x");
  expect([(await pipe(FIRST, ...OURS, "--mkdir")).code, text()]).toEqual([0, FIRST]);
});

test.each([
  { why: "octal digits", code: 64, args: ["--mode", "0648"] },
  { why: "octal digits", code: 64, args: ["--mode", "u=rw"] },
  { why: "only one path", code: 64, args: ["other"] },
  { why: "--node", code: 64, args: ["--node", "n1"] },
  { why: "is empty", code: 65, content: "" },
  { why: "512 KiB", code: 65, content: "x".repeat(512 * 1_024 + 1) },
  { why: "setuid", args: ["--mode", "4755"] },
  { why: "no user nosuch", args: ["--owner", "nosuch"] },
  { why: "no group nosuch", args: ["--group", "nosuch"] },
  { why: "does not exist", make: () => (path = join(folder, "a", "x")) },
  { why: "does not exist", make: () => (path = join(folder, "a", "b", "x")), args: ["--mkdir"] },
  { why: "only its directory", make: () => chmodSync(folder, 0o700), args: ["--mkdir"] },
  { why: "several accounts", make: () => chmodSync(folder, 0o775) },
  { why: "symbolic link", make: () => symlinkSync("other", path) },
  { why: "not a regular file", make: () => mkdirSync(path) },
  { why: "Quorate's own files", make: () => (path = join(cluster.nodeFolder, "data", "x")) },
])("--stdin is refused, also in a dry run: $why", async (one) => {
  const { why, code = 107, args = [], content = FIRST, make } = one;
  make?.();
  for (const more of [["--dry-run"], []]) {
    const result = await pipe(content, ...OURS, ...args, ...more);
    expect([result.code, result.text.replace(/\s+/g, " ")]).toEqual([
      code,
      expect.stringContaining(why),
    ]);
  }
  expect(await root().listFiles()).toEqual([]);
});

test("--mode is not ignored without --stdin", async () => {
  writeFileSync(path, FIRST);
  expect((await push(path, "--mode", "0600")).text).toContain("--mode needs --stdin");
});

test("a dry run says whether a push would change the shared file, and stores nothing", async () => {
  const DRY = ["--dry-run", "--output-as", "json"];
  const changed = ({ text: json }: CommandResult): unknown => JSON.parse(json).changed;
  expect(changed(await pipe(FIRST, ...OURS, ...DRY))).toBe(true);
  expect(readdirSync(folder)).toEqual([]);
  writeFileSync(path, FIRST);
  expect(changed(await push(path, ...DRY))).toBe(true);
  expect(await root().listFiles()).toEqual([]);
  await push(path);
  const before = await root().readFile({ path });
  const runs = [
    await push(path, ...DRY),
    await pipe(FIRST, ...DRY),
    await pipe(EDITED, ...DRY),
    await pipe(FIRST, "--mode", "0400", ...DRY),
  ];
  expect(runs.map(changed)).toEqual([false, false, true, true]);
  const stale = { file: before.file!, expected: 0, dryRun: true, by: "test" };
  await expect(root().shareFile(stale)).rejects.toMatchObject({ code: "QUORATE_CIB_STALE" });
  expect(await root().readFile({ path })).toEqual(before);
});

test("a given content is written with its mode, and so is the next version", async () => {
  expect(await shared(FIRST)).toEqual({ node: "n1", state: "current", detail: "", kept: "" });
  expect([text(), statSync(path).mode & 0o7777]).toEqual([FIRST, 0o640]);
  expect(await shared("", { mode: 0o755 })).toMatchObject({ state: "current", kept: "" });
  expect([text(), statSync(path).mode & 0o7777]).toEqual(["", 0o755]);
  expect(readdirSync(folder)).toEqual(["shop.conf"]);
});

test("a push adopts the file, and a second one changes nothing", async () => {
  writeFileSync(path, FIRST);
  const { ino } = statSync(path);
  expect(await push(path)).toEqual({ code: 0, text: `${path}: shared\n` });
  const again = await push(path, "--output-as", "json");
  expect(JSON.parse(again.text).files).toMatchObject([{ path, changed: false }]);
  expect(statSync(path).ino).toBe(ino);
});

test("a first push keeps a different file outside its directory, readable only by root", async () => {
  writeFileSync(path, "stock");
  const { kept } = await shared(FIRST);
  expect(kept).toContain(join(cluster.nodeFolder, "data", "kept-files", path));
  expect([readFileSync(kept, "utf8"), statSync(kept).mode & 0o777]).toEqual(["stock", 0o600]);
  expect([text(), readdirSync(folder)]).toEqual([FIRST, ["shop.conf"]]);
});

test.each([
  { change: "an edit", act: () => writeFileSync(path, EDITED), detail: "changed" },
  { change: "a chmod", act: () => chmodSync(path, 0o600), detail: "changed" },
  { change: "a deletion", act: () => rmSync(path), detail: "deleted" },
])("$change outlasts a new version, and a restore ends it once", async ({ act, detail }) => {
  await shared(FIRST);
  act();
  const before = existsSync(path) && text();
  expect(await shared("second")).toMatchObject({ state: "differs", detail });
  expect(existsSync(path) && text()).toBe(before);
  expect((await file("list")).text).toContain(`quorate file restore ${path} --node n1`);
  expect((await file("restore", path)).code).toBe(0);
  const { kept } = await state();
  expect([text(), kept !== "" && readFileSync(kept, "utf8")]).toEqual(["second", before]);
  act();
  expect((await state()).state).toBe("differs");
});

test("a push from a node that has missed a version needs --force", async () => {
  await shared(FIRST);
  writeFileSync(path, EDITED);
  expect((await push(path)).code).toBe(0);
  writeFileSync(path, "mine");
  await shared("a colleague's");
  expect(await push(path)).toMatchObject({ code: 107, text: expect.stringContaining("--force") });
  expect((await push(path, "--force")).code).toBe(0);
  expect(String((await root().readFile({ path })).file?.content)).toBe("mine");
});

test("a share with an outdated version changes nothing", async () => {
  await shared(FIRST);
  const { file: copy } = await root().readFile({ path });
  const stale = { file: { ...copy!, content: Buffer.from(EDITED) }, expected: 0, by: "test" };
  await expect(root().shareFile(stale)).rejects.toMatchObject({ code: "QUORATE_CIB_STALE" });
});

test("the diff shows content and mode, and escapes control characters", async () => {
  await shared(FIRST);
  expect(await file("diff")).toEqual({ code: 0, text: "" });
  writeFileSync(path, `${EDITED}\t\u001B[2J\n`);
  chmodSync(path, 0o600);
  const { code, text: shown } = await file("diff", path);
  expect(code).toBe(1);
  expect(shown).toContain(`is ${owner}:${group} 0600 on n1, but shared as ${owner}:${group} 0640`);
  expect(shown).toContain("-port 80\n+port 81\n+\t");
  expect(shown).not.toContain("\u001B");
});

test("forget deletes nothing, and the next push is a first one", async () => {
  await shared(FIRST);
  expect((await file("forget", path)).code).toBe(0);
  expect((await file("forget", path)).code).toBe(105);
  expect(text()).toBe(FIRST);
  expect(readFileSync((await shared(EDITED)).kept, "utf8")).toBe(FIRST);
});

test("a missing account or directory is reported, and retried", async () => {
  const failure = (detail: string) => ({ state: "failed", detail });
  expect(await shared(FIRST, { owner: "nosuch" })).toMatchObject(
    failure("there is no user nosuch"),
  );
  expect(await shared(FIRST, { group: "nosuch" })).toMatchObject(
    failure("there is no group nosuch"),
  );
  rmSync(folder, { recursive: true });
  expect(await shared(FIRST)).toMatchObject(failure(`the directory ${folder} does not exist`));
  const { warnings } = await root().readiness({});
  expect(warnings.join()).toContain(`n1 lacks the current version of the shared file ${path}`);
  mkdirSync(folder, 0o755);
  expect([(await state()).state, text()]).toEqual(["current", FIRST]);
});

test("on request, the last directory is created, and no other", async () => {
  path = join(folder, "pvfs2", "fs.conf");
  expect((await shared(FIRST, { makesDirectory: true })).state).toBe("current");
  expect(statSync(join(folder, "pvfs2")).mode & 0o7777).toBe(0o755);
  path = join(folder, "a", "b", "fs.conf");
  expect((await shared(FIRST, { makesDirectory: true })).state).toBe("failed");
});

test.each([
  { directory: 0o700, mode: 0o644, code: 107 },
  { directory: 0o700, mode: 0o640, code: 107 },
  { directory: 0o750, mode: 0o644, code: 107 },
  { directory: 0o750, mode: 0o640, code: 0 },
  { directory: 0o700, mode: 0o600, code: 0 },
  { directory: 0o755, mode: 0o644, code: 0 },
])("--mkdir opens no file that only its directory protects, case %#", async (one) => {
  writeFileSync(path, FIRST);
  chmodSync(path, one.mode);
  chmodSync(folder, one.directory);
  expect(await push(path, "--mkdir")).toMatchObject({ code: one.code });
  expect(await push(path)).toMatchObject({ code: 0 });
});

test.each([
  { why: "symbolic link", make: () => symlinkSync(join(cluster.nodeFolder, "key"), path) },
  { why: "not a regular file", make: () => mkdirSync(path) },
  { why: "not a regular file", make: () => execFileSync("mkfifo", [path]) },
  { why: "larger than 512 KiB", make: () => writeFileSync(path, Buffer.alloc(512 * 1_024 + 1)) },
  { why: "setuid", make: () => writeFileSync(path, "", { mode: 0o4755 }) },
  { why: "several accounts can change", make: () => chmodSync(folder, 0o775) },
  { why: "several accounts can change", make: () => chmodSync(folder, 0o1777) },
  { why: "network setting", make: () => (path = "/etc/hosts") },
  { why: "Quorate's own files", make: () => (path = join(cluster.nodeFolder, "key")) },
])("a push is refused: $why", async ({ why, make }) => {
  make();
  expect(await push(path)).toMatchObject({ code: 107, text: expect.stringContaining(why) });
  expect(await root().listFiles()).toEqual([]);
});

test("the largest file is shared, pushed and read", async () => {
  const content = "x".repeat(512 * 1_024);
  expect((await shared(content)).state).toBe("current");
  expect((await push(path)).code).toBe(0);
  expect(await file("diff", path, "--node", "n1")).toEqual({ code: 0, text: "" });
});

test("the service refuses a given content too, also behind a link", async () => {
  symlinkSync(join(cluster.nodeFolder, "data"), join(folder, "link"));
  const refused: readonly Partial<FileCopy>[] = [
    { path: join(folder, "link", "x") },
    { path: `${folder}/../x` },
    { path: "x" },
    { mode: 0o2755 },
    { owner: "1000" },
  ];
  for (const more of refused)
    await expect(share(FIRST, more)).rejects.toMatchObject({ code: "QUORATE_UNSAFE" });
});

test("the node refuses a path that leads to a protected one only after it was shared", async () => {
  path = join(folder, "later", "x");
  await shared(FIRST);
  symlinkSync(join(cluster.nodeFolder, "data"), join(folder, "later"));
  expect((await state()).detail).toContain("Quorate's own files");
  expect(existsSync(path)).toBe(false);
});

test("the service and the node refuse a file system that a resource mounts", async () => {
  await shared(FIRST);
  const xml = `<primitive id="fs" class="ocf" provider="test" type="Filesystem">
    <instance_attributes id="fs-i"><nvpair id="fs-d" name="directory" value="${folder}/"/>
    </instance_attributes></primitive>`;
  const cibadmin = (...args: string[]) => cluster.run("root", "cibadmin", ...args, "-X", xml);
  expect((await cibadmin("--create", "--scope", "resources")).code).toBe(0);
  await expect(share(EDITED)).rejects.toThrow("the resource fs mounts");
  expect((await state()).detail).toContain("the resource fs mounts");
  await cibadmin("--delete");
});

test("a push through the network must name its node", async () => {
  expect((await file("push", path)).code).toBe(64);
  expect((await file("push", path, "--node", "n9")).text).toContain("there is no node n9");
  expect(await push(path)).toMatchObject({ code: 105, text: expect.stringContaining("no file") });
});

test.each(["observer", "operator", "db-team", "almost-admin"] as const)(
  "%s can neither read nor change a file",
  async (user) => {
    await shared(FIRST);
    writeFileSync(path, EDITED);
    for (const verb of ["push", "diff", "restore", "forget"]) {
      const node = verb === "forget" ? [] : ["--node", "n1"];
      const result = await cluster.run(user, "file", verb, path, ...node);
      expect(result.text).toMatch(/administrator/);
      expect(result.text).not.toContain(PLANTED);
    }
    const client = cluster.client(user);
    const { file: copy, version: expected } = await root().readFile({ path });
    const document = { name: `file:${path}`, expected, text: "", by: "test" };
    for (const call of [
      () => client.shareFile({ file: copy!, expected, by: "test" }),
      () => client.readFile({ path }),
      () => client.putDocument(document),
    ])
      await expect(call()).rejects.toThrow("only administrators");
    await expect(cluster.client(user).getDocument(`file:${path}`)).rejects.toThrow(/file/);
    expect([text(), (await state()).state]).toEqual([EDITED, "differs"]);
  },
);

test("an administrator can do all of it", async () => {
  writeFileSync(path, FIRST);
  for (const verb of ["push", "diff", "restore"])
    expect((await cluster.run("administrator", "file", verb, path, "--node", "n1")).code).toBe(0);
  expect((await cluster.run("administrator", "file", "forget", path)).code).toBe(0);
});

test("neither a content nor its digest reaches the list, the events, the CIB or the log", async () => {
  await shared(FIRST);
  writeFileSync(path, EDITED);
  const outputs = [
    await cluster.run("observer", "file", "list", "--output-as", "json"),
    await cluster.run("root", "events", "--output-as", "json"),
    await cluster.run("root", "cibadmin", "--query", "--scope", "status"),
  ];
  expect(outputs.map(({ code }) => code)).toEqual([0, 0, 0]);
  expect(outputs[0]!.text).toContain("differs");
  const all = outputs.map((one) => one.text).join() + cluster.log();
  const records = readFileSync(join(cluster.nodeFolder, "data", "shared-files.json"), "utf8");
  const fingerprint: string = new Map<string, any>(JSON.parse(records)).get(path).had;
  const digest = createHash("sha256").update(FIRST).digest("hex");
  for (const secret of [`password ${PLANTED}`, btoa(FIRST), digest, fingerprint])
    expect(all).not.toContain(secret);
});
