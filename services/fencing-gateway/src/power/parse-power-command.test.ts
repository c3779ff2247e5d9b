import { expect, test } from "vitest";
import { parsePowerCommand } from "./parse-power-command.ts";

const HYBRID = "--host pdu --ssh-user u --ssh-pass p --snmp-user s --snmp-pass q";

test.each([
  {
    command: `apc-switched-pdu-hybrid-control.pl ${HYBRID} --outlet 2 --cmd off`,
    want: "switch off apc-pdu-hybrid outlet:2",
  },
  { command: `apc-switched-pdu-hybrid-monitor.pl ${HYBRID}`, want: "monitor apc-pdu-hybrid" },
  {
    command: `apc-switched-pdu-hybrid-outlet-status.pl ${HYBRID} --outlet=2`,
    want: "status apc-pdu-hybrid outlet:2",
  },
  {
    command: "apc-switched-pdu-ssh-control.exp pdu u p 2 reboot",
    want: "switch reboot apc-pdu-ssh outlet:2",
  },
  { command: "apc-switched-pdu-ssh-monitor.exp pdu u p", want: "monitor apc-pdu-ssh" },
  {
    command: "baytech-mgmt-control pdu u p 1:2 on",
    want: String.raw`switch on baytech-rpc outlet:1\:2`,
  },
  { command: "baytech-mgmt-monitor.exp pdu u p", want: "monitor baytech-rpc" },
  {
    command: "fs-power-control.pl --fs-name f --conf-dir /c --host node2 --command reboot",
    want: "switchNode reboot node2 /c",
  },
  { command: "fs-power-gethosts.pl --fs-name f", want: "hosts" },
  { command: "fs-power-monitor.pl --fs-name f", want: "monitorAll" },
])("parses $command", ({ command, want }) => {
  const [name = "", ...args] = command.split(" ");
  const read = parsePowerCommand(name, args);
  if (!read.ok) throw new Error(read.error);
  const order = { action: "", node: "", dir: null, device: null, ...read.value };
  const { agent = "", parameters = {} } = order.device ?? {};
  const words = [
    order.kind,
    order.action,
    agent,
    parameters["pcmk_host_map"],
    order.node,
    order.dir,
  ];
  expect(words.filter(Boolean).join(" ")).toBe(want);
});

test.each([
  { command: "fs-power-control.pl --fs-name f", want: "missing: --host, --command" },
  {
    command: "fs-power-control.pl --fs-name f --host n --command halt",
    want: "halt is not one of on, off, reboot",
  },
  { command: "fs-power-control.pl --fs-name f --colour red", want: "unknown option --colour" },
  {
    command: "apc-switched-pdu-ssh-control.exp pdu u geheim",
    want: "expected 5 arguments, got 3",
  },
  { command: "rm -rf", want: "unknown power command rm" },
])("rejects $command", ({ command, want }) => {
  const [name = "", ...args] = command.split(" ");
  const read = parsePowerCommand(name, args);
  expect(read.ok ? "" : read.error).toContain(want);
  expect(read.ok ? "" : read.error).not.toContain("geheim");
});
