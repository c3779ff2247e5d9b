/**
 * Every event that the cluster itself tells of: docs/events.md is made from this, and whoever
 * raises one must give the facts that stand here.
 */
import type { EventSeverity } from "./event.ts";

export interface EventKind {
  /** The usual one. */
  readonly severity: EventSeverity;
  /** What happened, and what it means. */
  readonly meaning: string;
  /** What is in `data`, by name. */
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
    meaning:
      "A node is not heard any more, or makes no progress. It is fenced before anything of it starts elsewhere.",
    facts: { reason: "who misses it, and since when", bootId: "the life of its kernel" },
    example: {
      node: "node2",
      message:
        "node2 is lost: silent on udp:lan for 648 ms, nats for 648 ms; suspected by node1, node3",
      data: {
        reason: "silent on udp:lan for 648 ms, nats for 648 ms; suspected by node1, node3",
        bootId: "7f7a2e9c-1c53-4a5e-9d0b-4f0f8f7f2f11",
      },
    },
  },
  "node.suspect": {
    severity: "info",
    meaning:
      "A node does not respond, and is waited for (`pause-tolerance`). `node.resumed` or `node.lost` follows, or `node.up` if it has rebooted.",
    facts: { leftMs: "how much longer it is waited for" },
    example: {
      node: "node2",
      message:
        "node2 does not respond. Its resources stay where they are for up to 9.6 s, unless its fence device reports that it is off",
      data: { leftMs: "9600" },
    },
  },
  "node.resumed": {
    severity: "info",
    meaning: "A suspect responds again in time. Its resources were left alone.",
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
    facts: { durationMs: "for how long the announcement holds" },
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
    meaning: "A node has stopped in good order. It is not fenced.",
    facts: { reason: "why" },
    example: {
      node: "node2",
      message: "node2 left the cluster in good order",
      data: { reason: "it was shut down" },
    },
  },
  "node.up": {
    severity: "info",
    meaning: "A node is heard and belongs to the view. It runs nothing yet.",
    facts: {
      bootId: "the life of its kernel",
      newLife: "`true` when its machine has restarted",
    },
    example: {
      node: "node2",
      message: "node2 is heard and in the view",
      data: { bootId: "7f7a2e9c-1c53-4a5e-9d0b-4f0f8f7f2f11", newLife: "true" },
    },
  },
  "node.joined": {
    severity: "info",
    meaning: "A node is ready to run resources.",
    facts: { bootId: "the life of its kernel" },
    example: {
      node: "node2",
      message: "node2 joined and is ready to run resources",
      data: { bootId: "7f7a2e9c-1c53-4a5e-9d0b-4f0f8f7f2f11" },
    },
  },
  "node.added": {
    severity: "info",
    meaning: "A new node belongs to the cluster.",
    facts: { by: "who asked for it" },
    example: {
      node: "node4",
      message: "node4 belongs to the cluster now; it votes when it has all data",
      data: { by: "root" },
    },
  },
  "node.replaced": {
    severity: "info",
    meaning: "Another machine, or an empty disk, has taken the place of a node.",
    facts: { by: "who asked for it" },
    example: {
      node: "node2",
      message: "node2 has a new store; it votes again when it has all data",
      data: { by: "root" },
    },
  },
  "node.votes": {
    severity: "info",
    meaning: "A node that was added or replaced has all data, and counts for the majority.",
    facts: { by: "who asked for it" },
    example: { node: "node4", message: "node4 has all data and votes", data: { by: "node1" } },
  },
  "node.removed": {
    severity: "info",
    meaning: "A node does not belong to the cluster any more.",
    facts: { by: "who asked for it" },
    example: {
      node: "node4",
      message: "node4 does not belong to the cluster any more",
      data: { by: "root" },
    },
  },
  "node.attribute-changed": {
    severity: "info",
    meaning:
      "Something was noted about a node until it restarts, such as what it reaches. Told only when an alert of the CIB asks for it (`select_attributes`).",
    facts: { name: "of the attribute", value: "the new one; empty when it was taken away" },
    example: {
      node: "node2",
      message: "pingd of node2 is 0",
      data: { name: "pingd", value: "0" },
    },
  },
  "node.store-old": {
    severity: "warning",
    meaning:
      "The data of a node came from a backup or a snapshot of the machine. It has no vote until it has caught up.",
    facts: {},
    example: {
      node: "node2",
      message:
        "The store of node2 is older than what node2 promised, or a copy: it came from a backup, or from a snapshot of the machine. node2 has no vote until it has caught up",
      data: {},
    },
  },
  "node.store-current": {
    severity: "info",
    meaning: "It has caught up.",
    facts: {},
    example: { node: "node2", message: "node2 has caught up, and votes again", data: {} },
  },
  "dc.elected": {
    severity: "info",
    meaning: "Another node decides for the cluster from here on.",
    facts: { dc: "that node", previous: "the one before; empty at the first start" },
    example: {
      node: "node1",
      message: "node1 is the DC",
      data: { dc: "node1", previous: "node2" },
    },
  },
  "dc.unreached": {
    severity: "warning",
    meaning: "The DC does not reach a node that others hear, and lets another one lead.",
    facts: { dc: "the DC" },
    example: {
      node: "node2",
      message: "node1 does not reach node2, which others hear: another node is to lead",
      data: { dc: "node1" },
    },
  },
  "dc.reached": {
    severity: "info",
    meaning: "The DC reaches that node again.",
    facts: { dc: "the DC" },
    example: { node: "node2", message: "node3 reaches node2 again", data: { dc: "node3" } },
  },
  "quorum.view": {
    severity: "info",
    meaning: "Which nodes work together has changed.",
    facts: {
      members: "their names, with spaces between them",
      votes: "how many of them vote; a new node does not until it has all data",
      expected: "how many votes there are in all",
    },
    example: {
      message: "View 812: node1 node3 (2 of 3 votes)",
      data: { members: "node1 node3", votes: "2", expected: "3" },
    },
  },
  "quorum.restored": {
    severity: "info",
    meaning:
      "A node has quorum again after it had none. It is a warning if the node applied `no-quorum-policy` meanwhile.",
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
    meaning: "The cluster uses what a new version can do. No node can go back to an older one.",
    facts: { level: "the new level" },
    example: {
      message:
        "The cluster has feature level 4 now (root): no node can go back to an older version",
      data: { level: "4" },
    },
  },
  "quorum.replica-differed": {
    severity: "error",
    meaning:
      "A node had another state than the others after the same changes, and fetches theirs. Its memory may be broken.",
    facts: { index: "entry of the log after which they were compared" },
    example: {
      node: "node2",
      message:
        "node2: the replicated state differs from that of node1, node3 at entry 4096, and is fetched again. Check the memory of the machine",
      data: { index: "4096" },
    },
  },
  "fencing.started": {
    severity: "warning",
    meaning: "A node is being switched off.",
    facts: {
      fenceId: "the same in all events of this fencing",
      action: "`off`, `reboot` or `on`",
      gateway: "node that commands the first device",
      reason: "why",
      devices: "ids of the devices, with spaces between them",
    },
    example: {
      node: "node2",
      message: "Fencing of node2 (reboot) through node1: node2 is lost: silent for 648 ms",
      data: {
        fenceId: "19.1.node2.1797893426000",
        action: "reboot",
        gateway: "node1",
        reason: "node2 is lost: silent for 648 ms",
        devices: "pdu",
      },
    },
  },
  "fencing.succeeded": {
    severity: "warning",
    meaning: "A device has confirmed that the node is off. What ran there starts elsewhere.",
    facts: {
      fenceId: "as in `fencing.started`",
      action: "`off`, `reboot` or `on`",
      gateway: "node that commanded the first device",
      reason: "why",
      device: "what confirmed it",
      detail: "what it said",
      elapsedMs: "time since `fencing.started`",
    },
    example: {
      node: "node2",
      message: "node2 is fenced (reboot), confirmed by pdu",
      data: {
        fenceId: "19.1.node2.1797893426000",
        action: "reboot",
        gateway: "node1",
        reason: "node2 is lost: silent for 648 ms",
        device: "pdu",
        detail: "plug 2: off",
        elapsedMs: "115",
      },
    },
  },
  "fencing.failed": {
    severity: "critical",
    meaning:
      "No device has confirmed that the node is off. Nothing of it starts elsewhere, and fencing is tried again.",
    facts: {
      fenceId: "as in `fencing.started`",
      action: "`off`, `reboot` or `on`",
      gateway: "node that commanded the first device",
      reason: "why it was to be fenced",
      device: "the last one that was asked",
      detail: "what went wrong",
      elapsedMs: "time since `fencing.started`",
      outcome: "`failed`, or `unknown` when the node may be off",
    },
    example: {
      node: "node2",
      message:
        "Fencing of node2 has an unknown result: pdu plug 2: off: no answer. Nothing of it is started elsewhere.",
      data: {
        fenceId: "19.1.node2.1797893426000",
        action: "reboot",
        gateway: "node1",
        reason: "node2 is lost: silent for 648 ms",
        device: "pdu",
        detail: "pdu plug 2: off: no answer",
        elapsedMs: "20000",
        outcome: "unknown",
      },
    },
  },
  "fencing.confirmed": {
    severity: "critical",
    meaning: "Somebody has vouched that a node is off, and what ran there starts elsewhere.",
    facts: { by: "who" },
    example: {
      node: "node2",
      message: "root confirmed by hand that node2 is off",
      data: { by: "root" },
    },
  },
  "fencing.contradicted": {
    severity: "critical",
    meaning: "A node lives that was confirmed off. What ran there may run twice: look at its data.",
    facts: {
      reason: "how it showed",
      devices: "those that were wrong, with commas between them",
      bootId: "the life of its kernel",
    },
    example: {
      node: "node2",
      message:
        "node2 lives: it is heard. What ran there may run twice. Not trusted for it any more: pdu; nothing more is started until it is fenced or restarted",
      data: {
        reason: "it is heard",
        devices: "pdu",
        bootId: "7f7a2e9c-1c53-4a5e-9d0b-4f0f8f7f2f11",
      },
    },
  },
  "fencing.unproven": {
    severity: "error",
    meaning: "The hourly test of the fence devices has failed for a node. Nothing was switched.",
    facts: {},
    example: {
      node: "node2",
      message:
        "node2 cannot be fenced at present: pdu by node1: no answer. If it is lost, nothing of it is started elsewhere until a device confirms that it is off",
      data: {},
    },
  },
  "fencing.proven": {
    severity: "info",
    meaning: "After such a failure the fence devices answer for that node again.",
    facts: {},
    example: {
      node: "node2",
      message: "node2 can be fenced again: pdu by node1: on",
      data: {},
    },
  },
  "fencing.unfenced": {
    severity: "info",
    meaning: "A device has let a node in again, for example to shared storage.",
    facts: {},
    example: {
      node: "node2",
      message: "node2 is unfenced by san: what requires that may start there",
      data: {},
    },
  },
  "fencing.unfencing-failed": {
    severity: "error",
    meaning: "No device has let the node in. Nothing that requires it starts there.",
    facts: {},
    example: {
      node: "node2",
      message: "node2 is not unfenced: san: no answer. Nothing that requires it starts there",
      data: {},
    },
  },
  "resource.started": {
    severity: "info",
    meaning: "A resource runs.",
    facts: { execMs: "time that the agent took" },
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
    facts: { execMs: "time that the agent took" },
    example: {
      node: "node2",
      resource: "web-ip",
      message: "web-ip stopped on node2",
      data: { execMs: "48" },
    },
  },
  "resource.promoted": {
    severity: "info",
    meaning: "An instance of a promotable clone is the main one now.",
    facts: { execMs: "time that the agent took" },
    example: {
      node: "node1",
      resource: "db",
      message: "db promoted on node1",
      data: { execMs: "310" },
    },
  },
  "resource.demoted": {
    severity: "info",
    meaning: "An instance of a promotable clone is not the main one any more.",
    facts: { execMs: "time that the agent took" },
    example: {
      node: "node2",
      resource: "db",
      message: "db demoted on node2",
      data: { execMs: "120" },
    },
  },
  "resource.migrated": {
    severity: "info",
    meaning: "A resource has moved to this node while it ran.",
    facts: { execMs: "time that the agent took" },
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
      "An agent reports that a resource does not work, or did not answer. The cluster restarts or moves it.",
    facts: {
      task: "`start`, `stop`, `monitor`, ...",
      intervalMs: "of a monitor that is repeated; else 0",
      rc: "exit code of the agent",
      status: "`done`, `timeout`, `lost`, ...",
      exitReason: "what the agent says about it",
      targetRc: "the exit code that was expected",
      execMs: "time that the agent took",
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
    meaning: "The failures of a resource are forgotten, and its state is looked up again.",
    facts: {},
    example: {
      resource: "web-server",
      message: "root cleaned up web-server on all nodes",
      data: {},
    },
  },
  "group.failover-completed": {
    severity: "warning",
    meaning: "All that a group had on a lost node runs again. So does a single resource.",
    facts: {
      from: "the lost node",
      to: "where it runs now",
      elapsedMs: "time since the node was declared lost",
      cause: "why it was",
      silentMs: "how long it had been silent by then; empty when something else was wrong",
      fencingMs: "time until it was confirmed off",
      startMs: "time from then on",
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
    meaning: "Everything that was decided has been done.",
    facts: { transition: "its number" },
    example: {
      message: "Transition 24 completed: 10 actions",
      data: { transition: "24" },
    },
  },
  "transition.aborted": {
    severity: "info",
    meaning: "Something has changed meanwhile, and is decided again.",
    facts: { transition: "its number" },
    example: {
      message: "Transition 24 aborted: a client changed the CIB",
      data: { transition: "24" },
    },
  },
  "transition.failed": {
    severity: "warning",
    meaning: "What was decided could not be done.",
    facts: { transition: "its number" },
    example: {
      message: "Transition 24 failed: start of web-server on node1 failed",
      data: { transition: "24" },
    },
  },
  "policy.undecided": {
    severity: "critical",
    meaning: "The policy gives no decision. Everything stays as it is until it does.",
    facts: { trigger: "what was to be decided", why: "the error" },
    example: {
      message:
        'No decision about "node2 is lost": the policy failed (out of memory). Nothing is started, stopped or moved until it can decide.',
      data: { trigger: "node2 is lost", why: "out of memory" },
    },
  },
  "cib.changed": {
    severity: "info",
    meaning: "Somebody has changed the configuration.",
    facts: {
      version: "of the CIB: admin_epoch.epoch.num_updates",
      section: "what was changed",
      by: "who",
    },
    example: {
      message: "root changed resources (modify); the CIB is now 0.42.0",
      data: { version: "0.42.0", section: "resources", by: "root" },
    },
  },
  "cluster.document-changed": {
    severity: "info",
    meaning: "Somebody has changed the addresses of the nodes, or who may control the cluster.",
    facts: { document: "`network` or `users`", by: "who" },
    example: {
      message: 'root changed the document "network" of the cluster',
      data: { document: "network", by: "root" },
    },
  },
  "cluster.recovered": {
    severity: "critical",
    meaning: "Somebody has made a new cluster of what one node had, as most nodes were gone.",
    facts: { by: "who", cutOff: "the other nodes, with spaces between them" },
    example: {
      node: "node1",
      message:
        "root made a new cluster of what node1 has. Cut off, and not known to be off: node2, node3",
      data: { by: "root", cutOff: "node2 node3" },
    },
  },
  "cluster.problem": {
    severity: "warning",
    meaning: "Something is wrong that a failover would suffer from: a full disk, a silent link.",
    facts: { problem: "its kind, as in `quorate status --output-as json`" },
    example: {
      node: "node2",
      message: "node2: its nats-server (nats://10.77.0.2:4222) does not answer",
      data: { problem: "bus" },
    },
  },
  "cluster.problem-ended": {
    severity: "info",
    meaning: "It is well again.",
    facts: { problem: "as in `cluster.problem`", lastedMs: "how long it was wrong" },
    example: {
      node: "node2",
      message: "Over after 40 s: node2: its nats-server (nats://10.77.0.2:4222) does not answer",
      data: { problem: "bus", lastedMs: "40012" },
    },
  },
  "notifier.delivery-failing": {
    severity: "error",
    meaning: "A recipient gets no events now. They wait for it.",
    facts: {
      sink: "its name in `notifier.sinks`",
      recipient: "the same, and for one of several mail addresses also that",
      event: "id of the event that was not delivered",
      failures: "how often in a row deliveries have failed",
      reason: "what the recipient said, or that it does not answer",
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
    meaning: "A recipient gets events again, first those that have waited.",
    facts: {
      sink: "as in `notifier.delivery-failing`",
      recipient: "as there",
      failures: "how often in a row deliveries had failed",
    },
    example: {
      message: "deliveries to ops/ada@example.org have recovered after 41 failures",
      data: { sink: "ops", recipient: "ops/ada@example.org", failures: "41" },
    },
  },
  "notifier.dead-letter": {
    severity: "error",
    meaning: "A recipient will never take one event, which was given up. It gets the others.",
    facts: {
      sink: "as in `notifier.delivery-failing`",
      recipient: "as there",
      event: "id of that event",
      type: "its type",
      failures: "as there",
      reason: "what the recipient said",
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
      "Somebody wants a recipient to get an event that was given up. Only that recipient is told: it gets the event itself, with its own id.",
    facts: {
      sink: "as in `notifier.delivery-failing`",
      recipient: "as there",
      event: "id of that event",
      type: "its type",
      by: "who asked for it",
    },
    example: {
      message: "event 812.1 (node.lost) goes to ops/ada@example.org again (root)",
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
    meaning:
      "Somebody wants to know whether a recipient is notified of events. Only that recipient gets it, once.",
    facts: { recipient: "as in `notifier.delivery-failing`", by: "who asked for it" },
    example: {
      message: "This is a test of the alerts for tickets, which root asked for",
      data: { recipient: "tickets", by: "root" },
    },
  },
  "notifier.test-ended": {
    severity: "info",
    meaning: "What came of such a test. No recipient gets it.",
    facts: {
      sink: "as in `notifier.delivery-failing`",
      recipient: "as there",
      event: "id of the test",
      outcome: "`delivered` or `failed`",
      elapsedMs: "time that the recipient took",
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
    meaning: "Somebody has silenced recipients, or ended that. No recipient gets it.",
    facts: { by: "who" },
    example: { message: "root changed who is silenced", data: { by: "root" } },
  },
  "notifier.recipient-ended": {
    severity: "error",
    meaning: "A webhook says that it is gone (410), and gets no more events.",
    facts: {
      sink: "as in `notifier.delivery-failing`",
      recipient: "as there",
      event: "id of that event",
      failures: "as there",
      reason: "what the recipient said",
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
      "Several events for a recipient, which came in quiet hours, in a storm, or during a silence. Its severity is that of the worst.",
    facts: {
      sink: "as in `notifier.delivery-failing`",
      recipient: "who gets this event, and nobody else",
      why: "`quiet hours`, `silence`, `limit` or `repeats`",
      count: "how many",
      from: "time of the first",
      to: "time of the last",
      events: "a line for each kind, with how many there were and the last message",
      period: "the same when a summary comes again",
      last: "place of the last in the log",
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
          "3 x resource.failed (node1 web): monitor of web failed on node1: not running\n1 x cluster.problem (node2): the disk of node2 is nearly full",
        period: "quiet hours until 2027-01-04T06:00:00.000Z",
        last: "2811.0",
      },
    },
  },
  "notifier.events-dropped": {
    severity: "error",
    meaning:
      "More than 20,000 events waited for a recipient. Those of least weight were dropped, and it will not get them.",
    facts: {
      sink: "as in `notifier.delivery-failing`",
      recipient: "as there",
      count: "how many",
      types: "their types, with spaces between them",
      first: "id of the oldest",
    },
    example: {
      message: "ops will not get 2000 events, as too many waited for it: cib.changed",
      data: { sink: "ops", recipient: "ops", count: "2000", types: "cib.changed", first: "812.1" },
    },
  },
  "notifier.events-repeated": {
    severity: "info",
    meaning:
      "JetStream had lost events: in a power cut of all nodes, or because the stream was made again. Those that the cluster still keeps are sent again.",
    facts: {
      sink: "as in `notifier.delivery-failing`",
      recipient: "as there",
      first: "id of the oldest",
    },
    example: {
      message: "jetstream lost events; resending them, starting at 812.1-mjf3k2a9",
      data: { sink: "jetstream", recipient: "jetstream", first: "812.1-mjf3k2a9" },
    },
  },
} as const;

export type EventType = keyof typeof EVENT_CATALOGUE;

/** All facts of the type, and no other. */
export type EventFacts<T extends EventType> = {
  readonly [Name in keyof (typeof EVENT_CATALOGUE)[T]["facts"]]: string;
};

/** For readers who take them all. */
export function eventKinds(): readonly (readonly [string, EventKind])[] {
  return Object.entries(EVENT_CATALOGUE);
}
