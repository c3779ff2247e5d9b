/**
 * Deliberate bugs in the model. Each drops one rule of docs/adr/0029-two-nodes.md, and a search
 * must then find a violation.
 */
export type ModelMutation =
  | "mark-survives-reboot"
  | "mark-before-member-list"
  | "unapplied-mark-counts"
  | "learner-keeps-mark"
  | "only-applied-state-counts"
  | "stale-store-takes-over"
  | "race-by-log-end"
  | "race-by-both-ends"
  | "deadline-by-commit"
  | "deadline-by-log-end"
  | "disputed-race-only-yields"
  | "unshared-entry-ends-race"
  | "voter-stays-last-leader"
  | "storage-fencing-counts"
  | "command-believed"
  | "failure-is-success"
  | "old-result-counts"
  | "leads-while-fencing"
  | "listens-while-fencing"
  | "listens-before-shrink"
  | "shrink-in-old-term"
  | "shrink-drops-uncommitted"
  | "shrink-in-two-writes"
  | "demotion-without-peer"
  | "campaigns-before-applying"
  | "stale-sole-voter-continues"
  | "stale-log-gets-vote";
