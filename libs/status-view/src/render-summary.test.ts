import { fakeClusterStatus } from "@quorate/fixtures/cluster-status";
import { finding } from "@quorate/health";
import { foldText } from "@quorate/terminal";
import { expect, test } from "vitest";
import { renderSummary } from "./render-summary.ts";

const time = (atMs: number): string => new Date(atMs).toISOString();
const nodes = Array.from({ length: 20 }, (_, at) => ({
  name: `oss${at}`,
  state: at === 7 ? "UNCLEAN (offline)" : "online",
  online: at !== 7,
  unclean: at === 7,
  attributes: {},
}));
const EXCEPTIONS = [
  { blocked: true, failed: true },
  { failed: true },
  { nodes: ["oss2", "oss3"] },
  { nodes: [] },
  { nodes: [], disabled: true },
  { nodes: [], pendingTask: "Starting" },
  { unmanaged: true },
  { nodes: ["oss7", "oss8"] },
];

test("a thousand targets, of which fifty wait for a fencing", async () => {
  const resources = Array.from({ length: 1_000 }, (_, at) => ({
    id: `ost${at}`,
    kind: "primitive",
    nodes: [`oss${at % 20}`],
    pendingTask: null,
    ...EXCEPTIONS[at],
  }));
  const waiting = resources
    .filter((one) => one.nodes[0] === "oss7")
    .map(({ id }) => finding("resource-stopped/waiting", { id, cause: "oss7 is not fenced" }));
  const conditions = [...waiting, finding("node-offline/unclean", { node: "oss7" })];
  const warnings = waiting.map(({ text }) => text);
  const text = renderSummary(fakeClusterStatus({ nodes, resources, conditions, warnings }), {
    time,
  });
  await expect(foldText(text, 80)).toMatchFileSnapshot("../testdata/summary-lost-node.txt");
});

test("a migrating guest does not count as active on several nodes", () => {
  const migration = { source: "n2", target: "n1" };
  const resources = [{ id: "vm", kind: "primitive", nodes: ["n1", "n2"], migration }];
  const text = renderSummary(fakeClusterStatus({ resources }), { time });
  expect(text).toContain("Migrations:\n  * vm: n2 -> n1\n");
  expect(text).not.toContain("several");
});
