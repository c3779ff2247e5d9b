/**
 * The fault profiles. `mixed` draws from all faults; each other profile focuses on one kind.
 *
 * - `elections`: a new leader is partitioned, and the processes of its voters crash.
 * - `deposed`: a DC is partitioned while its commands are in flight.
 * - `power`: all nodes lose power at once.
 * - `fence`: nodes must be fenced, and the devices misbehave.
 * - `churn`: processes and nodes restart before peers notice, and agents fail.
 * - `late`: all nodes lose power, and one boots long after the others.
 * - `slow`: agents take seconds while nodes are lost.
 * - `path`: the path between two otherwise reachable nodes is broken for a long time.
 * - `members`: machines are added and removed, and lose their disks (administrator.ts).
 * - `backups`: old copies of disks are restored.
 * - `disks`: writes take seconds, or fail.
 * - `watchdog`: nodes must be fenced, usually by their watchdogs alone.
 * - `clocks`: nodes hang past all timeouts, and their wall clocks jump.
 * - `mail`: event deliveries fail, and the active notifier changes.
 * - `pauses`: whole machines pause.
 * - `stalls`: no write completes for many seconds.
 * - `outage`: the whole network is down.
 * - `suspects`: machines freeze or lose power, and device status may be slow or wrong.
 * - `daemons`: single daemons are killed, hang or restart (daemon-faults.ts).
 */
export const PROFILES = [
  "mixed",
  "mixed",
  "elections",
  "deposed",
  "power",
  "fence",
  "churn",
  "late",
  "slow",
  "path",
  "members",
  "backups",
  "disks",
  "clocks",
  "mail",
  "watchdog",
  "pauses",
  "stalls",
  "outage",
  "suspects",
  "daemons",
  "daemons",
] as const;

/**
 * The profiles that are never drawn for a cluster of three or more.
 *
 * - `failover`: one of two nodes fails, and the outcome is checked (two-node-failures.ts).
 * - `races`: the same for failures that coincide or need exact timing (two-node-races.ts).
 * - `sbd`: nodes must be fenced through SBD disks, whose paths fail (sbd-faults.ts).
 * - `recovery`: a node that is merely cut off is recovered (recovery.ts).
 */
export const NAMED_PROFILES = ["failover", "races", "sbd", "recovery"] as const;

export type Profile = (typeof PROFILES)[number] | (typeof NAMED_PROFILES)[number];
