import { expect, test } from "vitest";
import { agentArguments } from "./host-argument.ts";
import { devicesFor, plugByAnswer } from "./devices-for-node.ts";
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
  const found = devicesFor("node2", [device(parameters as unknown as Record<string, string>)]);
  expect(found.map(({ plug }) => plug)).toEqual(want === null ? [] : [want]);
});

test("matches a dynamic list by node name, even with a fixed port", () => {
  const pdu = device({ port: "7", pcmk_host_check: "dynamic-list" });
  const plug = (...targets: string[]): string | null =>
    plugByAnswer("node2", pdu, {
      question: "list",
      answer: { kind: "done", powered: null, targets, detail: "" },
    });
  expect([plug("node2"), plug("7")]).toEqual(["7", null]);
});

test.each([
  { name: "unset: the manager fills in port", parameters: {}, want: { port: "9" } },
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
