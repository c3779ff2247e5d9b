/** Tests what `quorate fence plan` prints. */
import { expect, test } from "vitest";
import { fakeCliEnvironment } from "@quorate/fixtures/cli-environment";
import { runCli } from "../run-cli.ts";

function device(id, agent, parameters) {
  const pairs = parameters
    .split(" ")
    .map((pair) => pair.split("="))
    .map(([name, value]) => `<nvpair id="${id}-${name}" name="${name}" value="${value}"/>`);
  const set = `<instance_attributes id="${id}-i">${pairs.join("")}</instance_attributes>`;
  return `<primitive id="${id}" class="stonith" type="${agent}">${set}</primitive>`;
}

const CIB = `<cib admin_epoch="0" epoch="4" num_updates="2" validate-with="pacemaker-3.9">
  <configuration><crm_config/>
  <nodes>${[1, 2, 3].map((n) => `<node id="${n}" uname="node${n}"/>`).join("")}</nodes>
  <resources>
    ${device("dump", "fence_kdump", "pcmk_host_list=node1")}
    ${device("gateway", "fence_heuristics_ping", "ping_targets=10.0.0.1")}
    ${device("pdu", "apc-pdu-snmp", "ip=10.0.0.5 pcmk_host_map=node1:1,2")}
    ${device("vm2", "fence_gce", "port=node2")}
  </resources>
  <constraints><rsc_location id="l" rsc="pdu" node="node2" score="-INFINITY"/></constraints>
  <fencing-topology>
    <fencing-level id="f1" target="node1" index="1" devices="dump"/>
    <fencing-level id="f2" target="node1" index="2" devices="gateway,pdu"/>
  </fencing-topology></configuration><status/></cib>`;

async function run(line) {
  let out = "";
  const write = (text) => void (out += text);
  const client = { cibQuery: async () => ({ xml: CIB }), close() {} };
  const environment = fakeCliEnvironment({ write, writeError: write, connect: async () => client });
  const code = await runCli(line.split(" "), environment, "1.2.3");
  return { code, out };
}

test("shows levels, devices, plugs and gateways, and fails for a node without any", async () => {
  const { code, out } = await run("fence plan");
  expect(code).toBe(1);
  expect(`\n${out}`).toBe(`
node1
  level 1:
    dump (fence_kdump)
      waits for a kernel crash; run by node2, node3
  level 2, all of:
    gateway (fence_heuristics_ping)
      only tests a condition; run by node2, node3
    pdu (apc-pdu-snmp at 10.0.0.5), plug 1,2
      stops the machine, verified; run by node3
node2
  level 1:
    vm2 (fence_gce), looks up node2
      stops the machine, verified; run by node1, node3
node3
  CANNOT BE FENCED: no fence device can fence node3 while it runs: gateway
    cannot switch anything. Add a device that controls its power

A device that looks a node up is used only if it knows the node. \`quorate fence
  rehearse\` asks the devices.
`);
});

test("shows one node, also as JSON", async () => {
  const { code, out } = await run("fence plan node2 --output-as json");
  expect(code).toBe(0);
  expect(JSON.parse(out).nodes).toMatchObject([
    { node: "node2", gap: null, levels: [{ devices: [{ id: "vm2", plug: "node2" }] }] },
  ]);
  expect((await run("fence plan node9")).out).toContain("there is no node node9");
});
