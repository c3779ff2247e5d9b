# Five nodes on one machine, to try Quorate: docs/recipes/containers.md
x-node: &node
  image: quorate:0.9.0
  restart: unless-stopped
  stop_grace_period: 2m # time for the node to leave the cluster
  cap_add: [ NET_ADMIN, SYS_NICE, IPC_LOCK ] # to manage IP addresses, and to stay responsive on a busy machine
  secrets: [ cluster.key ]

services:
  node1:
    <<: *node
    container_name: quorate-node1
    hostname: node1
    environment: { QUORATE_NODE: node1 }
    networks: { cluster: { ipv4_address: 10.77.0.1 } }
    volumes:
      - .:/etc/quorate:ro
      - ../agents:/usr/local/lib/ocf:ro
      - node1:/var/lib/quorate
      - node1-bus:/var/lib/quorate-nats
      - ${ENGINE_SOCKET:-/var/run/docker.sock}:/run/engine.sock # the fence device
  node2:
    <<: *node
    container_name: quorate-node2
    hostname: node2
    environment: { QUORATE_NODE: node2 }
    networks: { cluster: { ipv4_address: 10.77.0.2 } }
    volumes:
      - .:/etc/quorate:ro
      - ../agents:/usr/local/lib/ocf:ro
      - node2:/var/lib/quorate
      - node2-bus:/var/lib/quorate-nats
      - ${ENGINE_SOCKET:-/var/run/docker.sock}:/run/engine.sock
  node3:
    <<: *node
    container_name: quorate-node3
    hostname: node3
    environment: { QUORATE_NODE: node3 }
    networks: { cluster: { ipv4_address: 10.77.0.3 } }
    volumes:
      - .:/etc/quorate:ro
      - ../agents:/usr/local/lib/ocf:ro
      - node3:/var/lib/quorate
      - node3-bus:/var/lib/quorate-nats
      - ${ENGINE_SOCKET:-/var/run/docker.sock}:/run/engine.sock
  node4:
    <<: *node
    container_name: quorate-node4
    hostname: node4
    environment: { QUORATE_NODE: node4 }
    networks: { cluster: { ipv4_address: 10.77.0.4 } }
    volumes:
      - .:/etc/quorate:ro
      - ../agents:/usr/local/lib/ocf:ro
      - node4:/var/lib/quorate
      - node4-bus:/var/lib/quorate-nats
      - ${ENGINE_SOCKET:-/var/run/docker.sock}:/run/engine.sock
  node5:
    <<: *node
    container_name: quorate-node5
    hostname: node5
    environment: { QUORATE_NODE: node5 }
    networks: { cluster: { ipv4_address: 10.77.0.5 } }
    volumes:
      - .:/etc/quorate:ro
      - ../agents:/usr/local/lib/ocf:ro
      - node5:/var/lib/quorate
      - node5-bus:/var/lib/quorate-nats
      - ${ENGINE_SOCKET:-/var/run/docker.sock}:/run/engine.sock

networks:
  cluster:
    ipam: { config: [ { subnet: 10.77.0.0/24, gateway: 10.77.0.254 } ] }

volumes:
  node1:
  node1-bus:
  node2:
  node2-bus:
  node3:
  node3-bus:
  node4:
  node4-bus:
  node5:
  node5-bus:

secrets:
  cluster.key: { file: ./cluster.key }
