<cib admin_epoch="0" epoch="2" num_updates="0" validate-with="none" crm_feature_set="3.16.1" dc-uuid="n3" have-quorum="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="o1" name="stonith-enabled" value="true"/>
        <nvpair id="o2" name="stonith-action" value="off"/>
        <nvpair id="set-crash-reports" name="crash-reports" value="true"/>
        <nvpair id="set-stonith-timeout" name="stonith-timeout" value="60s"/>
        <nvpair id="o6" name="pause-tolerance" value="3000ms"/>
      </cluster_property_set>
      <cluster_property_set id="clients"/>
    </crm_config>
    <nodes>
      <node id="n1" uname="n1" type="member"/>
      <node id="n2" uname="n2" type="member"/>
      <node id="n3" uname="n3" type="member"/>
    </nodes>
    <resources>
      <clone id="fencing">
        <primitive id="pdu" class="stonith" type="fence_simulated">
          <instance_attributes id="pdu-parameters">
            <nvpair id="pdu-hosts" name="pcmk_host_list" value="n1 n2 n3 n4 n5 n6 n7 n8 n9 n10 n11 n12 n13 n14 n15 n16 n17 n18 n19 n20 n21 n22 n23 n24 n25 n26 n27 n28 n29 n30 n31 n32 n33 n34 n35 n36 n37 n38 n39 n40 n41 n42 n43 n44 n45 n46 n47 n48 n49 n50 n51 n52 n53 n54 n55 n56 n57 n58 n59 n60 n61 n62 n63 n64"/>
            <nvpair id="pdu-effect" name="quorate_effect" value="ends-boot"/>
            <nvpair id="pdu-status" name="quorate_confirmation" value="status"/>
          </instance_attributes>
        </primitive>
      </clone>
      <group id="group1">
        <primitive id="ip1" class="ocf" provider="site" type="Service">
          <operations>
            <op id="ip1-monitor" name="monitor" interval="4s"/>
          </operations>
        </primitive>
      </group>
      <clone id="db2-clone">
        <meta_attributes id="db2-clone-meta">
          <nvpair id="db2-clone-meta-promotable" name="promotable" value="true"/>
        </meta_attributes>
        <primitive id="db2" class="ocf" provider="site" type="Database">
          <operations>
            <op id="db2-monitor" name="monitor" interval="4s"/>
            <op id="db2-monitor-promoted" name="monitor" interval="3s" role="Promoted"/>
          </operations>
        </primitive>
      </clone>
      <primitive id="disk3" class="ocf" provider="site" type="Disk">
        <operations>
          <op id="disk3-monitor" name="monitor" interval="4s"/>
        </operations>
      </primitive>
      <clone id="web4-clone">
        <primitive id="web4" class="ocf" provider="site" type="Service">
          <operations>
            <op id="web4-monitor" name="monitor" interval="4s"/>
          </operations>
        </primitive>
      </clone>
    </resources>
    <constraints>
      <rsc_order id="order-web4-clone" first="db2-clone" then="web4-clone" then-action="start"/>
      <rsc_colocation id="with-set" score="INFINITY">
        <resource_set id="together">
          <resource_ref id="group1"/>
          <resource_ref id="db2-clone"/>
          <resource_ref id="disk3"/>
        </resource_set>
      </rsc_colocation>
      <rsc_location id="cli-prefer-disk3" rsc="disk3" role="Started" node="n3" score="INFINITY"/>
    </constraints>
    <rsc_defaults>
      <meta_attributes id="d1">
        <nvpair id="set-resource-stickiness" name="resource-stickiness" value="100"/>
        <nvpair id="set-failure-timeout" name="failure-timeout" value="0s"/>
      </meta_attributes>
    </rsc_defaults>
    <op_defaults>
      <meta_attributes id="operations-meta">
        <nvpair id="operations-meta-timeout" name="timeout" value="20000ms"/>
      </meta_attributes>
    </op_defaults>
  </configuration>
  <status>
    <node_state id="n1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member" crm-debug-origin="quorate">
      <lrm id="n1">
        <lrm_resources>
          <lrm_resource id="db2" class="ocf" provider="site" type="Database">
            <lrm_rsc_op id="db2_last_0" operation_key="db2_promote_0" operation="promote" crm-debug-origin="quorate" crm_feature_set="3.16.1" transition-key="2:2:0:engine-n3-15-1" transition-magic="0:0;2:2:0:engine-n3-15-1" exit-reason="" call-id="12" rc-code="0" op-status="0" interval="0" last-rc-change="1700000001" exec-time="11" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="db2_monitor_3000" operation_key="db2_monitor_3000" operation="monitor" crm-debug-origin="quorate" crm_feature_set="3.16.1" transition-key="1:3:8:engine-n3-15-1" transition-magic="0:8;1:3:8:engine-n3-15-1" exit-reason="" call-id="14" rc-code="8" op-status="0" interval="3000" last-rc-change="1700000001" exec-time="11" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="ip1" class="ocf" provider="site" type="Service">
            <lrm_rsc_op id="ip1_last_0" operation_key="ip1_start_0" operation="start" crm-debug-origin="quorate" crm_feature_set="3.16.1" transition-key="11:1:0:engine-n3-15-1" transition-magic="0:0;11:1:0:engine-n3-15-1" exit-reason="" call-id="7" rc-code="0" op-status="0" interval="0" last-rc-change="1700000001" exec-time="27" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart=" path " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="ip1_monitor_4000" operation_key="ip1_monitor_4000" operation="monitor" crm-debug-origin="quorate" crm_feature_set="3.16.1" transition-key="12:1:0:engine-n3-15-1" transition-magic="0:0;12:1:0:engine-n3-15-1" exit-reason="" call-id="11" rc-code="0" op-status="0" interval="4000" last-rc-change="1700000001" exec-time="29" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="pdu" class="stonith" type="fence_simulated">
            <lrm_rsc_op id="pdu_last_0" operation_key="pdu_start_0" operation="start" crm-debug-origin="quorate" crm_feature_set="3.16.1" transition-key="1:1:0:engine-n3-15-1" transition-magic="0:0;1:1:0:engine-n3-15-1" exit-reason="" call-id="6" rc-code="0" op-status="0" interval="0" last-rc-change="1700000001" exec-time="41" queue-time="0" op-digest="36beb713b5ca9f047f5e1319b78a0415"/>
          </lrm_resource>
          <lrm_resource id="web4" class="ocf" provider="site" type="Service">
            <lrm_rsc_op id="web4_last_0" operation_key="web4_start_0" operation="start" crm-debug-origin="quorate" crm_feature_set="3.16.1" transition-key="13:2:0:engine-n3-15-1" transition-magic="0:0;13:2:0:engine-n3-15-1" exit-reason="" call-id="13" rc-code="0" op-status="0" interval="0" last-rc-change="1700000001" exec-time="49" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart=" path " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="web4_monitor_4000" operation_key="web4_monitor_4000" operation="monitor" crm-debug-origin="quorate" crm_feature_set="3.16.1" transition-key="5:3:0:engine-n3-15-1" transition-magic="0:0;5:3:0:engine-n3-15-1" exit-reason="" call-id="15" rc-code="0" op-status="0" interval="4000" last-rc-change="1700000001" exec-time="16" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="disk3" class="ocf" provider="site" type="Disk">
            <lrm_rsc_op id="disk3_last_0" operation_key="disk3_start_0" operation="start" crm-debug-origin="quorate" crm_feature_set="3.16.1" transition-key="25:1:0:engine-n3-15-1" transition-magic="0:0;25:1:0:engine-n3-15-1" exit-reason="" call-id="9" rc-code="0" op-status="0" interval="0" last-rc-change="1700000001" exec-time="6" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="disk3_monitor_4000" operation_key="disk3_monitor_4000" operation="monitor" crm-debug-origin="quorate" crm_feature_set="3.16.1" transition-key="26:1:0:engine-n3-15-1" transition-magic="0:0;26:1:0:engine-n3-15-1" exit-reason="" call-id="10" rc-code="0" op-status="0" interval="4000" last-rc-change="1700000001" exec-time="42" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="n1">
        <instance_attributes id="status-n1">
          <nvpair id="status-n1-master-db2" name="master-db2" value="10"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
    <node_state id="n2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member" crm-debug-origin="quorate">
      <lrm id="n2">
        <lrm_resources>
          <lrm_resource id="db2" class="ocf" provider="site" type="Database">
            <lrm_rsc_op id="db2_last_0" operation_key="db2_monitor_0" operation="monitor" crm-debug-origin="quorate" crm_feature_set="3.16.1" transition-key="16:1:7:engine-n3-15-1" transition-magic="0:7;16:1:7:engine-n3-15-1" exit-reason="" call-id="3" rc-code="7" op-status="0" interval="0" last-rc-change="1700000001" exec-time="63" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="pdu" class="stonith" type="fence_simulated">
            <lrm_rsc_op id="pdu_last_0" operation_key="pdu_start_0" operation="start" crm-debug-origin="quorate" crm_feature_set="3.16.1" transition-key="3:1:0:engine-n3-15-1" transition-magic="0:0;3:1:0:engine-n3-15-1" exit-reason="" call-id="6" rc-code="0" op-status="0" interval="0" last-rc-change="1700000001" exec-time="17" queue-time="0" op-digest="36beb713b5ca9f047f5e1319b78a0415"/>
          </lrm_resource>
          <lrm_resource id="ip1" class="ocf" provider="site" type="Service">
            <lrm_rsc_op id="ip1_last_0" operation_key="ip1_monitor_0" operation="monitor" crm-debug-origin="quorate" crm_feature_set="3.16.1" transition-key="9:1:7:engine-n3-15-1" transition-magic="0:7;9:1:7:engine-n3-15-1" exit-reason="" call-id="2" rc-code="7" op-status="0" interval="0" last-rc-change="1700000001" exec-time="63" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="disk3" class="ocf" provider="site" type="Disk">
            <lrm_rsc_op id="disk3_last_0" operation_key="disk3_monitor_0" operation="monitor" crm-debug-origin="quorate" crm_feature_set="3.16.1" transition-key="23:1:7:engine-n3-15-1" transition-magic="0:7;23:1:7:engine-n3-15-1" exit-reason="" call-id="4" rc-code="7" op-status="0" interval="0" last-rc-change="1700000001" exec-time="98" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="web4" class="ocf" provider="site" type="Service">
            <lrm_rsc_op id="web4_last_0" operation_key="web4_start_0" operation="start" crm-debug-origin="quorate" crm_feature_set="3.16.1" transition-key="9:2:0:engine-n3-15-1" transition-magic="0:0;9:2:0:engine-n3-15-1" exit-reason="" call-id="7" rc-code="0" op-status="0" interval="0" last-rc-change="1700000001" exec-time="14" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart=" path " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="web4_monitor_4000" operation_key="web4_monitor_4000" operation="monitor" crm-debug-origin="quorate" crm_feature_set="3.16.1" transition-key="7:3:0:engine-n3-15-1" transition-magic="0:0;7:3:0:engine-n3-15-1" exit-reason="" call-id="8" rc-code="0" op-status="0" interval="4000" last-rc-change="1700000001" exec-time="38" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="n3" uname="n3" in_ccm="true" crmd="online" join="member" expected="member" crm-debug-origin="quorate">
      <lrm id="n3">
        <lrm_resources>
          <lrm_resource id="pdu" class="stonith" type="fence_simulated">
            <lrm_rsc_op id="pdu_last_0" operation_key="pdu_start_0" operation="start" crm-debug-origin="quorate" crm_feature_set="3.16.1" transition-key="5:1:0:engine-n3-15-1" transition-magic="0:0;5:1:0:engine-n3-15-1" exit-reason="" call-id="6" rc-code="0" op-status="0" interval="0" last-rc-change="1700000001" exec-time="12" queue-time="0" op-digest="36beb713b5ca9f047f5e1319b78a0415"/>
          </lrm_resource>
          <lrm_resource id="ip1" class="ocf" provider="site" type="Service">
            <lrm_rsc_op id="ip1_last_0" operation_key="ip1_monitor_0" operation="monitor" crm-debug-origin="quorate" crm_feature_set="3.16.1" transition-key="10:1:7:engine-n3-15-1" transition-magic="0:7;10:1:7:engine-n3-15-1" exit-reason="" call-id="2" rc-code="7" op-status="0" interval="0" last-rc-change="1700000001" exec-time="43" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="disk3" class="ocf" provider="site" type="Disk">
            <lrm_rsc_op id="disk3_last_0" operation_key="disk3_monitor_0" operation="monitor" crm-debug-origin="quorate" crm_feature_set="3.16.1" transition-key="24:1:7:engine-n3-15-1" transition-magic="0:7;24:1:7:engine-n3-15-1" exit-reason="" call-id="4" rc-code="7" op-status="0" interval="0" last-rc-change="1700000001" exec-time="47" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="db2" class="ocf" provider="site" type="Database">
            <lrm_rsc_op id="db2_last_0" operation_key="db2_monitor_0" operation="monitor" crm-debug-origin="quorate" crm_feature_set="3.16.1" transition-key="17:1:7:engine-n3-15-1" transition-magic="0:7;17:1:7:engine-n3-15-1" exit-reason="" call-id="3" rc-code="7" op-status="0" interval="0" last-rc-change="1700000001" exec-time="73" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="web4" class="ocf" provider="site" type="Service">
            <lrm_rsc_op id="web4_last_0" operation_key="web4_start_0" operation="start" crm-debug-origin="quorate" crm_feature_set="3.16.1" transition-key="11:2:0:engine-n3-15-1" transition-magic="0:0;11:2:0:engine-n3-15-1" exit-reason="" call-id="7" rc-code="0" op-status="0" interval="0" last-rc-change="1700000001" exec-time="4" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart=" path " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="web4_monitor_4000" operation_key="web4_monitor_4000" operation="monitor" crm-debug-origin="quorate" crm_feature_set="3.16.1" transition-key="12:2:0:engine-n3-15-1" transition-magic="0:0;12:2:0:engine-n3-15-1" exit-reason="" call-id="8" rc-code="0" op-status="0" interval="4000" last-rc-change="1700000001" exec-time="38" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
