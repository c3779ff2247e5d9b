# One node on this machine, with a container for each service. Addresses and mounts are the host's, and stay
# while containers are replaced: docs/containers.md
x-service: &service
  restart: unless-stopped
  network_mode: host
  ulimits: { memlock: -1 } # to stay in memory under memory pressure
  environment: { QUORATE_NODE: "${NODE:?name of this node}" }
  secrets: [ cluster.key ]
  volumes:
    - .:/etc/quorate:ro
    - data:/var/lib/quorate
    - run:/run/quorate

services:
  nats-server:
    <<: *service
    image: quorate-nats-server:0.4.0
    volumes:
      - .:/etc/quorate:ro
      - data:/var/lib/quorate
      - run:/run/quorate
      - bus:/var/lib/quorate-nats
  membership:
    <<: *service
    image: quorate-membership:0.4.0
  policy-engine:
    <<: *service
    image: quorate-policy-engine:0.4.0
  fencing-gateway:
    <<: *service
    image: quorate-fencing-gateway:0.4.0
  notifier:
    <<: *service
    image: quorate-notifier:0.4.0
  executor:
    <<: *service
    image: quorate-executor:0.4.0
    pid: host # agents see who uses a mount
    cap_add: [ NET_ADMIN, SYS_ADMIN ] # addresses and mounts
    security_opt: [ "apparmor:unconfined" ] # docker's own profile refuses mounts
    volumes:
      - .:/etc/quorate:ro
      - data:/var/lib/quorate
      - run:/run/quorate
      - /srv:/srv:rshared # what is mounted here is mounted on the host

volumes:
  data:
  run: # in memory: nothing of it may survive a boot
    driver_opts: { type: tmpfs, device: tmpfs, o: "uid=7694,gid=7694,mode=0770" }
  bus:

secrets:
  cluster.key: { file: ./cluster.key }
