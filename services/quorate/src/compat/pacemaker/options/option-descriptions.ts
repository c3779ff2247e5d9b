/**
 * One sentence for each option of @quorate/cib's option tables that has an effect. A test fails if
 * an option has none.
 */

type Descriptions = Readonly<Record<string, string>>;

export const CLUSTER_DESCRIPTIONS: Descriptions = {
  "batch-limit":
    "How many actions may run at once in the whole cluster; 0 means 32, or more if they are quick",
  "cluster-infrastructure": "The name of the membership layer",
  "cluster-name": "The cluster's name, which rules can test as #cluster-name",
  "concurrent-fencing": "Fence several lost nodes at the same time instead of one by one",
  "crash-reports": "Send kernel crashes to the other nodes, which then fence without waiting",
  "crash-reports-on-bridge": "Send crash reports over a bridge, even if that blocks containers",
  "dc-version": "The software version of the DC",
  "enable-acl": "Apply the CIB's access control lists to users who are not administrators",
  "enable-startup-probes": "Check on each node whether a resource already runs before starting it",
  "fence-remote-without-quorum": "In a simulation: fence remote nodes even without quorum",
  "have-watchdog": "Whether the nodes have a watchdog",
  "last-lrm-refresh": "When operation history was last cleaned up, in seconds since 1970",
  "maintenance-mode": "Leave all resources as they are: start, stop and monitor nothing",
  "migration-limit": "How many live migrations a node takes part in at once; -1 means no limit",
  "no-quorum-policy": "What a node does with its resources while it has no quorum",
  "node-action-limit": "How many actions may run at once on one node; 0 uses the built-in limit",
  "node-health-base": "The health score that each node starts with, in the progressive strategy",
  "node-health-green": "The score of a green #health attribute, in the progressive strategy",
  "node-health-red": "The score of a red #health attribute, in the progressive strategy",
  "node-health-strategy": "How the #health attributes of a node affect placement",
  "node-health-yellow": "The score of a yellow #health attribute, in the progressive strategy",
  "pause-tolerance": "How long a silent node that may still be running is waited for",
  "placement-strategy":
    "How the capacity of nodes and the utilization of resources affect placement",
  "priority-fencing-delay": "How long to delay fencing the node whose resources have most priority",
  "remove-after-stop": "Delete a resource's operation history on a node after stopping it there",
  "shutdown-lock": "Keep the resources of a node that shut down cleanly stopped until it returns",
  "shutdown-lock-limit": "How long shutdown-lock waits for the node; 0 waits for ever",
  "site-name": "The site's name, which rules can test as #site-name",
  "start-failure-is-fatal": "Ban a resource from a node after one failed start there",
  "startup-fencing": "Fence nodes that have not been seen since the cluster started",
  "stonith-action": "Whether fencing reboots a node or leaves it off",
  "stonith-enabled":
    "Fence a lost node before its resources start elsewhere. Turning it off risks data",
  "stonith-timeout": "How long each fence device may take",
  "stonith-watchdog-timeout": "How long until a lost node counts as reset by its watchdog; 0 never",
  "stop-all-resources": "Stop every resource",
  "stop-orphan-actions": "Cancel a recurring operation when it is removed from the configuration",
  "stop-orphan-resources": "Stop a resource when it is removed from the configuration",
  "symmetric-cluster": "Let resources run on any node unless a constraint forbids it",
  "time-zone": "The zone in which rules read hours and dates, such as Europe/Berlin; UTC if unset",
  "two-node": "Let one of two nodes fence the other and continue alone",
};

export const META_DESCRIPTIONS: Descriptions = {
  "allow-migrate":
    "Move the resource with its agent's live migration instead of a stop and a start",
  "allow-unhealthy-nodes": "Ignore the health of nodes when placing the resource",
  "clone-max": "Of a clone: the number of instances; by default one for each node",
  "clone-min": "Of a clone: how many instances must be able to run before dependents start",
  "clone-node-max": "Of a clone: the most instances on one node",
  collocated: "Of a group: keep the members on one node",
  container: "The resource inside which this resource runs",
  "container-attribute-target": "In a bundle: `host` uses the node attributes of the host",
  critical: "Move the resources that this one is colocated with when it has to move after failures",
  "node-checks": "Whether nodes check in advance that they could start it",
  "failure-domains": "The rooms or racks with which this fence device or storage fails",
  "powered-by-target": "Whether this fence device loses power with its target, as a BMC does",
  "expect-failover": "Whether `quorate readiness` requires that it can run on another node",
  "failure-timeout":
    "How long after the last failure the fail count is cleared; 0 never. Any other value turns off retries",
  "globally-unique": "Of a clone: the instances are not interchangeable",
  interleave: "Of a clone: order each instance only after the other clone's instance on its node",
  "is-managed": "Let the cluster start and stop the resource",
  maintenance: "Neither start, stop nor monitor the resource",
  "master-max": "The former name of promoted-max",
  "master-node-max": "The former name of promoted-node-max",
  "migration-threshold":
    "How many failures on a node ban the resource from it. Any value turns off retries, and the move of a daemon that keeps dying",
  "multiple-active": "What to do if the resource is found running on several nodes",
  notify: "Of a clone: notify the instances before and after each change of another instance",
  ordered: "Of a group or clone: start the members one after the other",
  priority:
    "Resources with a higher priority are placed first, and stopped last for lack of capacity",
  promotable: "Of a clone: instances can be promoted",
  "promoted-max": "Of a promotable clone: the most promoted instances",
  "promoted-node-max": "Of a promotable clone: the most promoted instances on one node",
  provides: "Of a fence device: `unfencing` if a node must be unfenced before it runs resources",
  "quorate-prefer-tag": "Prefer the nodes that have this tag",
  "remote-addr": "Of a guest node: its address",
  "remote-allow-migrate": "Of a guest node: whether its connection can migrate",
  "remote-connect-timeout": "Of a guest node: how long connecting to it may take",
  "remote-node": "The name of the guest node that this resource runs",
  "remote-port": "Of a guest node: its TCP port",
  requires: "What the cluster must have before the resource may start",
  "resource-stickiness": "The score added for the node on which the resource already runs",
  "target-role": "The state that the cluster keeps the resource in",
  watch:
    "Run the monitor as soon as the resource's process, unit, mount or address is gone; a path names its pid file",
};

/** The `pcmk_ACTION_*` parameters are described in option-lists.ts. */
export const DEVICE_DESCRIPTIONS: Descriptions = {
  pcmk_host_argument: "The agent's parameter that receives the node's plug; `none` passes no plug",
  pcmk_host_map: "The plugs of each node, such as node1:1;node2:2,3",
  pcmk_host_list: "The nodes that the device can fence",
  pcmk_host_check: "How to find the device's nodes: static-list, dynamic-list, status or none",
  pcmk_action_limit: "How many actions the device may run at once; -1 sets no limit",
  pcmk_delay_base:
    "A fixed delay before fencing: a time, or one per node such as node1:0;node2:10s",
  pcmk_delay_max: "The longest delay before fencing; the part above pcmk_delay_base is random",
  quorate_effect:
    "What an unlisted agent does: ends-boot, isolates, observes-crash or tests-condition",
  quorate_confirmation: "How the success of an unlisted agent is known: status or exit-code",
  quorate_cycle: "If true, reboot with the agent's one-step cycle, which is not verified",
};
