<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1" dc-uuid="1">
 <configuration>
  <crm_config>
   <cluster_property_set id="cib-bootstrap-options">
    <nvpair id="cib-bootstrap-options-stonith-enabled" name="stonith-enabled" value="false"/>
    <nvpair id="cib-bootstrap-options-batch-limit" name="batch-limit" value="10"/>
   </cluster_property_set>
  </crm_config>
  <nodes>
   <node id="1" uname="ash">
    <instance_attributes id="nodes-1">
     <nvpair id="nodes-1-site" name="site" value="north"/>
    </instance_attributes>
    <utilization id="nodes-1-utilization">
     <nvpair id="nodes-1-utilization-cpu" name="cpu" value="4"/>
    </utilization>
   </node>
   <node id="2" uname="elm"/>
   <node id="3" uname="oak">
    <instance_attributes id="nodes-3">
     <nvpair id="nodes-3-standby" name="standby" value="on"/>
    </instance_attributes>
   </node>
  </nodes>
  <resources>
   <primitive id="web" class="ocf" provider="pacemaker" type="Dummy">
    <instance_attributes id="web-instance_attributes">
     <nvpair id="web-instance_attributes-fake" name="fake" value="1"/>
    </instance_attributes>
    <meta_attributes id="web-meta_attributes">
     <nvpair id="web-meta_attributes-priority" name="priority" value="5"/>
    </meta_attributes>
    <utilization id="web-utilization">
     <nvpair id="web-utilization-cpu" name="cpu" value="1"/>
    </utilization>
    <operations>
     <op id="web-monitor-interval-10s" name="monitor" interval="10s" timeout="20s"/>
     <op id="web-stop-interval-0s" name="stop" interval="0s" timeout="30s"/>
    </operations>
   </primitive>
   <primitive id="mail" class="ocf" provider="pacemaker" type="Dummy"/>
   <primitive id="spare" class="ocf" provider="pacemaker" type="Dummy">
    <operations>
     <op id="spare-monitor-interval-10s" name="monitor" interval="10s"/>
    </operations>
   </primitive>
   <primitive id="vip" class="ocf" provider="heartbeat" type="IPaddr2">
    <instance_attributes id="vip-instance_attributes">
     <nvpair id="vip-instance_attributes-ip" name="ip" value="192.0.2.10"/>
    </instance_attributes>
    <operations>
     <op id="vip-monitor-interval-10s" name="monitor" interval="10s"/>
    </operations>
   </primitive>
   <primitive id="idle" class="ocf" provider="pacemaker" type="Dummy">
    <meta_attributes id="idle-meta_attributes">
     <nvpair id="idle-meta_attributes-target-role" name="target-role" value="Stopped"/>
     <nvpair id="idle-meta_attributes-is-managed" name="is-managed" value="false"/>
    </meta_attributes>
    <operations>
     <op id="idle-monitor-interval-10s" name="monitor" interval="10s" enabled="false"/>
    </operations>
   </primitive>
   <group id="shop">
    <primitive id="addr" class="ocf" provider="pacemaker" type="Dummy">
     <operations>
      <op id="addr-monitor-interval-10s" name="monitor" interval="10s"/>
     </operations>
    </primitive>
    <primitive id="app" class="ocf" provider="pacemaker" type="Dummy">
     <operations>
      <op id="app-monitor-interval-10s" name="monitor" interval="10s"/>
     </operations>
    </primitive>
    <primitive id="log" class="ocf" provider="pacemaker" type="Dummy">
     <meta_attributes id="log-meta_attributes">
      <nvpair id="log-meta_attributes-target-role" name="target-role" value="Stopped"/>
     </meta_attributes>
     <operations>
      <op id="log-monitor-interval-10s" name="monitor" interval="10s"/>
     </operations>
    </primitive>
   </group>
   <group id="solo">
    <primitive id="lone" class="ocf" provider="pacemaker" type="Dummy">
     <operations>
      <op id="lone-monitor-interval-10s" name="monitor" interval="10s"/>
     </operations>
    </primitive>
    <meta_attributes id="solo-meta_attributes">
     <nvpair id="solo-meta_attributes-target-role" name="target-role" value="Stopped"/>
    </meta_attributes>
   </group>
   <clone id="db-clone">
    <primitive id="db" class="ocf" provider="pacemaker" type="Stateful">
     <operations>
      <op id="db-monitor-interval-10s" name="monitor" interval="10s" role="Promoted"/>
      <op id="db-monitor-interval-11s" name="monitor" interval="11s" role="Unpromoted"/>
     </operations>
    </primitive>
    <meta_attributes id="db-clone-meta_attributes">
     <nvpair id="db-clone-meta_attributes-promotable" name="promotable" value="true"/>
    </meta_attributes>
   </clone>
   <clone id="cache-clone">
    <primitive id="cache" class="ocf" provider="pacemaker" type="Dummy">
     <operations>
      <op id="cache-monitor-interval-10s" name="monitor" interval="10s"/>
     </operations>
    </primitive>
    <meta_attributes id="cache-clone-meta_attributes">
     <nvpair id="cache-clone-meta_attributes-target-role" name="target-role" value="Stopped"/>
     <nvpair id="cache-clone-meta_attributes-is-managed" name="is-managed" value="false"/>
    </meta_attributes>
   </clone>
   <clone id="farm-clone">
    <group id="farm">
     <primitive id="hen" class="ocf" provider="pacemaker" type="Dummy">
      <operations>
       <op id="hen-monitor-interval-10s" name="monitor" interval="10s"/>
      </operations>
     </primitive>
     <primitive id="cow" class="ocf" provider="pacemaker" type="Dummy">
      <operations>
       <op id="cow-monitor-interval-10s" name="monitor" interval="10s"/>
      </operations>
     </primitive>
    </group>
   </clone>
   <primitive id="disk" class="ocf" provider="pacemaker" type="Stateful">
    <operations>
     <op id="disk-monitor-interval-10s" name="monitor" interval="10s"/>
    </operations>
   </primitive>
   <primitive id="pdu" class="stonith" type="fence_watchdog">
    <instance_attributes id="pdu-instance_attributes">
     <nvpair id="pdu-instance_attributes-pcmk_host_list" name="pcmk_host_list" value="ash"/>
    </instance_attributes>
    <operations>
     <op id="pdu-monitor-interval-10s" name="monitor" interval="10s"/>
    </operations>
   </primitive>
   <primitive id="ipmi" class="stonith" type="fence_watchdog">
    <operations>
     <op id="ipmi-monitor-interval-10s" name="monitor" interval="10s"/>
    </operations>
   </primitive>
  </resources>
  <constraints>
   <rsc_location id="web-home" rsc="web" node="ash" score="50"/>
   <rsc_location id="web-site" rsc="web">
    <rule id="web-site-rule" boolean-op="and" score="10">
     <expression id="web-site-expr" attribute="site" operation="eq" value="north"/>
    </rule>
   </rsc_location>
   <rsc_location id="cli-ban-mail-on-oak" rsc="mail" role="Started" node="oak" score="-INFINITY"/>
   <rsc_location id="cli-prefer-mail" rsc="mail" role="Started" node="elm" score="INFINITY"/>
   <rsc_location id="db-home" rsc="db-clone" node="ash" score="5"/>
   <rsc_order id="vip-web" first="vip" first-action="start" then="web" then-action="start"/>
   <rsc_colocation id="web-vip" rsc="web" with-rsc="vip" score="INFINITY"/>
   <rsc_colocation id="shop-mail" rsc="shop" with-rsc="mail" score="10"/>
   <rsc_order id="chain">
    <resource_set id="chain-1">
     <resource_ref id="mail"/>
     <resource_ref id="shop"/>
    </resource_set>
    <resource_set id="chain-2">
     <resource_ref id="idle"/>
    </resource_set>
   </rsc_order>
   <rsc_ticket id="idle-ticket" rsc="idle" ticket="north"/>
  </constraints>
  <rsc_defaults>
   <meta_attributes id="rsc-options">
    <nvpair id="rsc-options-resource-stickiness" name="resource-stickiness" value="100"/>
   </meta_attributes>
  </rsc_defaults>
  <fencing-topology>
   <fencing-level id="fl-elm-1" target="elm" index="1" devices="ipmi"/>
   <fencing-level id="fl-elm-2" target="elm" index="2" devices="pdu,ipmi"/>
  </fencing-topology>
  <tags>
   <tag id="front">
    <obj_ref id="web"/>
    <obj_ref id="vip"/>
   </tag>
   <tag id="back">
    <obj_ref id="idle"/>
   </tag>
  </tags>
  <alerts>
   <alert id="pager" path="/bin/true">
    <instance_attributes id="pager-instance_attributes">
     <nvpair id="pager-instance_attributes-level" name="level" value="1"/>
    </instance_attributes>
    <recipient id="oncall" value="a@example.com"/>
    <recipient id="backup" value="b@example.com"/>
   </alert>
  </alerts>
 </configuration>
 <status>
  <node_state id="1" uname="ash" in_ccm="true" crmd="online" join="member" expected="member">
   <transient_attributes id="1">
    <instance_attributes id="status-1">
     <nvpair id="status-1-master-db" name="master-db" value="10"/>
    </instance_attributes>
   </transient_attributes>
   <lrm id="1">
    <lrm_resources>
     <lrm_resource id="web" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="web_last_0" operation="start" call-id="1" rc-code="0" op-status="0" interval="0" transition-key="1:1:0:x" transition-magic="0:0;1:1:0:x"/>
     </lrm_resource>
     <lrm_resource id="vip" class="ocf" provider="heartbeat" type="IPaddr2">
      <lrm_rsc_op id="vip_last_0" operation="start" call-id="1" rc-code="0" op-status="0" interval="0" transition-key="1:1:0:x" transition-magic="0:0;1:1:0:x"/>
     </lrm_resource>
     <lrm_resource id="hen" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="hen_last_0" operation="start" call-id="1" rc-code="0" op-status="0" interval="0" transition-key="1:1:0:x" transition-magic="0:0;1:1:0:x"/>
     </lrm_resource>
     <lrm_resource id="cow" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="cow_last_0" operation="start" call-id="1" rc-code="0" op-status="0" interval="0" transition-key="1:1:0:x" transition-magic="0:0;1:1:0:x"/>
     </lrm_resource>
     <lrm_resource id="pdu" class="stonith" type="fence_watchdog">
      <lrm_rsc_op id="pdu_last_0" operation="start" call-id="1" rc-code="0" op-status="0" interval="0" transition-key="1:1:0:x" transition-magic="0:0;1:1:0:x"/>
     </lrm_resource>
     <lrm_resource id="db" class="ocf" provider="pacemaker" type="Stateful">
      <lrm_rsc_op id="db_last_0" operation="promote" call-id="1" rc-code="0" op-status="0" interval="0" transition-key="1:1:0:x" transition-magic="0:0;1:1:0:x"/>
     </lrm_resource>
    </lrm_resources>
   </lrm>
  </node_state>
  <node_state id="2" uname="elm" in_ccm="true" crmd="online" join="member" expected="member">
   <transient_attributes id="2">
    <instance_attributes id="status-2">
     <nvpair id="status-2-master-db" name="master-db" value="5"/>
    </instance_attributes>
   </transient_attributes>
   <lrm id="2">
    <lrm_resources>
     <lrm_resource id="mail" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="mail_last_0" operation="start" call-id="1" rc-code="0" op-status="0" interval="0" transition-key="1:1:0:x" transition-magic="0:0;1:1:0:x"/>
     </lrm_resource>
     <lrm_resource id="addr" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="addr_last_0" operation="start" call-id="1" rc-code="0" op-status="0" interval="0" transition-key="1:1:0:x" transition-magic="0:0;1:1:0:x"/>
     </lrm_resource>
     <lrm_resource id="app" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="app_last_0" operation="start" call-id="1" rc-code="0" op-status="0" interval="0" transition-key="1:1:0:x" transition-magic="0:0;1:1:0:x"/>
     </lrm_resource>
     <lrm_resource id="db" class="ocf" provider="pacemaker" type="Stateful">
      <lrm_rsc_op id="db_last_0" operation="start" call-id="1" rc-code="0" op-status="0" interval="0" transition-key="1:1:0:x" transition-magic="0:0;1:1:0:x"/>
     </lrm_resource>
     <lrm_resource id="hen" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="hen_last_0" operation="start" call-id="1" rc-code="0" op-status="0" interval="0" transition-key="1:1:0:x" transition-magic="0:0;1:1:0:x"/>
     </lrm_resource>
     <lrm_resource id="cow" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="cow_last_0" operation="start" call-id="1" rc-code="0" op-status="0" interval="0" transition-key="1:1:0:x" transition-magic="0:0;1:1:0:x"/>
     </lrm_resource>
     <lrm_resource id="spare" class="ocf" provider="pacemaker" type="Dummy">
      <lrm_rsc_op id="spare_last_0" operation="start" call-id="1" rc-code="0" op-status="0" interval="0" transition-key="1:1:0:x" transition-magic="0:0;1:1:0:x"/>
     </lrm_resource>
     <lrm_resource id="disk" class="ocf" provider="pacemaker" type="Stateful">
      <lrm_rsc_op id="disk_last_0" operation="start" call-id="1" rc-code="0" op-status="0" interval="0" transition-key="1:1:0:x" transition-magic="0:0;1:1:0:x"/>
     </lrm_resource>
     <lrm_resource id="ipmi" class="stonith" type="fence_watchdog">
      <lrm_rsc_op id="ipmi_last_0" operation="start" call-id="1" rc-code="0" op-status="0" interval="0" transition-key="1:1:0:x" transition-magic="0:0;1:1:0:x"/>
     </lrm_resource>
    </lrm_resources>
   </lrm>
  </node_state>
  <node_state id="3" uname="oak" in_ccm="true" crmd="online" join="member" expected="member"/>
 </status>
</cib>
