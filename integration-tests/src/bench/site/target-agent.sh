#!/bin/sh
# A resource agent that takes no time. A target runs while its file exists.
dir=/run/targets
file=$dir/$OCF_RESOURCE_INSTANCE
case $1 in
start)
  [ -d $dir ] || mkdir -p $dir
  : >"$file"
  ;;
stop) rm -f "$file" ;;
monitor) [ -e "$file" ] || exit 7 ;;
validate-all) ;;
meta-data)
  cat <<END
<?xml version="1.0"?>
<resource-agent name="Target" version="1.0">
  <version>1.0</version>
  <longdesc lang="en">A storage target that starts and stops at once.</longdesc>
  <shortdesc lang="en">Storage target</shortdesc>
  <parameters>
    <parameter name="device" required="1">
      <longdesc lang="en">The block device, which is never opened.</longdesc>
      <shortdesc lang="en">Device</shortdesc>
      <content type="string"/>
    </parameter>
  </parameters>
  <actions>
    <action name="start" timeout="300s"/>
    <action name="stop" timeout="300s"/>
    <action name="monitor" timeout="300s" interval="120s"/>
    <action name="validate-all" timeout="20s"/>
    <action name="meta-data" timeout="5s"/>
  </actions>
</resource-agent>
END
  ;;
*) exit 3 ;;
esac
