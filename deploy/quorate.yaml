# Example configuration for one Quorate node. Copy it to /etc/quorate/quorate.yaml on every node.
# Set `node`, and list the node's own server first in nats.servers; everything else can be the same
# on all nodes.
#
# The values shown are the defaults, unless marked "required" or "example". Unknown keys and
# out-of-range values are all reported at startup with line numbers; `quorate config verify` checks
# the file beforehand. An environment variable can override any key that holds a single value or a
# list of strings: QUORATE_MEMBERSHIP_DEAD_TIME_MS sets membership.deadTimeMs. QUORATE_CONFIG
# selects a file other than /etc/quorate/quorate.yaml.
# Times are in milliseconds.

cluster: pvfs2-ha               # required. Letters, digits, '-'. Part of every subject on the bus
node: node1                     # required. Name of this node, one of `nodes`
secure: false                   # true: all connections between nodes are encrypted, with keys and certificates derived from paths.keyFile

# Clusters created with `quorate init` or `import` store addresses, links and ports in the cluster,
# and each node keeps a copy in network.json in paths.data. In such a cluster `nodes`, nats.servers,
# membership.links and rpc.listen are optional; if set, this file takes precedence. The same applies
# to the `membership` times if the cluster stores any, as after `quorate import --keep-times`.

# required without network.json. Lists all nodes. Each has a vote, and the cluster needs more than
# half of them to decide anything. The cluster bootstraps once, when all nodes are reachable with
# empty stores and the same list and cluster name. Editing the list later does not change the
# voters: use `quorate node add` and `remove` (see "The node list was changed" in docs/recovery.md).
nodes:
  - { name: node1, address: 10.77.0.1 }
  - { name: node2, address: 10.77.0.2 }
  - { name: node3, address: 10.77.0.3 }
  - { name: node4, address: 10.77.0.4 }
  - { name: node5, address: 10.77.0.5 }
  # - { name: node6, address: 10.77.0.6, witness: true }   # votes and runs nothing

# Addresses for bootstrapping a new cluster, as an alternative to `nodes`, nats.servers and
# membership.links; default: none. Must be the same on all nodes, as `quorate import` writes it.
# Changes have no effect after bootstrap.
# initialNetwork:
#   nodes: [ { name: node1, address: 10.77.0.1 }, { name: node2, address: 10.77.0.2 }, { name: node3, address: 10.77.0.3 } ]
#   links: [ { name: udp:lan, port: 7694, addresses: { node1: 10.77.0.1, node2: 10.77.0.2, node3: 10.77.0.3 } } ]
#   times: { beatIntervalMs: 1000, deadTimeMs: 10000, commandDeadTimeMs: 10000 }   # default: those below

paths:
  data: /var/lib/quorate                        # Raft log, executor's history, fencing ledger. Must be on a disk that honours fsync
  run: /run/quorate                             # unix sockets of the services, state of resource agents. Must be empty after a boot
  bootId: /proc/sys/kernel/random/boot_id       # changes on every boot. Containers on one machine each need their own file, rewritten at every start
  keyFile: /etc/quorate/keys/cluster.key        # heartbeat signing key (HMAC-SHA-256), the same on all nodes, mode 0600. Reloaded without a restart
  ocfRoot: /usr/lib/ocf                         # OCF_ROOT for agents
  # Directories of providers, searched in this order for PROVIDER/TYPE.
  ocfAgents: [ /usr/lib/ocf/resource.d, /usr/share/quorate/ocf ]   # example; default: only the first
  fenceAgents: [ /usr/sbin ]                    # directories that contain the fence_* agents
  agentEnvironment: /etc/default/quorate        # NAME=VALUE lines for all resource and fence agents: https_proxy, LANG, ... Read at each run

nats:
  # required without network.json. Lists every node's nats-server, the local one first; the others
  # are used while it is down. With tls:// instead of nats://, nothing is sent unless the connection
  # is encrypted. Without `tls` below, the system's certificate authorities are trusted.
  servers:
    - nats://10.77.0.1:4222
    - nats://10.77.0.2:4222
    - nats://10.77.0.3:4222
    - nats://10.77.0.4:4222
    - nats://10.77.0.5:4222
  user: quorate                                 # example; default "" (no login). See nats-server.conf
  passwordFile: /etc/quorate/keys/nats.password # example; default null. The file holds the password, mode 0600
  # tls: { caFile: /etc/quorate/tls/ca.pem, certFile: /etc/quorate/tls/node.pem, keyFile: /etc/quorate/tls/node.key }   # default: none. caFile alone will do for a server without `verify: true`

rpc:
  # TCP address of the control interface, in addition to the unix socket. Anyone who can connect can
  # change the cluster, so without tls only a loopback address is allowed. That still includes every
  # user of this machine.
  listen: null                                  # for example "10.77.0.1:7421", together with tls
  # tls: { caFile: …, certFile: …, keyFile: … } # clients must then present a certificate from the same CA

membership:
  beatIntervalMs: 100           # interval between heartbeats
  deadTimeMs: 600               # a node that is silent on all links for this long is suspected. At least 3 * beatIntervalMs
  commandDeadTimeMs: 5000       # a live node whose executor hangs or does not answer for this long is declared lost
  # Networks for UDP heartbeats, one entry each. With two or more, one broken cable cannot get a
  # node fenced. Omit nodes that are not on a network.
  links:                        # example; default: none
    - name: udp:lan
      port: 7694
      addresses: { node1: 10.77.0.1, node2: 10.77.0.2, node3: 10.77.0.3, node4: 10.77.0.4, node5: 10.77.0.5 }
  #  - name: udp:san
  #    addresses: { node1: 10.78.0.1, node2: 10.78.0.2, node3: 10.78.0.3, node4: 10.78.0.4, node5: 10.78.0.5 }
  #  - name: udp:group            # multicast, like `mcast` in Heartbeat 2; needs its own port
  #    multicast: 239.255.76.94
  #    port: 7695
  #    addresses: { node1: 10.77.0.1, node2: 10.77.0.2, node3: 10.77.0.3, node4: 10.77.0.4, node5: 10.77.0.5 }
  natsLink: true                # also send heartbeats over NATS

policyEngine:
  tickMs: 50                    # length of a Raft tick
  electionTicks: 20             # a follower starts an election after 20 to 40 ticks without a leader. More than 2 * heartbeatTicks
  heartbeatTicks: 2
  idleMode: true                # send fewer heartbeats while the cluster has no work; false on one node turns it off for all
  nodeCheckMinutes: 15          # how often this node checks whether it could take over resources
  claimTimeoutMs: 5000          # a node whose executor does not answer the DC's claim for this long is declared lost
  initialDeadTimeMs: 60000      # how long a cold start waits for unseen nodes before declaring them lost (initdead)
  # Initial configuration of a new cluster: a Pacemaker CIB, or a Heartbeat 2.0 CIB, which is
  # upgraded. Check it with `quorate cib verify` first. The file is needed only until bootstrap;
  # afterwards use `quorate cib`, `quorate resource` and `quorate node` to change the configuration.
  initialCib: /etc/quorate/cib.xml              # example; default null (an empty CIB)

executor:
  parallelMax: 16               # maximum number of agents that run at once on this node
  membershipLossMs: 5000        # an executor without an update from membership for this long assumes that quorum is lost
  shutdownDeadlineMs: 30000     # when the executor stops, running agents get at most half of this time to finish

fencing:                        # devices are class="stonith" resources of the CIB
  # How often the DC tests the fence devices by reading each node's power status. Nothing is
  # switched. 0 disables the test.
  rehearsalMinutes: 60

# Self-fencing (quorate-watchdog.service). The CIB must set stonith-watchdog-timeout, for example to
# -1: see "Watchdog" in docs/fencing.md.
watchdog:
  device: null                  # for example /dev/watchdog
  leaseMs: 10000                # a node stops feeding its watchdog if the cluster has not renewed its lease for this long
  timeoutMs: 5000               # the device resets the machine this long after it was last fed. Must be whole seconds
  sbdDevices: []                # one to three shared disks whose SBD mailbox this node watches: see docs/fencing.md

metrics:
  # Address on which this node serves Prometheus metrics, without authentication. They contain no
  # secrets. See docs/monitoring.md.
  listen: null                  # for example "10.77.0.1:9664"

notifier:
  # Recipients of events. `match` lists event types, with `*` for any text: node.*, fencing.*, group.failover-completed.
  # Every event also goes to the JetStream stream QUORATE_EVENTS_<cluster>, without an entry here.
  # docs/reference/recipients.md has all kinds and their keys: email, webhook, program, syslog, snmp, nats, module, heartbeat.
  # List the same recipients on every node, or add them once for all nodes with `quorate notify add`.
  sinks:                        # example; default: none
    - name: admins
      kind: email
      match: [ "node.lost", "fencing.*", "group.*", "resource.failed", "cluster.problem*" ]
      smtp: { host: mail.example.org, port: 25, secure: false, user: "", passwordFile: null }
      # secure: true means implicit TLS. Otherwise STARTTLS is used if offered; with a password it is required, unless host
      # is this machine (127.0.0.1, ::1, localhost). Optional keys:
      #   tls: required             # or opportunistic, or none
      #   caFile: /etc/ssl/mail-ca.pem   # CA of the server's certificate; default: the system's CAs
      #   name: node1.example.org   # name sent in EHLO; default: this machine's full name
      from: quorate@pvfs2-ha.example.org
      to: [ hpc-admins@example.org ]
    - name: tickets
      kind: webhook             # CloudEvents 1.0 JSON by POST; any 2xx counts as delivered
      match: [ "*" ]            # for a chat: [ "node.lost", "group.*", "*.failed", "cluster.problem*" ]
      url: https://tickets.example.org/hooks/quorate
      secretFile: /etc/quorate/keys/tickets.secret   # signs the calls (Standard Webhooks): any text, or whsec_ and base64; null: not signed
      # form: slack             # or teams, mattermost, pagerduty, alertmanager, otlp, /path/of/own.json
      # proxy: http://proxy.example.org:3128   # "none": without one. Default: as HTTPS_PROXY and NO_PROXY say in /etc/quorate/environment
  retryMs: { first: 500, max: 30000 }   # delay after a failed delivery, doubled up to max. Retries continue until the event is accepted or refused
  timeoutMs: 10000              # per delivery. For mail it limits only connecting; the server then has 5 minutes per reply and 10 for the last

log:
  level: info                   # trace, debug, info, warn, error, fatal. One JSON object per line on standard output
