import { parseCib } from "@quorate/cib";
import { expect, test } from "vitest";
import { schedule } from "../schedule.ts";

const primitive = (id) => `<primitive id="${id}" class="ocf" provider="test" type="Dummy"/>`;
const clone = (id, inside, meta = "") =>
  `<clone id="${id}"><meta_attributes id="${id}-meta"><nvpair id="${id}-i" name="interleave" value="true"/>${meta}</meta_attributes>${inside}</clone>`;
const state = (node) =>
  `<node_state id="${node}" uname="${node}" in_ccm="true" crmd="online" join="member" expected="member"/>`;

/** `app` prefers n1, and needs a file system that is only ordered after a lock manager. */
function starts(constraints, meta = "") {
  const { value } =
    parseCib(`<cib admin_epoch="0" epoch="1" num_updates="0" have-quorum="1"><configuration>
    <crm_config><cluster_property_set id="o"><nvpair id="o-s" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
    <nodes><node id="n1" uname="n1"/><node id="n2" uname="n2"/><node id="n3" uname="n3"/></nodes>
    <resources>${clone("locks", `<group id="g">${primitive("dlm")}${primitive("lvm")}</group>`)}${clone("mounts", primitive("fs"), meta)}${primitive("app")}</resources>
    <constraints><rsc_order id="o1" first="locks" then="mounts"/><rsc_order id="o2" first="mounts" then="app"/>
      <rsc_colocation id="c" rsc="app" with-rsc="mounts" score="INFINITY"/>
      <rsc_location id="home" rsc="app" node="n1" score="50"/>${constraints}</constraints>
    </configuration><status>${state("n1")}${state("n2")}${state("n3")}</status></cib>`);
  return schedule(value.cib, 0)
    .graph.actions.filter(({ task, resource }) => task === "start" && /^(fs|app)/.test(resource))
    .map(({ resource, node }) => `${resource.split(":")[0]} ${node}`)
    .toSorted();
}

test("a dependent starts on its preferred node if the clone can start there", () => {
  expect(starts("")).toEqual(["app n1", "fs n1", "fs n2", "fs n3"]);
});

test("a dependent avoids the node on which an order keeps the clone from starting", () => {
  const ban = `<rsc_location id="ban" rsc="locks" node="n1" score="-INFINITY"/>`;
  expect(starts(ban)).toEqual(["app n2", "fs n2", "fs n3"]);
});

test("the clone avoids that node wherever its dependent is, so that decisions agree", () => {
  const ban = `<rsc_location id="ban" rsc="locks" node="n1" score="-INFINITY"/>`;
  const away = `<rsc_location id="away" rsc="app" node="n2" score="100"/>`;
  const home = `<rsc_location id="fs-home" rsc="mounts" node="n1" score="50"/>`;
  const limit = `<nvpair id="max" name="clone-max" value="2"/>`;
  expect(starts(ban + away + home, limit)).toEqual(["app n2", "fs n2", "fs n3"]);
});
