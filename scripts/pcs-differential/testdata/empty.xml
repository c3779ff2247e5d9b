<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1" dc-uuid="1">
 <configuration>
  <crm_config/>
  <nodes>
   <node id="1" uname="ash"/>
   <node id="2" uname="elm"/>
  </nodes>
  <resources/>
  <constraints/>
 </configuration>
 <status>
  <node_state id="1" uname="ash" in_ccm="true" crmd="online" join="member" expected="member"/>
  <node_state id="2" uname="elm" in_ccm="true" crmd="online" join="member" expected="member"/>
 </status>
</cib>
