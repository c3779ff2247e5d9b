import { parseCib } from "@quorate/cib";
import { expect, test } from "vitest";
import { NOW } from "../../conformance/generator-state.ts";
import { sketchCib } from "../../conformance/sketch-cib.ts";
import { readState } from "../schedule.ts";

const MEMBER = 'join="member" expected="member"';

test.each([
  { state: `in_ccm="${NOW - 9}" crmd="${NOW - 8}" ${MEMBER}`, want: "online" },
  { state: `in_ccm="${NOW - 9}" crmd="0" ${MEMBER}`, want: "online unclean" },
  { state: `in_ccm="0" crmd="0" ${MEMBER}`, want: "unclean" },
  { state: `in_ccm="0" crmd="0" join="down" expected="down"`, want: "" },
  { state: `in_ccm="${NOW - 59}" crmd="0"`, want: "online pending" },
  { state: `in_ccm="${NOW - 60}" crmd="0"`, want: "online unclean" },
  { state: `in_ccm="1" crmd="offline"`, want: "online pending" },
])("with node-pending-timeout=60s, $state is '$want'", ({ state, want }) => {
  const options = "node-pending-timeout=60s";
  const xml = sketchCib({ options, resources: [], nodes: { n1: "" }, states: { n1: state } });
  const loaded = parseCib(xml);
  if (!loaded.ok) throw new Error("the CIB is invalid");
  const [node] = readState(loaded.value.cib, NOW * 1000).nodes;
  const flags = (["online", "pending", "unclean"] as const).filter((flag) => node?.[flag]);
  expect(flags.join(" ")).toBe(want);
});
