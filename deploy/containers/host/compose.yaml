# One node on this machine, with one container per service. Addresses and mounts belong to the host,
# so they survive the replacement of a container. See docs/recipes/containers.md.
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
    image: quorate-nats-server:0.9.0
    volumes:
      - .:/etc/quorate:ro
      - data:/var/lib/quorate
      - run:/run/quorate
      - bus:/var/lib/quorate-nats
  membership:
    <<: *service
    image: quorate-membership:0.9.0
  policy-engine:
    <<: *service
    image: quorate-policy-engine:0.9.0
  fencing-gateway:
    <<: *service
    image: quorate-fencing-gateway:0.9.0
  notifier:
    <<: *service
    image: quorate-notifier:0.9.0
  executor:
    <<: *service
    image: quorate-executor:0.9.0
    pid: host # so that agents can find the processes that use a mount
    cap_add: [ NET_ADMIN, SYS_ADMIN ] # to manage addresses and mounts
    security_opt: [ "apparmor:unconfined" ] # Docker's default profile forbids mounts
    volumes:
      - .:/etc/quorate:ro
      - data:/var/lib/quorate
      - run:/run/quorate
      - /srv:/srv:rshared # mounts below /srv propagate to the host

volumes:
  data:
  run: # tmpfs, because this directory must be empty after a boot
    driver_opts: { type: tmpfs, device: tmpfs, o: "uid=7694,gid=7694,mode=0770" }
  bus:

secrets:
  cluster.key: { file: ./cluster.key }
