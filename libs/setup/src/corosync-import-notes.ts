/** Import notes for the corosync.conf settings that Quorate does not carry over. */
import type { ImportNote } from "./imported-cluster-model.ts";

export interface SettingNoteRule extends Pick<ImportNote, "kind" | "text" | "withoutOption"> {
  readonly of: RegExp;
  /** The rule does not apply if the setting has the value given here. */
  readonly unless?: string;
}

/**
 * The first matching rule applies. Settings that match no rule are imported by corosync-conf.ts.
 */
export const SETTING_NOTE_RULES: readonly SettingNoteRule[] = [
  {
    of: /^quorum\.device\.(?:net\.)?host$/,
    kind: "missing",
    text: "use a witness instead of qnetd (the same machine will do): --witness NAME=ADDRESS",
    withoutOption: "use a witness instead of qnetd (the same machine will do)",
  },
  {
    of: /^quorum\.wait_for_all$/,
    unless: "0",
    kind: "changed",
    text:
      "on a cold start, the majority waits up to " +
      "policyEngine.initialDeadTimeMs for the other nodes. " +
      "In two-node mode, only the node that ran last starts alone",
  },
  {
    of: /^quorum\.(?:auto_tie_breaker|last_man_standing|allow_downscale)$/,
    unless: "0",
    kind: "missing",
    text: "quorum always requires more than half of all voters",
  },
  {
    of: /^nodelist\.node\.quorum_votes$/,
    unless: "1",
    kind: "changed",
    text: "each node has one vote",
  },
  {
    of: /^totem\.transport$/,
    kind: "changed",
    text: "heartbeats are sent over UDP on each network, and over NATS",
  },
  {
    of: /^logging\.(?:to_logfile|to_syslog|to_file|logfile|syslog_facility)$/,
    kind: "changed",
    text: "the log goes to the journal: journalctl -u 'quorate-*'",
  },
  {
    of: /^(?:resources|nozzle)\./,
    kind: "missing",
    text: "Quorate has no equivalent",
  },
  { of: /^quorum\.two_node$/, unless: "1", kind: "unneeded", text: "" },
  {
    of: /^(?!totem\.(?:cluster_name|token|token_coefficient|consensus|interface\.mcast\w+)$|nodelist\.|quorum\.two_node$)/,
    kind: "unneeded",
    text: "",
  },
];
