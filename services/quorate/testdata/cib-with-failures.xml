<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="42" num_updates="17" admin_epoch="1" cib-last-written="Sat Dec 20 03:04:05 2025" update-origin="n1" update-client="cibadmin" update-user="root" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="opt-stonith" name="stonith-enabled" value="true"/>
        <nvpair id="opt-name" name="cluster-name" value="storage"/>
        <nvpair id="opt-infra" name="cluster-infrastructure" value="corosync"/>
        <nvpair id="opt-version" name="dc-version" value="2.1.5-a3f44794f94"/>
        <nvpair id="opt-quorum" name="no-quorum-policy" value="freeze"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="n1">
        <instance_attributes id="nodes-1">
          <nvpair id="nodes-1-rack" name="rack" value="A7"/>
        </instance_attributes>
      </node>
      <node id="2" uname="n2">
        <instance_attributes id="nodes-2">
          <nvpair id="nodes-2-standby" name="standby" value="on"/>
          <nvpair id="nodes-2-rack" name="rack" value="A8"/>
        </instance_attributes>
      </node>
      <node id="3" uname="n3"/>
      <node id="4" uname="n4"/>
      <node id="5" uname="n5">
        <instance_attributes id="nodes-5">
          <nvpair id="nodes-5-maintenance" name="maintenance" value="true"/>
        </instance_attributes>
      </node>
    </nodes>
    <resources>
      <primitive id="web" class="ocf" provider="pacemaker" type="Dummy">
        <meta_attributes id="web-meta">
          <nvpair id="web-meta-managed" name="is-managed" value="false"/>
        </meta_attributes>
        <instance_attributes id="web-params">
          <nvpair id="web-params-state" name="state" value="/run/web.state"/>
          <nvpair id="web-params-fake" name="fake" value="a &lt;b&gt; &amp; c"/>
        </instance_attributes>
        <operations>
          <op id="web-monitor" name="monitor" interval="10s" timeout="20s"/>
        </operations>
      </primitive>
      <group id="files">
        <primitive id="disk" class="ocf" provider="pacemaker" type="Dummy">
          <meta_attributes id="disk-meta">
            <nvpair id="disk-meta-threshold" name="migration-threshold" value="3"/>
          </meta_attributes>
          <operations>
            <op id="disk-monitor" name="monitor" interval="10s"/>
          </operations>
        </primitive>
        <primitive id="share" class="ocf" provider="pacemaker" type="Dummy"/>
      </group>
      <group id="spare">
        <meta_attributes id="spare-meta">
          <nvpair id="spare-meta-role" name="target-role" value="Stopped"/>
        </meta_attributes>
        <primitive id="spare-a" class="ocf" provider="pacemaker" type="Dummy"/>
        <primitive id="spare-b" class="ocf" provider="pacemaker" type="Dummy"/>
      </group>
      <clone id="db-clone">
        <meta_attributes id="db-clone-meta">
          <nvpair id="db-clone-promotable" name="promotable" value="true"/>
        </meta_attributes>
        <primitive id="db" class="ocf" provider="pacemaker" type="Stateful">
          <operations>
            <op id="db-monitor-p" name="monitor" interval="10s" role="Promoted"/>
            <op id="db-monitor-u" name="monitor" interval="11s" role="Unpromoted"/>
          </operations>
        </primitive>
      </clone>
      <clone id="ping-clone">
        <primitive id="ping" class="ocf" provider="pacemaker" type="Dummy"/>
      </clone>
      <clone id="shard-clone">
        <meta_attributes id="shard-clone-meta">
          <nvpair id="shard-clone-unique" name="globally-unique" value="true"/>
          <nvpair id="shard-clone-max" name="clone-max" value="2"/>
          <nvpair id="shard-clone-node-max" name="clone-node-max" value="2"/>
        </meta_attributes>
        <primitive id="shard" class="ocf" provider="pacemaker" type="Dummy"/>
      </clone>
      <primitive id="bmc" class="stonith" type="fence_ipmilan"/>
    </resources>
    <constraints>
      <rsc_location id="cli-ban-files-on-n5" rsc="files" role="Started" node="n5" score="-INFINITY"/>
      <rsc_location id="web-avoids-n2" rsc="web" node="n2" score="-100"/>
      <rsc_location id="cli-prefer-web" rsc="web" role="Started" node="n1" score="INFINITY"/>
      <rsc_colocation id="share-with-web" rsc="bmc" with-rsc="web" score="10"/>
      <rsc_ticket id="site-web" rsc="web" ticket="site" loss-policy="stop"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member" crm-debug-origin="do_state_transition">
      <transient_attributes id="1">
        <instance_attributes id="status-1">
          <nvpair id="status-1-0" name="db-score" value="10"/>
          <nvpair id="status-1-1" name="fail-count-disk#monitor_10000" value="1"/>
          <nvpair id="status-1-2" name="last-failure-disk#monitor_10000" value="1766200100"/>
          <nvpair id="status-1-3" name="fail-count-share#start_0" value="INFINITY"/>
          <nvpair id="status-1-4" name="last-failure-share#start_0" value="1766200060"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="web" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="web_start_0" operation_key="web_start_0" operation="start" crm-debug-origin="controld_update_resource_history" crm_feature_set="3.16.1" transition-key="20:1:0:11111111-2222-3333-4444-555555555555" transition-magic="0:0;20:1:0:11111111-2222-3333-4444-555555555555" exit-reason="" on_node="n1" call-id="20" rc-code="0" op-status="0" interval="0" last-rc-change="1766200000" exec-time="25" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="web_monitor_10000" operation_key="web_monitor_10000" operation="monitor" crm-debug-origin="controld_update_resource_history" crm_feature_set="3.16.1" transition-key="21:1:0:11111111-2222-3333-4444-555555555555" transition-magic="0:0;21:1:0:11111111-2222-3333-4444-555555555555" exit-reason="" on_node="n1" call-id="21" rc-code="0" op-status="0" interval="10000" last-rc-change="1766200000" exec-time="25" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="disk" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="disk_start_0" operation_key="disk_start_0" operation="start" crm-debug-origin="controld_update_resource_history" crm_feature_set="3.16.1" transition-key="30:1:0:11111111-2222-3333-4444-555555555555" transition-magic="0:0;30:1:0:11111111-2222-3333-4444-555555555555" exit-reason="" on_node="n1" call-id="30" rc-code="0" op-status="0" interval="0" last-rc-change="1766200000" exec-time="1200" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="disk_monitor_10000" operation_key="disk_monitor_10000" operation="monitor" crm-debug-origin="controld_update_resource_history" crm_feature_set="3.16.1" transition-key="31:1:0:11111111-2222-3333-4444-555555555555" transition-magic="0:0;31:1:0:11111111-2222-3333-4444-555555555555" exit-reason="" on_node="n1" call-id="31" rc-code="0" op-status="0" interval="10000" last-rc-change="1766200000" exec-time="25" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="disk_last_failure_0" operation_key="disk_monitor_10000" operation="monitor" crm-debug-origin="controld_update_resource_history" crm_feature_set="3.16.1" transition-key="31:1:0:11111111-2222-3333-4444-555555555555" transition-magic="0:7;31:1:0:11111111-2222-3333-4444-555555555555" exit-reason="" on_node="n1" call-id="31" rc-code="7" op-status="0" interval="10000" last-rc-change="1766200100" exec-time="25" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="share" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="share_start_0" operation_key="share_start_0" operation="start" crm-debug-origin="controld_update_resource_history" crm_feature_set="3.16.1" transition-key="32:1:0:11111111-2222-3333-4444-555555555555" transition-magic="0:1;32:1:0:11111111-2222-3333-4444-555555555555" exit-reason="no space left on the device" on_node="n1" call-id="32" rc-code="1" op-status="0" interval="0" last-rc-change="1766200060" exec-time="25" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="share_last_failure_0" operation_key="share_start_0" operation="start" crm-debug-origin="controld_update_resource_history" crm_feature_set="3.16.1" transition-key="32:1:0:11111111-2222-3333-4444-555555555555" transition-magic="0:1;32:1:0:11111111-2222-3333-4444-555555555555" exit-reason="no space left on the device" on_node="n1" call-id="32" rc-code="1" op-status="0" interval="0" last-rc-change="1766200060" exec-time="25" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="db" class="ocf" provider="pacemaker" type="Stateful">
            <lrm_rsc_op id="db_promote_0" operation_key="db_promote_0" operation="promote" crm-debug-origin="controld_update_resource_history" crm_feature_set="3.16.1" transition-key="41:1:0:11111111-2222-3333-4444-555555555555" transition-magic="0:0;41:1:0:11111111-2222-3333-4444-555555555555" exit-reason="" on_node="n1" call-id="41" rc-code="0" op-status="0" interval="0" last-rc-change="1766200000" exec-time="25" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="db_monitor_10000" operation_key="db_monitor_10000" operation="monitor" crm-debug-origin="controld_update_resource_history" crm_feature_set="3.16.1" transition-key="42:1:8:11111111-2222-3333-4444-555555555555" transition-magic="0:8;42:1:8:11111111-2222-3333-4444-555555555555" exit-reason="" on_node="n1" call-id="42" rc-code="8" op-status="0" interval="10000" last-rc-change="1766200000" exec-time="25" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="ping" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="ping_start_0" operation_key="ping_start_0" operation="start" crm-debug-origin="controld_update_resource_history" crm_feature_set="3.16.1" transition-key="50:1:0:11111111-2222-3333-4444-555555555555" transition-magic="0:0;50:1:0:11111111-2222-3333-4444-555555555555" exit-reason="" on_node="n1" call-id="50" rc-code="0" op-status="0" interval="0" last-rc-change="1766200000" exec-time="25" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="shard:0" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="shard:0_start_0" operation_key="shard:0_start_0" operation="start" crm-debug-origin="controld_update_resource_history" crm_feature_set="3.16.1" transition-key="60:1:0:11111111-2222-3333-4444-555555555555" transition-magic="0:0;60:1:0:11111111-2222-3333-4444-555555555555" exit-reason="" on_node="n1" call-id="60" rc-code="0" op-status="0" interval="0" last-rc-change="1766200000" exec-time="25" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="shard:1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="shard:1_start_0" operation_key="shard:1_start_0" operation="start" crm-debug-origin="controld_update_resource_history" crm_feature_set="3.16.1" transition-key="61:1:0:11111111-2222-3333-4444-555555555555" transition-magic="0:0;61:1:0:11111111-2222-3333-4444-555555555555" exit-reason="" on_node="n1" call-id="61" rc-code="0" op-status="0" interval="0" last-rc-change="1766200000" exec-time="25" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="old" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="old_start_0" operation_key="old_start_0" operation="start" crm-debug-origin="controld_update_resource_history" crm_feature_set="3.16.1" transition-key="70:1:0:11111111-2222-3333-4444-555555555555" transition-magic="0:0;70:1:0:11111111-2222-3333-4444-555555555555" exit-reason="" on_node="n1" call-id="70" rc-code="0" op-status="0" interval="0" last-rc-change="1766200000" exec-time="25" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="bmc" class="stonith" type="fence_ipmilan">
            <lrm_rsc_op id="bmc_start_0" operation_key="bmc_start_0" operation="start" crm-debug-origin="controld_update_resource_history" crm_feature_set="3.16.1" transition-key="80:1:0:11111111-2222-3333-4444-555555555555" transition-magic="0:0;80:1:0:11111111-2222-3333-4444-555555555555" exit-reason="" on_node="n1" call-id="80" rc-code="0" op-status="0" interval="0" last-rc-change="1766200000" exec-time="25" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member" crm-debug-origin="do_state_transition">
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="db" class="ocf" provider="pacemaker" type="Stateful">
            <lrm_rsc_op id="db_start_0" operation_key="db_start_0" operation="start" crm-debug-origin="controld_update_resource_history" crm_feature_set="3.16.1" transition-key="11:1:0:11111111-2222-3333-4444-555555555555" transition-magic="0:0;11:1:0:11111111-2222-3333-4444-555555555555" exit-reason="" on_node="n2" call-id="11" rc-code="0" op-status="0" interval="0" last-rc-change="1766200000" exec-time="25" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="db_monitor_11000" operation_key="db_monitor_11000" operation="monitor" crm-debug-origin="controld_update_resource_history" crm_feature_set="3.16.1" transition-key="12:1:0:11111111-2222-3333-4444-555555555555" transition-magic="0:0;12:1:0:11111111-2222-3333-4444-555555555555" exit-reason="" on_node="n2" call-id="12" rc-code="0" op-status="0" interval="11000" last-rc-change="1766200000" exec-time="25" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="ping" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="ping_start_0" operation_key="ping_start_0" operation="start" crm-debug-origin="controld_update_resource_history" crm_feature_set="3.16.1" transition-key="13:1:0:11111111-2222-3333-4444-555555555555" transition-magic="0:0;13:1:0:11111111-2222-3333-4444-555555555555" exit-reason="" on_node="n2" call-id="13" rc-code="0" op-status="0" interval="0" last-rc-change="1766200000" exec-time="25" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="ping_stop_0" operation_key="ping_stop_0" operation="stop" crm-debug-origin="controld_update_resource_history" crm_feature_set="3.16.1" transition-key="14:1:0:11111111-2222-3333-4444-555555555555" transition-magic="0:0;14:1:0:11111111-2222-3333-4444-555555555555" exit-reason="" on_node="n2" call-id="14" rc-code="0" op-status="0" interval="0" last-rc-change="1766200000" exec-time="25" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="3" uname="n3" in_ccm="false" crmd="offline" join="down" expected="down" crm-debug-origin="do_state_transition">
      <lrm id="3">
        <lrm_resources>

        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="4" uname="n4" in_ccm="false" crmd="offline" join="down" expected="member" crm-debug-origin="do_state_transition">
      <lrm id="4">
        <lrm_resources>
          <lrm_resource id="ping" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="ping_start_0" operation_key="ping_start_0" operation="start" crm-debug-origin="controld_update_resource_history" crm_feature_set="3.16.1" transition-key="11:1:0:11111111-2222-3333-4444-555555555555" transition-magic="0:0;11:1:0:11111111-2222-3333-4444-555555555555" exit-reason="" on_node="n4" call-id="11" rc-code="0" op-status="0" interval="0" last-rc-change="1766200000" exec-time="25" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="5" uname="n5" in_ccm="true" crmd="online" join="member" expected="member" crm-debug-origin="do_state_transition">
      <lrm id="5">
        <lrm_resources>
          <lrm_resource id="ping" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="ping_start_0" operation_key="ping_start_0" operation="start" crm-debug-origin="controld_update_resource_history" crm_feature_set="3.16.1" transition-key="11:1:0:11111111-2222-3333-4444-555555555555" transition-magic="0:0;11:1:0:11111111-2222-3333-4444-555555555555" exit-reason="" on_node="n5" call-id="11" rc-code="0" op-status="0" interval="0" last-rc-change="1766200000" exec-time="25" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <tickets>
      <ticket_state id="site" granted="true" last-granted="1766200000" standby="false"/>
    </tickets>
  </status>
</cib>
