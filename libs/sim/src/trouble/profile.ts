/**
 * What goes wrong in one run. `mixed` is anything; the others look long at one kind of trouble.
 *
 * `elections`: who has just become leader is cut off, and those that voted for it lose their
 * processes. `deposed`: a DC is cut off while its commands are still on their way. `power`: all
 * nodes lose power at once. `fence`: nodes must be fenced, and the device does not do as it is
 * told. `churn`: processes and nodes die and are back before anybody notices, agents fail. `late`:
 * all lose power at once, and one node boots long after the others. `slow`: agents take seconds
 * while nodes are lost. `path`: two nodes that all others hear do not get through to each other for
 * long. `members`: machines come and go, and lose their disks (administrator.ts). `backups`: old
 * copies of disks come back. `disks`: writes take seconds, or fail. `watchdog`: nodes must be
 * fenced, and most of the time only their watchdogs can do it. `clocks`: nodes stand still for
 * longer than anybody waits for them, and their wall clocks jump. `mail`: nobody can be told of
 * events, and who is to tell them changes. `pauses`: whole machines pause. `stalls`: no write
 * completes for many seconds. `outage`: the whole network is down. `suspects`: machines freeze or
 * lose power, and the status that their fence devices report may be slow or wrong. `daemons`:
 * single daemons are killed, hang or restart (daemon-faults.ts).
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

export type Profile = (typeof PROFILES)[number];
