import { parseCib } from "@quorate/cib";
import { expect, test } from "vitest";
import { schedule } from "../schedule.ts";
import type { Decision } from "../types.ts";

/** The digest of an empty parameter set. */
const DIGEST = "f2317cad3d54cec5d7d7aa7d0bf35cf8";

interface Past {
  readonly rc: number;
  readonly digest: string | null;
  readonly failCount?: string;
  /** Extra XML attributes for the history entry. */
  readonly more?: string;
}

/**
 * Schedules a CIB in which the start of `db` on n1 had the given result. The other nodes have no
 * operation history.
 */
function decide({ rc, digest, failCount, more = "" }: Past, nodes: readonly string[]): Decision {
  const count =
    failCount === undefined
      ? ""
      : `<transient_attributes id="n1"><instance_attributes id="t">
    <nvpair id="t1" name="fail-count-db#start_0" value="${failCount}"/></instance_attributes></transient_attributes>`;
  const entry = `<lrm_rsc_op id="db_last_${rc === 0 ? "" : "failure_"}0" operation_key="db_start_0" operation="start" interval="0"
    call-id="2" rc-code="${rc}" op-status="0" transition-key="1:1:0:x" ${digest === null ? "" : `op-digest="${digest}"`} ${more}/>`;
  const history = `${count}<lrm id="n1"><lrm_resources>
    <lrm_resource id="db" class="ocf" provider="test" type="Dummy">${entry}</lrm_resource></lrm_resources></lrm>`;
  const states = nodes.map(
    (name) => `<node_state id="${name}" uname="${name}" in_ccm="true" crmd="online" join="member"
    expected="member">${name === "n1" ? history : ""}</node_state>`,
  );
  const loaded =
    parseCib(`<cib validate-with="pacemaker-3.9" crm_feature_set="3.16.1" admin_epoch="0" epoch="1" num_updates="0"
    have-quorum="1"><configuration><crm_config><cluster_property_set id="o">
      <nvpair id="o-f" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
    <nodes>${nodes.map((name) => `<node id="${name}" uname="${name}"/>`).join("")}</nodes>
    <resources><primitive id="db" class="ocf" provider="test" type="Dummy"/></resources><constraints/></configuration>
    <status>${states.join("")}</status></cib>`);
  if (!loaded.ok) throw new Error(loaded.error.issues.map(({ message }) => message).join("\n"));
  return schedule(loaded.value.cib, Date.UTC(2026, 0, 1));
}

const clears = ({ graph }: Decision): boolean =>
  graph.actions.some(({ task }) => task === "clear_failcount");

// The expected decisions come from crm_simulate 2.1.5.
test.each([
  { what: "with unknown parameters", digest: null, want: { clears: true, task: "Stop" } },
  {
    what: "with changed parameters",
    digest: "0123456789abcdef0123456789abcdef",
    want: { clears: true, task: "Recover" },
  },
  { what: "with unchanged parameters", digest: DIGEST, want: { clears: false, task: "Stop" } },
])("a failed start $what: $want", ({ digest, want }) => {
  const decision = decide({ rc: 1, digest, failCount: "INFINITY" }, ["n1"]);
  expect({ clears: clears(decision), task: decision.actions[0]?.task }).toEqual(want);
  // The reported cause of the stop is the failure, not the parameters.
  if (want.task === "Stop")
    expect(decision.actions[0]?.causes[0]).toBe("start of db failed on n1 (rc=1, error)");
});

test.each([
  {
    digest: null,
    want: "the parameters that db was started with are unknown (its history has no op-digest)",
  },
  { digest: "0123456789abcdef0123456789abcdef", want: "the parameters of db were changed" },
])("reports the actual reason for a restart: $want", ({ digest, want }) => {
  const decision = decide({ rc: 0, digest }, ["n1"]);
  expect(decision.actions.map(({ task, causes }) => [task, causes[0]])).toEqual([
    ["Restart", want],
  ]);
});

test("accepts a matching op-secure-digest if there is no other digest", () => {
  const more = `op-secure-params="passwd" op-secure-digest="${DIGEST}"`;
  expect(decide({ rc: 0, digest: null, more }, ["n1"]).actions).toEqual([]);
});
