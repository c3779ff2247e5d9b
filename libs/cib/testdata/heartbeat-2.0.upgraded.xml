<cib admin_epoch="0" epoch="7" num_updates="2" have-quorum="true" dc-uuid="u1" validate-with="pacemaker-3.9">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="o1" name="no-quorum-policy" value="freeze"/>
        <nvpair id="o2" name="cluster-delay" value="2min"/>
        <nvpair id="o7" name="suppress_cib_writes" value="false"/>
        <nvpair id="cib-bootstrap-options-stonith-enabled" name="stonith-enabled" value="false"/>
        <nvpair id="cib-bootstrap-options-placement-strategy" name="placement-strategy" value="balanced"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="u1" uname="left" type="member">
        <instance_attributes id="o1-2">
          <nvpair id="standby" name="standby" value="off"/>
        </instance_attributes>
      </node>
      <node id="u2" uname="right" type="member"/>
      <node id="u3" uname="router" type="ping"/>
    </nodes>
    <resources>
      <group id="files">
        <meta_attributes id="files-meta">
          <nvpair id="files-meta-target-role" name="target-role" value="Stopped"/>
        </meta_attributes>
        <meta_attributes id="files-meta-2">
          <nvpair id="files-meta-2-ordered" name="ordered" value="true"/>
          <nvpair id="files-meta-2-collocated" name="collocated" value="false"/>
          <nvpair id="files-meta-2-restart-type" name="restart-type" value="restart"/>
        </meta_attributes>
        <primitive id="files-disk" class="ocf" provider="external" type="Filesystem">
          <meta_attributes id="files-disk-meta" score="3">
            <nvpair id="_2nd" name="resource-stickiness" value="INFINITY"/>
            <nvpair id="files-disk-meta-priority" name="priority" value="5"/>
            <rule id="r1" boolean-op="or" score="0">
              <expression id="r1-expression" attribute="#uname" operation="eq" value="left"/>
            </rule>
          </meta_attributes>
          <meta_attributes id="files-disk-meta-2" score="INFINITY">
            <nvpair id="files-disk-meta-2-is-managed" name="is-managed" value="false"/>
            <nvpair id="files-disk-meta-2-multiple-active" name="multiple-active" value="stop_only"/>
          </meta_attributes>
          <operations>
            <op id="m" name="monitor" interval="10s" timeout="30s" on-fail="fence" start-delay="1m" enabled="false"/>
            <op id="m-2" name="start" timeout="60s" interval="0"/>
            <op id="n" name="stop" role="Started" interval="0"/>
          </operations>
          <instance_attributes id="files-disk-ia" score="3">
            <rule id="r1-2" boolean-op="or" score="0">
              <expression id="r1-2-expression" attribute="#uname" operation="eq" value="left"/>
            </rule>
            <nvpair id="_1st" name="device" value="/dev/sdb1"/>
            <nvpair id="_3rd" name="priority" value="5"/>
          </instance_attributes>
          <meta_attributes id="files-disk-meta-3">
            <nvpair id="files-disk-meta-3-requires" name="requires" value="quorum"/>
          </meta_attributes>
        </primitive>
        <primitive id="files-ip" class="heartbeat" type="IPaddr">
          <instance_attributes id="twice">
            <nvpair id="twice-1" name="1" value="192.0.2.7"/>
          </instance_attributes>
          <instance_attributes id="twice-2">
            <nvpair id="twice-2-1" name="1" value="192.0.2.8"/>
          </instance_attributes>
        </primitive>
      </group>
      <clone id="fencing">
        <meta_attributes id="fencing-meta">
          <nvpair id="cm" name="clone-max" value="2"/>
          <nvpair id="cnm" name="clone-node-max" value="1"/>
        </meta_attributes>
        <meta_attributes id="fencing-meta-2">
          <nvpair id="fencing-meta-2-notify" name="notify" value="false"/>
          <nvpair id="fencing-meta-2-globally-unique" name="globally-unique" value="false"/>
        </meta_attributes>
        <primitive id="fencing-child" class="stonith" type="external/ssh">
          <operations>
            <op id="fencing-start" name="start" timeout="20s" interval="0"/>
          </operations>
          <meta_attributes id="fencing-child-meta">
            <nvpair id="fencing-child-meta-requires" name="requires" value="nothing"/>
          </meta_attributes>
        </primitive>
        <meta_attributes id="fencing-meta-3">
          <nvpair id="fencing-meta-3-priority" name="priority" value="-1"/>
        </meta_attributes>
      </clone>
      <clone id="mirror">
        <meta_attributes id="mirror-meta">
          <nvpair id="mirror-meta-promotable" name="promotable" value="true"/>
        </meta_attributes>
        <meta_attributes id="mirror-meta-2">
          <nvpair id="mm" name="promoted-max" value="1"/>
          <nvpair id="mnm" name="promoted-node-max" value="1"/>
        </meta_attributes>
        <meta_attributes id="mirror-meta-3">
          <nvpair id="mirror-meta-3-interleave" name="interleave" value="true"/>
        </meta_attributes>
        <primitive id="mirror-child" class="ocf" provider="heartbeat" type="drbd"/>
      </clone>
    </resources>
    <constraints>
      <rsc_location id="files-left" rsc="files">
        <rule id="files-left-2" score="100" boolean-op="and">
          <expression id="files-left-2-expression" attribute="#uname" operation="eq" value="left"/>
        </rule>
      </rsc_location>
      <rsc_location id="anywhere" rsc="mirror">
        <rule id="any" score-attribute="pingd" role="Promoted">
          <expression id="any-expression" attribute="#uname" operation="defined"/>
        </rule>
      </rsc_location>
      <rsc_order id="order-after" first="mirror" then="files"/>
      <rsc_order id="order-promote" first="mirror" then="files" first-action="promote" then-action="start"/>
      <rsc_order id="order-before" symmetrical="false" score="0" first="mirror" then="files" first-action="promote" then-action="start"/>
      <rsc_order id="order-stop" first="files-ip" then="files-disk" first-action="stop"/>
      <rsc_colocation id="together" rsc="files" with-rsc="mirror" with-rsc-role="Promoted" score="INFINITY"/>
    </constraints>
    <rsc_defaults>
      <meta_attributes id="cib-bootstrap-options-rsc-defaults">
        <nvpair id="o3" name="resource-stickiness" value="50"/>
        <nvpair id="o4" name="migration-threshold" value="1"/>
        <nvpair id="o6" name="is-managed" value="true"/>
      </meta_attributes>
    </rsc_defaults>
    <op_defaults>
      <meta_attributes id="cib-bootstrap-options-op-defaults">
        <nvpair id="o5" name="timeout" value="45s"/>
      </meta_attributes>
    </op_defaults>
  </configuration>
  <status>
    <node_state id="u1" uname="left" in_ccm="true" crmd="online" join="member" expected="member" ha="active">
      <lrm>
        <lrm_resources>
          <lrm_resource id="files-ip" class="heartbeat" type="IPaddr">
            <lrm_rsc_op id="files-ip_start_0" operation="start" call-id="4" rc-code="0" op-status="0" interval="0" transition-key="3:1:x" transition-magic="0:0;3:1:x" op-digest="d"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="u1">
        <instance_attributes id="status-u1">
          <nvpair id="status-u1-pingd" name="pingd" value="100"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
  </status>
</cib>

<!--
warning /cib 3:1
  Heartbeat 2.0 document: upgraded to the current schema; the notes below list changes in meaning
warning /cib/configuration/crm_config 5:5
  stonith-enabled was not set: set to false because that was Heartbeat 2's default; without fencing it is unsafe to start a lost node's resources elsewhere
warning /cib/configuration/crm_config 5:5
  placement-strategy was not set: set to balanced so that idle spare nodes are chosen first, as in Heartbeat 2
warning /cib/configuration/resources/group[@id="files"]/primitive[@id="files-disk"] 28:9
  without the script ocf:external:Filesystem, a new resource gets ocf:quorate:Filesystem if that supports its parameters, and any other is mapped to ocf:heartbeat:Filesystem
warning /cib/configuration/crm_config/cluster_property_set[@id="cib-bootstrap-options"]/nvpair[@id="o3"] 10:11
  default_resource_stickiness=50 became resource-stickiness=50 in rsc_defaults
warning /cib/configuration/crm_config/cluster_property_set[@id="cib-bootstrap-options"]/nvpair[@id="o4"] 11:11
  default-resource-failure-stickiness=-INFINITY became migration-threshold=1 in rsc_defaults
warning /cib/configuration/crm_config/cluster_property_set[@id="cib-bootstrap-options"]/nvpair[@id="o5"] 12:11
  default-action-timeout=45s became timeout=45s in op_defaults
warning /cib/configuration/crm_config/cluster_property_set[@id="cib-bootstrap-options"]/nvpair[@id="o6"] 13:11
  is_managed_default=true became is-managed=true in rsc_defaults
warning /cib/configuration/resources/group[@id="files"]/primitive[@id="files-disk"]/operations/op[@id="n"] 32:13
  requires=fencing of operation stop was dropped: it applies only to start and promote
warning /cib/configuration/resources 25:5
  priority=-1 was set for fencing: fence devices are placed last, so that a node with only fence devices counts as an idle spare
warning /cib/configuration/crm_config/cluster_property_set[@id="cib-bootstrap-options"]/nvpair[@id="o2"] 9:11
  cluster option cluster-delay has no effect
warning /cib/configuration/crm_config/cluster_property_set[@id="cib-bootstrap-options"]/nvpair[@id="o7"] 14:11
  cluster option suppress_cib_writes is obsolete and has no effect
warning /cib/configuration/resources/group[@id="files"]/meta_attributes[@id="files-meta-2"]/nvpair[@id="files-meta-2-restart-type"] 0:0
  meta-attribute restart-type is obsolete and has no effect
-->
