# Shared by all nodes; each takes its name from QUORATE_NODE. deploy/quorate.yaml explains every
# key.
cluster: trial
secure: true
paths:
  ocfAgents: [ /usr/lib/ocf/resource.d, /usr/share/quorate/ocf, /usr/local/lib/ocf ]
policyEngine:
  initialCib: /etc/quorate/cib.xml
metrics:
  listen: "0.0.0.0:9664"
# Node addresses for bootstrap. Afterwards the cluster stores the addresses itself.
initialNetwork:
  nodes:
    - { name: node1, address: 10.77.0.1 }
    - { name: node2, address: 10.77.0.2 }
    - { name: node3, address: 10.77.0.3 }
  links:
    - name: udp:lan
      port: 7694
      addresses: { node1: 10.77.0.1, node2: 10.77.0.2, node3: 10.77.0.3 }
  # Long timeouts, because all nodes share one machine. The defaults are in deploy/quorate.yaml.
  times: { beatIntervalMs: 500, deadTimeMs: 5000, commandDeadTimeMs: 20000 }
