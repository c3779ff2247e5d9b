/**
 * Tests calls of Pacemaker's tools, in the request format in which the executor forwards them. See
 * deploy/ocf/tools/quorate-tool.
 */
import { join } from "node:path";
import { processEnvironment } from "@quorate/cli";
import type { NodeStatus } from "@quorate/wire";
import { expect, test } from "vitest";
import { fakeClusterStatus } from "@quorate/fixtures/cluster-status";
import { cibFileClient } from "../../../targets/cib-file/cib-file-client.ts";
import { answerToolCall } from "./tool-calls.ts";

const SAMPLE_CIB = join(import.meta.dirname, "../../../../testdata/cib-with-failures.xml");
const addresses: string[] = [];
const STATUS = fakeClusterStatus();
const NODE: NodeStatus = {
  name: "node1",
  online: true,
  standby: false,
  standbyOnFail: false,
  maintenance: false,
  pending: false,
  unclean: false,
  shutdown: false,
  state: "online",
  bootId: null,
  links: [],
  resourceCount: 0,
  attributes: {},
};
const environment = {
  connect: async (address: string) => {
    addresses.push(address);
    return { ...cibFileClient(SAMPLE_CIB, processEnvironment()), status: async () => STATUS };
  },
  user: "root@n1",
  wallMs: () => Date.now(),
};

function call(line: string): Promise<string> {
  const words = line.split(" ").map(encodeURIComponent);
  return answerToolCall(words.join(" "), { environment, version: "1.2.3" });
}

test("replies with the exit code, standard output and standard error", async () => {
  expect(await call("crm_resource QUORATE_SOCKET=/a/b=c -- -r web -g state")).toBe(
    "0 15\n/run/web.state\n",
  );
  expect(addresses.at(-1)).toBe("unix:/a/b=c");
  expect(await call("crm_resource -- -r nosuch -g state")).toMatch(
    /^105 0\ncrm_resource: .*nosuch/,
  );
  expect(await call("crm_resource -- --nosuch")).toMatch(/^64 0\ncrm_resource: Unknown option/);
});

test.each([
  "cibadmin -- -C -o resources -x /etc/passwd",
  "cibadmin -- -P --xml-pipe",
  "crm_mon -- --output-to=/etc/passwd",
  "crm_mon -- -h /etc/passwd",
  "crm_mon -- -i 5",
  "crm_resource -- --wait",
  "crm_shadow -- -w",
  "crm_simulate -- -Ls",
  "stonith_admin -- --reboot n2",
  "crm_mon COLUMNS=80 -- -r",
  "quorate COLUMNS=80 -- status",
  "quorate -- status --watch",
  "quorate -- status --output-as xml",
  "quorate -- cib query",
  "nosuch --",
  "crm_mon",
])("%s needs a separate process", async (line) => {
  expect(await call(line)).toBe("none");
});

test("serves the status, coloured and wrapped for a terminal", async () => {
  const plain = await call("quorate -- status");
  expect(plain).toMatch(/^0 \d+\nHealth: OK\n\nCluster Summary:\n/);
  expect(await call("quorate COLUMNS=500 NO_COLOR=1 -- status -1")).toBe(plain);
  const painted = await call("quorate COLUMNS=40 TERM=xterm -- status -1r");
  expect(painted).toContain("\u001B[");
  // oxlint-disable-next-line no-control-regex -- colours are control characters
  const lines = painted.replaceAll(/\u001B\[[0-9;]*m/g, "").split("\n");
  expect(Math.max(...lines.map((line) => line.length))).toBeLessThanOrEqual(40);
  const json = (await call("quorate -- status --output-as json")).split("\n").slice(1).join("\n");
  expect(JSON.parse(json)).toMatchObject({ cluster: "c", moves: [{ node: "n5" }, { node: "n1" }] });
});

test.each([
  { node: "node1", want: "0.4.0" },
  { node: "node2", want: null },
])("the JSON status has the version of the responding node, $node", async ({ node, want }) => {
  const nodes = [
    { name: "node0", version: "9.9.9" },
    { name: "node1", version: "0.4.0" },
    { name: "node2" },
  ];
  const status = { ...STATUS, node, nodes: nodes.map((own) => ({ ...NODE, ...own })) };
  const connect = async (address: string) => ({
    ...(await environment.connect(address)),
    status: async () => status,
  });
  const parts = { environment: { ...environment, connect }, version: "1.2.3" };
  const answer = await answerToolCall("quorate -- status --output-as json", parts);
  expect(JSON.parse(answer.slice(answer.indexOf("\n")))).toMatchObject({ version: want });
});

test("returns exit code 102 and no output if the status is unavailable", async () => {
  const connect = (): Promise<never> => Promise.reject(new Error("nobody answers"));
  const parts = { environment: { ...environment, connect }, version: "1.2.3" };
  expect(await answerToolCall("quorate -- status", parts)).toBe("102 0\n");
});

test("an argument that is not UTF-8 needs a separate process", async () => {
  const line = "crm_resource -- -r caf%E9 -W";
  expect(await answerToolCall(line, { environment, version: "1.2.3" })).toBe("none");
});
