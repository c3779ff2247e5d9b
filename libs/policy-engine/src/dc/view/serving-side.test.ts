import { parseCib } from "@quorate/cib";
import { expect, test } from "vitest";
import { ATTACHMENT_ATTRIBUTE, NO_REPORT } from "../../node-state/attachment-report.ts";
import { servesOnlyOtherSide } from "./serving-side.ts";

/** `runs` lists the active resources: `db!` is promoted, and `bmc` is a fence device. */
function nodeState(node: string, runs: string, state?: string): string {
  const histories = runs.split(" ").flatMap((word) => {
    const id = word.replace("!", "");
    const task = word.endsWith("!") ? "promote" : "start";
    if (id === "") return [];
    return `<lrm_resource id="${id}" class="${id === "bmc" ? "stonith" : "ocf"}" type="T">
      <lrm_rsc_op id="${id}_last_0" operation="${task}" call-id="1" rc-code="0" op-status="0"
        interval="0"/></lrm_resource>`;
  });
  const networks = state === undefined ? null : [{ network: "10.0.0.0/24", state, betterThan: [] }];
  const report = JSON.stringify({ ...NO_REPORT, networks });
  return `<node_state id="${node}" uname="${node}">
    <transient_attributes id="${node}"><instance_attributes id="status-${node}">
      <nvpair id="${node}-networks" name="${ATTACHMENT_ATTRIBUTE}" value='${report}'/>
    </instance_attributes></transient_attributes>
    <lrm id="${node}"><lrm_resources>${histories.join("")}</lrm_resources></lrm></node_state>`;
}

test.each([
  { name: "an idle side", own: "", other: "web", yields: true },
  {
    name: "a side with a fence device and a clone",
    own: "bmc dlm",
    other: "dlm web",
    yields: true,
  },
  { name: "a replica's side", own: "db", other: "db!", yields: true },
  { name: "the primary's side", own: "db!", other: "db web", yields: false },
  { name: "a side that serves less", own: "mail", other: "web db", yields: false },
  { name: "one of two idle sides", own: "dlm", other: "dlm bmc", yields: false },
  { name: "an idle side with its router", own: "", other: "web", state: "router", yields: false },
  { name: "an idle side without it", own: "", other: "web", state: "silent", yields: true },
  { name: "a detached side's rival", own: "", other: "web", theirs: "no-carrier", yields: false },
])("$name yields: $yields", ({ own, other, state, theirs = "router", yields }) => {
  const parsed = parseCib(`<cib admin_epoch="0" epoch="1" num_updates="0"><configuration>
    <crm_config/><nodes><node id="a" uname="a"/><node id="b" uname="b"/></nodes><resources/>
    <constraints/></configuration>
    <status>${nodeState("a", own, state)}${nodeState("b", other, theirs)}</status></cib>`);
  if (!parsed.ok) throw new Error("the document is invalid");
  expect(servesOnlyOtherSide(parsed.value.cib, { own: ["a"], other: ["b"] })).toBe(yields);
});
