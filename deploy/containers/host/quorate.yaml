# The same on all nodes. deploy/quorate.yaml explains every key.
cluster: web
secure: true
paths:
  ocfAgents: [ /usr/lib/ocf/resource.d, /usr/share/quorate/ocf ]
# The machines' addresses, used for bootstrap.
initialNetwork:
  nodes:
    - { name: node1, address: 10.77.0.1 }
    - { name: node2, address: 10.77.0.2 }
    - { name: node3, address: 10.77.0.3 }
  links:
    - name: udp:lan
      port: 7694
      addresses: { node1: 10.77.0.1, node2: 10.77.0.2, node3: 10.77.0.3 }
