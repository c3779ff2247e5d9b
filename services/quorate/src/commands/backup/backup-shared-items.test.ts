/** Saves and restores the shared secrets and files of a real policy-engine. */
import { execFileSync } from "node:child_process";
import { readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { type RoleCluster, startRoleCluster } from "@quorate/fixtures/access-control-cluster";
import { afterAll, beforeAll, beforeEach, expect, test } from "vitest";

const VALUE = "Kx9 ?> ü -->";
const CONTENT = Buffer.from([0, 255, 63, 62, 10]);

let cluster: RoleCluster;
let path: string;
beforeAll(async () => {
  cluster = await startRoleCluster();
  path = join(cluster.folder, "shared.conf");
}, 120_000);
afterAll(() => cluster.stop());

async function share(value: string, content: Buffer): Promise<void> {
  const client = cluster.client("root");
  await client.setSecret({ name: "pdu", value, by: "test" });
  const [old] = await client.listFiles({ withoutNodes: true });
  const [owner, group] = ["-un", "-gn"].map((flag) => String(execFileSync("id", [flag])).trim());
  const file = { path, content, owner, group, mode: 0o640, makesDirectory: false };
  await client.shareFile({ file, expected: old?.version ?? 0, by: "test" });
}

async function unshare(): Promise<void> {
  await cluster.client("root").removeSecret({ name: "pdu", by: "test" });
  await cluster.client("root").forgetFile({ path, by: "test" });
}

async function shared(): Promise<unknown> {
  const client = cluster.client("root");
  const files = await client.listFiles({ withoutNodes: true });
  const contents = await Promise.all(files.map(async (one) => (await client.readFile(one)).file!));
  return [await client.exportSecrets(), contents.map(({ content, mode }) => [[...content], mode])];
}

const SAVED = [[{ name: "pdu", value: VALUE }], [[[...CONTENT], 0o640]]];
const read = (name: string): string => readFileSync(join(cluster.folder, name), "utf8");
const restore = (...args: string[]) => cluster.run("root", "restore", ...args);

beforeEach(async () => {
  await share(VALUE, CONTENT);
  const { text } = await cluster.run("administrator", "backup", "all.xml");
  expect(text).toContain("with 1 shared secret and 1 shared file. Only you can read it");
});

test("a restore adds what is missing, but not in a dry run", async () => {
  expect(statSync(join(cluster.folder, "all.xml")).mode & 0o777).toBe(0o600);
  await unshare();
  const dry = await restore("all.xml", "--dry-run");
  expect(dry.text).toContain(`  * secret pdu is added\n  * file ${path} is added\n`);
  expect(await shared()).toEqual([[], []]);
  const { code, text } = await restore("all.xml");
  expect([code, await shared()]).toEqual([0, SAVED]);
  expect(dry.text + text).not.toContain("Kx9");
  expect((await restore("all.xml")).text).toContain("No changes");
});

test("a restore says where a node has kept the file that it has replaced", async () => {
  await cluster.client("root").listFiles();
  await unshare();
  writeFileSync(path, "edited since");
  const { text } = await restore("all.xml");
  const [, kept = ""] = /n1 has kept its old file as\s+(\S+)/.exec(text) ?? [];
  expect(kept && readFileSync(kept, "utf8")).toBe("edited since");
});

test("a restore replaces a later version only with --replace-shared", async () => {
  await share("later", Buffer.from("later"));
  const later = await shared();
  const { text } = await restore("all.xml", "--force");
  expect(text).toContain("Kept the cluster's secret pdu, which differs");
  expect(text).toContain(`Kept the cluster's file ${path}, which differs`);
  expect(await shared()).toEqual(later);
  expect((await restore("all.xml", "--replace-shared")).text).toContain("secret pdu is replaced");
  expect(await shared()).toEqual(SAVED);
});

test.each(["observer", "operator"] as const)("the backup of an %s has none", async (user) => {
  const { text } = await cluster.run(user, "backup", "some.xml");
  expect(text).toContain("without shared secrets and files");
  expect(read("some.xml")).not.toMatch(/quorate-(?:secret|file)/);
  // Like a backup of an older release, it removes nothing
  expect((await restore("some.xml", "--replace-shared")).code).toBe(0);
  expect(await shared()).toEqual(SAVED);
  await unshare();
  expect((await cluster.run(user, "restore", "all.xml")).text).toContain("only an administrator");
  expect(await shared()).toEqual([[], []]);
});

test.each([
  [/(quorate-secret \S*:)./, "$1"],
  [/(quorate-secret )\S*:/, "$1AAAA:"],
  [/(quorate-file \S*:)./, "$1!"],
])("a damaged instruction changes nothing: %s", async (pattern, replacement) => {
  writeFileSync(join(cluster.folder, "bad.xml"), read("all.xml").replace(pattern, replacement));
  await unshare();
  const { code, text } = await restore("bad.xml");
  expect([code, await shared()]).toEqual([65, [[], []]]);
  expect(text).toMatch(/bad.xml:\d+: this shared \w+ is damaged/);
});

test("a file that the cluster refuses fails the restore, but prevents nothing else", async () => {
  const key = join(cluster.nodeFolder, "key");
  const text = read("all.xml").replace(/(?<=quorate-file )[^:]*/, (head) =>
    btoa(atob(head).replace(path, key)),
  );
  writeFileSync(join(cluster.folder, "bad.xml"), text.replace("8080", "8081"));
  await unshare();
  const result = await restore("bad.xml");
  expect(result).toMatchObject({ code: 1, text: expect.stringContaining("was not restored") });
  expect(await shared()).toEqual([SAVED[0], []]);
  expect((await cluster.client("root").cibQuery()).xml).toContain("8081");
});

test("a report masks a value that a program has put into an event", async () => {
  const alarm = {
    type: "site.leak",
    severity: "info",
    message: `said ${VALUE}`,
    data: {},
  } as const;
  await cluster.client("root").raiseAlarm(alarm);
  await cluster.run("administrator", "report", "report.tar.gz");
  const archive = gunzipSync(readFileSync(join(cluster.folder, "report.tar.gz"))).toString();
  expect([archive.includes("said ********"), archive.includes("Kx9")]).toEqual([true, false]);
});
