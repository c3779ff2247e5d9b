<?xml version="1.0"?>
<!-- Every element of the schema appears here at least once, each with most of its attributes. -->
<cib validate-with="pacemaker-3.9" admin_epoch="1" epoch="20" num_updates="3" crm_feature_set="3.16.1" have-quorum="1" dc-uuid="1" remote-tls-port="0" cib-last-written="Mon Jan  5 10:00:00 2026" no-quorum-panic="false" update-origin="alpha" update-client="cli" update-user="root" execution-date="1767600000">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="opt-stonith-enabled" name="stonith-enabled" value="true"/>
        <nvpair id="opt-placement" name="placement-strategy" value="balanced"/>
      </cluster_property_set>
      <cluster_property_set id="opt-night" score="10">
        <rule id="opt-night-rule" boolean-op="or">
          <date_expression id="opt-night-hours" operation="date_spec"><date_spec id="opt-night-spec" hours="0-5" weekdays="6-7"/></date_expression>
          <date_expression id="opt-night-range" operation="in_range" start="2026-01-01"><duration id="opt-night-duration" months="1"/></date_expression>
        </rule>
        <nvpair id="opt-night-maintenance" name="maintenance-mode" value="true"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="alpha" type="member" score="5">
        <instance_attributes id="alpha-attributes"><nvpair id="alpha-standby" name="standby" value="off"/></instance_attributes>
        <utilization id="alpha-utilization"><nvpair id="alpha-memory" name="memory" value="4096"/></utilization>
      </node>
      <node id="2" uname="beta"/>
    </nodes>
    <resources>
      <template id="web-base" class="ocf" provider="heartbeat" type="apache">
        <operations id="web-base-ops"><op id="web-base-monitor" name="monitor" interval="20s" timeout="30s"/></operations>
      </template>
      <group id="shop" description="what customers see">
        <meta_attributes id="shop-meta"><nvpair id="shop-target-role" name="target-role" value="Started"/></meta_attributes>
        <primitive id="shop-ip" class="ocf" provider="heartbeat" type="IPaddr2">
          <instance_attributes id="shop-ip-params">
            <rule id="shop-ip-rule"><expression id="shop-ip-on-alpha" attribute="#uname" operation="eq" value="alpha" type="string"/></rule>
            <nvpair id="shop-ip-ip" name="ip" value="192.0.2.10"/>
          </instance_attributes>
          <operations>
            <op id="shop-ip-start" name="start" interval="0" timeout="20s" start-delay="1s" on-fail="restart" enabled="true" record-pending="true" role="Started"/>
          </operations>
          <utilization id="shop-ip-utilization"><nvpair id="shop-ip-memory" name="memory" value="10"/></utilization>
        </primitive>
        <primitive id="shop-web" template="web-base"/>
      </group>
      <clone id="database">
        <meta_attributes id="database-meta">
          <nvpair id="database-promotable" name="promotable" value="true"/>
          <nvpair id-ref="shop-target-role"/>
        </meta_attributes>
        <primitive id="postgres" class="ocf" provider="heartbeat" type="pgsql"><operations id-ref="web-base-ops"/></primitive>
      </clone>
      <master id="old-master"><primitive id="drbd" class="ocf" provider="linbit" type="drbd"/></master>
      <primitive id="pdu" class="stonith" type="fence_apc_snmp"/>
      <bundle id="cache">
        <podman image="example/redis" replicas="2" run-command="/bin/run" promoted-max="1" network="host" options="--log-driver=none"/>
        <network ip-range-start="192.0.2.100" control-port="3121" host-interface="eth0" host-netmask="24" add-host="true">
          <port-mapping id="cache-port" port="6379" internal-port="6380"/>
          <port-mapping id="cache-ports" range="7000-7010"/>
        </network>
        <storage><storage-mapping id="cache-data" source-dir="/srv/redis" target-dir="/data" options="rw"/></storage>
        <primitive id="redis" class="ocf" provider="heartbeat" type="redis"/>
      </bundle>
      <bundle id="docker-example"><docker image="example/a"/></bundle>
      <bundle id="rkt-example"><rkt image="example/b" replicas-per-host="1" masters="0"/></bundle>
    </resources>
    <constraints>
      <rsc_location id="shop-likes-alpha" rsc="shop" node="alpha" score="100" resource-discovery="always"/>
      <rsc_location id="shop-rule" rsc="shop">
        <rule id="shop-rule-1" score-attribute="ping" role="Started">
          <rule id="shop-rule-2" boolean-op="and"><expression id="shop-rule-e" attribute="ping" operation="gt" value="0" type="integer" value-source="literal"/></rule>
        </rule>
        <lifetime><rule id="shop-life" score="0"><date_expression id="shop-life-end" operation="lt" end="2030-01-01"/></rule></lifetime>
      </rsc_location>
      <rsc_location id="by-pattern" rsc-pattern="shop-(.*)" role="Stopped" node="beta" score="-INFINITY"/>
      <rsc_colocation id="shop-with-database" rsc="shop" with-rsc="database" with-rsc-role="Promoted" rsc-role="Started" score="INFINITY" influence="true"/>
      <rsc_colocation id="set-colocation" score="10">
        <resource_set id="set-1" sequential="false" role="Started"><resource_ref id="shop-ip"/><resource_ref id="redis"/></resource_set>
      </rsc_colocation>
      <rsc_order id="database-first" first="database" first-action="promote" then="shop" then-action="start" kind="Mandatory" symmetrical="true" require-all="true"/>
      <rsc_order id="set-order" score="0"><resource_set id-ref="set-1"/></rsc_order>
      <rsc_ticket id="shop-ticket" rsc="shop" ticket="site-a" loss-policy="stop"/>
    </constraints>
    <rsc_defaults>
      <meta_attributes id="rsc-defaults">
        <rule id="rsc-defaults-rule"><rsc_expression id="rsc-defaults-class" class="ocf" provider="heartbeat" type="IPaddr2"/></rule>
        <nvpair id="rsc-defaults-stickiness" name="resource-stickiness" value="200"/>
      </meta_attributes>
    </rsc_defaults>
    <op_defaults>
      <meta_attributes id="op-defaults">
        <rule id="op-defaults-rule"><op_expression id="op-defaults-monitor" name="monitor" interval="20s"/></rule>
        <nvpair id="op-defaults-timeout" name="timeout" value="90s"/>
      </meta_attributes>
    </op_defaults>
    <fencing-topology>
      <fencing-level id="level-alpha" target="alpha" index="1" devices="pdu"/>
      <fencing-level id="level-rack" target-attribute="rack" target-value="2" index="2" devices="pdu"/>
    </fencing-topology>
    <acls>
      <acl_role id="reader" description="sees everything"><acl_permission id="reader-all" kind="read" xpath="/cib"/></acl_role>
      <acl_target id="anna"><role id="reader"/></acl_target>
      <acl_group id="staff"><role id="reader"/></acl_group>
    </acls>
    <tags><tag id="all-shop"><obj_ref id="shop"/><obj_ref id="database"/></tag></tags>
    <alerts>
      <alert id="mail" path="/usr/local/bin/alert-mail" description="tells the night shift">
        <select>
          <select_attributes><attribute id="mail-attribute" name="ping"/></select_attributes>
          <select_fencing/>
          <select_nodes/>
          <select_resources/>
        </select>
        <meta_attributes id="mail-meta"><nvpair id="mail-timeout" name="timeout" value="15s"/></meta_attributes>
        <recipient id="mail-night" value="night@example.org"><instance_attributes id="mail-night-params"><nvpair id="mail-night-from" name="from" value="cluster@example.org"/></instance_attributes></recipient>
      </alert>
    </alerts>
  </configuration>
  <status>
    <node_state id="1" uname="alpha" crmd="online" in_ccm="true" join="member" expected="member">
      <lrm id="1"><lrm_resources>
        <lrm_resource id="shop-ip" class="ocf" provider="heartbeat" type="IPaddr2">
          <lrm_rsc_op id="shop-ip_last_0" operation="start" operation_key="shop-ip_start_0" call-id="7" rc-code="0" op-status="0" interval="0" last-rc-change="1767600000" transition-key="1:2:0:cluster" transition-magic="0:0;1:2:0:cluster"/>
        </lrm_resource>
      </lrm_resources></lrm>
      <transient_attributes id="1">
        <instance_attributes id="status-1"><nvpair id="status-1-ping" name="ping" value="100"/></instance_attributes>
        <utilization id="status-1-utilization"><nvpair id="status-1-load" name="load" value="2"/></utilization>
      </transient_attributes>
    </node_state>
    <tickets><ticket_state id="site-a" granted="true" standby="false" last-granted="1767600000"/></tickets>
    <cluster_stop boots="boot-1 boot-2"/>
  </status>
</cib>
