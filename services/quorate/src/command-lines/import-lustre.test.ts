import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { CHANGE_LENGTH_MAX, emptyCib, liveErrors, serializeXml } from "@quorate/cib";
import { QuorateError } from "@quorate/core";
import { readStatements } from "@quorate/dialects";
import { startSimulatedCluster } from "@quorate/fixtures/simulated-cluster";
import { mayRunOn, preflightNeeds } from "@quorate/health";
import { changeConfiguration, nodeIntent } from "@quorate/operations";
import { afterAll, expect, test } from "vitest";

const DATA = join(import.meta.dirname, "../../testdata/lustre");
const SAMPLE = readFileSync(join(DATA, "ldev.conf"), "utf8");
const cwd = mkdtempSync(join(tmpdir(), "quorate-ldev-"));
const cluster = await startSimulatedCluster();
afterAll(async () => {
  await cluster.stop();
  rmSync(cwd, { recursive: true });
});

async function run(content: string | Buffer, options = "", overrides = {}) {
  writeFileSync(join(cwd, "ldev.conf"), content);
  let errors = "";
  const writeError = (text: string): void => void (errors += text);
  const line = `import --ldev-conf ldev.conf ${options}`.trim();
  return { ...(await cluster.run(line, { cwd, writeError, ...overrides })), errors };
}

test("the statements are printed, written or returned as JSON", async () => {
  const { text, errors } = await run(SAMPLE);
  await expect(text).toMatchFileSnapshot(join(DATA, "lustre.crm"));
  expect(errors).toMatch(/^ldev.conf:7:1: warning: oak has no partner/m);
  const windows = Buffer.from(`\uFEFF${SAMPLE.replaceAll("\n", "\r\n")}`, "utf16le");
  const json = JSON.parse((await run(windows, "--output-dir out --output-as json")).text);
  expect(json).toMatchObject({ file: "out/lustre.crm", configuration: text });
  expect(json.targets[2]).toMatchObject({
    pool: "ost0",
    home: "elm",
    partner: "ash",
    after: "MGS",
  });
  expect((await run("a b MGS /d", "--output-dir out")).code).toBe(73);
  expect(readFileSync(join(cwd, json.file), "utf8")).toBe(text);
});

test("every bad line is reported, and nothing is written", async () => {
  const { code, text, errors } = await run(`a b\n${SAMPLE}a b c d`, "--output-dir bad");
  expect([code, text, existsSync(join(cwd, "bad"))]).toEqual([65, "", false]);
  expect(errors).toMatch(/^ldev.conf:1:1: error: expected 4[^]*\nldev.conf:9:1: error: "d"/);
});

test("the options of the other formats keep their rules", async () => {
  expect((await run(SAMPLE, "--cib cib.xml")).code).toBe(64);
  expect(await cluster.run("import --corosync-conf file")).toEqual({
    code: 64,
    text: expect.stringContaining("--output-dir"),
  });
});

test("4,000 targets with a pool each are within the limits of a running cluster", async () => {
  const lines = Array.from({ length: 4_000 }, (_, at) => {
    const index = at.toString(16).padStart(4, "0");
    return `oss${at % 64} oss${(at % 64) ^ 1} scratch-OST${index} zfs:ost${at}/ost`;
  });
  const { text } = await run(lines.join("\n"), "--output-dir large");
  expect(text).toContain("4000 targets and 4000 pools on 64 nodes");
  const { statements, issues } = readStatements(
    readFileSync(join(cwd, "large/lustre.crm"), "utf8"),
  );
  const root = changeConfiguration(emptyCib().root, statements, "create").value;
  expect([statements.length, issues, liveErrors(root)]).toEqual([20_000, [], []]);
  expect(serializeXml(root).length).toBeLessThan(CHANGE_LENGTH_MAX);
});

test("targets stay in their pair, and return only on request", async () => {
  cluster.load((await run(SAMPLE)).text);
  const places = (): string =>
    ["MGS", "scratch-OST000a", "lustre.2026-OST0000"].map((id) => cluster.nodesOf(id)).join();
  const afterStandby = async (node: string, value: string | null): Promise<string> => {
    const intents = [nodeIntent(node, "standby", value)];
    await cluster.client.perform({ intents, refuses: "unchecked", by: "test" });
    return places();
  };
  expect(places()).toBe("ash,elm,oak");
  expect(await afterStandby("ash", "on")).toBe("elm,elm,oak");
  expect(await afterStandby("elm", "on")).toBe(",,oak");
  expect(await afterStandby("ash", null)).toBe("ash,ash,oak");
  expect(await afterStandby("elm", null)).toBe("ash,ash,oak");
  await cluster.run("resource rebalance");
  expect(places()).toBe("ash,elm,oak");
});

test("a node is not checked for the pools of another pair", async () => {
  const { text } = await run(SAMPLE);
  const checkedOnOak = (statements: string): readonly string[] => {
    cluster.load(statements);
    const { agents } = preflightNeeds(cluster.cib(), []);
    return agents.filter((need) => mayRunOn(need, "oak")).map(({ resource }) => resource);
  };
  expect(checkedOnOak(text)).toEqual(["lustre.2026-OST0000"]);
  for (const place of [
    "/ost0-group/ $ 1: oak",
    "ost0-group $ rule 1: defined san",
    "ost0-group $ 1: OAK",
  ]) {
    const location = `location more ${place.replace("$", "resource-discovery=exclusive")}`;
    expect(checkedOnOak(text + location)).toContain("ost0-pool");
  }
});

test("an agent that may not see the resource's disks from here only warns", async () => {
  const update = (discovery: string) => {
    cluster.load(`primitive pool ocf:test:Service
      group shelf pool
      location home shelf resource-discovery=${discovery} 100: oak`);
    return cluster.run("resource update pool ip=9999");
  };
  expect((await update("always")).text).toContain("refuses these parameters");
  expect(await update("exclusive")).toEqual({
    code: 0,
    text: expect.stringContaining("says on this machine"),
  });
});

test("hosts with a domain confine a target to their nodes", async () => {
  const status = async () => ({ nodes: [{ name: "oak" }, { name: "elm" }] });
  const connect = async () => ({ status, close() {} });
  const { text, errors } = await run("oak.example.org elm.example.org MGS zfs:p/mgt", "", {
    connect,
  });
  cluster.load(text);
  expect([cluster.nodesOf("MGS"), errors]).toEqual([["oak"], ""]);
});

test("without a cluster, hosts lose their domain, with a warning", async () => {
  const connect = () => Promise.reject(new QuorateError("QUORATE_DISCONNECTED", "no socket"));
  const { text, errors } = await run("oak.example.org elm MGS zfs:p/mgt", "", { connect });
  expect(text).toContain("100: oak\n");
  expect(errors).toContain("assuming that oak.example.org is the node oak");
});

test("a start may wait for the imports of all other pools of its pair", async () => {
  const lines = Array.from({ length: 14 }, (_, at) => `ash elm f-OST00${10 + at} zfs:p${at}/ost`);
  const { text } = await run([...lines, "oak yew MGS zfs:mgs/mgt"].join("\n"));
  expect(text.match(/(?<=start timeout=)\d+/g)).toEqual([...Array(28).fill("840"), "300", "300"]);
});

test("a pool needs no cache file, and its failure fences the node without a stop", async () => {
  const { text } = await run("ash elm MGS zfs:p/mgt - /etc/zfs/p.cache");
  expect.soft(text).not.toContain("p.cache");
  expect(text).toMatch(/pool="p".*\n.*op monitor .* on-fail=fence\n/);
});
