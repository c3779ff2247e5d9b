import { expect, test } from "vitest";
import { parsePowerFile } from "./power-switch-config.ts";
import { plugFor } from "./devices-for-node.ts";

const FILE = `# the rack\r
device pdu1 apc-pdu-hybrid ip=10.0.0.5 snmp_pass="a #b" ssh_pass='x"y'   # in the cellar\r
\r
node node1 pdu1 1\r
node node2 pdu1 2,3\r
node node3 pdu1 "outlet: 7"\r
`;

test("parses devices and each node's outlet", () => {
  const read = parsePowerFile(FILE);
  if (!read.ok) throw new Error(read.error.map(({ message }) => message).join("\n"));
  const { devices, deviceOf } = read.value;
  const parameters = { ip: "10.0.0.5", snmp_pass: "a #b", ssh_pass: 'x"y' };
  expect(devices).toEqual([{ id: "pdu1", agent: "apc-pdu-hybrid", parameters }]);
  const plugs = [...deviceOf].map(([node, device]) => [node, plugFor(node, device)]);
  expect(plugs).toEqual([
    ["node1", "1"],
    ["node2", "2,3"],
    ["node3", "outlet: 7"],
  ]);
});

test("reports all errors with line numbers and without secrets", () => {
  const text = `device pdu1 apc-pdu-snmp geheim
pdu node1
node node1 pdu2 1
device pdu3 ip=x
device pdu4 fence_x ip="x
device pdu5 fence_x
device pdu5 fence_x
node node1 pdu5
node node2 pdu5 1
node node2 pdu5 2`;
  const read = parsePowerFile(text);
  const found = read.ok ? [] : read.error.map(({ place, message }) => `${place?.line}: ${message}`);
  expect(found).toEqual([
    "1: a parameter is not written as NAME=VALUE; expected: device NAME AGENT PARAMETER=VALUE ...",
    '2: begins with "pdu"; expected: device NAME AGENT PARAMETER=VALUE ..., or node NAME DEVICE OUTLET',
    "4: expected: device NAME AGENT PARAMETER=VALUE ...",
    "5: a quote is not closed",
    "7: device pdu5 is defined twice",
    "3: there is no device pdu2",
    "8: expected: node NAME DEVICE OUTLET",
    "10: node node2 is defined twice",
  ]);
});
