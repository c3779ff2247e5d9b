/** What becomes of settings of corosync.conf whose values are not taken over. */
import type { ImportNote } from "./old-cluster.ts";

export interface SettingFate extends Pick<ImportNote, "kind" | "text"> {
  readonly of: RegExp;
  /** With this value nothing is to be said. */
  readonly unless?: string;
}

/** The first that fits. What none fits is taken over elsewhere. */
export const SETTING_FATES: readonly SettingFate[] = [
  {
    of: /^quorum\.device\.(?:net\.)?host$/,
    kind: "missing",
    text: "a witness votes instead of the qnetd: --witness NAME=ADDRESS, it may be that machine",
  },
  {
    of: /^quorum\.two_node$/,
    unless: "0",
    kind: "changed",
    text: "of two nodes alone neither goes on when it loses the other",
  },
  {
    of: /^quorum\.wait_for_all$/,
    unless: "0",
    kind: "changed",
    text: "at a cold start the majority waits for the others, for policyEngine.initialDeadTimeMs",
  },
  {
    of: /^quorum\.(?:auto_tie_breaker|last_man_standing|allow_downscale)$/,
    unless: "0",
    kind: "missing",
    text: "over half of all voters must be connected, always",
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
    text: "beats go over UDP on each network, and over NATS",
  },
  {
    of: /^logging\.(?:to_logfile|to_syslog|to_file|logfile|syslog_facility)$/,
    kind: "changed",
    text: "the log goes to the journal: journalctl -u 'quorate-*'",
  },
  {
    of: /^(?:resources|nozzle)\./,
    kind: "missing",
    text: "there is nothing like it",
  },
  {
    of: /^(?!totem\.(?:cluster_name|token|token_coefficient|consensus|interface\.mcast\w+)$|nodelist\.)/,
    kind: "unneeded",
    text: "",
  },
];
