import { expect, test } from "vitest";
import { AGENT_TABLE } from "./agent-table.ts";
import { configuredTraits } from "./agent-variants.ts";

const traitsOf = (agent: string, parameters: Readonly<Record<string, string>>) =>
  configuredTraits(AGENT_TABLE.get(agent)!, parameters);

test.each([
  { value: "1", addressing: "plug" },
  { value: "True", addressing: "plug" },
  { value: "false", addressing: "plug" },
  { value: '"yes" ', addressing: "plug" },
  { value: "y", addressing: "one-machine" },
  { value: " 1", addressing: "one-machine" },
  { value: "", addressing: "one-machine" },
])("a BMC with port_as_ip=$value is addressed as $addressing", ({ value, addressing }) => {
  expect(traitsOf("fence_ipmilan", { port_as_ip: value }).addressing).toBe(addressing);
});

test.each(["network-fencing", "network_fencing"])("%s makes fence_azure_arm isolate", (name) => {
  expect(traitsOf("fence_azure_arm", {}).effect).toBe("ends-boot");
  expect(traitsOf("fence_azure_arm", { [name]: "on" }).effect).toBe("isolates");
});

test("several variants apply together", () => {
  const traits = traitsOf("fence_gce", { baremetalsolution: "1", warntimeout: "30" });
  expect(traits).toMatchObject({ hasOff: false, warning: expect.stringContaining("warntimeout") });
});

test("a parameter changes only the agents that use it", () => {
  expect(traitsOf("fence_virsh", { missing_as_off: "0" }).warning).toContain("missing_as_off");
  expect(traitsOf("fence_apc", { missing_as_off: "1" })).toBe(AGENT_TABLE.get("fence_apc"));
});
