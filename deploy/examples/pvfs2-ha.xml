<?xml version="1.0"?>
<!--
  The cluster of "PVFS2 High-Availability Clustering using Heartbeat 2.0" (2007) in current syntax: four active servers and
  one spare (node5), each server a group of virtual address, SAN mount and pvfs2-server, fencing through a switched APC PDU.

  Name it in policyEngine.initialCib for a new cluster, or load it with: quorate cib replace deploy/examples/pvfs2-ha.xml
  Check it first with: quorate cib verify deploy/examples/pvfs2-ha.xml

  To adapt: addresses and netmask, devices and mount points, the alias names of pvfs2-fs.conf, the PDU's address and outlet numbers,
  and the script that prints its SNMP pass phrase (so that the pass phrase is neither in this file nor in a log).

  Differences from 2007: `placement-strategy` balanced sends the group of a lost node to the spare, which scores and stickiness alone do
  not; a group is ordered and colocated by itself, so the address and the mount stop in the reverse order of their start; mails and webhooks
  come from the notifier, so there is no notify resource.
-->
<cib admin_epoch="1" epoch="0" num_updates="0" validate-with="pacemaker-3.9">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="option-symmetric-cluster" name="symmetric-cluster" value="true"/>
        <!-- Without quorum a node keeps its resources and starts no new ones. A partition with quorum fences the node before taking them over. -->
        <nvpair id="option-no-quorum-policy" name="no-quorum-policy" value="freeze"/>
        <nvpair id="option-stonith-enabled" name="stonith-enabled" value="true"/>
        <nvpair id="option-stonith-action" name="stonith-action" value="reboot"/>
        <nvpair id="option-stonith-timeout" name="stonith-timeout" value="60s"/>
        <nvpair id="option-placement-strategy" name="placement-strategy" value="balanced"/>
        <nvpair id="option-cluster-delay" name="cluster-delay" value="5min"/>
      </cluster_property_set>
    </crm_config>
    <!-- Filled in by the cluster from the node list of quorate.yaml. -->
    <nodes/>
    <resources>
      <group id="server0">
        <primitive id="server0_address" class="ocf" provider="quorate" type="IPaddr2">
          <instance_attributes id="server0_address-parameters">
            <nvpair id="server0_address-ip" name="ip" value="192.168.0.1"/>
            <nvpair id="server0_address-netmask" name="cidr_netmask" value="24"/>
          </instance_attributes>
          <operations><op id="server0_address-monitor" name="monitor" interval="10s" timeout="20s"/></operations>
        </primitive>
        <primitive id="server0_fs" class="ocf" provider="quorate" type="Filesystem">
          <instance_attributes id="server0_fs-parameters">
            <nvpair id="server0_fs-device" name="device" value="/dev/fooa1"/>
            <nvpair id="server0_fs-directory" name="directory" value="/san_mounta1"/>
            <nvpair id="server0_fs-fstype" name="fstype" value="ext4"/>
            <nvpair id="server0_fs-options" name="options" value="rw"/>
          </instance_attributes>
          <operations><op id="server0_fs-monitor" name="monitor" interval="20s" timeout="40s"/></operations>
        </primitive>
        <primitive id="server0_daemon" class="ocf" provider="quorate" type="PVFS2">
          <instance_attributes id="server0_daemon-parameters">
            <nvpair id="server0_daemon-fsconfig" name="fsconfig" value="/etc/pvfs2/pvfs2-fs.conf"/>
            <nvpair id="server0_daemon-alias" name="alias" value="virtualnode1_tcp3334"/>
            <nvpair id="server0_daemon-ip" name="ip" value="192.168.0.1"/>
            <nvpair id="server0_daemon-port" name="port" value="3334"/>
          </instance_attributes>
          <operations>
            <op id="server0_daemon-monitor" name="monitor" interval="20s" timeout="20s"/>
            <op id="server0_daemon-stop" name="stop" interval="0" timeout="100s"/>
          </operations>
        </primitive>
      </group>
      <group id="server1">
        <primitive id="server1_address" class="ocf" provider="quorate" type="IPaddr2">
          <instance_attributes id="server1_address-parameters">
            <nvpair id="server1_address-ip" name="ip" value="192.168.0.2"/>
            <nvpair id="server1_address-netmask" name="cidr_netmask" value="24"/>
          </instance_attributes>
          <operations><op id="server1_address-monitor" name="monitor" interval="10s" timeout="20s"/></operations>
        </primitive>
        <primitive id="server1_fs" class="ocf" provider="quorate" type="Filesystem">
          <instance_attributes id="server1_fs-parameters">
            <nvpair id="server1_fs-device" name="device" value="/dev/foob1"/>
            <nvpair id="server1_fs-directory" name="directory" value="/san_mountb1"/>
            <nvpair id="server1_fs-fstype" name="fstype" value="ext4"/>
            <nvpair id="server1_fs-options" name="options" value="rw"/>
          </instance_attributes>
          <operations><op id="server1_fs-monitor" name="monitor" interval="20s" timeout="40s"/></operations>
        </primitive>
        <primitive id="server1_daemon" class="ocf" provider="quorate" type="PVFS2">
          <instance_attributes id="server1_daemon-parameters">
            <nvpair id="server1_daemon-fsconfig" name="fsconfig" value="/etc/pvfs2/pvfs2-fs.conf"/>
            <nvpair id="server1_daemon-alias" name="alias" value="virtualnode2_tcp3334"/>
            <nvpair id="server1_daemon-ip" name="ip" value="192.168.0.2"/>
            <nvpair id="server1_daemon-port" name="port" value="3334"/>
          </instance_attributes>
          <operations>
            <op id="server1_daemon-monitor" name="monitor" interval="20s" timeout="20s"/>
            <op id="server1_daemon-stop" name="stop" interval="0" timeout="100s"/>
          </operations>
        </primitive>
      </group>
      <group id="server2">
        <primitive id="server2_address" class="ocf" provider="quorate" type="IPaddr2">
          <instance_attributes id="server2_address-parameters">
            <nvpair id="server2_address-ip" name="ip" value="192.168.0.3"/>
            <nvpair id="server2_address-netmask" name="cidr_netmask" value="24"/>
          </instance_attributes>
          <operations><op id="server2_address-monitor" name="monitor" interval="10s" timeout="20s"/></operations>
        </primitive>
        <primitive id="server2_fs" class="ocf" provider="quorate" type="Filesystem">
          <instance_attributes id="server2_fs-parameters">
            <nvpair id="server2_fs-device" name="device" value="/dev/fooc1"/>
            <nvpair id="server2_fs-directory" name="directory" value="/san_mountc1"/>
            <nvpair id="server2_fs-fstype" name="fstype" value="ext4"/>
            <nvpair id="server2_fs-options" name="options" value="rw"/>
          </instance_attributes>
          <operations><op id="server2_fs-monitor" name="monitor" interval="20s" timeout="40s"/></operations>
        </primitive>
        <primitive id="server2_daemon" class="ocf" provider="quorate" type="PVFS2">
          <instance_attributes id="server2_daemon-parameters">
            <nvpair id="server2_daemon-fsconfig" name="fsconfig" value="/etc/pvfs2/pvfs2-fs.conf"/>
            <nvpair id="server2_daemon-alias" name="alias" value="virtualnode3_tcp3334"/>
            <nvpair id="server2_daemon-ip" name="ip" value="192.168.0.3"/>
            <nvpair id="server2_daemon-port" name="port" value="3334"/>
          </instance_attributes>
          <operations>
            <op id="server2_daemon-monitor" name="monitor" interval="20s" timeout="20s"/>
            <op id="server2_daemon-stop" name="stop" interval="0" timeout="100s"/>
          </operations>
        </primitive>
      </group>
      <group id="server3">
        <primitive id="server3_address" class="ocf" provider="quorate" type="IPaddr2">
          <instance_attributes id="server3_address-parameters">
            <nvpair id="server3_address-ip" name="ip" value="192.168.0.4"/>
            <nvpair id="server3_address-netmask" name="cidr_netmask" value="24"/>
          </instance_attributes>
          <operations><op id="server3_address-monitor" name="monitor" interval="10s" timeout="20s"/></operations>
        </primitive>
        <primitive id="server3_fs" class="ocf" provider="quorate" type="Filesystem">
          <instance_attributes id="server3_fs-parameters">
            <nvpair id="server3_fs-device" name="device" value="/dev/food1"/>
            <nvpair id="server3_fs-directory" name="directory" value="/san_mountd1"/>
            <nvpair id="server3_fs-fstype" name="fstype" value="ext4"/>
            <nvpair id="server3_fs-options" name="options" value="rw"/>
          </instance_attributes>
          <operations><op id="server3_fs-monitor" name="monitor" interval="20s" timeout="40s"/></operations>
        </primitive>
        <primitive id="server3_daemon" class="ocf" provider="quorate" type="PVFS2">
          <instance_attributes id="server3_daemon-parameters">
            <nvpair id="server3_daemon-fsconfig" name="fsconfig" value="/etc/pvfs2/pvfs2-fs.conf"/>
            <nvpair id="server3_daemon-alias" name="alias" value="virtualnode4_tcp3334"/>
            <nvpair id="server3_daemon-ip" name="ip" value="192.168.0.4"/>
            <nvpair id="server3_daemon-port" name="port" value="3334"/>
          </instance_attributes>
          <operations>
            <op id="server3_daemon-monitor" name="monitor" interval="20s" timeout="20s"/>
            <op id="server3_daemon-stop" name="stop" interval="0" timeout="100s"/>
          </operations>
        </primitive>
      </group>
      <!-- One copy per node, so that any of them can fence. Outlets 1 to 5 feed node1 to node5. -->
      <clone id="do_fencing">
        <meta_attributes id="do_fencing-meta">
          <nvpair id="do_fencing-clone-max" name="clone-max" value="5"/>
          <nvpair id="do_fencing-clone-node-max" name="clone-node-max" value="1"/>
        </meta_attributes>
        <primitive id="pdu" class="stonith" type="apc-pdu-snmp">
          <instance_attributes id="pdu-parameters">
            <nvpair id="pdu-ip" name="ip" value="10.77.0.100"/>
            <nvpair id="pdu-snmp_version" name="snmp_version" value="3"/>
            <nvpair id="pdu-snmp_sec_level" name="snmp_sec_level" value="authNoPriv"/>
            <nvpair id="pdu-snmp_auth_prot" name="snmp_auth_prot" value="MD5"/>
            <nvpair id="pdu-username" name="username" value="quorate"/>
            <nvpair id="pdu-password_script" name="password_script" value="/etc/quorate/keys/pdu-password"/>
            <nvpair id="pdu-pcmk_host_map" name="pcmk_host_map" value="node1:1;node2:2;node3:3;node4:4;node5:5"/>
          </instance_attributes>
          <operations><op id="pdu-monitor" name="monitor" interval="60s" timeout="20s"/></operations>
        </primitive>
      </clone>
    </resources>
    <constraints>
      <rsc_location id="run_server0" rsc="server0">
        <rule id="run_server0-rule" score="100"><expression id="run_server0-where" attribute="#uname" operation="eq" value="node1"/></rule>
      </rsc_location>
      <rsc_order id="server0_order_fs" first="server0_fs" then="server0_daemon"/>
      <rsc_order id="server0_order_address" first="server0_address" then="server0_daemon"/>
      <rsc_location id="run_server1" rsc="server1">
        <rule id="run_server1-rule" score="100"><expression id="run_server1-where" attribute="#uname" operation="eq" value="node2"/></rule>
      </rsc_location>
      <rsc_order id="server1_order_fs" first="server1_fs" then="server1_daemon"/>
      <rsc_order id="server1_order_address" first="server1_address" then="server1_daemon"/>
      <rsc_location id="run_server2" rsc="server2">
        <rule id="run_server2-rule" score="100"><expression id="run_server2-where" attribute="#uname" operation="eq" value="node3"/></rule>
      </rsc_location>
      <rsc_order id="server2_order_fs" first="server2_fs" then="server2_daemon"/>
      <rsc_order id="server2_order_address" first="server2_address" then="server2_daemon"/>
      <rsc_location id="run_server3" rsc="server3">
        <rule id="run_server3-rule" score="100"><expression id="run_server3-where" attribute="#uname" operation="eq" value="node4"/></rule>
      </rsc_location>
      <rsc_order id="server3_order_fs" first="server3_fs" then="server3_daemon"/>
      <rsc_order id="server3_order_address" first="server3_address" then="server3_daemon"/>
    </constraints>
    <rsc_defaults>
      <meta_attributes id="rsc-defaults"><nvpair id="rsc-defaults-stickiness" name="resource-stickiness" value="200"/></meta_attributes>
    </rsc_defaults>
    <op_defaults>
      <meta_attributes id="op-defaults"><nvpair id="op-defaults-timeout" name="timeout" value="90s"/></meta_attributes>
    </op_defaults>
  </configuration>
  <status/>
</cib>
