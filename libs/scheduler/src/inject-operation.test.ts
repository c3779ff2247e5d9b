/** An injected failure must have the same effect as a real failure in a running cluster. */
import { type Cib, parseCib } from "@quorate/cib";
import { describe, expect, test } from "vitest";
import { injectOperation, schedule, simulateGraph } from "./index.ts";

const NOW_MS = Date.UTC(2026, 0, 1);

interface Site {
  readonly fatal?: string;
  /** The crm_feature_set attribute of the CIB. Hand-written CIBs usually have none. */
  readonly featureSet?: string;
}

/** Builds a CIB with two nodes, in which `db` has just been started on n1. */
function site({ fatal, featureSet = `crm_feature_set="3.16.1"` }: Site): Cib {
  const option =
    fatal === undefined ? "" : `<nvpair id="o-s" name="start-failure-is-fatal" value="${fatal}"/>`;
  const state = (name: string): string =>
    `<node_state id="${name}" uname="${name}" in_ccm="true" crmd="online" join="member" expected="member"/>`;
  const loaded =
    parseCib(`<cib validate-with="pacemaker-3.9" ${featureSet} admin_epoch="0" epoch="1" num_updates="0"
    have-quorum="1"><configuration>
    <crm_config><cluster_property_set id="o">
      <nvpair id="o-f" name="stonith-enabled" value="false"/>${option}</cluster_property_set></crm_config>
    <nodes><node id="n1" uname="n1"/><node id="n2" uname="n2"/></nodes>
    <resources><primitive id="db" class="ocf" provider="test" type="Dummy"><instance_attributes id="p">
      <nvpair id="p1" name="size" value="5"/></instance_attributes></primitive></resources><constraints/>
    </configuration><status>${state("n1")}${state("n2")}</status></cib>`);
  if (!loaded.ok) throw new Error(loaded.error.issues.map(({ message }) => message).join("\n"));
  return simulateGraph(loaded.value.cib, schedule(loaded.value.cib, NOW_MS), NOW_MS).after;
}

function pretend(
  cib: Cib,
  task: string,
  node: string,
): { readonly plan: string[]; readonly counts: string[] } {
  const injected = injectOperation(
    cib,
    { resource: "db", task, intervalMs: 0, node, rc: 1 },
    NOW_MS,
  );
  if (!injected.ok) throw new Error(injected.error);
  const { actions, graph } = schedule(injected.value.cib, NOW_MS);
  expect(graph.actions.map((action) => action.task)).not.toContain("clear_failcount");
  const counts = injected.value.attributes.filter(({ name }) => name.startsWith("fail-count"));
  return {
    plan: actions.map((action) => `${action.task} ${action.from ?? "-"} ${action.to ?? "-"}`),
    counts: counts.map(({ name, value }) => `${name}=${value}`),
  };
}

describe("a failed start", () => {
  test.each([undefined, "true", "yes", "no idea"])(
    "is fatal on that node with start-failure-is-fatal=%s",
    (fatal) => {
      expect(pretend(site(fatal === undefined ? {} : { fatal }), "start", "n1")).toEqual({
        plan: ["Recover n1 n2"],
        counts: ["fail-count-db#start_0=INFINITY"],
      });
    },
  );

  test.each(["false", "off", "No", "0"])(
    "is retried on the same node with start-failure-is-fatal=%s",
    (fatal) => {
      expect(pretend(site({ fatal }), "start", "n1")).toEqual({
        plan: ["Recover n1 n1"],
        counts: ["fail-count-db#start_0=1"],
      });
    },
  );

  test("uses the legacy fail count name in a CIB without a feature set", () => {
    expect(pretend(site({ featureSet: "" }), "start", "n1")).toEqual({
      plan: ["Recover n1 n2"],
      counts: ["fail-count-db=INFINITY"],
    });
  });

  test("is counted on a node where the resource never ran", () => {
    const { counts, plan } = pretend(site({}), "start", "n2");
    expect(counts).toEqual(["fail-count-db#start_0=INFINITY"]);
    expect(plan.join()).not.toContain("-> n2");
  });
});
