/** The starter file that `pvfs2 generate --example` prints: the cluster of the 2007 PVFS2 guide. */
export const EXAMPLE_DESCRIPTION: string = `# A PVFS2 (OrangeFS) file system whose servers fail over to another node.
# Fill it in, then: quorate pvfs2 apply cluster.yaml

fileSystem: pvfs2-fs       # clients mount tcp://virtualnode1:3334/pvfs2-fs
# port: 3334
# fstype: ext4             # type of the shared devices, which must already be formatted
# notify: false            # true: PVFS2-notify raises an alarm when a server starts on another node

# How long a silent node may take to resume before it is fenced: 3s on hardware, 10s on virtual
# machines, 30s in a public cloud. Without this key it is chosen for the machine that runs the command.
pauseTolerance: 3s

# "node" is where the server normally runs. "name" and "address" are the virtual host that clients
# use, never the node's own address. Every device must be accessible from every node.
servers:
  - node: node1
    name: virtualnode1
    address: 192.168.0.1/24
    device: /dev/disk/by-label/pvfs2-1
    mount: /san/pvfs2-1
    # metadata: { device: LABEL=pvfs2-meta1, mount: /san/pvfs2-meta1 }   # a disk of its own
  - node: node2
    name: virtualnode2
    address: 192.168.0.2/24
    device: /dev/disk/by-label/pvfs2-2
    mount: /san/pvfs2-2
  - node: node3
    name: virtualnode3
    address: 192.168.0.3/24
    device: /dev/disk/by-label/pvfs2-3
    mount: /san/pvfs2-3
  - node: node4
    name: virtualnode4
    address: 192.168.0.4/24
    device: /dev/disk/by-label/pvfs2-4
    mount: /san/pvfs2-4

# Each further file system has its own servers. They may share nodes with those above.
# moreFileSystems:
#   - fileSystem: scratch   # also takes port and fstype
#     servers:
#       - { node: node1, name: scratch1, address: 192.168.0.11/24, device: LABEL=s1, mount: /san/s1 }

# Nodes that run no server. A failover prefers them.
spares: [node5]

# Every node needs a fence device, or its server cannot fail over. For agents and parameters, see
# docs/fencing.md. secret:pdu is the value of "quorate secret set pdu".
fenceDevices:
  - name: pdu
    agent: apc-pdu-snmp
    parameters: { ip: 10.0.0.5, community: "secret:pdu" }
    outlets: { node1: 1, node2: 2, node3: 3, node4: 4, node5: 5 }   # two supplies: node1: [1, 6]
  # The BMC of one node. If a node has several devices, its BMC is tried first:
  # - name: bmc1
  #   agent: redfish
  #   parameters: { ip: 10.0.0.11, username: admin, password: "secret:bmc" }
  #   node: node1
`;
