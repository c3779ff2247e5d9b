/** Tests complete configurations written in the style of published how-tos. */
import { emptyCib, equalElements, loadCib, parseXml, serializeXml } from "@quorate/cib";
import { describe, expect, test } from "vitest";
import { changeConfiguration } from "@quorate/operations";
import { printConfiguration } from "./print/print-configuration.ts";
import { readStatements } from "./read/read-statements.ts";

interface HowTo {
  readonly name: string;
  readonly text: string;
  /** The expected crmsh text when the resulting CIB is printed. */
  readonly printed: string;
}

const HOW_TOS: readonly HowTo[] = [
  {
    name: "DRBD, a file system and NFS on two nodes",
    text: `
      # storage
      primitive p_drbd ocf:linbit:drbd \\
          params drbd_resource="nfs" \\
          op monitor interval="29s" role="Master" \\
          op monitor interval="31s" role="Slave"
      ms ms_drbd p_drbd \\
          meta master-max="1" master-node-max="1" clone-max="2" clone-node-max="1" notify="true"
      primitive p_fs ocf:heartbeat:Filesystem \\
          params device="/dev/drbd0" directory="/srv/nfs" fstype="ext4" options="noatime,nodiratime" \\
          op monitor interval="10s" OCF_CHECK_LEVEL="20"
      primitive p_server lsb:nfs-kernel-server op monitor interval="30s"
      clone cl_server p_server
      primitive p_export exportfs \\
          params fsid="1" directory="/srv/nfs" options="rw,mountpoint" clientspec="10.0.0.0/24"
      primitive p_ip IPaddr2 params ip="10.0.0.5" cidr_netmask="24"
      group g_nfs p_fs p_export p_ip
      order o_drbd_first inf: ms_drbd:promote g_nfs:start
      colocation c_on_drbd inf: g_nfs ms_drbd:Master
      order o_server_first 0: cl_server g_nfs
      property $id="cib-bootstrap-options" no-quorum-policy="freeze" stonith-enabled="true"
      rsc_defaults $id="rsc-options" resource-stickiness="200"`,
    printed: `
primitive p_drbd ocf:linbit:drbd \\
    params drbd_resource=nfs \\
    op monitor interval=29s role=Master \\
    op monitor interval=31s role=Slave
ms ms_drbd p_drbd \\
    meta master-max=1 master-node-max=1 clone-max=2 clone-node-max=1 \\
        notify=true
primitive p_server lsb:nfs-kernel-server \\
    op monitor interval=30s
clone cl_server p_server
primitive p_fs ocf:heartbeat:Filesystem \\
    params device=/dev/drbd0 directory=/srv/nfs fstype=ext4 \\
        options=noatime,nodiratime \\
    op monitor interval=10s op_params OCF_CHECK_LEVEL=20
primitive p_export ocf:heartbeat:exportfs \\
    params fsid=1 directory=/srv/nfs options=rw,mountpoint \\
        clientspec=10.0.0.0/24
primitive p_ip ocf:heartbeat:IPaddr2 \\
    params ip=10.0.0.5 cidr_netmask=24
group g_nfs p_fs p_export p_ip
order o_drbd_first inf: ms_drbd:promote g_nfs:start
colocation c_on_drbd inf: g_nfs ms_drbd:Master
order o_server_first 0: cl_server g_nfs
property cib-bootstrap-options: \\
    no-quorum-policy=freeze \\
    stonith-enabled=true
rsc_defaults rsc-options: \\
    resource-stickiness=200
`,
  },
  {
    name: "a web server with its address, typed at the crmsh prompt",
    text: `
crm(live)# configure
crm(live)configure# property stonith-enabled=false
crm(live)configure# primitive ClusterIP ocf:heartbeat:IPaddr2 params ip=10.0.0.6 cidr_netmask=32 op monitor interval=30s
crm(live)configure# primitive WebSite ocf:heartbeat:apache params configfile=/etc/httpd/conf/httpd.conf statusurl="http://localhost/server-status" op monitor interval=1min
crm(live)configure# group web ClusterIP WebSite meta resource-stickiness=100
crm(live)configure# location prefer-one web 50: node1
crm(live)configure# verify
crm(live)configure# commit
crm(live)configure# quit`,
    printed: `
primitive ClusterIP ocf:heartbeat:IPaddr2 \\
    params ip=10.0.0.6 cidr_netmask=32 \\
    op monitor interval=30s
primitive WebSite ocf:heartbeat:apache \\
    params configfile=/etc/httpd/conf/httpd.conf \\
        statusurl=http://localhost/server-status \\
    op monitor interval=1min
group web ClusterIP WebSite \\
    meta resource-stickiness=100
location prefer-one web 50: node1
property cib-bootstrap-options: \\
    stonith-enabled=false
`,
  },
  {
    name: "PostgreSQL that is promoted on the node with the newest data",
    text: `
      node db1 attributes pgsql-data-status="LATEST"
      node db2
      primitive pgsql ocf:heartbeat:pgsql \\
        params rep_mode="sync" node_list="db1 db2" master_ip="10.0.1.1" \\
               repuser="replicator" restart_on_promote="true" \\
        op start   timeout="60s" interval="0s"  on-fail="restart" \\
        op monitor timeout="60s" interval="4s"  on-fail="restart" \\
        op monitor timeout="60s" interval="3s"  on-fail="restart" role="Promoted" \\
        op promote timeout="60s" interval="0s"  on-fail="restart" \\
        op stop    timeout="60s" interval="0s"  on-fail="block"
      ms msPostgresql pgsql meta master-max="1" clone-max="2" notify="true"
      primitive vip-rep ocf:heartbeat:IPaddr2 params ip="10.0.1.1" nic="eth1" meta migration-threshold="0"
      primitive ping ocf:pacemaker:ping params name="default_ping_set" host_list="10.0.1.254" multiplier="100"
      clone clnPing ping
      location rsc_location-1 msPostgresql \\
        rule -inf: not_defined default_ping_set or default_ping_set lt 100
      colocation rsc_colocation-1 inf: msPostgresql clnPing
      colocation rsc_colocation-2 inf: vip-rep msPostgresql:Promoted
      order rsc_order-1 0: clnPing msPostgresql symmetrical=false
      order rsc_order-2 Mandatory: msPostgresql:promote vip-rep:start symmetrical=false`,
    printed: `
node db1 \\
    attributes pgsql-data-status=LATEST
node db2
primitive pgsql ocf:heartbeat:pgsql \\
    params rep_mode=sync node_list="db1 db2" master_ip=10.0.1.1 \\
        repuser=replicator restart_on_promote=true \\
    op start interval=0s timeout=60s on-fail=restart \\
    op monitor interval=4s timeout=60s on-fail=restart \\
    op monitor interval=3s timeout=60s on-fail=restart role=Promoted \\
    op promote interval=0s timeout=60s on-fail=restart \\
    op stop interval=0s timeout=60s on-fail=block
ms msPostgresql pgsql \\
    meta master-max=1 clone-max=2 notify=true
primitive vip-rep ocf:heartbeat:IPaddr2 \\
    params ip=10.0.1.1 nic=eth1 \\
    meta migration-threshold=0
primitive ping ocf:pacemaker:ping \\
    params name=default_ping_set host_list=10.0.1.254 multiplier=100
clone clnPing ping
location rsc_location-1 msPostgresql \\
    rule -inf: not_defined default_ping_set or default_ping_set lt 100
colocation rsc_colocation-1 inf: msPostgresql clnPing
colocation rsc_colocation-2 inf: vip-rep msPostgresql:Promoted
order rsc_order-1 0: clnPing msPostgresql symmetrical=false
order rsc_order-2 Mandatory: msPostgresql:promote vip-rep:start \\
    symmetrical=false
`,
  },
  {
    name: "a fence device for each node, which never runs on the node that it fences",
    text: `
      node node1
      node node2
      primitive fence-node1 stonith:external/ipmi \\
          params hostname=node1 ipaddr=10.0.9.1 userid=admin passwd="a b\\"c" interface=lan \\
          op monitor interval=60m timeout=60s
      primitive fence-node2 stonith:fence_ipmilan params pcmk_host_list=node2 ip=10.0.9.2 username=admin
      primitive pdu stonith:fence_apc_snmp params ip=10.0.9.3
      location l-fence-node1 fence-node1 -inf: node1
      location l-fence-node2 fence-node2 -INFINITY: node2
      fencing_topology \\
          node1: fence-node1 pdu \\
          node2: fence-node2 pdu`,
    printed: `
node node1
node node2
primitive fence-node1 stonith:external/ipmi \\
    params hostname=node1 ipaddr=10.0.9.1 userid=admin passwd="a b\\"c" \\
        interface=lan \\
    op monitor interval=60m timeout=60s
primitive fence-node2 stonith:fence_ipmilan \\
    params pcmk_host_list=node2 ip=10.0.9.2 username=admin
primitive pdu stonith:fence_apc_snmp \\
    params ip=10.0.9.3
location l-fence-node1 fence-node1 -inf: node1
location l-fence-node2 fence-node2 -inf: node2
fencing_topology \\
    node1: fence-node1 pdu \\
    node2: fence-node2 pdu
`,
  },
];

describe.each(HOW_TOS)("$name", ({ text, printed }) => {
  const { statements, issues } = readStatements(text);
  const changed = changeConfiguration(emptyCib().root, statements, "create");
  const root = changed.ok ? changed.value : emptyCib().root;

  test("becomes a valid CIB", () => {
    expect([issues, changed.ok ? [] : changed.error.issues]).toEqual([[], []]);
    const loaded = loadCib(root);
    const found = loaded.ok ? loaded.value.issues : loaded.error.issues;
    expect(found.filter(({ severity }) => severity === "error")).toEqual([]);
  });

  test("prints as expected, and loading the printed text changes nothing", () => {
    const again = printConfiguration(root).text;
    expect(`\n${again}`).toBe(printed);
    const parsed = parseXml(serializeXml(root));
    const before = parsed.ok ? parsed.value : root;
    for (const mode of ["update", "replace"] as const) {
      const after = changeConfiguration(before, readStatements(again).statements, mode);
      expect(after.ok && equalElements(after.value, before)).toBe(true);
    }
  });
});
