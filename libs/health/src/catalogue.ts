/**
 * Every kind of condition, by `kind` or `kind/reason`. A new one needs an entry here and a rule in
 * rules/. `npm run docs` generates docs/reference/problems.md from this file.
 */
import type { Severity } from "./condition.ts";

/** In the texts, `{name}` stands for a fact, the `node`, the `resource` or the `command`. */
export interface Entry {
  /** Default: warning. */
  readonly severity?: Severity;
  /** Describes the entry in the reference, if the summary does not. */
  readonly about?: string;
  /** Its facts are replicated, so they must not change often. */
  readonly summary: string;
  readonly remedy?: string;
  readonly command?: string;
  /** The message on a node that observes the condition itself. That node shows it without delay. */
  readonly detail?: string;
  /** Default: observed. */
  readonly evidence?: "simulated" | "checked" | "drilled";
  /** How long it must last until the DC records and announces it. Default: 3 s. */
  readonly delayMs?: number;
  /** How long its severity is only `info`. */
  readonly graceMs?: number;
  /** Whether it can be accepted. A migration accepts the deliberate states that it finds. */
  readonly accept?: "possible" | "deliberate";
  /** While one of these entries is found, this one is a consequence, and raises no alert. */
  readonly causes?: readonly string[];
  /** `wait healthy` and rolling work wait for its end. */
  readonly blocksWork?: true;
  /** It may well be intended, so it does not change the verdict. */
  readonly isAdvisory?: true;
  /** Events other than `cluster.problem` report it. */
  readonly hasOwnEvents?: true;
  readonly isSeenByPeers?: true;
  /**
   * Where Pacemaker's tools and the lists of the status show it. Default: both as a problem and
   * as a warning. A new entry has `none`.
   */
  readonly legacy?: "problem" | "warning" | "note" | "none";
}

/** Found by the DC, mostly in the scheduler's decisions. */
export const OF_DC = {
  "resource-stopped/unplaced": {
    severity: "critical",
    summary: "{id} should be running but is stopped: {cause}",
    remedy: "For a fix, run: {command}",
    command: "quorate why {id}",
  },
  "resource-stopped/waiting": {
    severity: "critical",
    summary: "{id} should be running but is not: {cause}",
    remedy: "For a fix, run: {command}",
    command: "quorate why {id}",
    delayMs: 1_000,
    causes: ["fencing/lost", "fencing/replaced", "miswired/lost"],
  },
  "resource-stopped/on-fail": {
    severity: "critical",
    summary: "{id} has failed, and stays stopped because on-fail is stop",
    remedy: "Repair it, then run: {command}",
    command: "quorate resource cleanup {id}",
  },
  "resource-stopped/paused": {
    severity: "critical",
    summary: "{id} is down, and is not recovered while the cluster waits for {peer}",
    remedy: "Bring {peer} back, or power it off and run `{command}`",
    command: "quorate fence confirm {peer}",
    delayMs: 500,
  },
  "resource-unpromoted": {
    severity: "critical",
    summary: "{id} is running, but no instance is promoted: {cause}",
    remedy: "For a fix, run: {command}",
    command: "quorate why {id}",
    causes: ["fencing/lost", "fencing/replaced", "miswired/lost"],
    blocksWork: true,
  },
  "resource-blocked/failure": {
    severity: "critical",
    about: "an operation has failed, and the cluster does nothing more with the resource",
    summary: "{cause}",
    remedy:
      "Repair the cause, then run `{command}`. Or stop it by hand, then run `quorate resource confirm-stopped {id} --node {peer}`",
    command: "quorate resource cleanup {id}",
  },
  "resource-blocked/multiple-active": {
    severity: "critical",
    summary: "{id} is active on several nodes ({cause}), and multiple-active is block",
    remedy: "Stop it manually on all nodes but one, then run: {command}",
    command: "quorate resource cleanup {id}",
  },
  "resource-failed": {
    severity: "critical",
    summary: "{id} has failed and is not recovered because it is unmanaged",
    remedy: "For details, run: {command}",
    command: "quorate why {id}",
  },
  "resource-multiple-active": {
    severity: "critical",
    summary: "{id} is active on several nodes ({cause}): it was started outside the cluster",
    remedy: "Run `{command}` to find systemd units that start it at boot",
    command: "quorate preflight",
    delayMs: 0,
  },
  "resource-unconfirmed": {
    severity: "critical",
    summary:
      "{resource} may still run on {node}, but its agent there cannot check that, so it is not moved or recovered",
    remedy:
      "Repair its program or parameters there: see `{command}`. Or stop it by hand, then run `quorate resource confirm-stopped {resource} --node {node}`",
    command: "quorate resource log {resource}",
    delayMs: 0,
    blocksWork: true,
    legacy: "none",
  },
  "resource-unconfirmed/beside": {
    about:
      "a copy may run beside the confirmed one, and cannot be stopped; critical if that prevents a recovery",
    summary: "{cause}. Until that is ruled out, it starts nowhere else",
    remedy:
      "Stop it there by hand, and repair the agent's fault: see `{command}`. Then run `quorate resource cleanup {resource} --node {node}`",
    command: "quorate resource log {resource}",
    delayMs: 0,
    blocksWork: true,
    legacy: "none",
  },
  "resource-unconfirmed/secret": {
    severity: "critical",
    about: "the probe lacks a secret",
    summary:
      "{resource} may run on {node}, where its probe fails without a secret, so it is not started, moved or recovered",
    remedy: "Its agent there needs the parameter {cause}",
    delayMs: 0,
    blocksWork: true,
    legacy: "none",
  },
  "monitor-lacks-secret": {
    severity: "critical",
    about: "a failure would go unnoticed",
    summary:
      "{id} is not monitored on {node}: its monitor fails without a secret, so a real failure is neither noticed nor recovered",
    remedy: "Its agent there needs the parameter {cause}",
    legacy: "none",
  },
  "resource-on-stopped-node": {
    severity: "critical",
    summary:
      "{id} may still run on the stopped node {node}. Nobody monitors it, and it starts nowhere else",
    remedy:
      "Run `{command}`, or `quorate fence node {node}`. If {node} is off, run `quorate fence confirm {node}`",
    command: "quorate node start {node}",
    delayMs: 0,
    legacy: "none",
  },
  "action-held/copy": {
    about: "a start or promotion could make one copy too many; critical if the service is down",
    summary: "{cause}",
    remedy:
      "Make sure that {id} is stopped on {peer}, then run `quorate resource confirm-stopped {id} --node {peer}`",
    command: "quorate why {resource}",
    blocksWork: true,
    legacy: "none",
  },
  "action-held/deleted": {
    about: "a deleted resource cannot stop, which delays later ones; critical if one is down",
    summary: "{cause}. {resource} may be its new name, and waits until {id} has stopped",
    remedy:
      "Stop {id} on {peer} by hand, then run `quorate resource confirm-stopped {id} --node {peer}`",
    command: "quorate why {resource}",
    blocksWork: true,
    legacy: "none",
  },
  "action-held/renamed": {
    about: "a resource is similar to a deleted one that is left running; critical if it is down",
    summary: "{cause}. {resource} is similar, and may be its new name",
    remedy:
      "Let the cluster stop {id}: start {peer} if it is stopped, and end the maintenance. Or stop {id} by hand, then run `quorate resource confirm-stopped {id} --node {peer}`",
    command: "quorate why {resource}",
    blocksWork: true,
    legacy: "none",
  },
  "action-held/disk": {
    about: "another resource has the file system that a start would mount; critical if it is down",
    summary: "{cause}",
    remedy:
      "Correct `device` of {resource} or of {id}, or ban {resource} from a node where it leads to the wrong disk. If their disks are copies, run `quorate resource update {resource} uuid_is_shared=true`",
    command: "quorate why {resource}",
    blocksWork: true,
    legacy: "none",
  },
  "action-held/migration": {
    about: "a resource stays on a node in standby, because its live migration has failed",
    summary: "{cause}",
    remedy: "The cluster tries again later. To try at once, fix the cause and run: {command}",
    command: "quorate resource cleanup {resource}",
    blocksWork: true,
    legacy: "none",
  },
  "action-held/provider": {
    about:
      "a restart or move waits, because a failed, unmanaged resource would keep it from ending",
    summary: "{cause}",
    remedy: "Repair {id} or manage it again, then run: {command}",
    command: "quorate resource cleanup {id}",
    blocksWork: true,
    legacy: "none",
  },
  "action-held/unmanaged": {
    about:
      "a stop or demotion waits for an unmanaged user on its node; critical if that prevents a recovery",
    summary: "{cause}",
    remedy: "{id} is unmanaged. To let it stop: {command}",
    command: "quorate resource manage {id}",
    blocksWork: true,
    legacy: "none",
  },
  "action-held/maintenance": {
    about: "the same, for a user in maintenance",
    summary: "{cause}",
    remedy: "{id} is in maintenance. To let it stop: {command}",
    command: "quorate resource set-meta {id} maintenance false",
    blocksWork: true,
    legacy: "none",
  },
  "action-held/blocked": {
    about: "the same, for a blocked user",
    summary: "{cause}",
    remedy: "{id} is blocked. Repair it or stop it by hand, then run: {command}",
    command: "quorate resource cleanup {id}",
    blocksWork: true,
    legacy: "none",
  },
  "action-held/other": {
    about: "any other action that stays held; critical if the service is down",
    summary: "{cause}",
    remedy:
      "To check the resources on {node} again, run `quorate resource cleanup RESOURCE --node {node}` for each",
    command: "quorate why {resource}",
    blocksWork: true,
    legacy: "none",
  },
  "disk-shared/twice": {
    severity: "critical",
    about: "a probe or monitor has found one file system mounted by two resources",
    summary:
      "{resource} on {node} and {id} on {peer} have the same file system mounted (UUID {uuid})",
    remedy:
      "Disable one of them now, and check the file system. If their disks are copies, run `quorate resource update {resource} uuid_is_shared=true`",
    command: "quorate resource disable {resource}",
    blocksWork: true,
    legacy: "none",
  },
  "disk-shared/undeclared": {
    about: "two resources that predate the check of UUIDs have file systems with one UUID",
    summary: "{resource} and {id} have file systems with the same UUID, {uuid}",
    remedy:
      "If their disks are copies, declare that, which restarts {resource}: {command}. Otherwise disable one of them now",
    command: "quorate resource update {resource} uuid_is_shared=true",
    accept: "possible",
    legacy: "none",
  },
  "resource-banned": {
    summary: "{id} is banned from {node}: {cause}",
    remedy: "After fixing the cause, run: {command}",
    command: "quorate resource cleanup {id}",
    accept: "possible",
  },
  "redundancy/unpromotable": {
    summary: "{id} on {node} cannot be promoted: {cause}",
    remedy: "Repair that copy or its replication. For details, run: {command}",
    command: "quorate why {id}",
    accept: "possible",
    legacy: "none",
    delayMs: 60_000,
    causes: ["fencing/lost", "fencing/replaced", "miswired/lost", "resource-stopped/paused"],
    blocksWork: true,
  },
  "redundancy/instance": {
    summary: "{id} has no instance on {node}: {cause}",
    remedy: "After fixing the cause, run: {command}",
    command: "quorate resource cleanup {id}",
    accept: "possible",
    legacy: "none",
    delayMs: 60_000,
  },
  "redundancy/barred": {
    about: "a rule on a measured attribute, such as a ping rule, takes a node from a service",
    summary: "{node} cannot take {id}: {cause}",
    remedy: "Repair what that attribute measures. For details, run: {command}",
    command: "quorate why {resource}",
    accept: "possible",
    legacy: "none",
    delayMs: 60_000,
  },
  recovering: {
    severity: "info",
    summary: "{resource} does not serve yet, and waits for work that is in progress",
    command: "quorate why {resource}",
    legacy: "none",
    delayMs: 10_000,
  },
  "no-failover": {
    summary: "If {node} fails, {resources} would stay down: {cause}",
    remedy: "For the remedy, run `{command}`",
    command: "quorate readiness",
    evidence: "simulated",
    accept: "possible",
    isAdvisory: true,
    causes: ["order-cycle", "no-fencing/device"],
  },
  "domain-loss": {
    about:
      "the loss of a failure domain would take the quorum, the fencing or the only current data",
    summary: "The cluster would not survive the loss of {domains}: {cause}",
    remedy: "For the remedy, run: {command}",
    command: "quorate readiness --lose {example}",
    evidence: "simulated",
    accept: "possible",
    causes: [
      "failover-fault",
      "no-fencing/device",
      "fencing/lost",
      "fencing/replaced",
      "miswired/lost",
    ],
    legacy: "none",
  },
  "no-failover/domain": {
    about: "a resource has no node or storage outside a failure domain",
    summary: "After the loss of {domains}, {resources} would stay down: {cause}",
    remedy: "For the remedy, run: {command}",
    command: "quorate readiness --lose {example}",
    evidence: "simulated",
    accept: "possible",
    isAdvisory: true,
    causes: ["no-failover"],
    legacy: "none",
  },
  "power-loss/watchdog": {
    about: "only softdog, or a virtual or unidentified watchdog, backs up a node's BMC",
    summary:
      "After a power loss, the fencing of {nodes} would rest on a watchdog that is not known to be hardware",
    remedy: "Use hardware watchdogs, or add a second fencing level. For details, run: {command}",
    command: "quorate readiness --lose {example}",
    evidence: "checked",
    accept: "deliberate",
    legacy: "none",
  },
  "failover-fault": {
    summary: "A failover would fail: {cause}",
    remedy: "For the remedy, run `{command}`",
    command: "quorate readiness",
    evidence: "checked",
    accept: "possible",
    causes: ["miswired/plug", "miswired/lost", "crm-tools-missing/drbd"],
  },
  "crm-tools-missing/drbd": {
    summary:
      "{resource} may freeze when it loses its peer: on {nodes}, DRBD's fence handler needs {tool}",
    remedy: "Run this on every node: {command}",
    command: "{script}",
    evidence: "checked",
    accept: "possible",
    legacy: "none",
  },
  "crm-tools-missing/agent": {
    summary: "On {nodes}, the agent of {resource} needs {tool}",
    remedy: "Run this on every node: {command}",
    command: "{script}",
    evidence: "checked",
    accept: "possible",
    legacy: "none",
  },
  "lustre-setup/device": {
    summary:
      "{resource} stays mounted when it is stopped: on {nodes}, its agent recognises the target only as {device}",
    remedy: "Follow docs/recipes/lustre.md#correct-an-older-setup",
    blocksWork: true,
    evidence: "checked",
    accept: "possible",
    legacy: "none",
  },
  "lustre-setup/shell": {
    summary:
      "{resource} stays mounted when it is stopped: on {nodes}, its agent needs bash, but runs under dash",
    remedy: "Follow docs/recipes/lustre.md#correct-an-older-setup",
    blocksWork: true,
    evidence: "checked",
    accept: "possible",
    legacy: "none",
  },
  "lustre-setup/host-name": {
    summary:
      "A constraint of {resource} is ignored: it names {host}, but the node is called {name}",
    remedy: "Follow docs/recipes/lustre.md#correct-an-older-setup",
    evidence: "checked",
    accept: "possible",
    legacy: "none",
  },
  "nfs-setup/init-script": {
    summary:
      "A move of {resource} would get its node fenced: on {nodes}, its agent uses the init script, which leaves nfsdcld on the disk",
    remedy: "Follow docs/recipes/nfs.md#correct-an-older-setup",
    blocksWork: true,
    evidence: "checked",
    accept: "possible",
    legacy: "none",
  },
  "nfs-setup/scope": {
    summary:
      "NFSv4 clients lose their locks when {resource} moves, because it lacks nfs_server_scope",
    remedy: "Follow docs/recipes/nfs.md#correct-an-older-setup",
    evidence: "checked",
    accept: "possible",
    legacy: "none",
  },
  "nfs-setup/statd": {
    summary:
      "NFSv3 clients lose their locks when {resource} moves: on {nodes}, statd lacks state-directory-path=/var/lib/nfs/statd",
    remedy: "Follow docs/recipes/nfs.md#correct-an-older-setup",
    evidence: "checked",
    accept: "possible",
    legacy: "none",
  },
  "boot-start": {
    about: "An enabled unit, or a line of /etc/fstab, starts a resource when a node boots",
    summary: "A node that boots can start {resource} outside the cluster: {cause}",
    remedy: "{fix}",
    evidence: "checked",
    accept: "possible",
    legacy: "none",
  },
  "guest-migration": {
    summary: "Guests cannot migrate to {node} from {sources}: {cause}",
    remedy: "Repair libvirt there, or the access to it, then run `{command}`",
    command: "quorate readiness",
    blocksWork: true,
    evidence: "checked",
    accept: "possible",
    legacy: "none",
  },
  "guest-mismatch": {
    summary: "The XML file of {resource} on {nodes} differs from that on {others} in its {parts}",
    remedy: "Copy the right file to every host",
    evidence: "checked",
    accept: "possible",
    legacy: "none",
  },
  "guest-state": {
    summary: "{resource} cannot fail over to {nodes}: {cause}",
    remedy: "Put that on shared storage, as in docs/recipes/virtual-machines.md#a-tpm",
    evidence: "checked",
    accept: "possible",
    legacy: "none",
  },
  "guest-cpu": {
    summary:
      "A migration may crash {resource}: it uses host-passthrough, and the CPU of {nodes} differs from that of {others}",
    remedy: "Give the guest a CPU model that all hosts have",
    evidence: "checked",
    accept: "possible",
    legacy: "none",
  },
  "guest-autostart": {
    summary: "libvirt's autostart boots a second copy of {resource} with {nodes}",
    remedy: "Run there: virsh autostart --disable {guest}",
    evidence: "checked",
    accept: "possible",
    legacy: "none",
  },
  "guest-file": {
    summary:
      "{resource} could run twice, because its agent can neither find nor stop it on {nodes}: {cause}",
    remedy: "Copy the guest's XML file to every host",
    evidence: "checked",
    accept: "possible",
    legacy: "none",
  },
  "guest-unguarded": {
    summary:
      "With ocf:heartbeat:VirtualDomain, a start or migration by hand can give a guest two writers",
    remedy: "Follow docs/recipes/virtual-machines.md#coming-from-ocfheartbeat",
    evidence: "simulated",
    isAdvisory: true,
    accept: "possible",
    legacy: "none",
  },
  "guest-needs-libvirt": {
    summary: "With ocf:heartbeat:VirtualDomain, a hung libvirt gets its host fenced",
    remedy: "Follow docs/recipes/virtual-machines.md#coming-from-ocfheartbeat",
    evidence: "simulated",
    isAdvisory: true,
    accept: "possible",
    legacy: "none",
  },
  "guest-pause-unseen": {
    summary: "With ocf:heartbeat:VirtualDomain, a paused guest counts as healthy",
    remedy: "Follow docs/recipes/virtual-machines.md#coming-from-ocfheartbeat",
    evidence: "simulated",
    isAdvisory: true,
    accept: "possible",
    legacy: "none",
  },
  "shared-node": {
    summary: "The PVFS2 servers {resources} share {node}, although another node is free",
    remedy: "To move them apart, run: {command}",
    command: "quorate resource rebalance",
    evidence: "simulated",
    accept: "possible",
    isAdvisory: true,
    legacy: "none",
    delayMs: 60_000,
  },
  "node-standby": {
    summary: "{node} is in standby because a resource failed there (on-fail=standby)",
    remedy: "After fixing the cause, run: {command}",
    command: "quorate resource cleanup --node {node}",
    accept: "possible",
  },
  "node-health": {
    summary: "The health of {node} is {cause}",
    remedy: "Repair what its #health attributes report",
    accept: "possible",
  },
  "no-vote/empty": {
    summary: "{node} may run resources but has no vote, so it cannot take over from a lost voter",
    remedy: "Its store is empty: run `{command}` on another node",
    command: "quorate node replace {node}",
    delayMs: 18_000,
  },
  "no-vote/removed": {
    summary: "{node} may run resources but has no vote, so it cannot take over from a lost voter",
    remedy:
      "If `quorate status` on {node} says that its store was removed, stop its policy-engine, move that service's directory away, start it, and run `{command}` on another node",
    command: "quorate node replace {node}",
    delayMs: 18_000,
  },
  "link-down": {
    summary: "Link {links} is down {nodes}",
    remedy: "Check the cable, the switch and the firewall, with: {command}",
    command: "quorate preflight",
    delayMs: 15_000,
    accept: "possible",
    legacy: "none",
  },
  "link-bus": {
    summary: "The bus cannot use link {links} {nodes}, so a broken cable can get a node fenced",
    remedy: "Open TCP port {port} there, let nats-server listen on it, and run: {command}",
    command: "quorate preflight",
    delayMs: 15_000,
    causes: ["bus", "bus-config"],
    accept: "possible",
    legacy: "none",
  },
  "bus-routes": {
    summary: "The nats-servers have no route {nodes}",
    remedy: "Open their route port (6222), and test it with: {command}",
    command: "quorate preflight",
    delayMs: 15_000,
    causes: ["bus", "bus-config"],
    accept: "possible",
    legacy: "none",
  },
} as const;

/** Found in the replicated state. Every node shows them at once, and the DC announces them. */
export const OF_CLUSTER = {
  "promotion-unproven/missing": {
    severity: "critical",
    summary: "{id} has no primary, because acknowledged commits may be only on {nodes}",
    remedy: "Bring the database back on {nodes}. To lose those commits instead, run: {command}",
    command: "quorate resource accept-loss {id} --node {peer}",
    causes: ["fencing/lost", "fencing/replaced", "miswired/lost"],
    legacy: "none",
  },
  "promotion-unproven/unknown": {
    severity: "critical",
    summary: "{id} has no primary, because no copy is known to have all commits: {cause}",
    remedy: "Repair that. To risk the loss of commits instead, run: {command}",
    command: "quorate resource accept-loss {id} --node {peer}",
    causes: ["fencing/lost", "fencing/replaced", "miswired/lost"],
    legacy: "none",
  },
  "promotion-unproven/applying": {
    severity: "critical",
    summary: "{id} has no primary until the received commits are applied on {nodes}",
    remedy: "End any query or lock that delays the replay there",
    causes: ["fencing/lost", "fencing/replaced", "miswired/lost"],
    legacy: "none",
  },
  unreachable: {
    severity: "critical",
    about: "a service runs on a node that is detached from the network of its address",
    summary: "Clients cannot reach {services}: {cause}",
    remedy:
      "Check the cables and the switch. A service moves once a node that can run it is better",
    legacy: "none",
  },
  "detached/node": {
    about: "a node is detached from the network of a floating address",
    summary: "{cause}. Services with an address in that network prefer other nodes",
    remedy: "Check the cable, the switch port and the network settings",
    accept: "possible",
    delayMs: 1_000,
    legacy: "none",
  },
  "detached/silent": {
    summary:
      "{nodes} get no answer from each other on {network}. Without a router, nothing shows which one the clients can reach",
    remedy: "Check their switch ports. A route through a gateway in that network lets them decide",
    accept: "possible",
    legacy: "none",
  },
  "detached/router": {
    summary: "The router of {network} answers no node, so only clients in that network are served",
    remedy: "Check the router and its switch port",
    accept: "possible",
    legacy: "none",
  },
  "resource-lost": {
    severity: "critical",
    about: "a resource was lost with its node while it was unmanaged or in maintenance",
    summary:
      "{ids} went down with {node}, and the cluster starts no resource that it does not manage",
    remedy:
      "Manage each one again, or end the maintenance. If you have started it by hand, or want it stopped, run: {command}",
    command: "quorate resource cleanup {id}",
    legacy: "none",
  },
  "commits-blocked": {
    severity: "critical",
    summary: "Every commit of {id} on {node} hangs, because no synchronous replica can confirm it",
    remedy: "Start its replicas, or repair their replication",
    command: "quorate readiness",
    evidence: "checked",
    legacy: "none",
  },
  "copy-diverged/errant": {
    summary:
      "The replica of {id} on {node} has transactions of its own (up to {cause}), so it cannot apply the primary's",
    remedy: "Replace its data: docs/recipes/database-jobs.md#a-fresh-copy-of-a-mariadb-replica",
    accept: "possible",
    blocksWork: true,
    legacy: "none",
  },
  "copy-diverged/kept": {
    summary:
      "The replica of {id} on {node} has commits that the primary lacks, and is not replaced automatically",
    remedy:
      "Check which one is right, then see docs/recipes/database-jobs.md#a-fresh-copy-of-a-mariadb-replica",
    accept: "possible",
    blocksWork: true,
    legacy: "none",
  },
  "database-fault/settings": {
    about: "a running PostgreSQL has an error in its settings or in pg_hba.conf, or lacks a file",
    summary: "{id} on {node} would not start again: {cause}",
    remedy: "Correct that on {node} before a restart or a failover",
    command: "quorate database status {id}",
    evidence: "checked",
    accept: "possible",
    blocksWork: true,
    legacy: "none",
  },
  "database-fault/access": {
    about: "a PostgreSQL server would refuse its agent, or as the primary a standby",
    summary: "{id} on {node} is unfit as a primary: {cause}",
    remedy: "Correct that on {node}, and reload PostgreSQL",
    command: "quorate database status {id}",
    evidence: "checked",
    accept: "possible",
    blocksWork: true,
    legacy: "none",
  },
  "database-differs/override": {
    summary: "ALTER SYSTEM has set {cause} for {id} on {node}, but not so on all servers",
    remedy: "Run ALTER SYSTEM RESET there, and set it in the files of all servers instead",
    command: "quorate database status {id}",
    evidence: "checked",
    accept: "possible",
    delayMs: 60_000,
    legacy: "none",
  },
  "database-differs/files": {
    summary: "{id} on {node} differs from the other servers in {cause}",
    remedy: "Make the files equal and reload PostgreSQL, or a failover changes its behaviour",
    command: "quorate database status {id}",
    evidence: "checked",
    accept: "possible",
    delayMs: 60_000,
    legacy: "none",
  },
  "database-certificate": {
    about: "a PostgreSQL server's certificate has expired, or expires within 30 days",
    summary: "The certificate of {id} on {node} must be renewed: {cause}",
    remedy: "Replace it, and reload PostgreSQL",
    evidence: "checked",
    accept: "possible",
    legacy: "none",
  },
  "database-space/low": {
    about: "a database's disk has less than 10 % free, or less than its WAL may still grow",
    summary: "{id} on {node} is running out of space on the disk with {cause}",
    remedy: "{advice}",
    evidence: "checked",
    accept: "possible",
    legacy: "none",
  },
  "database-space/full": {
    severity: "critical",
    summary: "The disk of {id} on {node} is FULL: it has no space for more WAL",
    remedy: "{advice}",
    legacy: "none",
  },
  "wal-archive/pending": {
    about: "segments that a stop has kept wait for the archive; a warning after ten minutes",
    summary: "{node} has WAL of {id} that is not archived yet, so a restore cannot pass it",
    remedy: "Repair the archive. The last error is in DATA_DIRECTORY.unarchived/log on {node}",
    accept: "possible",
    graceMs: 600_000,
    legacy: "none",
  },
  "wal-archive/gap": {
    summary: "The WAL archive of {id} has a gap: {node} has given up the segment {segment}",
    remedy: "Take a new base backup. Then delete DATA_DIRECTORY.unarchived/gap on {node}",
    accept: "possible",
    legacy: "none",
  },
  "unused-slot": {
    summary: "Unused replication slots of {id} fill the disk of {node} with WAL: {cause}",
    remedy: "Reconnect their clients, or drop them there with pg_drop_replication_slot()",
    accept: "possible",
    legacy: "none",
  },
  "mariadb-setup": {
    summary:
      "A failover of {resource} can lose acknowledged commits: ocf:heartbeat:mariadb promotes a replica that lags",
    remedy: "Follow docs/recipes/databases.md#correct-an-older-mariadb-setup",
    accept: "possible",
    legacy: "none",
  },
  "fencing/lost": {
    severity: "critical",
    summary: "{node} is lost and could not be fenced, so its resources stay DOWN",
    remedy: "Power it off, then run `{command}`",
    command: "quorate fence confirm {node}",
    hasOwnEvents: true,
    legacy: "problem",
  },
  "fencing/replaced": {
    severity: "critical",
    about: "the same, and another machine has its name",
    summary: "{node} is lost and could not be fenced, so its resources stay DOWN",
    remedy: "Power the PREVIOUS machine named {node} off, then run `{command}`",
    command: "quorate fence confirm {node}",
    hasOwnEvents: true,
    legacy: "problem",
  },
  "fencing/gap": {
    about: "no configured device can fence a node",
    summary: "{cause}. If {node} is lost, its resources do not start elsewhere",
    remedy: "{advice}",
    command: "quorate fence list",
    hasOwnEvents: true,
    accept: "possible",
  },
  "fencing/upgrade": {
    severity: "critical",
    about: "a node lost its fencing when the cluster's stored data was migrated",
    summary: "{node} cannot be fenced since the upgrade: {cause}",
    remedy: "{advice}",
    command: "quorate fence list",
    legacy: "none",
  },
  "fencing/check": {
    about:
      "a fence device failed its last check, start, monitor or fencing. It is still used, unless it is `miswired`",
    summary: "{node} cannot be fenced: its fence device failed the last check",
    remedy: "For details, run `{command}`",
    command: "quorate fence rehearse",
    detail:
      "{node} CANNOT BE FENCED for {age} now: {error}. If it is lost, its resources will not fail over. Fix the device, then run `{command}`",
    evidence: "checked",
    hasOwnEvents: true,
    accept: "possible",
  },
  "host-key-changed": {
    severity: "critical",
    about: "a fence device has another SSH host key",
    summary:
      "The SSH host key of {resource} has changed from {trusted} to {offered}. Checks no longer log in, but a fencing does if nothing else works",
    remedy: "Compare the key with the device's own. If it is genuine, run: {command}",
    command: "quorate fence accept-key {resource} {offered}",
    legacy: "none",
  },
  "guest-disks": {
    summary:
      "{resource} has written to {disks}, which its XML file lacks, so its next start is held",
    remedy:
      "Let its backup end, merge the overlay with `virsh blockcommit`, or name that disk in the file on every host. To start without those writes: {command}",
    command: "quorate resource accept-disk {resource}",
    accept: "possible",
    legacy: "none",
  },
  "pvfs2-disk/full": {
    severity: "critical",
    summary: "{resource} was stopped because its disk was nearly full",
    remedy:
      "Make room as in docs/recipes/pvfs2.md#a-full-disk, and repeat the writes that have failed. Then run: {command}",
    command: "quorate pvfs2 acknowledge {resource}",
    legacy: "none",
  },
  "pvfs2-disk/refused": {
    severity: "critical",
    summary: "The disk of {resource} has refused writes, so acknowledged files may be damaged",
    remedy:
      "Stop the applications, follow docs/recipes/pvfs2.md#run-fsck, and compare recent files with their sources. Then run: {command}",
    command: "quorate pvfs2 acknowledge {resource}",
    legacy: "none",
  },
  "pvfs2-disk/dead": {
    severity: "critical",
    summary: "The disk of {resource} has died under it, so acknowledged files may be damaged",
    remedy:
      "The server stays stopped. Repair the disk, and follow docs/recipes/pvfs2.md#a-dead-disk. It starts after: {command}",
    command: "quorate pvfs2 acknowledge {resource}",
    legacy: "none",
  },
  "no-fencing/device": {
    summary: "{effect}: fencing is enabled, and no fence device is configured",
    remedy: "Add one with `{command}`",
    command: "quorate fence create",
    delayMs: 60_000,
    legacy: "warning",
  },
  "no-fencing/unused-watchdog": {
    summary: "{effect}: fencing is enabled, and no fence device is configured",
    remedy: "To use the watchdogs: {command}",
    command: "quorate property set stonith-watchdog-timeout=-1",
    delayMs: 60_000,
    legacy: "warning",
  },
  "no-fencing/watchdogs": {
    summary: "{effect}: there is no fence device, and no node has an armed watchdog",
    remedy: "See `{command}`",
    command: "journalctl -u quorate-watchdog",
    delayMs: 60_000,
    legacy: "warning",
  },
  "no-fencing/watchdog": {
    summary:
      "{node} CANNOT BE FENCED: there is no fence device, and its watchdog is not armed or not used for fencing",
    remedy: "See `{command}` there",
    command: "journalctl -u quorate-watchdog",
    delayMs: 60_000,
    legacy: "warning",
  },
  "fencing-disabled": {
    summary:
      "FENCING IS DISABLED: resources of a lost node start elsewhere while it may still run them. Data can be lost",
    remedy: "To enable it: {command}",
    command: "quorate property set stonith-enabled=true",
    accept: "deliberate",
    delayMs: 60_000,
    legacy: "warning",
  },
  "fence-device": {
    about: "a fence device is never used, may switch the wrong machine, or has no SNMP community",
    summary: "{cause}",
    command: "quorate cib verify --live",
    accept: "possible",
    delayMs: 60_000,
    legacy: "warning",
    causes: ["failover-fault", "fencing/gap"],
  },
  "watchdog-timeout": {
    summary:
      "stonith-watchdog-timeout is too short for pause-tolerance: the watchdog of {nodes} may reset its node during a shorter outage",
    remedy: "Raise it, or let the cluster choose: {command}",
    command: "quorate property set stonith-watchdog-timeout=-1",
    accept: "deliberate",
    delayMs: 60_000,
    legacy: "warning",
  },
  "two-node-gap": {
    about: "the configuration keeps one of two nodes from continuing alone",
    summary: "{effect}: {cause}",
    remedy: "{advice}",
    command: "quorate readiness",
    accept: "deliberate",
    delayMs: 60_000,
    legacy: "warning",
    causes: ["fencing-disabled", "no-fencing/device"],
  },
  "power-loss": {
    about: "every fencing level of a node needs a device that loses power with it",
    summary: "No failover after a power loss of {nodes}: a BMC loses power with its node",
    remedy: "Add a second fencing level. For the choices, run: {command}",
    command: "quorate readiness --lose {example}",
    evidence: "simulated",
    accept: "deliberate",
    delayMs: 60_000,
    legacy: "none",
  },
  "miswired/plug": {
    severity: "critical",
    about: "a drill found that a plug switches another machine, or none",
    summary: "{cause}",
    remedy: "{advice}",
    command: "quorate drill results",
    evidence: "drilled",
  },
  "miswired/other": {
    severity: "critical",
    about: "the same, for the other node of a swap",
    summary: "{cause}",
    remedy: "{advice}",
    command: "quorate drill results",
    evidence: "drilled",
    causes: ["miswired/plug", "miswired/lost"],
  },
  "miswired/lost": {
    severity: "critical",
    about: "the same, and the node is lost",
    summary: "{cause}",
    remedy: "{advice}. {node} is lost: unless it reboots, power it off and run `{command}`",
    command: "quorate fence confirm {node}",
    evidence: "drilled",
  },
  "miswired/off": {
    severity: "critical",
    about: 'a fencing level showed "off" for a running node, and nothing else can fence the node',
    summary: "{cause}. If {node} is lost, its resources do not start elsewhere",
    remedy: "{advice}",
    command: "quorate fence rehearse",
    evidence: "checked",
  },
  "miswired/level": {
    about: "the same, but another level or a watchdog is left",
    summary: "{cause}",
    remedy: "{advice}",
    command: "quorate fence rehearse",
    evidence: "checked",
  },
  "plug-unproven": {
    about:
      'a plug has shown "on" only after a failed reboot, which may have switched on an unused one',
    summary:
      "{devices} may not feed {node}. If {node} loses power, its resources may wait for `quorate fence confirm {node}`",
    remedy: "To prove the plug, run `{command}`",
    command: "quorate drill",
    legacy: "none",
    accept: "possible",
  },
  "node-isolated": {
    summary:
      "{node} was cut off from its storage or network, and may still hold addresses and run processes",
    remedy: "Reboot it, so that it can rejoin",
  },
  "power-on-failed": {
    summary:
      "{node} was switched off for a reboot, and {devices} did not confirm that its power is back",
    remedy: "Switch it on at the device",
    legacy: "none",
  },
  "order-cycle": {
    about: "order constraints contradict each other or a group",
    summary: "{cause}",
    remedy: "Delete or correct one of these constraints: see `{command}`",
    command: "quorate constraint list",
    legacy: "none",
  },
  "misread-value": {
    about: "a stored duration or number is read as another value than it says, such as 1m30s",
    summary: "{cause}",
    remedy: "To list all such values, run: {command}",
    command: "quorate cib verify",
    accept: "possible",
    legacy: "none",
  },
  "ping-cycle": {
    about: "a ping rule places the ping clone, or a resource that it depends on, and is suspended",
    summary: "{cause}",
    remedy: "Let the ping clone run independently: delete or correct {id}. See `{command}`",
    command: "quorate constraint list",
    legacy: "none",
  },
  "replication/stale": {
    about: "a copy of DRBD or a database is out of date, or cut off from its primary",
    summary: "The copy of {id} on {node} is not current: {cause}",
    remedy:
      "Wait for its resync, or repair its disk or link. To work without it: quorate health accept replication {node}",
    command: "quorate readiness",
    evidence: "checked",
    accept: "possible",
    delayMs: 60_000,
    blocksWork: true,
    legacy: "none",
  },
  "replication/lagging": {
    about: "a replica does not reach the primary's position within 3 s",
    summary: "The copy of {id} on {node} is not current: {cause}",
    remedy:
      "Wait until it has caught up. To work without it: quorate health accept replication {node}",
    command: "quorate readiness",
    evidence: "checked",
    accept: "possible",
    delayMs: 60_000,
    blocksWork: true,
    legacy: "none",
  },
  "replication/failed": {
    about: "the check of a copy fails or times out",
    summary: "The replication check of {id} on {node} has failed: {cause}",
    remedy:
      "Find out why it does not answer. To work without it: quorate health accept replication {node}",
    command: "quorate readiness",
    evidence: "checked",
    accept: "possible",
    delayMs: 60_000,
    blocksWork: true,
    legacy: "none",
  },
  "maintenance/cluster": {
    summary:
      "Resource management is DISABLED (maintenance-mode): nothing is started, stopped or recovered",
    remedy: "To end it: {command}",
    command: "quorate property set maintenance-mode=false",
    accept: "deliberate",
    delayMs: 60_000,
    graceMs: 14_400_000,
    legacy: "none",
  },
  "maintenance/node": {
    summary: "{node} is in maintenance: its resources are not recovered",
    remedy: "To end it: {command}",
    command: "quorate node maintenance {node} --off",
    accept: "deliberate",
    delayMs: 60_000,
    graceMs: 14_400_000,
    legacy: "none",
  },
  "maintenance/resource": {
    summary: "{resource} is in maintenance: it is not monitored or recovered",
    remedy: "To end it: {command}",
    command: "quorate resource set-meta {resource} maintenance false",
    accept: "deliberate",
    delayMs: 60_000,
    graceMs: 14_400_000,
    legacy: "none",
  },
  "maintenance/unmanaged": {
    summary: "{resource} is unmanaged: it is not started, stopped or recovered",
    remedy: "To end it: {command}",
    command: "quorate resource manage {resource}",
    accept: "deliberate",
    delayMs: 60_000,
    graceMs: 14_400_000,
    legacy: "none",
  },
  "maintenance/defaults": {
    summary: "rsc_defaults has {name}={value}: resources are in maintenance, and are not recovered",
    remedy: "To end it: {command}",
    command: `quorate cib delete --section rsc_defaults --xml-text '<nvpair id="{id}"/>'`,
    accept: "deliberate",
    delayMs: 60_000,
    graceMs: 14_400_000,
    legacy: "none",
  },
  standby: {
    summary: "{node} is in standby: it cannot take over resources",
    remedy: "To end it: {command}",
    command: "quorate node online {node}",
    accept: "deliberate",
    delayMs: 60_000,
    graceMs: 86_400_000,
    legacy: "none",
  },
  "rolling-halted": {
    summary: "The {title} has halted: {cause}",
    remedy: "Run `quorate {verb} resume` or `quorate {verb} abort`",
    command: "{statusCommand}",
    causes: ["miswired/plug", "miswired/lost"],
  },
} as const;

/** Found by a node on its own machine, or in its peers' heartbeats, and replicated from there. */
export const OF_NODE = {
  "disk/low": {
    summary: "{node}: the disk with {path} has less than {limit} MiB left",
    remedy: "Free some space before it is full",
    detail: "The disk with {path} has {free} MiB left: free some space before it is full",
    accept: "possible",
  },
  "disk/full": {
    severity: "critical",
    summary: "{node}: THE DISK IS FULL: the disk with {path} has less than {limit} MiB left",
    remedy: "Free some space, or the node may soon be unable to vote",
    detail:
      "THE DISK IS FULL: the disk with {path} has {free} MiB left. Free some space; until then this node refuses CIB changes, and may soon be unable to vote",
  },
  "disk/stalled": {
    summary: "{node}: the data disk does not complete writes",
    remedy: "Check its paths and its load",
    detail: "{node}: the data disk has not completed a write for {age}{effect}",
    isSeenByPeers: true,
  },
  "file-differs/changed": {
    summary: "{node} has changed its copy of the shared file {path}{others}",
    remedy:
      "See how with `{command}`. Then run `quorate file push {path} --node {node}` to share it, or `quorate file restore {path} --node {node}` to replace it",
    command: "quorate file diff {path} --node {node}",
    delayMs: 60_000,
    accept: "possible",
    legacy: "none",
  },
  "file-differs/deleted": {
    summary: "{node} has deleted its copy of the shared file {path}{others}",
    remedy: "Run `{command}` to write it again, or `quorate file forget {path}` to stop sharing it",
    command: "quorate file restore {path} --node {node}",
    delayMs: 60_000,
    accept: "possible",
    legacy: "none",
  },
  "file-unwritten": {
    summary: "{node} cannot write the shared file {path}{others}: {cause}",
    remedy: "Correct that. The node tries again every 30 s, and at once after: {command}",
    command: "quorate file list",
    accept: "possible",
    legacy: "none",
  },
  "storage/stalled": {
    severity: "critical",
    summary: "{resource}: the disk of {path} on {node} does not answer",
    remedy:
      "Check the storage and its paths. The cluster moves nothing, because the unmount would hang and get {node} fenced",
    legacy: "none",
  },
  "storage/space": {
    summary: "{resource}: {path} on {node} has less than 5 % of its space left",
    remedy: "Delete files or enlarge the disk: writes fail when it is full",
    accept: "possible",
    legacy: "none",
  },
  "storage/inodes": {
    summary: "{resource}: {path} on {node} has less than 5 % of its inodes left",
    remedy: "Delete files or enlarge the disk: no file can be created without one",
    accept: "possible",
    legacy: "none",
  },
  "pvfs2-lmdb": {
    summary:
      "{resource} keeps {path} in LMDB, so a power cut of {node} can lose acknowledged files",
    remedy: "Copy the files to a file system whose servers are built for Berkeley DB",
    accept: "possible",
    legacy: "none",
  },
  "pvfs2-misplaced": {
    summary:
      "{resource} keeps {path} on {node} outside its file systems, so another node may not find its data",
    remedy: "Follow docs/recipes/pvfs2.md#storage-on-a-nodes-own-disk",
    accept: "possible",
    legacy: "none",
  },
  "stray-copy/second": {
    severity: "critical",
    summary:
      "{resource} is active on {node} as well as on {peer}. The cluster has not started it on {node}, and stops neither",
    remedy: "Stop it on {node} by hand. Or run `{command}`, which by default restarts it",
    command: "quorate resource cleanup {id} --node {node}",
    blocksWork: true,
    legacy: "none",
  },
  "stray-copy/primary": {
    severity: "critical",
    summary:
      "{resource} is promoted on {node} as well as on {peer}. The cluster has not started it on {node}, and demotes neither",
    remedy: "Stop it on {node} by hand. Or run `{command}`, and the cluster keeps only one of them",
    command: "quorate resource cleanup {id} --node {node}",
    blocksWork: true,
    legacy: "none",
  },
  "stray-copy/stopped": {
    about:
      "a resource is active on a node where the cluster has it stopped, as when it is disabled",
    summary: "{resource} is active on {node}, although the cluster has it stopped there",
    remedy: "Stop it by hand, or let the cluster take it over: {command}",
    command: "quorate resource cleanup {id} --node {node}",
    accept: "possible",
    legacy: "none",
  },
  "guest/paused": {
    summary: "{resource}: the guest on {node} is paused: {cause}",
    remedy: "Remove the cause, then run `virsh resume` there. The cluster does not resume it",
    delayMs: 30_000,
    graceMs: 30_000,
    accept: "possible",
    legacy: "none",
  },
  "guest/asleep": {
    summary: "{resource}: the guest on {node} has suspended itself ({cause})",
    remedy: "Run `virsh dompmwakeup` there, and turn off the guest's power saving",
    accept: "possible",
    legacy: "none",
  },
  "guest/libvirt": {
    summary: "{resource}: the guest runs on {node}, but cannot migrate or shut down: {cause}",
    remedy: "Restart libvirt there; its guests keep running",
    legacy: "none",
  },
  "guest/definition": {
    summary: "{resource}: the guest runs on {node}, but could not start there again: {cause}",
    remedy: "Copy the guest's XML file to every host",
    legacy: "none",
  },
  "old-store": {
    about: "a node's store is stale, as after a restore: it has no vote until it has caught up",
    summary: "{cause}",
    detail: "{cause}",
    isSeenByPeers: true,
    hasOwnEvents: true,
  },
  sbd: {
    summary:
      "{node}: SBD device {cause}. With too few SBD devices, the node is reset if it loses quorum",
    remedy: "Run `{command}` there",
    command: "quorate sbd list",
    accept: "possible",
  },
  bus: {
    summary: "{node}: its nats-server ({server}) does not answer",
    remedy: "Run `{command}` there",
    command: "systemctl restart quorate-nats-server",
    detail:
      "The local nats-server ({server}) does not answer, so another node's is used. Run `{command}`",
  },
  "bus-config": {
    about:
      "a nats-server has not loaded new keys or certificates, or cannot use nats-server-more.conf",
    summary: "{node}: {cause}",
    command: "systemctl reload quorate-nats-server",
  },
  "bus-version": {
    about: "a nats-server is too old to reload safely",
    summary: "{node}: {cause}",
    remedy: "To replace it, {advice}",
    accept: "possible",
    legacy: "none",
  },
  jetstream: {
    summary:
      "{node}: its nats-server stores no events: JetStream is off, because the disk with /var/lib/quorate-nats is or was full or read-only",
    remedy: "Make it writable, with 64 MiB free. If this problem remains, run `{command}` there",
    command: "systemctl restart quorate-nats-server",
    accept: "possible",
  },
  "jetstream-member": {
    summary: "{node}: its nats-server stores no events: it runs, but has not joined JetStream",
    remedy: "Run `{command}` there, and if that does not help, on each other node, one at a time",
    command: "systemctl restart quorate-nats-server",
    accept: "possible",
  },
  "jetstream-replica": {
    summary: "{node}: its replica of the event stream differs from that of {peer}: it has {cause}",
    remedy:
      "There, stop quorate-nats-server, delete /var/lib/quorate-nats/*, and start it. If two nodes report this, do so only on the one with fewer events",
    accept: "possible",
    legacy: "none",
  },
  "key/own": {
    summary: "{node} uses another cluster key than {peers}",
    remedy: "Copy cluster.key to it from a healthy node",
  },
  "key/peer": {
    summary: "{node} uses another cluster key",
    remedy: "Copy cluster.key to it from a healthy node",
  },
  "weak-key": {
    severity: "critical",
    summary: "{node}: anyone can compute its cluster key, and become root on every node",
    remedy:
      "On one node, run `{command}`. Then copy that file to each other node with scp. Resources keep running",
    command: "openssl rand -hex -out {file} 32",
    legacy: "none",
  },
  "weak-key/previous": {
    severity: "critical",
    summary: "{node} has a new cluster key, but still accepts one that anyone can compute",
    remedy: "Copy {file} from it to each other node with scp, and wait a minute",
    legacy: "none",
  },
  "weak-key/password": {
    severity: "critical",
    summary: "{node}: anyone can compute its password for nats-server, and control the cluster",
    remedy:
      "Run `{command}` on each node in turn, or change all passwords in nats-server.conf and {file}",
    command: "quorate init --adopt",
    legacy: "none",
  },
  "key-former": {
    summary: "{node} does not have the new cluster key, so the previous one stays valid",
    remedy: "Run `{command}` to finish the rotation",
    command: "quorate keys rotate",
  },
  "two-clusters/split": {
    severity: "critical",
    summary: "{node}: reaches {peers}, now part of a separate cluster",
    remedy: "Run `{command}` on all nodes of one of the two clusters",
    command: "systemctl stop 'quorate-*'",
    detail:
      "The cluster has split into TWO CLUSTERS: the other one includes {peers}. Choose one to keep, and run `{command}` on all nodes of the other now",
  },
  "two-clusters/conflict": {
    severity: "critical",
    about: "each of two nodes has continued alone",
    summary: "{node}: {cause}",
    detail: "{cause}",
  },
  config: {
    summary: "{node}: its configuration cannot be used, so it runs with the last good one",
    remedy: "Run `{command}` there",
    command: "quorate config verify",
    detail:
      "The CONFIGURATION of {node} CANNOT BE USED: {services} fell back to the last good one. {error}. Correct it, check it there with `{command}`, and restart these services",
  },
  "unit-restart": {
    about: "systemd restarts the unit of a resource itself, so the cluster sees no crash",
    summary: "{node}: {cause}",
    command: "quorate preflight",
    accept: "possible",
  },
  "pacemaker/running": {
    severity: "critical",
    about: "Pacemaker runs on a node",
    summary: "{node}: {cause}",
    remedy: "Run `{command}` there",
    command: "systemctl stop pacemaker && systemctl mask pacemaker",
  },
  "pacemaker/enabled": {
    about: "Pacemaker is enabled on a node",
    summary: "{node}: {cause}",
    remedy: "Run `{command}` there",
    command: "systemctl mask pacemaker",
  },
  "shared-secret/unwritten": {
    summary:
      "{node} cannot store the shared secrets, so it may fence with an old password: {cause}",
    remedy: "Repair its data directory. To see what it lacks, run: {command}",
    command: "quorate secret list",
    legacy: "none",
  },
  "shared-secret/kept": {
    summary:
      "{node} still uses secrets that the cluster has lost or has an older value of: {names}",
    remedy: "Run `{command}` for each, or delete the node's copy in /var/lib/quorate/secrets",
    command: "quorate secret set NAME",
    legacy: "none",
  },
  "crash-reports": {
    summary: "{node} cannot report a kernel crash: {cause}",
    command: "quorate crash-reports status",
    accept: "possible",
  },
  executor: {
    severity: "critical",
    summary: "{node}: its executor keeps restarting, so resources there may not be recovered",
    remedy: "Run `{command}`, and read `journalctl -u quorate-executor` there",
    command: "quorate node standby {node}",
    delayMs: 0,
  },
  scheduler: {
    severity: "critical",
    summary: "{node}: the scheduler fails, so no resource is started, stopped or moved",
    remedy: "Check the configuration: {command}",
    command: "quorate cib verify --live",
    hasOwnEvents: true,
    legacy: "none",
  },
  "node-unresponsive": {
    summary: "{node} does not answer the DC, so its resources may be down",
    remedy: "Bring it back, or power it off and run `{command}`",
    command: "quorate fence confirm {node}",
    legacy: "none",
  },
  unsettled: {
    summary: "{node}: the cluster does not settle, because each transition leads to another one",
    remedy: "Find the repeated actions, and correct their resources' constraints: {command}",
    command: "quorate history list",
    legacy: "none",
  },
  "unsettled/cycle": {
    summary:
      "{names} would move back and forth for ever, and may move at any change of the cluster",
    remedy: "Remove the constraint that contradicts the others. To see the moves, run: {command}",
    command: "quorate history list",
    accept: "possible",
    legacy: "none",
  },
  notifier: {
    summary: "{node}: its notifier does not work, so it cannot send alerts",
    remedy: "Run `{command}` there",
    command: "systemctl restart quorate-notifier",
  },
  recipients: {
    summary: "{node} cannot alert {names}, which its quorate.yaml lacks",
    remedy: "Run `{command}` on {peer}, or copy notifier.sinks from there",
    command: "quorate notify add /etc/quorate/quorate.yaml",
    accept: "possible",
  },
  "recipient-failing": {
    summary: "{node} cannot deliver alerts to {names}",
    remedy: "For the reason, run: {command}",
    command: "quorate notify list",
    accept: "possible",
    hasOwnEvents: true,
    legacy: "none",
  },
} as const;

/** The view of the node that answers. Not announced: events or direct alarms report the faults. */
export const OF_VIEW = {
  "quorum/lost": {
    severity: "critical",
    summary: "{node} has no quorum: {cause}",
    command: "quorate network show",
    detail: "{effect}",
  },
  "services-down": {
    severity: "critical",
    about: "without quorum, these resources run on no node that this one reaches",
    summary: "Services are down, unless {peers} still run them: {names}",
    remedy: "They start again once the cluster has quorum",
    legacy: "none",
  },
  "quorum/unreachable": {
    severity: "info",
    summary: "Cannot reach {peers}: showing the last known state",
    remedy: "Restore power or network; if the majority is lost for good, see `{command}`",
    command: "quorate recover --help",
  },
  "quorum/waiting": {
    severity: "info",
    summary:
      "This node waits another {time} for quorum before it applies no-quorum-policy={policy}",
  },
  "no-dc": {
    summary: "No DC",
    remedy: "If this lasts, check the data disks and the bus",
    command: "quorate preflight",
    legacy: "none",
  },
  "node-offline/down": {
    summary: "{node} is offline",
    remedy: "Power it on, or run `{command}`",
    command: "quorate node start {node}",
    accept: "possible",
    legacy: "none",
  },
  "node-offline/unclean": {
    summary: "The resources of {node} cannot start elsewhere until it is known to be off",
    remedy: "If fencing fails, power {node} off yourself, then run `{command}`",
    command: "quorate fence confirm {node}",
    legacy: "none",
  },
  "node-fencing": {
    summary: "{node} still runs, but is being fenced. Resources may stay down until that has ended",
    remedy: "If it does not end, check the fence device: {command}",
    command: "quorate fence history",
    legacy: "none",
  },
  "node-offline/unknown": { summary: "{node} cannot be reached from here", legacy: "none" },
  "two-node": {
    about: "the two nodes do not both vote, so there is no failover",
    summary: "{cause}",
  },
  membership: {
    about: "a node's store or node list does not match the cluster's members",
    summary: "{cause}",
  },
  "outdated-release": {
    severity: "critical",
    about: "a member's release is too old, or the cluster's stored data cannot be migrated",
    summary: "{cause}",
    legacy: "none",
  },
  "cold-start": { summary: "Nothing is started yet: waiting for {peers} (cold start)" },
  "cluster-stop/stopping": {
    severity: "info",
    summary:
      "The cluster is STOPPING. `quorate cluster stop` says when the nodes may be powered off, or why the stop has halted",
    remedy: "To cancel: {command}",
    command: "quorate cluster start",
  },
  "cluster-stop/stopped": {
    summary: "The cluster is STOPPED",
    remedy: "It starts when all nodes have been off and a majority is up again, or with: {command}",
    command: "quorate cluster start",
  },
  "bus-down": {
    summary:
      "The BUS IS DOWN: no nats-server answers, so this node cannot vote or receive commands",
    remedy: "Run `{command}`",
    command: "systemctl restart quorate-nats-server",
  },
  "control-address": {
    summary:
      "The control interface is NOT OPEN on {address}: without rpc.tls, anyone who reaches it could change the cluster",
    remedy: "Set rpc.tls or a loopback address in quorate.yaml",
    accept: "possible",
  },
  "fence-check-overdue": {
    summary: "The fence devices of {node} {state}",
    remedy: "To check them now, run `{command}`",
    command: "quorate fence rehearse",
    accept: "possible",
  },
  "fence-permission-unchecked": {
    severity: "info",
    summary: "The fence devices of {nodes} answer, but cannot show that their login may switch",
    remedy: "To prove it, run `{command}`",
    command: "quorate drill",
    legacy: "none",
  },
  "replication/unchecked": {
    severity: "info",
    summary: "The replication of {id} on {node} is not checked: {cause}",
    legacy: "none",
  },
  "database-unchecked": {
    severity: "info",
    summary: "The settings of {id} on {node} are not checked: {cause}",
    legacy: "none",
  },
  "kept-data": {
    severity: "info",
    summary: "{node} keeps previous data of {id}: {cause}",
    remedy: "Delete it when you no longer need it",
    legacy: "none",
  },
  "restart-pause": {
    severity: "info",
    about: "the start of a resource waits, because it keeps failing",
    summary: "{cause}",
  },
  unmonitored: {
    about: "an enabled, managed resource has no recurring monitor for its role",
    summary: "No recurring monitor runs for {resource}: a failure is neither noticed nor recovered",
    remedy: "Add one (for a primary, with role=Promoted and its own interval): {command}",
    command: "quorate resource op add {resource} monitor interval=10s",
    accept: "possible",
    legacy: "none",
  },
  "unmonitored/more": {
    about: "more than 20 resources have none",
    summary: "No recurring monitor runs for {count} more resources",
    accept: "possible",
    legacy: "none",
  },
  "restart-loop": {
    about: "a resource fails soon after each start, and does not move",
    summary: "{resource} has failed on {node} {count} times in a row, soon after its start",
    remedy: "For the failures, run: {command}",
    command: "quorate why {resource}",
    legacy: "none",
  },
  "fail-count": {
    severity: "info",
    summary: "{resource} has failed on {node}, which counts towards its migration-threshold",
    remedy: "After fixing the cause, run: {command}",
    command: "quorate resource cleanup {resource} --node {node}",
    legacy: "none",
  },
  note: {
    severity: "info",
    about: "advice on the configuration, or planned work in progress",
    summary: "{advice}",
    legacy: "note",
  },
} as const;
