<?xml version="1.0" encoding="utf-8"?>
<service>
  <short>Quorate</short>
  <description>Traffic between the nodes of a Quorate cluster: the message bus, joining and remote control, and heartbeats.</description>
  <port protocol="tcp" port="4222"/>
  <port protocol="tcp" port="6222"/>
  <port protocol="tcp" port="7421"/>
  <port protocol="udp" port="7694"/>
</service>
