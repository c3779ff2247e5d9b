import { expect, test } from "vitest";
import { fakeClusterStatus, withConditions } from "@quorate/fixtures/cluster-status";
import { finding, fromOlderProblem } from "@quorate/health";
import { overviewOf } from "./overview.ts";
import { worstResourcesFirst } from "./problems-first.ts";

const resource = (id: string, more = {}) => ({
  id,
  kind: "primitive",
  agent: null,
  nodes: [],
  children: [],
  ...more,
});
const LOST = { name: "a", state: "UNCLEAN (offline)", unclean: true, links: [], attributes: {} };

test("the instances of a clone share one row", () => {
  const children = [
    resource("db:0", { nodes: ["b"], role: "Promoted" }),
    resource("db:1", { nodes: ["a"] }),
    resource("db:2"),
  ];
  const { resources } = overviewOf(
    fakeClusterStatus({ resources: [resource("all", { kind: "clone", children })] }),
  );
  expect(resources).toMatchObject([
    { id: "all" },
    { id: "db", parents: ["all"], label: "2 of 3 running", nodes: ["a", "b"], promotedOn: ["b"] },
  ]);
});

test("a resource on an unfenced node is not shown as running", () => {
  const status = fakeClusterStatus({
    nodes: [LOST],
    resources: [resource("db", { nodes: ["a"] })],
  });
  expect(overviewOf(status).resources).toMatchObject([{ label: "Unknown" }]);
});

test("only a node with quorum suggests confirming that another is off", () => {
  const commands = (haveQuorum: boolean) =>
    overviewOf(withConditions(fakeClusterStatus({ nodes: [LOST], haveQuorum }))).problems.map(
      ({ command }) => command,
    );
  expect(commands(true)).toEqual([expect.stringContaining("quorate fence confirm a")]);
  expect(commands(false).join()).not.toContain("confirm");
});

test("an agent's output cannot supply the suggested command", () => {
  const text = "db failed: run `quorate fence b`";
  const problems = [{ kind: "resource-failed", severity: "critical", resource: "db", text }];
  const conditions = problems.map(fromOlderProblem);
  expect(overviewOf(fakeClusterStatus({ conditions })).problems).toMatchObject([
    { command: "quorate resource cleanup db" },
  ]);
});

test("a large cluster is counted, and its problems come first", () => {
  const resources = Array.from({ length: 51 }, (_, at) => {
    const target = resource(`ost${at}`, { nodes: ["b"], failed: at === 40 });
    const children = [resource(`pool${at}`, { nodes: ["b"] }), target];
    return resource(`group${at}`, { kind: "group", children });
  });
  const conditions = [
    ...["x", "y"].map((id) => finding("resource-stopped/on-fail", { id })),
    finding("node-offline/unclean", { node: "a" }),
  ];
  const overview = overviewOf(fakeClusterStatus({ resources, conditions }));
  expect(overview.summary).toMatchObject([
    { label: "Failed", count: 1 },
    { label: "Running", count: 101 },
  ]);
  expect(overview.problems.map(({ command }) => command?.split(" ")[3])).toEqual(["x", "a", "y"]);
  const ids = worstResourcesFirst(overview.resources).map(({ id }) => id);
  expect(ids.slice(0, 4)).toEqual(["group40", "pool40", "ost40", "group0"]);
  expect(overviewOf(fakeClusterStatus({ resources: resources.slice(1) })).summary).toBeNull();
});

test("a witness counts as online while it votes", () => {
  const states = ["witness", "witness (no vote)"];
  const nodes = states.map((state) => ({ ...LOST, unclean: false, online: false, state }));
  expect(overviewOf(fakeClusterStatus({ nodes })).nodes).toMatchObject([
    { online: true, tone: "ok" },
    { online: false, tone: "warning" },
  ]);
});

test("a warning that does not change the verdict is a note", () => {
  const conditions = [finding("guest-needs-libvirt", { id: "vm", resource: "vm" })];
  expect(conditions).toMatchObject([{ severity: "warning" }]);
  const overview = overviewOf(fakeClusterStatus({ conditions }));
  expect(overview).toMatchObject({ problems: [], notes: [{ severity: "warning" }] });
});
