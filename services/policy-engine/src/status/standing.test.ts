/** What `systemctl status` says of a node that does not take part in the cluster. */
import { parseCib } from "@quorate/cib";
import { expect, test } from "vitest";
import { type StandingSource, standingOf } from "./standing.ts";

const STOPPED = `<node_state id="a" uname="a"><transient_attributes id="a"><instance_attributes id="s"><nvpair id="s-s" name="shutdown" value="1"/></instance_attributes></transient_attributes></node_state>`;

function source(more: object, { condition = "member", status = "" } = {}): StandingSource {
  const text = `<cib admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/><nodes/><resources/><constraints/></configuration><status>${status}</status></cib>`;
  const parsed = parseCib(text);
  if (!parsed.ok) throw new Error("the document is valid");
  const { cib } = parsed.value;
  const peers = [
    { node: "b", mutual: true },
    { node: "c", mutual: false },
    { node: "d", mutual: false },
  ];
  const engine = {
    clusterUuid: "u",
    bootstrapWhy: "",
    connectedQuorum: true,
    raftStatus: { leader: "b" },
    report: { peers },
    replica: { cib, nodes: new Map([["a", { condition }]]) },
    ...more,
  };
  return engine as unknown as StandingSource;
}

const NO_LEADER = { raftStatus: { leader: null } };

test.each([
  { name: "a member waits for nothing", of: source({}), awaited: "", isLong: false },
  {
    name: "the first start waits for the other nodes",
    of: source({ clusterUuid: null, bootstrapWhy: "first start: waiting for b" }),
    awaited: "first start: waiting for b",
    isLong: true,
  },
  {
    name: "without quorum it says who is not heard",
    of: source({ ...NO_LEADER, connectedQuorum: false }),
    awaited: "no quorum: not heard: c, d",
    isLong: true,
  },
  {
    name: "an election is over soon",
    of: source(NO_LEADER),
    awaited: "no leader is known",
    isLong: false,
  },
  {
    name: "right after its start it does not know whether there is a quorum",
    of: source({ ...NO_LEADER, connectedQuorum: false, report: null }),
    awaited: "no leader is known",
    isLong: false,
  },
  {
    name: "a node that was stopped says how it comes back",
    of: source({}, { condition: "left", status: STOPPED }),
    awaited: "a was stopped, and runs nothing until: quorate node start a",
    isLong: true,
  },
  {
    name: "one that left and was told to come back is on its way in",
    of: source({}, { condition: "left" }),
    awaited: "",
    isLong: false,
  },
])("$name", ({ of, awaited, isLong }) => {
  expect(standingOf(of, "a")).toEqual({ awaited, isLong });
});
