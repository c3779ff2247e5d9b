<cib validate-with="pacemaker-3.9" crm_feature_set="3.0.5" admin_epoch="0" epoch="4" num_updates="0">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="o5" name="stop-orphan-actions" value="true"/>
      </cluster_property_set>
      <cluster_property_set id="night" score="5">
        <rule id="night-rule" score="0">
          <date_expression id="night-date" operation="gt" start="2026-01-01"/>
        </rule>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="left" uname="left" type="member"/>
      <node id="right" uname="right" type="member"/>
    </nodes>
    <resources>
      <template id="fence-base" class="stonith" type="external/ipmi">
        <instance_attributes id="fence-base-params">
          <nvpair id="f1" name="pcmk_list_action" value="list"/>
          <nvpair id="f2" name="pcmk_host_argument" value="nodename"/>
          <nvpair id="f3" name="hostname" value="left"/>
        </instance_attributes>
      </template>
      <primitive id="fence" class="stonith" type="external/ipmi">
        <instance_attributes id="fence-params">
          <nvpair id="f5" name="pcmk_off_action" value="off"/>
        </instance_attributes>
      </primitive>
      <primitive id="web" class="ocf" provider="heartbeat" type="apache">
        <meta_attributes id="web-meta">
          <nvpair id="w1" name="migration-threshold" value="1"/>
          <nvpair id="w2" name="target-role" value="Stopped"/>
        </meta_attributes>
        <operations>
          <op id="web-start" name="start" interval="0" timeout="60s"/>
          <op id="web-monitor" name="monitor" interval="10s">
            <instance_attributes id="web-monitor-params">
              <nvpair id="w4" name="depth" value="1"/>
            </instance_attributes>
            <meta_attributes id="web-monitor-meta">
              <nvpair id="w3" name="timeout" value="20s"/>
            </meta_attributes>
          </op>
        </operations>
        <meta_attributes id="web-meta-2">
          <nvpair id="web-meta-2-requires" name="requires" value="quorum"/>
        </meta_attributes>
      </primitive>
      <primitive id="slow" class="lsb" type="slow">
        <meta_attributes id="slow-meta"/>
        <operations>
          <op id="slow-stop" name="stop" interval="0">
            <meta_attributes id="slow-stop-meta"/>
          </op>
        </operations>
      </primitive>
    </resources>
    <constraints>
      <rsc_colocation id="c1" rsc="web" with-rsc="slow" score="5"/>
    </constraints>
    <op_defaults>
      <meta_attributes id="op-options">
        <nvpair id="d1" name="timeout" value="30s"/>
      </meta_attributes>
    </op_defaults>
    <acls>
      <acl_role id="look">
        <acl_permission id="look-all" kind="read" xpath="/cib"/>
        <acl_permission id="look-node" kind="write" object-type="node" attribute="standby"/>
        <acl_permission id="look-web" kind="deny" reference="web"/>
      </acl_role>
      <acl_target id="anna">
        <role id="look"/>
      </acl_target>
      <acl_target id="bert">
        <role id="auto-bert"/>
      </acl_target>
      <acl_role id="auto-bert">
        <acl_permission id="bert-all" kind="write" xpath="//op[@timeout]"/>
      </acl_role>
    </acls>
    <rsc_defaults>
      <meta_attributes id="cib-bootstrap-options-rsc-defaults" score="INFINITY">
        <nvpair id="o2" name="resource-stickiness" value="10"/>
        <nvpair id="o6" name="is-managed" value="false"/>
      </meta_attributes>
      <meta_attributes id="night-rsc-defaults" score="5">
        <nvpair id="n1" name="resource-stickiness" value="1000"/>
        <rule id="night-rsc-defaults-rule" score="0">
          <date_expression id="night-rsc-defaults-rule-date_expression" operation="gt" start="2026-01-01"/>
        </rule>
      </meta_attributes>
    </rsc_defaults>
  </configuration>
  <status/>
</cib>

<!--
warning /cib/configuration/crm_config/cluster_property_set[@id="cib-bootstrap-options"]/nvpair[@id="o1"] 5:9
  cluster-infrastructure=openais was dropped: it is obsolete
warning /cib/configuration/crm_config/cluster_property_set[@id="cib-bootstrap-options"]/nvpair[@id="o2"] 6:9
  default-resource-stickiness=10 became resource-stickiness=10 in rsc_defaults
warning /cib/configuration/crm_config/cluster_property_set[@id="cib-bootstrap-options"]/nvpair[@id="o3"] 7:9
  default-action-timeout=45s was dropped: op_defaults already sets timeout
warning /cib/configuration/crm_config/cluster_property_set[@id="cib-bootstrap-options"]/nvpair[@id="o4"] 8:9
  expected-quorum-votes=2 was dropped: quorum is derived from the configured nodes
warning /cib/configuration/crm_config/cluster_property_set[@id="cib-bootstrap-options"]/nvpair[@id="o6"] 10:9
  is-managed-default=false became is-managed=false in rsc_defaults
warning /cib/configuration/crm_config/cluster_property_set[@id="night"]/nvpair[@id="n1"] 14:9
  default-resource-stickiness=1000 became resource-stickiness=1000 in rsc_defaults
warning /cib/configuration/resources/primitive[@id="fence"]/instance_attributes[@id="fence-params"]/nvpair[@id="f4"] 27:48
  pcmk_arg_map=port:a,b:c was dropped: use pcmk_host_argument to name the parameter that receives the target node
warning /cib/configuration/resources/primitive[@id="web"]/meta_attributes[@id="web-meta"]/nvpair[@id="w2"] 32:11
  isolation-wrapper was replaced by bundles; the resource is now disabled (target-role=Stopped)
warning /cib/configuration/resources/primitive[@id="web"]/operations/op[@id="web-monitor"] 36:11
  requires=nothing of operation monitor was dropped: it applies only to start and promote
warning /cib/configuration/resources/primitive[@id="slow"]/meta_attributes[@id="slow-meta"]/nvpair[@id="s1"] 42:41
  resource-failure-stickiness=-10 was dropped: use migration-threshold to move a resource after a number of failures
warning /cib/configuration/resources/primitive[@id="slow"]/operations/op[@id="slow-stop"] 43:21
  requires=fencing of operation stop was dropped: it applies only to start and promote
-->
