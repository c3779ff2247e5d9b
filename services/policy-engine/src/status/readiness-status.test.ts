/** Tests the text that `systemctl status` shows while a node is not participating. */
import { parseCib } from "@quorate/cib";
import { expect, test } from "vitest";
import { type ParticipationSource, participationOf } from "./readiness-status.ts";

const STOPPED = `<node_state id="a" uname="a"><transient_attributes id="a"><instance_attributes id="s"><nvpair id="s-s" name="shutdown" value="1"/></instance_attributes></transient_attributes></node_state>`;

function source(more: object, { condition = "member", status = "" } = {}): ParticipationSource {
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
    replica: { cib, view: { members: [] }, nodes: new Map([["a", { condition }]]) },
    ...more,
  };
  return engine as unknown as ParticipationSource;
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
    name: "without quorum, lists the unreachable nodes",
    of: source({ ...NO_LEADER, connectedQuorum: false }),
    awaited: "no quorum: cannot reach c, d",
    isLong: true,
  },
  {
    name: "an election is a short wait",
    of: source(NO_LEADER),
    awaited: "no leader is known",
    isLong: false,
  },
  {
    name: "quorum is unknown before the first membership report",
    of: source({ ...NO_LEADER, connectedQuorum: false, report: null }),
    awaited: "no leader is known",
    isLong: false,
  },
  {
    name: "a stopped node shows the command that starts it",
    of: source({}, { condition: "left", status: STOPPED }),
    awaited: "a was stopped. To start it: quorate node start a",
    isLong: true,
  },
  {
    name: "a node of a stopped cluster shows the command that starts the cluster",
    of: source({}, { condition: "left", status: "<cluster_stop/>" }),
    awaited: "the cluster was stopped. To start it: quorate cluster start",
    isLong: true,
  },
  {
    name: "a node that is rejoining waits for nothing",
    of: source({}, { condition: "left" }),
    awaited: "",
    isLong: false,
  },
])("$name", ({ of, awaited, isLong }) => {
  expect(participationOf(of, "a")).toEqual({ awaited, isLong });
});
