/**
 * Import notes for the ha.cf directives whose values are not parsed. Source: the directives that
 * Heartbeat 1.0 to 3.0.6 accept.
 */
import type { ImportNote } from "./imported-cluster-model.ts";

export type DirectiveNote = Pick<ImportNote, "kind" | "text">;

const unneeded: DirectiveNote = { kind: "unneeded", text: "" };
const log: DirectiveNote = {
  kind: "changed",
  text: "the log goes to the journal: journalctl -u 'quorate-*'",
};
const ping: DirectiveNote = {
  kind: "missing",
  text: "to monitor connectivity, add an ocf:pacemaker:ping resource and a location rule",
};
const serial: DirectiveNote = {
  kind: "missing",
  text: "serial links are not supported; use a second network instead",
};
const fencing: DirectiveNote = {
  kind: "missing",
  text: "this device WILL NOT FENCE anything until you add a stonith resource for it",
};
const failback: DirectiveNote = {
  kind: "changed",
  text: "set resource-stickiness in the CIB instead: 0 fails back, INFINITY does not",
};

export const DIRECTIVE_NOTES: Readonly<Record<string, DirectiveNote>> = {
  apiauth: unneeded,
  auto_failback: failback,
  autojoin: {
    kind: "changed",
    text: "new nodes join with `quorate join`, using a token from `quorate token`",
  },
  baud: serial,
  compression: unneeded,
  compression_threshold: unneeded,
  conn_logd_time: unneeded,
  coredumps: unneeded,
  coreroot_dir: unneeded,
  deadping: ping,
  debug: log,
  debugfile: log,
  enable_config_writes: unneeded,
  env: {
    kind: "missing",
    text: "set environment variables for all services in /etc/quorate/environment",
  },
  hbaping: ping,
  hbgenmethod: unneeded,
  hopfudge: unneeded,
  log_badpack: unneeded,
  logfacility: log,
  logfile: log,
  max_rexmit_delay: unneeded,
  mcast6: {
    kind: "missing",
    text: "IPv6 multicast is not supported; heartbeats are sent by unicast",
  },
  memreserve: unneeded,
  msgfmt: unneeded,
  nice_failback: failback,
  normalpoll: unneeded,
  openais: unneeded,
  ping,
  ping6: ping,
  ping_group: ping,
  quorum_server: {
    kind: "missing",
    text: "use a small third machine as a witness instead: --witness NAME=ADDRESS",
  },
  realtime: unneeded,
  record_config_changes: unneeded,
  record_pengine_inputs: unneeded,
  respawn: {
    kind: "missing",
    text:
      "ipfail and mgmtd are no longer needed; use a systemd unit to " +
      "keep other programs running",
  },
  rtprio: unneeded,
  serial,
  stonith: fencing,
  stonith_host: fencing,
  syslogmsgfmt: unneeded,
  traditional_compression: unneeded,
  use_apphbd: unneeded,
  use_logd: log,
  uuidfrom: unneeded,
  warntime: unneeded,
};
