<?xml version="1.0"?>
<!-- Initial configuration: an address with a web page, and the fence device. -->
<cib admin_epoch="1" epoch="0" num_updates="0" validate-with="pacemaker-3.9">
  <configuration>
    <crm_config>
      <cluster_property_set id="options">
        <nvpair id="options-stonith-enabled" name="stonith-enabled" value="true"/>
      </cluster_property_set>
    </crm_config>
    <nodes/>
    <resources>
      <primitive id="engine" class="stonith" type="fence_container">
        <instance_attributes id="engine-parameters">
          <nvpair id="engine-map" name="pcmk_host_map" value="node1:quorate-node1;node2:quorate-node2;node3:quorate-node3;node4:quorate-node4;node5:quorate-node5"/>
        </instance_attributes>
      </primitive>
      <group id="web">
        <primitive id="web-address" class="ocf" provider="quorate" type="IPaddr2">
          <instance_attributes id="web-address-parameters">
            <nvpair id="web-address-ip" name="ip" value="10.77.0.100"/>
            <nvpair id="web-address-netmask" name="cidr_netmask" value="24"/>
          </instance_attributes>
          <operations>
            <op id="web-address-monitor" name="monitor" interval="10s" timeout="20s"/>
          </operations>
        </primitive>
        <primitive id="web-page" class="ocf" provider="example" type="page">
          <operations>
            <op id="web-page-monitor" name="monitor" interval="10s" timeout="20s"/>
          </operations>
        </primitive>
      </group>
    </resources>
    <constraints/>
  </configuration>
  <status/>
</cib>
