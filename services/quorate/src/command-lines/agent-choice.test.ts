/** Tests which agent a short name, or a name of 2007, selects. Quorate's agents are the real ones. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { agentName, emptyCib, resourcesOf, serializeCib } from "@quorate/cib";
import { type SimulatedCluster, startSimulatedCluster } from "@quorate/fixtures/simulated-cluster";
import { afterAll, beforeAll, beforeEach, expect, test } from "vitest";

const OURS = join(import.meta.dirname, "../../../../deploy/ocf");
const DISK = "device=/dev/shared directory=/srv/data fstype=ext4";

let cluster: SimulatedCluster;
let folder: string;
beforeAll(async () => {
  cluster = await startSimulatedCluster();
  folder = mkdtempSync(join(tmpdir(), "quorate-choice-"));
  for (const type of ["Filesystem", "IPaddr", "IPaddr2", "VirtualDomain", "mariadb"])
    install("heartbeat", type);
});
afterAll(async () => {
  await cluster.stop();
  rmSync(folder, { recursive: true });
});
beforeEach(() => {
  cluster.load("");
  rmSync(join(folder, "external"), { recursive: true, force: true });
  writeFileSync(join(folder, "cib.xml"), serializeCib(emptyCib()));
});

function install(provider: string, type: string): void {
  mkdirSync(join(folder, provider), { recursive: true });
  const metaData = `<resource-agent name="${type}"><parameters/><actions/></resource-agent>`;
  writeFileSync(join(folder, provider, type), `#!/bin/sh\necho '${metaData}'`, { mode: 0o755 });
}

async function onFile(line: string, agentDirectories = [folder, OURS]): Promise<string> {
  const env = { CIB_file: join(folder, "cib.xml") };
  const { code, text } = await cluster.run(line, { env, agentDirectories });
  expect(code, text).toBe(0);
  return text;
}

test.each([
  [`Filesystem ${DISK}`, "quorate:Filesystem"],
  [`ocf:filesystem ${DISK} san_check=yes`, "quorate:Filesystem"],
  [`Filesystem ${DISK} force_unmount=move`, "heartbeat:Filesystem"],
  ["IPaddr2 ip=192.0.2.9", "quorate:IPaddr2"],
  ["IPaddr2 ip=192.0.2.9 table=7", "heartbeat:IPaddr2"],
  ["IPaddr2 ip=192.0.2.9 arp_sender=ipoibarping", "heartbeat:IPaddr2"],
  ["IPaddr2 ip=192.0.2.9 clone", "heartbeat:IPaddr2"],
  ["IPaddr2 ip=192.0.2.9 unique_clone_address=true clone", "quorate:IPaddr2"],
  ["VirtualDomain config=/a.xml shutdown_mode=agent,acpi", "quorate:VirtualDomain"],
  ["VirtualDomain config=/a.xml shutdown_mode=acpi,signal", "heartbeat:VirtualDomain"],
  ["VirtualDomain config=/a.xml hypervisor=xen:///", "heartbeat:VirtualDomain"],
  ["VirtualDomain config=/a.xml snapshot=/var/snap", "heartbeat:VirtualDomain"],
  ["mariadb node_list=ash promotable", "quorate:mariadb"],
  ["mariadb node_list=ash binary=/usr/bin/mysqld_safe promotable", "heartbeat:mariadb"],
])("`resource create one %s` selects ocf:%s, and says so", async (words, agent) => {
  expect(await onFile(`resource create one ${words} --force`)).toContain(`Using ocf:${agent}`);
  expect(await onFile("configure show one")).toContain(`one ocf:${agent}`);
});

test.each([
  [`resource create one ocf:heartbeat:Filesystem ${DISK} --force`, [OURS]],
  [`resource create one heartbeat:Filesystem ${DISK} --force`, [OURS]],
  [`resource create one Filesystem ${DISK} --force`, []],
  [`pcs resource create one Filesystem ${DISK} --force`, [OURS]],
  [`crm configure primitive one Filesystem ${DISK}`, [OURS]],
])("`%s` keeps Debian's agent", async (line, others) => {
  await onFile(line, [folder, ...others]);
  expect(await onFile("crm cibadmin --query")).toContain('provider="heartbeat"');
});

test("`agent describe` agrees with `resource create`", async () => {
  expect(await onFile("agent describe Filesystem")).toMatch(/^ocf:quorate:Filesystem/);
});

function oldPrimitive(provider: string, parameter = "options"): string {
  return `<primitive id="data" class="ocf" type="Filesystem" ${provider}>
    <instance_attributes id="data-set"><attributes>
      <nvpair id="data-1" name="device" value="/dev/shared"/>
      <nvpair id="data-2" name="directory" value="/srv/data"/>
      <nvpair id="data-3" name="${parameter}" value="rw"/>
      <nvpair id="data-4" name="target_role" value="started"/>
    </attributes></instance_attributes></primitive>`;
}

async function load(command: string, xml: string): Promise<string> {
  const file = join(folder, "old.xml");
  writeFileSync(file, xml);
  const overrides = { agentDirectories: [folder, OURS] };
  const { code, text } = await cluster.run(command.replace("FILE", file), overrides);
  expect(code, text).toBe(0);
  return text;
}

const storedAgents = (): readonly string[] => resourcesOf(cluster.cib().root).map(agentName);
const EXTERNAL = 'provider="external"';

test.each([
  { xml: oldPrimitive(EXTERNAL), want: "quorate" },
  { xml: oldPrimitive(""), want: "quorate" },
  { xml: oldPrimitive(EXTERNAL, "ocfs2_cluster"), want: "external" },
  { xml: oldPrimitive(EXTERNAL), hasScript: true, want: "external" },
])("a new resource of 2007 gets the provider $want (%#)", async ({ xml, hasScript, want }) => {
  if (hasScript) install("external", "Filesystem");
  const text = await load("crm cibadmin -C -o resources -x FILE", xml);
  expect(text).toContain(`data uses ocf:${want}:Filesystem`);
  expect(storedAgents()).toEqual([`ocf:${want}:Filesystem`]);
});

const DOCUMENT = `<cib admin_epoch="9" epoch="0" num_updates="0"><configuration><crm_config/><nodes/>
  <resources>${oldPrimitive(EXTERNAL)}</resources><constraints/></configuration><status/></cib>`;

test.each(
  ["cib replace FILE", "restore FILE --force"].flatMap((command) =>
    ["external", "heartbeat", "quorate", null].map((provider) => ({ command, provider })),
  ),
)("`$command` keeps the stored provider $provider", async ({ command, provider }) => {
  if (provider !== null) cluster.load(`primitive data ocf:${provider}:Filesystem ${DISK}`);
  await load(command, DOCUMENT);
  expect(storedAgents()).toEqual([`ocf:${provider ?? "quorate"}:Filesystem`]);
});

const IP = '<nvpair id="vip-1" name="ip" value="192.0.2.9"/>';
const MASK = '<nvpair id="vip-2" name="netmask" value="255.255.255.0"/>';
const SCRIPT = '<nvpair id="vip-2" name="local_start_script" value="/bin/true"/>';

test.each([
  { set: `<attributes>${IP}</attributes>`, stored: null, want: "quorate:IPaddr2" },
  { set: `<attributes>${IP}</attributes>`, stored: "quorate:IPaddr2", want: "quorate:IPaddr2" },
  { set: `<attributes>${IP}</attributes>`, stored: "heartbeat:IPaddr", want: "heartbeat:IPaddr" },
  { set: `<attributes>${IP}${MASK}</attributes>`, stored: null, want: "quorate:IPaddr2" },
  { set: `<attributes>${IP}${SCRIPT}</attributes>`, stored: null, want: "heartbeat:IPaddr" },
  { set: IP, stored: null, want: "heartbeat:IPaddr" },
])("IPaddr over the stored $stored becomes $want (%#)", async ({ set, stored, want }) => {
  if (stored !== null) cluster.load(`primitive vip ocf:${stored} ip=192.0.2.9`);
  const address = `<primitive id="vip" class="ocf" provider="heartbeat" type="IPaddr">
    <instance_attributes id="vip-set">${set}</instance_attributes></primitive>`;
  await load("cib replace FILE", DOCUMENT.replace(oldPrimitive(EXTERNAL), address));
  expect(storedAgents()).toEqual([`ocf:${want}`]);
});
