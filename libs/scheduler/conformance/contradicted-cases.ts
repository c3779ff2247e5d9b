/**
 * The cases of Pacemaker 2.1.5 that Pacemaker 3.0.0 decides differently on the same input. The
 * scheduler follows 3.0.0, so each of them must differ (docs/internals/tests.md has the
 * reasons). The scheduler itself never reads this list.
 */
export const CONTRADICTED_CASES: readonly string[] = [
  "cancel-behind-moving-remote",
  "colocation-vs-stickiness",
  "group-anticolocation",
  "guest-host-not-fenceable",
  "notify-behind-stopping-remote",
  "promoted-probed-score",
  "reprobe-target_rc",
  "unfence-definition",
  "unfence-parameters",
  "unmanaged-block-restart",
];
