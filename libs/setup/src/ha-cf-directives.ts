/**
 * What becomes of the directives of ha.cf that need no reading of their values. Source: the
 * directives that Heartbeat 1.0 to 3.0.6 take.
 */
import type { ImportNote } from "./old-cluster.ts";

export type DirectiveFate = Pick<ImportNote, "kind" | "text">;

const unneeded: DirectiveFate = { kind: "unneeded", text: "" };
const log: DirectiveFate = {
  kind: "changed",
  text: "the log goes to the journal: journalctl -u 'quorate-*'",
};
const ping: DirectiveFate = {
  kind: "missing",
  text: "a resource ocf:pacemaker:ping in the CIB watches the network, with a location rule",
};
const serial: DirectiveFate = {
  kind: "missing",
  text: "beats travel by networks only; a second network does what a serial line did",
};
const fencing: DirectiveFate = {
  kind: "missing",
  text: "NOBODY IS FENCED by this: the CIB needs a resource of class stonith for the device",
};
const failback: DirectiveFate = {
  kind: "changed",
  text: "resource-stickiness in the CIB decides: 0 moves resources back, INFINITY leaves them",
};

export const DIRECTIVE_FATES: Readonly<Record<string, DirectiveFate>> = {
  apiauth: unneeded,
  auto_failback: failback,
  autojoin: {
    kind: "changed",
    text: "a new node joins by `quorate join`, with a token from `quorate token`",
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
  env: { kind: "missing", text: "variables for all services stand in /etc/quorate/environment" },
  hbaping: ping,
  hbgenmethod: unneeded,
  hopfudge: unneeded,
  log_badpack: unneeded,
  logfacility: log,
  logfile: log,
  max_rexmit_delay: unneeded,
  mcast6: { kind: "missing", text: "groups are IPv4 only; beats go to each node by itself" },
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
    text: "a witness votes instead, a small third machine: --witness NAME=ADDRESS",
  },
  realtime: unneeded,
  record_config_changes: unneeded,
  record_pengine_inputs: unneeded,
  respawn: {
    kind: "missing",
    text: "ipfail and mgmtd are not needed any more; a systemd unit starts another program again and again",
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
