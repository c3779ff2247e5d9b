import { expect, test } from "vitest";
import { mergeReadings, parseAgentReadings } from "../agents/agent-readings.ts";
import { describeDevice } from "./device-description.ts";

const declared = (actions, isOnAutomatic = false) => ({
  actions: actions.split(" "),
  isOnAutomatic,
});

function summary(agent, parameters, reading) {
  const one = describeDevice({ id: "d", agent, parameters, context: { reading } });
  if (one.refusal !== null) return "refused";
  const marks = [...(one.needsUnfencing ? ["unfences"] : []), ...(one.isCycle ? ["cycle"] : [])];
  return [one.effect, one.confirmation, ...marks].join(" ");
}

test.each([
  { name: "no reading yet", want: "ends-boot status" },
  { name: "unreadable metadata", reading: "unreadable", want: "ends-boot status" },
  { name: "a power switch", reading: declared("reboot status"), want: "ends-boot status" },
  { name: "no reboot", reading: declared("status"), want: "isolates status" },
  {
    name: "an automatic on",
    reading: declared("reboot status", true),
    want: "isolates status unfences",
  },
  { name: "no status", reading: declared("reboot"), want: "refused" },
  {
    name: "no status, with the usual workaround",
    parameters: { pcmk_status_action: "metadata" },
    reading: declared("reboot"),
    want: "refused",
  },
  {
    name: "no status, and a stated effect",
    parameters: { quorate_effect: "ends-boot" },
    reading: declared("reboot"),
    want: "ends-boot exit-code",
  },
  {
    name: "no reboot, and a stated effect",
    parameters: { quorate_effect: "ends-boot" },
    reading: declared("status"),
    want: "ends-boot status",
  },
  {
    name: "a custom reboot action",
    parameters: { pcmk_reboot_action: "reset" },
    reading: declared("monitor"),
    want: "ends-boot status",
  },
])("an unlisted agent: $name", ({ parameters = {}, reading, want }) => {
  expect(summary("fence_unlisted", parameters, reading)).toBe(want);
});

test.each([
  { agent: "fence_heuristics_own", want: "tests-condition exit-code" },
  {
    agent: "fence_heuristics_ping",
    parameters: { quorate_effect: "ends-boot" },
    want: "tests-condition exit-code",
  },
  { agent: "fence_gce", want: "ends-boot status" },
  { agent: "fence_gce", parameters: { quorate_cycle: "true" }, want: "ends-boot status cycle" },
  { agent: "fence_gce", parameters: { baremetalsolution: "1" }, want: "refused" },
  { agent: "fence_azure_arm", parameters: { "network-fencing": "on" }, want: "isolates status" },
  { agent: "external/ssh", want: "ends-boot exit-code" },
  { agent: "external/ipmi", want: "ends-boot status" },
  { agent: "external/sbd", want: "ends-boot exit-code" },
  { agent: "apc-pdu-snmp", want: "ends-boot status" },
])("$agent with $parameters", ({ agent, parameters = {}, want }) => {
  expect(summary(agent, parameters, undefined)).toBe(want);
});

test("only the actions of all copies count, and a failure to read changes nothing", () => {
  const readings = ["unavailable", declared("reboot status"), "unreadable", declared("status")];
  const merged = mergeReadings(readings.map((reading) => new Map([["fence_a", reading]])));
  expect(merged.get("fence_a")).toEqual(declared("status"));
});

test.each(["", "null", "7", "[1]", '{"fence_a":{"actions":3}}'])(
  "ignores the readings %j",
  (text) => {
    expect(parseAgentReadings(text).size).toBe(0);
  },
);
