/** Searches everything that other users and accounts can read for a shared secret and file. */
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { globSync, lstatSync, mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { type RoleCluster, startRoleCluster } from "@quorate/fixtures/access-control-cluster";
import { afterAll, beforeAll, expect, test, vi } from "vitest";

vi.setConfig({ testTimeout: 120_000 });

const [SECRET, CONTENT, REPLACED] = ["Wk4secret-value", "Wk4shared-text", "Wk4local-text"];
const TRACES = [SECRET, CONTENT, REPLACED].flatMap((text) => [
  text,
  btoa(text),
  ...["md5", "sha256"].map((kind) => createHash(kind).update(text).digest("hex")),
]);
const COMMANDS = [
  "status --output-as json",
  "health --output-as json",
  "readiness --output-as json",
  "events --output-as json",
  "file list --output-as json",
  "why db",
  "cibadmin --query",
  "backup -",
  "restore full.xml --dry-run --replace-shared",
];

let cluster: RoleCluster;
beforeAll(async () => {
  cluster = await startRoleCluster();
  const root = cluster.client("root");
  const path = join(mkdtempSync(join(cluster.folder, "etc-")), "shop.conf");
  const [owner, group] = ["-un", "-gn"].map((flag) => String(execFileSync("id", [flag])).trim());
  const attributes = { owner: owner!, group: group!, mode: 0o600, makesDirectory: false };
  writeFileSync(path, REPLACED);
  await root.setSecret({ name: "db", value: SECRET, by: "test" });
  const file = { path, content: Buffer.from(CONTENT), ...attributes };
  await root.shareFile({ file, expected: 0, by: "test" });
  await root.listFiles();
  writeFileSync(path, REPLACED);
  for (const id of ["web-port", "pdu-pw"])
    await cluster.run("root", "cibadmin", "-M", "-X", `<nvpair id="${id}" value="secret:db"/>`);
  writeFileSync(join(cluster.folder, "full.xml"), (await cluster.run("root", "backup", "-")).text);
}, 120_000);
afterAll(() => cluster.stop());

const tracesIn = (text: string): string[] => TRACES.filter((trace) => text.includes(trace));

test("an administrator's backup has the traces that the other tests look for", async () => {
  const { text } = await cluster.run("administrator", "backup", "-");
  expect(tracesIn(text)).toEqual([btoa(SECRET), btoa(CONTENT)]);
});

test.each(["observer", "operator", "almost-admin"] as const)("%s sees none", async (user) => {
  for (const command of COMMANDS) {
    const { code, text } = await cluster.run(user, ...command.split(" "));
    expect(code, `${command}: ${text}`).not.toBe(64);
    expect(tracesIn(text), command).toEqual([]);
  }
  const archive = join(cluster.folder, `${user}.tar.gz`);
  expect(await cluster.run(user, "report", archive)).toMatchObject({ code: 0 });
  const report = String(execFileSync("tar", ["-xzOf", archive]));
  expect(report).toContain("added the shared secret db");
  expect(tracesIn(report + cluster.log())).toEqual([]);
});

test("the node's files with a trace are closed, even if its data directory is open", () => {
  const data = join(cluster.nodeFolder, "data");
  const isClosed = (path: string): boolean =>
    path !== data && ((lstatSync(path).mode & 0o077) === 0 || isClosed(dirname(path)));
  const holders = globSync(join(data, "**")).filter(
    (path) => lstatSync(path).isFile() && tracesIn(readFileSync(path, "latin1")).length > 0,
  );
  // The store, the secret's copy and the kept file
  expect(holders.length).toBeGreaterThanOrEqual(3);
  expect(holders.filter((path) => !isClosed(path))).toEqual([]);
});
