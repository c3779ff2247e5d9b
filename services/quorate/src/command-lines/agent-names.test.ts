/** Tests that every front end reads the name of an agent alike. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { findAgent } from "@quorate/agent-discovery";
import { resourcesOf } from "@quorate/cib";
import { type SimulatedCluster, startSimulatedCluster } from "@quorate/fixtures/simulated-cluster";
import { afterAll, beforeAll, beforeEach, describe, expect, test } from "vitest";

const ACCESS = 'xml <acl_target id="administrator1"><role id="administrator"/></acl_target>';

let cluster: SimulatedCluster;
let folder: string;
beforeAll(async () => {
  cluster = await startSimulatedCluster();
  folder = mkdtempSync(join(tmpdir(), "quorate-names-"));
});
afterAll(async () => {
  await cluster.stop();
  rmSync(folder, { recursive: true });
});
beforeEach(() => cluster.load(""));

function file(text: string): string {
  const path = join(folder, "site.crm");
  writeFileSync(path, `${text}\n`);
  return path;
}

const stored = (): readonly unknown[] => resourcesOf(cluster.cib().root).map((it) => it.attributes);

describe.each<[string, (agent: string) => string]>([
  ["resource create", (agent) => `resource create one ${agent} --force`],
  ["pcs", (agent) => `pcs resource create one ${agent} --force`],
  ["crm", (agent) => `crm -F configure primitive one ${agent}`],
  ["unquoted text", (agent) => `configure load update ${file(`primitive one ${agent}`)}`],
  ["quoted text", (agent) => `configure load update ${file(`primitive one "${agent}"`)}`],
  ["apply", (agent) => `apply ${file(`primitive one '${agent}'\n${ACCESS}`)} --prune --force`],
])("%s", (_, line) => {
  test.each([
    ["systemd", String.raw`srv-mail\x2dstore.mount`],
    ["systemd", String.raw`\x2esnapshots.mount`],
    ["systemd", "ifup@eth0:1"],
    ["service", String.raw`tunnel@a\x2db:1:2`],
    ["lsb", "c++-server"],
  ])("stores %s:%s, and `configure show` prints it as it can be loaded", async (standard, type) => {
    const want = [{ id: "one", class: standard, type }];
    const { code, text: output } = await cluster.run(line(`${standard}:${type}`));
    expect(code, output).toBe(0);
    expect(stored()).toEqual(want);
    const { text } = await cluster.run("configure show one");
    expect(text).toMatch(/^primitive one /);
    cluster.load(text);
    expect(stored()).toEqual(want);
  });

  // No executor would run these
  const UNUSABLE = ["systemd:-.mount", "systemd:a/b", "service:../a", "lsb:/etc/init.d/a"];
  test.each([
    "systemd:",
    "systemd:a*",
    "lsb:a:b",
    "ocf:test:",
    "ocf:test:Service:x",
    "sytemd:a",
    ...UNUSABLE,
  ])("refuses %s", async (agent) => {
    const { code, text } = await cluster.run(line(agent));
    expect([code === 0, text]).toEqual([false, expect.stringContaining("expected ")]);
    expect(stored()).toEqual([]);
  });
});

test("an instance of an installed template keeps its colons", async () => {
  const node = {
    listAgents: async () => ({ node: "ash", agents: ["systemd:ifup@"] }),
    describeAgent: async () => null,
  };
  const found = await findAgent({ env: {}, remoteClient: async () => node }, "systemd:ifup@eth0:1");
  expect(found).toEqual({ kind: "found", name: "systemd:ifup@eth0:1" });
});
