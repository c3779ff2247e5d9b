/**
 * Simulates the cluster from the 2007 PVFS2 failover document (see docs/reference/glossary.md), and
 * compares the text output with testdata/simulate-*.txt.
 */
import { existsSync, readFileSync } from "node:fs";
import { type Cib, attribute, checkCib, child, children, parseCib } from "@quorate/cib";
import {
  type SummaryAction,
  schedule,
  simulateGraph,
  type Injection,
  NO_INJECTION,
  inject,
  type SimulationReport,
  simulateCib,
} from "@quorate/scheduler";
import { describe, expect, test } from "vitest";
import { actionLines, renderSimulation } from "./render-simulation.ts";

const REFERENCE = new URL("../../../../../../../shared/reference/cib/", import.meta.url);
const NOW_MS = Date.UTC(2026, 0, 1);
const PLAIN = {
  scores: false,
  utilization: false,
  reasons: false,
  quiet: false,
  attributes: false,
  failCounts: false,
  time: () => "then",
};

function load(text: string): Cib {
  const loaded = parseCib(text);
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.error.issues));
  return loaded.value.cib;
}

/**
 * Returns a settled cluster with two server groups on three nodes, built by simulating its initial
 * transitions.
 */
function running(): Cib {
  const group = (id: string): string =>
    `<group id="${id}">${["ip", "daemon"].map((part) => `<primitive id="${id}_${part}" class="ocf" provider="heartbeat" type="Dummy"/>`).join("")}</group>`;
  const cib =
    load(`<cib validate-with="pacemaker-3.9" crm_feature_set="3.16.1" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1"><configuration>
    <crm_config><cluster_property_set id="cib-bootstrap-options"><nvpair id="a" name="placement-strategy" value="balanced"/></cluster_property_set></crm_config>
    <nodes>${[1, 2, 3].map((id) => `<node id="${id}" uname="node${id}"/>`).join("")}</nodes>
    <resources><primitive id="pdu" class="stonith" type="apc"/>${group("server0")}${group("server1")}</resources>
    <constraints><rsc_location id="l0" rsc="server0" node="node1" score="100"/><rsc_location id="l1" rsc="server1" node="node2" score="100"/>
      <rsc_location id="l2" rsc="pdu" node="node3" score="100"/></constraints></configuration><status/></cib>`);
  const up = inject(cib, { ...NO_INJECTION, nodeUp: ["node1", "node2", "node3"] }, NOW_MS);
  if (!up.ok) throw new Error(up.error);
  let settled = up.value.cib;
  for (let step = 0; step < 3; step += 1)
    settled = simulateGraph(settled, schedule(settled, NOW_MS)).after;
  return settled;
}

function simulate(cib: Cib, injection: Partial<Injection>): SimulationReport {
  const injected = inject(cib, { ...NO_INJECTION, ...injection }, NOW_MS);
  if (!injected.ok) throw new Error(injected.error);
  return simulateCib(cib, injected.value, { nowMs: NOW_MS }).report;
}

function places({ execution }: SimulationReport): Record<string, string> {
  const tops = (execution?.after.resources ?? []).filter(({ id }) =>
    /^server\d_(daemon)$/.test(id),
  );
  return Object.fromEntries(
    tops.map(({ configId, runningOn }) => [configId.replace("_daemon", ""), runningOn.join()]),
  );
}

describe("text output", () => {
  test("matches the golden file for a lost node", async () => {
    const report = simulate(running(), { nodeFail: ["node2"] });
    expect(places(report)).toStrictEqual({ server0: "node1", server1: "node3" });
    await expect(renderSimulation(report, PLAIN)).toMatchFileSnapshot(
      "../../../../testdata/simulate-node-fail.txt",
    );
  });

  test("includes reasons and scores on request", () => {
    const report = simulate(running(), {
      nodeFail: ["node2"],
      setOption: [{ name: "stonith-action", value: "off" }],
    });
    const text = renderSimulation(report, { ...PLAIN, scores: true, reasons: true });
    expect(text).toContain("Setting stonith-action to off\n");
    expect(text).toContain("  * Fence (off) node2 'peer is no longer part of the cluster'\n");
    expect(text).toMatch(
      /\* Move {7}server1_ip .*\n( {6}\* because .*\n| {10}.*\n)* {6}\* because node2 is lost: peer is no longer part of the cluster\n/,
    );
    expect(text).toContain("  * server0_ip on node1: 100 (location l0 100)\n");
  });

  test("aligns actions in columns and shows the cause of a stop", () => {
    const action = (more: Partial<SummaryAction>): SummaryAction => ({
      task: "Start",
      resource: "a",
      from: null,
      to: "n1",
      role: null,
      nextRole: null,
      blocked: false,
      causes: ["c"],
      ...more,
    });
    const lines = actionLines(
      [
        action({}),
        action({ task: "Move", resource: "long", from: "n1", to: "n2" }),
        action({ task: "Stop", from: "n1", to: null }),
        action({ blocked: true, causes: [] }),
        action({ task: "Promote", from: "n1", to: "n1", role: "Unpromoted", nextRole: "Promoted" }),
      ],
      false,
    );
    expect(lines).toStrictEqual([
      "  * Start      a    (                        n1 )",
      "  * Move       long (                  n1 -> n2 )",
      "  * Stop       a    (                        n1 )  due to: c",
      "  * Start      a    (                        n1 )  blocked",
      "  * Promote    a    ( Unpromoted -> Promoted n1 )",
    ]);
  });
});

describe("injection", () => {
  const stateOf = (cib: Cib, id: string): Record<string, string> | undefined =>
    children(child(cib.root, "status")!, "node_state").find(
      (entry) => attribute(entry, "id") === id,
    )?.attributes;

  test("--node-down recovers the node's resources elsewhere without fencing", () => {
    const report = simulate(running(), { nodeDown: ["node2"] });
    expect(report.decision.fencing).toStrictEqual([]);
    expect(report.modifications).toStrictEqual([
      { kind: "node", action: "Offline", node: "node2" },
    ]);
    expect(places(report)).toStrictEqual({ server0: "node1", server1: "node3" });
    expect(report.decision.actions.map(({ task }) => task)).toStrictEqual(["Start", "Start"]);
  });

  test("--node-up makes a node without status a member", () => {
    const injected = inject(
      load(
        `<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="0" num_updates="0"><configuration><crm_config/><nodes><node id="7" uname="n"/></nodes><resources/><constraints/></configuration><status/></cib>`,
      ),
      { ...NO_INJECTION, nodeUp: ["n"] },
      NOW_MS,
    );
    expect(injected.ok && stateOf(injected.value.cib, "7")).toStrictEqual({
      id: "7",
      uname: "n",
      in_ccm: "true",
      crmd: "online",
      join: "member",
      expected: "member",
    });
  });

  test("--set-option replaces an existing option", () => {
    const injected = inject(
      running(),
      { ...NO_INJECTION, setOption: [{ name: "placement-strategy", value: "default" }] },
      NOW_MS,
    );
    expect(
      injected.ok &&
        JSON.stringify(child(injected.value.cib.root, "configuration")).match(
          /placement-strategy","value":"\w+"/g,
        ),
    ).toStrictEqual([`placement-strategy","value":"default"`]);
  });

  const fresh = (nodes: string, resources = ""): Cib =>
    load(`<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="0" num_updates="0" have-quorum="1">
      <configuration><crm_config><cluster_property_set id="o">
        <nvpair id="o1" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
      <nodes>${nodes}</nodes>
      <resources><primitive id="web" class="ocf" provider="x" type="Y"/>${resources}</resources>
      <constraints/></configuration><status/></cib>`);

  test("--node-up adds all missing nodes that the injection names", () => {
    const injection = { ...NO_INJECTION, nodeUp: ["a", "a"], nodeDown: ["b"], nodeFail: ["c"] };
    const injected = inject(fresh(""), injection, NOW_MS);
    if (!injected.ok) throw new Error(injected.error);
    expect(injected.value.added).toStrictEqual(["a", "b", "c"]);
    const { state, actions } = schedule(injected.value.cib, NOW_MS);
    expect(state.nodes.map(({ name, online }) => `${name} ${online}`)).toStrictEqual([
      "a true",
      "b false",
      "c false",
    ]);
    expect(actions).toMatchObject([{ task: "Start", resource: "web", to: "a" }]);
    expect(checkCib(injected.value.cib.root)).toStrictEqual([]);
  });

  test("--node-up adds neither an existing node nor a guest node", () => {
    const guest = `<primitive id="vm" class="ocf" provider="x" type="Y"><meta_attributes id="m">
      <nvpair id="m1" name="remote-node" value="guest"/></meta_attributes></primitive>`;
    const cib = fresh(`<node id="1" uname="full"/>`, guest);
    const up = (name: string): unknown => inject(cib, { ...NO_INJECTION, nodeUp: [name] }, NOW_MS);
    expect(up("full")).toMatchObject({ ok: true, value: { added: [] } });
    expect(up("guest")).toStrictEqual({ ok: false, error: "the CIB has no node guest" });
  });

  test("an unknown node is an error", () =>
    expect(inject(running(), { ...NO_INJECTION, nodeFail: ["node9"] }, NOW_MS)).toStrictEqual({
      ok: false,
      error: "the CIB has no node node9; did you mean node1 or node2 or node3?",
    }));
});

// Skipped without reference documents in ../shared, which are not distributed
describe.runIf(existsSync(REFERENCE))("the cluster of the 2007 document", () => {
  const file = (name: string): Cib => load(readFileSync(new URL(name, REFERENCE), "utf8"));

  test("server0..3 start on node1..4", () => {
    expect(places(simulate(file("sim-initial.xml"), {}))).toStrictEqual({
      server0: "node1",
      server1: "node2",
      server2: "node3",
      server3: "node4",
    });
  });

  test("when node2 is lost, server1 moves to the spare node5 with balanced placement and to node3 by default", () => {
    const balanced = simulate(file("sim-running.xml"), {
      nodeFail: ["node2"],
      setOption: [{ name: "placement-strategy", value: "balanced" }],
    });
    expect(places(balanced)["server1"]).toBe("node5");
    expect(balanced.decision.fencing.map(({ node }) => node)).toStrictEqual(["node2"]);
    expect(places(simulate(file("sim-running.xml"), { nodeFail: ["node2"] }))["server1"]).toBe(
      "node3",
    );
  });
});
