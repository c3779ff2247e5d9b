import { expect, test } from "vitest";
import { agentArguments } from "./host-argument.ts";
import { plugByAnswer, plugFor } from "./devices-for-node.ts";
import type { FenceDevice } from "../types.ts";

const device = (parameters: Record<string, string>): FenceDevice => ({
  id: "d",
  agent: "fence_test",
  parameters,
});

test.each([
  {
    name: "a fixed port is used",
    parameters: { port: "7", pcmk_host_list: "node2" },
    want: "7",
  },
  { name: "a fixed plug is used", parameters: { plug: "7", pcmk_host_list: "node2" }, want: "7" },
  {
    name: "a fixed port overrides the map, as in Pacemaker",
    parameters: { port: "7", pcmk_host_map: "node2:2" },
    want: "7",
  },
  {
    name: "a fixed port applies only to listed nodes",
    parameters: { port: "7", pcmk_host_list: "node1" },
    want: null,
  },
  {
    name: "port=dynamic uses the map",
    parameters: { port: "dynamic", pcmk_host_map: "node2:2" },
    want: "2",
  },
  {
    name: "pcmk_host_argument names the parameter",
    parameters: { outlet: "7", port: "1", pcmk_host_argument: "outlet", pcmk_host_list: "node2" },
    want: "7",
  },
])("resolves the plug of node2: $name", ({ parameters, want }) => {
  expect(plugFor("node2", device(parameters))).toBe(want);
});

test.each([
  { name: "the plug is the node's name", port: "node2", list: "node1 node2", want: "node2" },
  { name: "the list gives the plug that name", port: "7", list: "6=node1 7=node2", want: "7" },
  { name: "the plug is another node's name", port: "node1", list: "node1 node2", want: "absent" },
  { name: "the plug has another name", port: "6", list: "6=node1 7=node2", want: "absent" },
  { name: "the list lacks the plug", port: "7", list: "node1 node2", want: "absent" },
  { name: "one of two plugs is foreign", port: "6,7", list: "6=node1 7=node2", want: "absent" },
  { name: "the plug picks one of two namesakes", port: "7", list: "7=node2 9=node2", want: "7" },
  { name: "the plug is a shared name", port: "node2", list: "7=node2 9=node2", want: "ambiguous" },
  { name: "two plugs have the name", port: "", list: "7=node2 9=NODE2", want: "ambiguous" },
  { name: "two UUIDs have the name", port: "", list: "node2=a node2=b", want: "ambiguous" },
  { name: "a line is repeated", port: "", list: "7=node2 7=node2", want: "7" },
])("looks node2 up in a device's list: $name", ({ port, list, want }) => {
  const lines = list.split(" ").map((line) => line.split("="));
  const answer = {
    kind: "done",
    targets: lines.map(([plug]) => plug),
    list: lines.map(([plug, alias = ""]) => ({ plug, alias })),
  };
  const found = plugByAnswer("node2", device({ port }), "list", answer);
  expect(found.plug ?? found.kind).toBe(want);
});

test("the status of a fixed plug identifies only the node that the configuration names", () => {
  const on = { kind: "done", powered: true, targets: [] };
  const kindOf = (parameters) => plugByAnswer("node2", device(parameters), "status", on).kind;
  expect(kindOf({ port: "7" })).toBe("absent");
  expect(kindOf({ port: "7", pcmk_host_list: "node2" })).toBe("found");
});

test.each([
  {
    name: "unset: an unlisted agent gets both names",
    parameters: {},
    want: { port: "9", plug: "9" },
  },
  {
    name: "port=dynamic: the manager fills in port",
    parameters: { port: "dynamic" },
    want: { port: "9" },
  },
  {
    name: "plug=Dynamic is filled under its own name",
    parameters: { plug: "Dynamic" },
    want: { plug: "9" },
  },
  { name: "a fixed port stays", parameters: { port: "7" }, want: { port: "7" } },
  {
    name: "a fixed plug stays, and no port contradicts it",
    parameters: { plug: "7" },
    want: { plug: "7" },
  },
  {
    name: "pcmk_host_argument selects another parameter",
    parameters: { pcmk_host_argument: "uuid" },
    want: { uuid: "9" },
  },
  {
    name: "the selected parameter is fixed",
    parameters: { pcmk_host_argument: "uuid", uuid: "7" },
    want: { uuid: "7" },
  },
  { name: "none: nothing is filled in", parameters: { pcmk_host_argument: "None" }, want: {} },
  {
    name: "none: a fixed port stays",
    parameters: { pcmk_host_argument: "none", port: "7" },
    want: { port: "7" },
  },
  {
    name: "none: the agent does not get the word dynamic",
    parameters: { pcmk_host_argument: "none", port: "dynamic" },
    want: {},
  },
])("builds the agent's arguments: $name", ({ parameters, want }) => {
  const run = {
    device: device(parameters as Record<string, string>),
    actionName: "off",
    target: "node2",
    plug: "9",
  };
  expect(agentArguments(run)).toEqual({ nodename: "node2", action: "off", ...want });
});

test("passes only a fixed plug for an action without a target", () => {
  const ask = { actionName: "monitor", target: null, plug: null };
  expect(agentArguments({ device: device({ port: "7" }), ...ask })).toEqual({
    port: "7",
    action: "monitor",
  });
  expect(agentArguments({ device: device({ port: "dynamic" }), ...ask })).toEqual({
    action: "monitor",
  });
});

test("passes the plug under both names to an agent that is not in the table", () => {
  const run = { actionName: "off", target: "node2", plug: "9" };
  const own = (parameters) => ({ ...device(parameters), agent: "fence_own" });
  expect(agentArguments({ device: own({}), ...run })).toMatchObject({ port: "9", plug: "9" });
  expect(agentArguments({ device: own({ plug: "7" }), ...run })).not.toHaveProperty("port");
  const chosen = agentArguments({ device: own({ pcmk_host_argument: "port" }), ...run });
  expect(chosen).not.toHaveProperty("plug");
});
