<cib validate-with="pacemaker-3.9" crm_feature_set="3.15.0" admin_epoch="0" epoch="1"
    num_updates="0" have-quorum="1" execution-date="1750000000"><configuration>
    <crm_config><cluster_property_set id="options"><nvpair id="options-0" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
    <nodes><node id="n1" uname="n1"/><node id="n2" uname="n2"/><node id="n3" uname="n3"/><node id="n4" uname="n4"/></nodes><resources><clone id="dbs"><meta_attributes id="dbs-meta"><nvpair id="dbs-meta-0" name="clone-max" value="2"/></meta_attributes><primitive id="db" class="ocf" provider="pacemaker" type="Dummy"></primitive></clone><clone id="apps"><meta_attributes id="apps-meta"><nvpair id="apps-meta-0" name="clone-max" value="2"/><nvpair id="apps-meta-1" name="interleave" value="true"/></meta_attributes><primitive id="app" class="ocf" provider="pacemaker" type="Dummy"></primitive></clone></resources>
    <constraints><rsc_order id="dbs-then-apps" first="dbs" then="apps"/></constraints>
    </configuration><status><node_state id="n1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="n1"></transient_attributes>
      <lrm id="n1"><lrm_resources><lrm_resource id="db" class="ocf" provider="pacemaker" type="Dummy"><lrm_rsc_op id="db_monitor_0" operation_key="db_monitor_0" operation="monitor"
            interval="0" call-id="1" rc-code="7" op-status="0" on_node="n1"
            transition-key="1:1:7:xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx"
            last-rc-change="1749999000" crm_feature_set="3.20.0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/></lrm_resource><lrm_resource id="app" class="ocf" provider="pacemaker" type="Dummy"><lrm_rsc_op id="app_monitor_0" operation_key="app_monitor_0" operation="monitor"
            interval="0" call-id="1" rc-code="7" op-status="0" on_node="n1"
            transition-key="1:1:7:xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx"
            last-rc-change="1749999000" crm_feature_set="3.20.0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/></lrm_resource></lrm_resources>
      </lrm></node_state><node_state id="n2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="n2"></transient_attributes>
      <lrm id="n2"><lrm_resources><lrm_resource id="db" class="ocf" provider="pacemaker" type="Dummy"><lrm_rsc_op id="db_monitor_0" operation_key="db_monitor_0" operation="monitor"
            interval="0" call-id="1" rc-code="7" op-status="0" on_node="n2"
            transition-key="1:1:7:xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx"
            last-rc-change="1749999000" crm_feature_set="3.20.0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/></lrm_resource><lrm_resource id="app" class="ocf" provider="pacemaker" type="Dummy"><lrm_rsc_op id="app_monitor_0" operation_key="app_monitor_0" operation="monitor"
            interval="0" call-id="1" rc-code="7" op-status="0" on_node="n2"
            transition-key="1:1:7:xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx"
            last-rc-change="1749999000" crm_feature_set="3.20.0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/></lrm_resource></lrm_resources>
      </lrm></node_state><node_state id="n3" uname="n3" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="n3"></transient_attributes>
      <lrm id="n3"><lrm_resources><lrm_resource id="db" class="ocf" provider="pacemaker" type="Dummy"><lrm_rsc_op id="db_monitor_0" operation_key="db_monitor_0" operation="monitor"
            interval="0" call-id="1" rc-code="7" op-status="0" on_node="n3"
            transition-key="1:1:7:xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx"
            last-rc-change="1749999000" crm_feature_set="3.20.0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/></lrm_resource><lrm_resource id="app" class="ocf" provider="pacemaker" type="Dummy"><lrm_rsc_op id="app_monitor_0" operation_key="app_monitor_0" operation="monitor"
            interval="0" call-id="1" rc-code="7" op-status="0" on_node="n3"
            transition-key="1:1:7:xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx"
            last-rc-change="1749999000" crm_feature_set="3.20.0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/></lrm_resource></lrm_resources>
      </lrm></node_state><node_state id="n4" uname="n4" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="n4"></transient_attributes>
      <lrm id="n4"><lrm_resources><lrm_resource id="db" class="ocf" provider="pacemaker" type="Dummy"><lrm_rsc_op id="db_monitor_0" operation_key="db_monitor_0" operation="monitor"
            interval="0" call-id="1" rc-code="7" op-status="0" on_node="n4"
            transition-key="1:1:7:xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx"
            last-rc-change="1749999000" crm_feature_set="3.20.0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/></lrm_resource><lrm_resource id="app" class="ocf" provider="pacemaker" type="Dummy"><lrm_rsc_op id="app_monitor_0" operation_key="app_monitor_0" operation="monitor"
            interval="0" call-id="1" rc-code="7" op-status="0" on_node="n4"
            transition-key="1:1:7:xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx"
            last-rc-change="1749999000" crm_feature_set="3.20.0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/></lrm_resource></lrm_resources>
      </lrm></node_state></status></cib>
