/**
 * The catalogue of all events that the cluster emits. docs/reference/events.md is generated from
 * it. Code that emits an event must supply the data fields ("facts") listed here.
 */
import type { EventSeverity } from "./event.ts";

export interface EventKind {
  /** The default severity. */
  readonly severity: EventSeverity;
  /** Explains what has happened when the event is emitted, and what the consequences are. */
  readonly meaning: string;
  /** Describes each key of the event's `data`. */
  readonly facts: Readonly<Record<string, string>>;
  readonly example: EventExample;
}

export interface EventExample {
  readonly node?: string;
  readonly resource?: string;
  readonly message: string;
  readonly data: Readonly<Record<string, string>>;
}

export const EVENT_CATALOGUE = {
  "node.lost": {
    severity: "error",
    meaning: "A node is unreachable or hung. It is fenced before its resources start elsewhere.",
    facts: {
      reason: "which nodes cannot reach it, and since when",
      bootId: "the node's boot id",
      silentMs: "how long it had been silent, if that is why it was lost",
      kernelLog: "the last lines of its kernel, if a crash report arrived",
    },
    example: {
      node: "node2",
      message:
        "node2 is lost: silent on udp:lan for 648 ms, nats for 648 ms; suspected by node1, node3",
      data: {
        reason: "silent on udp:lan for 648 ms, nats for 648 ms; suspected by node1, node3",
        bootId: "7f7a2e9c-1c53-4a5e-9d0b-4f0f8f7f2f11",
        silentMs: "648",
        kernelLog: "Kernel panic - not syncing: Fatal exception in interrupt",
      },
    },
  },
  "node.suspect": {
    severity: "info",
    meaning:
      "A node does not respond, and the cluster waits for it (`pause-tolerance`). `node.resumed` or `node.lost` follows, or `node.up` if it has rebooted.",
    facts: { leftMs: "how much longer the cluster will wait" },
    example: {
      node: "node2",
      message:
        "node2 is not responding. Its resources stay in place for up to 9.6 s, unless its fence device reports that it is off",
      data: { leftMs: "9600" },
    },
  },
  "node.resumed": {
    severity: "info",
    meaning: "A suspect node responded again in time. Its resources were not touched.",
    facts: { silentMs: "how long it was silent" },
    example: {
      node: "node2",
      message: "node2 responds again after 3.1 s, and was not fenced",
      data: { silentMs: "3080" },
    },
  },
  "node.pause-expected": {
    severity: "info",
    meaning: "A pause of a node was announced with `quorate node expect-pause`.",
    facts: { durationMs: "how long the announcement is valid" },
    example: {
      node: "node2",
      message: "node2 may pause during the next 120 s without being fenced",
      data: { durationMs: "120000" },
    },
  },
  "node.near-miss": {
    severity: "warning",
    meaning:
      "A node was silent or did not run for more than half of `pause-tolerance`, and then resumed. Raised at most once in 10 minutes for each node.",
    facts: {
      durationMs: "how long it lasted",
      toleranceMs: "the value of `pause-tolerance`",
      cause: "the likely cause: `paused`, `cpu`, `paging`, `disk`, `network` or `unknown`",
      observer: "the node that measured it",
    },
    example: {
      node: "node2",
      message:
        "node2 was silent for 6.2 s; pause-tolerance is 10 s. Likely cause: paging. Free or add memory on node2, or raise pause-tolerance.",
      data: { durationMs: "6204", toleranceMs: "10000", cause: "paging", observer: "node1" },
    },
  },
  "node.left": {
    severity: "info",
    meaning: "A node shut down cleanly. It is not fenced.",
    facts: { reason: "the reason" },
    example: {
      node: "node2",
      message: "node2 left the cluster cleanly",
      data: { reason: "it was shut down" },
    },
  },
  "node.up": {
    severity: "info",
    meaning: "A node is reachable and is a member of the view. It runs no resources yet.",
    facts: {
      bootId: "the node's boot id",
      newLife: "`true` if the machine has rebooted",
    },
    example: {
      node: "node2",
      message: "node2 is up and in the view",
      data: { bootId: "7f7a2e9c-1c53-4a5e-9d0b-4f0f8f7f2f11", newLife: "true" },
    },
  },
  "node.joined": {
    severity: "info",
    meaning: "A node is ready to run resources.",
    facts: { bootId: "the node's boot id" },
    example: {
      node: "node2",
      message: "node2 joined and is ready to run resources",
      data: { bootId: "7f7a2e9c-1c53-4a5e-9d0b-4f0f8f7f2f11" },
    },
  },
  "node.added": {
    severity: "info",
    meaning: "A node was added to the cluster.",
    facts: { by: "who requested it" },
    example: {
      node: "node4",
      message: "node4 was added to the cluster; it will vote once it has caught up",
      data: { by: "root" },
    },
  },
  "node.replaced": {
    severity: "info",
    meaning: "A node was replaced by another machine, or its disk by an empty one.",
    facts: { by: "who requested it" },
    example: {
      node: "node2",
      message: "node2 has a new store; it will vote again once it has caught up",
      data: { by: "root" },
    },
  },
  "node.votes": {
    severity: "info",
    meaning: "An added, replaced or returning node has caught up, and now counts towards quorum.",
    facts: { by: "who requested it" },
    example: {
      node: "node4",
      message: "node4 has caught up and is now a voter",
      data: { by: "node1" },
    },
  },
  "node.vote-suspended": {
    severity: "info",
    meaning:
      "One of two nodes has left or failed. The other one is the only voter until it rejoins.",
    facts: { by: "who requested it" },
    example: {
      node: "node2",
      message: "node2 has no vote until it rejoins; there is no failover meanwhile",
      data: { by: "the cluster" },
    },
  },
  "node.removed": {
    severity: "info",
    meaning: "A node was removed from the cluster.",
    facts: { by: "who requested it" },
    example: {
      node: "node4",
      message: "node4 was removed from the cluster",
      data: { by: "root" },
    },
  },
  "node.attribute-changed": {
    severity: "info",
    meaning:
      "A transient node attribute changed. Emitted only if an alert in the CIB selects it (`select_attributes`).",
    facts: {
      name: "the attribute's name",
      value: "the new value; empty if the attribute was deleted",
      oldValue: "the previous value; empty if there was none",
    },
    example: {
      node: "node2",
      message: "pingd of node2 is 0",
      data: { name: "pingd", value: "0", oldValue: "100" },
    },
  },
  "node.store-old": {
    severity: "warning",
    meaning:
      "A node's store is stale: it was restored from a backup or a machine snapshot. The node cannot vote until it has caught up.",
    facts: {},
    example: {
      node: "node2",
      message:
        "The store of node2 is stale: it may have been restored from a backup or a machine snapshot. node2 has no vote until it has caught up",
      data: {},
    },
  },
  "node.store-current": {
    severity: "info",
    meaning: "A node with a stale store has caught up, and votes again.",
    facts: {},
    example: { node: "node2", message: "node2 has caught up and votes again", data: {} },
  },
  "dc.elected": {
    severity: "info",
    meaning: "A new DC was elected.",
    facts: { dc: "the new DC", previous: "the previous DC; empty at the first start" },
    example: {
      node: "node1",
      message: "node1 is the DC",
      data: { dc: "node1", previous: "node2" },
    },
  },
  "dc.unreached": {
    severity: "warning",
    meaning:
      "The DC cannot reach a node that other nodes can reach, and hands over the leadership.",
    facts: { dc: "the DC" },
    example: {
      node: "node2",
      message: "node1 cannot reach node2, but other nodes can: transferring leadership",
      data: { dc: "node1" },
    },
  },
  "dc.reached": {
    severity: "info",
    meaning: "The DC can reach the node again after `dc.unreached`.",
    facts: { dc: "the DC" },
    example: { node: "node2", message: "node3 can reach node2 again", data: { dc: "node3" } },
  },
  "quorum.view": {
    severity: "info",
    meaning: "The cluster membership changed.",
    facts: {
      members: "the members' names, separated by spaces",
      votes: "the number of voting members; a new node votes only after it has caught up",
      expected: "the total number of votes",
    },
    example: {
      message: "View 812: node1 node3 (2 of 3 votes)",
      data: { members: "node1 node3", votes: "2", expected: "3" },
    },
  },
  "quorum.restored": {
    severity: "info",
    meaning:
      "A node regained quorum. The severity is `warning` if the node applied `no-quorum-policy` in the meantime.",
    facts: {
      durationMs: "how long it had no quorum",
      policy: "the `no-quorum-policy` that it applied; empty if quorum returned in time",
    },
    example: {
      node: "node2",
      message: "node2 had no quorum for 2.4 s. It waited, and left its resources running",
      data: { durationMs: "2410", policy: "" },
    },
  },
  "quorum.feature-level": {
    severity: "info",
    meaning:
      "The feature level was raised. Nodes can no longer be downgraded to a version that lacks it.",
    facts: { level: "the new level" },
    example: {
      message: "The cluster is now at feature level 10 (root). Nodes can no longer be downgraded",
      data: { level: "10" },
    },
  },
  "quorum.replica-differed": {
    severity: "error",
    meaning:
      "A node's replicated state diverged from that of the other nodes, and is fetched again. The machine may have faulty memory.",
    facts: { index: "the log index at which the states were compared" },
    example: {
      node: "node2",
      message:
        "node2: the replicated state differs from that of node1, node3 at entry 4096 and will be fetched again. Check the machine for faulty memory",
      data: { index: "4096" },
    },
  },
  "fencing.started": {
    severity: "warning",
    meaning: "Fencing of a node has started.",
    facts: {
      fenceId: "identifies this fencing in all its events",
      action: "`off`, `reboot` or `on`",
      gateway: "the node that drives the first device",
      reason: "the reason",
      devices: "the device ids, separated by spaces",
      member: "`true` if the node was still a member, and so gets no `node.lost`",
    },
    example: {
      node: "node2",
      message:
        "Fencing of node2 (reboot) through node1: node2 is lost: silent on udp:lan for 648 ms; suspected by node1, node3",
      data: {
        fenceId: "19.1.node2.1797893426000",
        action: "reboot",
        gateway: "node1",
        reason: "node2 is lost: silent on udp:lan for 648 ms; suspected by node1, node3",
        devices: "pdu",
        member: "false",
      },
    },
  },
  "fencing.succeeded": {
    severity: "warning",
    meaning:
      "A device confirmed that the node is off or isolated. Its resources can start elsewhere.",
    facts: {
      fenceId: "as in `fencing.started`",
      action: "`off`, `reboot` or `on`",
      gateway: "the node that drove the first device",
      reason: "the reason",
      device: "the device that confirmed it",
      detail: "the device's response",
      elapsedMs: "time since `fencing.started`",
      isolated: "`true` if the node only lost its storage or network",
    },
    example: {
      node: "node2",
      message: "node2 is fenced (reboot), confirmed by pdu",
      data: {
        fenceId: "19.1.node2.1797893426000",
        action: "reboot",
        gateway: "node1",
        reason: "node2 is lost: silent on udp:lan for 648 ms; suspected by node1, node3",
        device: "pdu",
        detail: "plug 2: off",
        elapsedMs: "115",
        isolated: "false",
      },
    },
  },
  "fencing.failed": {
    severity: "critical",
    meaning:
      "No device confirmed that the node is off. Its resources are not started elsewhere, and fencing is retried.",
    facts: {
      fenceId: "as in `fencing.started`",
      action: "`off`, `reboot` or `on`",
      gateway: "the node that drove the first device",
      reason: "why the node had to be fenced",
      device: "the last device that was tried",
      detail: "what went wrong",
      elapsedMs: "time since `fencing.started`",
      outcome: "`failed`, or `unknown` when the node may be off",
    },
    example: {
      node: "node2",
      message:
        "Fencing of node2 has an unknown result: pdu plug 2: off: no answer. Its resources stay DOWN until it is known to be off. Power it off, then run `quorate fence confirm node2`.",
      data: {
        fenceId: "19.1.node2.1797893426000",
        action: "reboot",
        gateway: "node1",
        reason: "node2 is lost: silent on udp:lan for 648 ms; suspected by node1, node3",
        device: "pdu",
        detail: "pdu plug 2: off: no answer",
        elapsedMs: "20000",
        outcome: "unknown",
      },
    },
  },
  "fencing.confirmed": {
    severity: "critical",
    meaning: "An operator confirmed that a node is off. Its resources can start elsewhere.",
    facts: { by: "the user" },
    example: {
      node: "node2",
      message: "root confirmed by hand that node2 is off",
      data: { by: "root" },
    },
  },
  "fencing.contradicted": {
    severity: "critical",
    meaning:
      "A node that was confirmed off is still running. Its resources may be active twice: check their data.",
    facts: {
      reason: "how this was detected",
      devices: "the devices that wrongly confirmed it, separated by commas",
      bootId: "the node's boot id",
    },
    example: {
      node: "node2",
      message:
        "node2 is still running: it still sends heartbeats although it was confirmed off. Its resources may be running twice. No longer trusted to fence it: pdu. Nothing more starts until it is fenced or rebooted. Power it off, then run `quorate fence confirm node2`.",
      data: {
        reason: "it still sends heartbeats although it was confirmed off",
        devices: "pdu",
        bootId: "7f7a2e9c-1c53-4a5e-9d0b-4f0f8f7f2f11",
      },
    },
  },
  "fencing.unproven": {
    severity: "error",
    meaning: "The hourly fence device check failed for a node. No power was switched.",
    facts: {},
    example: {
      node: "node2",
      message:
        "node2 cannot be fenced: pdu via node1: no answer. If it is lost now, its resources will not fail over. Fix the device, then run `quorate fence rehearse`",
      data: {},
    },
  },
  "fencing.proven": {
    severity: "info",
    meaning: "The fence device check succeeds again after `fencing.unproven`.",
    facts: {},
    example: {
      node: "node2",
      message: "node2 can be fenced again: pdu via node1: on",
      data: {},
    },
  },
  "fencing.unfenced": {
    severity: "info",
    meaning: "A device restored a node's access, for example to shared storage.",
    facts: {},
    example: {
      node: "node2",
      message: "node2 was unfenced by san. Resources that require unfencing may now start there",
      data: {},
    },
  },
  "fencing.unfencing-failed": {
    severity: "error",
    meaning:
      "No device could unfence the node, or it has lost its access since. Resources that require unfencing cannot start there.",
    facts: {},
    example: {
      node: "node2",
      message:
        "Unfencing of node2 failed: san: no answer. Resources that require unfencing cannot start there",
      data: {},
    },
  },
  "fencing.drill-started": {
    severity: "info",
    meaning: "`quorate drill` switches a drained node off and on. Ordinary fencing is held.",
    facts: { devices: "the fence devices", holdMs: "the limit of the hold" },
    example: {
      node: "node2",
      message: "Drill: switching node2 off and on with pdu. Other fencing is held for up to 190 s",
      data: { devices: "pdu", holdMs: "190000" },
    },
  },
  "fencing.drill-passed": {
    severity: "info",
    meaning: "The drilled node came back with a new boot id, and no other node went down.",
    facts: { devices: "the fence devices" },
    example: {
      node: "node2",
      message: "Drill: pdu (plug 2) switched off node2 and no other node",
      data: { devices: "pdu" },
    },
  },
  "fencing.drill-failed": {
    severity: "warning",
    meaning: "A fence drill ended without showing whether the wiring is right.",
    facts: { devices: "the fence devices" },
    example: {
      node: "node2",
      message: "Drill: node2 was not switched off: no other node can read its power through pdu",
      data: { devices: "pdu" },
    },
  },
  "fencing.miswired": {
    severity: "critical",
    meaning:
      "A drill switched off another node, or none. The affected plugs are no longer used for fencing.",
    facts: {
      devices: "the fence devices",
      outcome: "`wrong-machine` or `no-effect`",
      nodes: "the nodes whose plugs are quarantined",
    },
    example: {
      node: "node2",
      message:
        "Drill: pdu (plug 2) switched off node3 instead of node2. Correct the cabling or the fence devices, then run `quorate drill clear node2 node3`",
      data: { devices: "pdu", outcome: "wrong-machine", nodes: "node2 node3" },
    },
  },
  "fencing.quarantine-cleared": {
    severity: "warning",
    meaning: "An administrator ended the quarantine of a node's plugs.",
    facts: { by: "the user" },
    example: {
      node: "node2",
      message: "root@node1 allowed fencing node2 through the plugs that were found miswired",
      data: { by: "root@node1" },
    },
  },
  "resource.started": {
    severity: "info",
    meaning: "A resource has started.",
    facts: { execMs: "the agent's run time" },
    example: {
      node: "node1",
      resource: "web-ip",
      message: "web-ip started on node1",
      data: { execMs: "52" },
    },
  },
  "resource.stopped": {
    severity: "info",
    meaning:
      "A resource has stopped. If its node stopped it for lack of quorum, `reason` is `no-quorum`, and the time of the event is that of the stop.",
    facts: { execMs: "the agent's run time" },
    example: {
      node: "node2",
      resource: "web-ip",
      message: "web-ip stopped on node2",
      data: { execMs: "48" },
    },
  },
  "resource.promoted": {
    severity: "info",
    meaning: "An instance of a promotable clone was promoted.",
    facts: { execMs: "the agent's run time" },
    example: {
      node: "node1",
      resource: "db",
      message: "db promoted on node1",
      data: { execMs: "310" },
    },
  },
  "resource.demoted": {
    severity: "info",
    meaning: "An instance of a promotable clone was demoted.",
    facts: { execMs: "the agent's run time" },
    example: {
      node: "node2",
      resource: "db",
      message: "db demoted on node2",
      data: { execMs: "120" },
    },
  },
  "resource.migrated": {
    severity: "info",
    meaning: "A resource was live-migrated to this node.",
    facts: { execMs: "the agent's run time" },
    example: {
      node: "node1",
      resource: "guest",
      message: "guest migrated on node1",
      data: { execMs: "4100" },
    },
  },
  "resource.failed": {
    severity: "error",
    meaning:
      "An agent reported a failure or timed out. The cluster restarts or moves the resource.",
    facts: {
      task: "`start`, `stop`, `monitor`, ...",
      intervalMs: "the interval of a recurring monitor, otherwise 0",
      rc: "exit code of the agent",
      status: "`done`, `timeout`, `lost`, ...",
      exitReason: "the reason given by the agent",
      targetRc: "the exit code that was expected",
      execMs: "the agent's run time",
    },
    example: {
      node: "node2",
      resource: "web-server",
      message: "monitor of web-server on node2 failed (rc 7): nginx is not running",
      data: {
        task: "monitor",
        intervalMs: "5000",
        rc: "7",
        status: "done",
        exitReason: "nginx is not running",
        targetRc: "0",
        execMs: "31",
      },
    },
  },
  "resource.cleaned-up": {
    severity: "info",
    meaning: "A resource's failures were cleared, and it is probed again.",
    facts: {},
    example: {
      resource: "web-server",
      message: "root cleaned up web-server on all nodes",
      data: {},
    },
  },
  "group.failover-completed": {
    severity: "warning",
    meaning: "A group or single resource from a lost node is running again.",
    facts: {
      from: "the lost node",
      to: "where it runs now",
      elapsedMs: "time since the node was declared lost",
      cause: "why the node was declared lost",
      silentMs:
        "how long the node had been silent by then; empty if it was lost for another reason",
      fencingMs: "time until the node was confirmed off",
      startMs: "time from that confirmation until the resources ran",
    },
    example: {
      node: "node1",
      resource: "web",
      message: "web runs on node1 again, 492 ms after node2 was declared lost",
      data: {
        from: "node2",
        to: "node1",
        elapsedMs: "492",
        cause: "node2 is lost: silent on udp:lan for 648 ms; suspected by node1, node3",
        silentMs: "648",
        fencingMs: "115",
        startMs: "377",
      },
    },
  },
  "transition.completed": {
    severity: "info",
    meaning: "All actions of a transition have completed.",
    facts: { transition: "its number" },
    example: {
      message: "Transition 24 completed: 10 actions",
      data: { transition: "24" },
    },
  },
  "transition.aborted": {
    severity: "info",
    meaning:
      "A transition was aborted because the cluster changed, or has failed just as the previous one did.",
    facts: { transition: "its number" },
    example: {
      message: "Transition 24 aborted: root changed the CIB",
      data: { transition: "24" },
    },
  },
  "transition.failed": {
    severity: "warning",
    meaning: "A transition could not be completed.",
    facts: { transition: "its number" },
    example: {
      message: "Transition 24 failed: start of web-server on node1 failed",
      data: { transition: "24" },
    },
  },
  "policy.undecided": {
    severity: "critical",
    meaning:
      "The scheduler produced no decision. No resource is started, stopped or moved until it does.",
    facts: { trigger: "the change that triggered the scheduler", why: "the error" },
    example: {
      message:
        'The scheduler failed (out of memory) while handling "node2 is lost". No resource is started, stopped or moved until it succeeds. Check the configuration: `quorate cib verify --live`',
      data: { trigger: "node2 is lost", why: "out of memory" },
    },
  },
  "cib.changed": {
    severity: "info",
    meaning: "The configuration was changed.",
    facts: {
      version: "the new CIB version: admin_epoch.epoch.num_updates",
      section: "the section that was changed",
      by: "the user",
      changes:
        "the old and new values, with secrets masked; absent if another change was committed at the same moment (see `quorate cib history`), or if the reader may not read the whole CIB",
    },
    example: {
      message: "root changed the CIB to version 0.42.0: primitive db: config /a -> /b",
      data: {
        version: "0.42.0",
        section: "resources",
        by: "root",
        changes: "primitive db: config /a -> /b",
      },
    },
  },
  "cluster.document-changed": {
    severity: "info",
    meaning:
      "The node addresses, the users, the cluster-wide recipients, a shared file or secret, or the web console's addresses or logins changed.",
    facts: {
      document:
        "`network`, `users`, `join-tokens`, `sinks`, `consoles`, `sessions`, `file:PATH` or `secret:NAME`",
      by: "the user",
      changes: "what changed",
    },
    example: {
      message: 'root changed the document "users" of the cluster: user ada: added',
      data: { document: "users", by: "root", changes: "user ada: added" },
    },
  },
  "cluster.stopping": {
    severity: "info",
    meaning: "An administrator ran `quorate cluster stop`: all resources are being stopped.",
    facts: { by: "the user" },
    example: { message: "root is stopping the cluster", data: { by: "root" } },
  },
  "cluster.stopped": {
    severity: "info",
    meaning: "All resources have stopped, and all nodes have left the cluster.",
    facts: {},
    example: { message: "The cluster is stopped", data: {} },
  },
  "cluster.starting": {
    severity: "info",
    meaning: "An administrator ran `quorate cluster start`, or the nodes were powered on again.",
    facts: { by: "the user, or `the cluster`" },
    example: { message: "root is starting the cluster", data: { by: "root" } },
  },
  "cluster.rolling-started": {
    severity: "info",
    meaning: "A rolling reboot or a drill has started.",
    facts: {
      run: "the id of the run",
      kind: "`reboot` or `drill`",
      by: "who started it",
      nodes: "its nodes, separated by spaces",
      hook: "the name of its hook, if any",
    },
    example: {
      message: "root@node1 started a rolling reboot of node1 node2 node3",
      data: {
        run: "812",
        kind: "reboot",
        by: "root@node1",
        nodes: "node1 node2 node3",
        hook: "apt",
      },
    },
  },
  "cluster.rolling-progress": {
    severity: "info",
    meaning: "A node's turn in a rolling run has entered a new phase, or has ended.",
    facts: {
      run: "the id of the run",
      kind: "`reboot` or `drill`",
      phase:
        "`prepare`, `check`, `drain`, `step`, `return`, `restore`, `verify` or `settle`; at the end `done` or `skipped`",
    },
    example: {
      node: "node2",
      message: "The rolling reboot on node2: moving its resources away",
      data: { run: "812", kind: "reboot", phase: "drain" },
    },
  },
  "cluster.rolling-paused": {
    severity: "info",
    meaning: "A rolling run was paused. It finishes a node that is already drained.",
    facts: { run: "the id of the run", kind: "`reboot` or `drill`", by: "who paused it" },
    example: {
      message: "root@node1 paused the rolling reboot",
      data: { run: "812", kind: "reboot", by: "root@node1" },
    },
  },
  "cluster.rolling-resumed": {
    severity: "info",
    meaning: "A paused or halted rolling run continues.",
    facts: { run: "the id of the run", kind: "`reboot` or `drill`", by: "who resumed it" },
    example: {
      message: "root@node1 resumed the rolling reboot",
      data: { run: "812", kind: "reboot", by: "root@node1" },
    },
  },
  "cluster.rolling-halted": {
    severity: "error",
    meaning:
      "A rolling run met a failure, and takes no other node down. Its node may still be drained.",
    facts: { run: "the id of the run", kind: "`reboot` or `drill`", reason: "the failure" },
    example: {
      node: "node2",
      message:
        "The rolling reboot has halted: the hook apt on node2 exited with 100. Run `quorate rolling resume` or `quorate rolling abort`",
      data: { run: "812", kind: "reboot", reason: "the hook apt on node2 exited with 100" },
    },
  },
  "cluster.rolling-aborted": {
    severity: "info",
    meaning: "A rolling run was aborted, and drains no node any longer.",
    facts: { run: "the id of the run", kind: "`reboot` or `drill`", reason: "who aborted it" },
    example: {
      message: "The rolling reboot was aborted by root@node1",
      data: { run: "812", kind: "reboot", reason: "aborted by root@node1" },
    },
  },
  "cluster.rolling-completed": {
    severity: "info",
    meaning: "A rolling run has finished its last node.",
    facts: { run: "the id of the run", kind: "`reboot` or `drill`" },
    example: { message: "The rolling reboot is complete", data: { run: "812", kind: "reboot" } },
  },
  "cluster.recovered": {
    severity: "critical",
    meaning: "An operator rebuilt the cluster from one node's data after most nodes were lost.",
    facts: { by: "the user", cutOff: "the excluded nodes, separated by spaces" },
    example: {
      node: "node1",
      message:
        "root recovered the cluster from the store of node1. Cut off and not known to be off: node2, node3. Power off each one, then run `quorate fence confirm NODE`",
      data: { by: "root", cutOff: "node2 node3" },
    },
  },
  "cluster.problem": {
    severity: "warning",
    meaning:
      "A problem began or got worse, such as a full disk. The event has the problem's severity: warning or critical.",
    facts: { problem: "its kind, as in `quorate status --output-as json`" },
    example: {
      node: "node2",
      message:
        "node2: its nats-server (nats://10.77.0.2:4222) does not answer. Run `systemctl restart quorate-nats-server` there",
      data: { problem: "bus" },
    },
  },
  "cluster.problem-ended": {
    severity: "info",
    meaning: "A problem reported by `cluster.problem` is resolved.",
    facts: { problem: "as in `cluster.problem`", lastedMs: "how long the problem lasted" },
    example: {
      node: "node2",
      message:
        "Resolved after 40 s. The problem was: node2: its nats-server (nats://10.77.0.2:4222) does not answer. Run `systemctl restart quorate-nats-server` there",
      data: { problem: "bus", lastedMs: "40012" },
    },
  },
  "notifier.delivery-failing": {
    severity: "error",
    meaning: "Deliveries to a recipient are failing. Its events are queued.",
    facts: {
      sink: "the sink's name in `notifier.sinks`",
      recipient: "the sink's name, followed by the mail address if the sink has several",
      event: "id of the event that was not delivered",
      failures: "the number of consecutive failures",
      reason: "the recipient's response, or that there was none",
    },
    example: {
      message:
        "deliveries to ops/ada@example.org are failing: Recipient command failed: 452 4.2.2 Mailbox full",
      data: {
        sink: "ops",
        recipient: "ops/ada@example.org",
        event: "812.1",
        failures: "7",
        reason: "Recipient command failed: 452 4.2.2 Mailbox full",
      },
    },
  },
  "notifier.delivery-recovered": {
    severity: "info",
    meaning: "Deliveries to a recipient work again, starting with the queued events.",
    facts: {
      sink: "as in `notifier.delivery-failing`",
      recipient: "as in `notifier.delivery-failing`",
      failures: "the number of consecutive failures before the recovery",
    },
    example: {
      message: "deliveries to ops/ada@example.org have recovered after 41 failures",
      data: { sink: "ops", recipient: "ops/ada@example.org", failures: "41" },
    },
  },
  "notifier.dead-letter": {
    severity: "error",
    meaning:
      "Delivery of one event to a recipient was abandoned. Other events are still delivered.",
    facts: {
      sink: "as in `notifier.delivery-failing`",
      recipient: "as in `notifier.delivery-failing`",
      event: "id of the undelivered event",
      type: "its type",
      failures: "as in `notifier.delivery-failing`",
      reason: "the recipient's response",
    },
    example: {
      message:
        "gave up delivering event 812.1 (node.lost) to ops/ada@example.org: Message failed: 554 5.7.1 Rejected",
      data: {
        sink: "ops",
        recipient: "ops/ada@example.org",
        event: "812.1",
        type: "node.lost",
        failures: "1",
        reason: "Message failed: 554 5.7.1 Rejected",
      },
    },
  },
  "notifier.redelivery": {
    severity: "info",
    meaning:
      "A user requested redelivery of a dead letter. Only that recipient is notified: it receives the original event, with its original id.",
    facts: {
      sink: "as in `notifier.delivery-failing`",
      recipient: "as in `notifier.delivery-failing`",
      event: "id of the redelivered event",
      type: "its type",
      by: "who requested it",
    },
    example: {
      message:
        "event 812.1 (node.lost) will be redelivered to ops/ada@example.org, as requested by root",
      data: {
        sink: "ops",
        recipient: "ops/ada@example.org",
        event: "812.1",
        type: "node.lost",
        by: "root",
      },
    },
  },
  "notifier.test": {
    severity: "info",
    meaning: "A user requested a test notification. Only the chosen recipient receives it, once.",
    facts: { recipient: "as in `notifier.delivery-failing`", by: "who requested it" },
    example: {
      message: "This is a test of the alerts for tickets, requested by root",
      data: { recipient: "tickets", by: "root" },
    },
  },
  "notifier.test-ended": {
    severity: "info",
    meaning: "The result of a `notifier.test`. Not sent to any recipient.",
    facts: {
      sink: "as in `notifier.delivery-failing`",
      recipient: "as in `notifier.delivery-failing`",
      event: "id of the test",
      outcome: "`delivered` or `failed`",
      elapsedMs: "how long the delivery took",
      reason: "why it failed",
    },
    example: {
      message: "the test was delivered to tickets in 38 ms",
      data: {
        sink: "tickets",
        recipient: "tickets",
        event: "812.0",
        outcome: "delivered",
        elapsedMs: "38",
        reason: "",
      },
    },
  },
  "notifier.silences-changed": {
    severity: "info",
    meaning: "A silence was added or removed. Not sent to any recipient.",
    facts: { by: "the user", changes: "the recipients, and when each silence ends" },
    example: {
      message:
        "root changed the notification silences: silence of ops: added (until 2026-12-21T15:00:00Z)",
      data: { by: "root", changes: "silence of ops: added (until 2026-12-21T15:00:00Z)" },
    },
  },
  "notifier.recipient-ended": {
    severity: "error",
    meaning: "A webhook answered 410 Gone, and receives no more events.",
    facts: {
      sink: "as in `notifier.delivery-failing`",
      recipient: "as in `notifier.delivery-failing`",
      event: "id of the rejected event",
      failures: "as in `notifier.delivery-failing`",
      reason: "the recipient's response",
    },
    example: {
      message: "tickets has unsubscribed and gets no more events: answered with 410",
      data: {
        sink: "tickets",
        recipient: "tickets",
        event: "812.1",
        failures: "1",
        reason: "answered with 410",
      },
    },
  },
  "notifier.summary": {
    severity: "info",
    meaning:
      "A digest of the events held back from a recipient during quiet hours, an event storm or a silence, or as repeats. It has the highest severity among them, unless a failure has ended.",
    facts: {
      sink: "as in `notifier.delivery-failing`",
      recipient: "the only recipient of this summary",
      why: "`quiet hours`, `silence`, `limit`, `repeats`, `burst`, `failure repeated` or `failure ended`",
      count: "the number of events",
      from: "time of the first event",
      to: "time of the last event",
      events: "one line per kind of event, with the count and the last message",
      period: "identifies the period; unchanged if the summary is sent again",
      last: "log position of the last event",
    },
    example: {
      message:
        "4 events in quiet hours: 3 x resource.failed (node1 web), 1 x cluster.problem (node2)",
      data: {
        sink: "admins",
        recipient: "admins",
        why: "quiet hours",
        count: "4",
        from: "2027-01-04T02:12:09.114Z",
        to: "2027-01-04T04:40:51.730Z",
        events:
          "3 x resource.failed (node1 web): monitor of web on node1 failed (rc 7)\n1 x cluster.problem (node2): node2: the disk with /var/lib/quorate has less than 128 MiB left: free some space before it is full",
        period: "quiet hours until 2027-01-04T06:00:00.000Z",
        last: "2811.0",
      },
    },
  },
  "notifier.events-dropped": {
    severity: "error",
    meaning:
      "More than 20,000 events were queued for a recipient. The least important ones were dropped.",
    facts: {
      sink: "as in `notifier.delivery-failing`",
      recipient: "as in `notifier.delivery-failing`",
      count: "the number of dropped events",
      types: "their types, separated by spaces",
      first: "id of the oldest dropped event",
    },
    example: {
      message:
        "dropped 2000 undelivered events for ops because its backlog was too long: cib.changed",
      data: { sink: "ops", recipient: "ops", count: "2000", types: "cib.changed", first: "812.1" },
    },
  },
  "notifier.events-repeated": {
    severity: "info",
    meaning:
      "JetStream lost events, because all nodes lost power or the stream was recreated. The events that the cluster still has are sent again.",
    facts: {
      sink: "as in `notifier.delivery-failing`",
      recipient: "as in `notifier.delivery-failing`",
      first: "id of the oldest event that is sent again",
    },
    example: {
      message: "jetstream lost events; resending them, starting at 812.1-mjf3k2a9",
      data: { sink: "jetstream", recipient: "jetstream", first: "812.1-mjf3k2a9" },
    },
  },
} as const;

export type EventType = keyof typeof EVENT_CATALOGUE;

type FactName<T extends EventType> = keyof (typeof EVENT_CATALOGUE)[T]["facts"];
/** A stored event may lack these facts. */
type OptionalFact = "changes" | "oldValue" | "isolated" | "member" | "kernelLog" | "silentMs";

/** The `data` of an event type: the fields that the catalogue lists for it under `facts`. */
export type EventFacts<T extends EventType> = {
  readonly [Name in Exclude<FactName<T>, OptionalFact>]: string;
} & { readonly [Name in Extract<FactName<T>, OptionalFact>]?: string };

/** Returns all catalogue entries as [type, description] pairs. */
export function eventKinds(): readonly (readonly [string, EventKind])[] {
  return Object.entries(EVENT_CATALOGUE);
}
