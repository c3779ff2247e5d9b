/** Says which lines of compare.ts follow from each of the product's `PACEMAKER_DIFFERENCES`. */
import type { Call } from "./recording.ts";

export interface Explanation {
  /** The id of the deliberate difference. */
  readonly id: string;
  /** The names of the scenarios in which it may appear. Default: all. */
  readonly scenarios?: RegExp;
  /** It applies only if one of the scenario's differences matches this. */
  readonly requires?: RegExp;
  readonly lines: readonly RegExp[];
}

/** Turns Pacemaker's reboot into the `off` that stands for it, so that the two are compared. */
export function asVerifiedReboot(call: Call): Call {
  return call.kind === "fence" && call.action === "reboot" ? { ...call, action: "off" } : call;
}

const META = "variable OCF_RESKEY_CRM_meta_";
const LOST_FENCING_RESULT = /only Quorate: alert to all: fencing node1 st_notify_fence -62$/;

export const EXPLANATIONS: readonly Explanation[] = [
  {
    id: "verified-reboot",
    lines: [
      /only Quorate: fence (power|one|two) on node1$/,
      /order: only Pacemaker ends fence (one|two) on node1 before call a start/,
    ],
  },
  {
    id: "verified-reboot",
    // After an earlier scenario's reboot, a plug that is already off proves nothing for 70 s
    scenarios: /^node-lost-in-maintenance-mode$/,
    lines: [/^step 4: only Quorate: fence power off node1$/],
  },
  {
    id: "restart-loops",
    // The third crash of a moves its group
    scenarios: /^random-22$/,
    lines: [
      /^step 7: only Pacemaker: (call|recurring|resource|runs) [ab][ _:].* node1/,
      /^step 7: only Quorate: (call|resource|runs) [ab][ :].* node2/,
      /^only (Pacemaker: alert to all: resource node1|Quorate: alert to all: resource node2) [ab] start 0/,
    ],
  },
  {
    id: "standby-stays-off",
    scenarios: /^(stop-fails|standby-node-lost|random-)/,
    lines: [/only Pacemaker: machine node1: boots 1$/, /only Quorate: machine node1: off$/],
  },
  { id: "unknown-fencing", lines: [LOST_FENCING_RESULT] },
  {
    id: "unknown-fencing",
    // If node1 is the DC, it is switched off before it can record the result
    scenarios: /^(stop-fails|fencing-action-off)$/,
    requires: LOST_FENCING_RESULT,
    lines: [/^step 2: only Quorate: fence power off node1$/],
  },
  {
    id: "unfencing",
    scenarios: /^unfencing-after-fencing$/,
    lines: [/only Pacemaker: fence one on node\d$/],
  },
  {
    id: "unfencing",
    scenarios: /^unfencing-at-start$/,
    lines: [
      // The node's services were restarted, but the node was not
      /^step 4: only Pacemaker: fence disk on node1 by itself$/,
    ],
  },
  {
    id: "without-quorum",
    scenarios: /^(node-loses-network|priority-fencing-delay)$/,
    lines: [/only Quorate: call a stop on node1( \(killed\))?$/],
  },
  {
    id: "without-quorum",
    scenarios: /^no-quorum-policy-/,
    lines: [
      /^step 3: only \w+: (resource|recurring|attribute master-b) /,
      /only Pacemaker: alert to all: node node1 member$/,
      // A direct alarm, which the committed event repeats
      /only Quorate: alert to all: resource node1 \w+ (stop|demote) 0 0 0$/,
      /^step 4: order: only Pacemaker ends call b start on node2 before call b promote on node1$/,
    ],
  },
  {
    id: "without-quorum",
    scenarios: /^no-quorum-policy-fence$/,
    lines: [
      /only Pacemaker: (fence power off node1 by itself|machine node1: off$)/,
      /only Quorate: (call \w+ (stop|demote) on node1$|node node\d: |runs free on node1)/,
    ],
  },
  {
    id: "no-waiting",
    // The instances of these clones change their promotion scores during a transition
    scenarios: /^promot/,
    lines: [/variable OCF_RESKEY_CRM_meta_notify_(active|inactive|slave|unpromoted|start|stop)_/],
  },
  {
    id: "no-waiting",
    // A transition that begins between the demotion and the promotion has no promoted instance
    scenarios: /^promoted-node-lost$/,
    lines: [
      /^step 3: .*_notify_(demote|master|promoted)_\w+ of call a (notify post-)?promote .*"[@ ]+"$/,
    ],
  },
  {
    id: "no-waiting",
    scenarios: /^transition-delay$/,
    lines: [/only Pacemaker: the first call is delayed$/],
  },
  {
    id: "no-waiting",
    // Pacemaker starts it again at its next decision, which may come much later
    scenarios: /^multiple-active-stop-only$/,
    lines: [/^step 1: only \w+: (call a start on|resource a:|runs a on)/, /node1 a start 0 0 0$/],
  },
  {
    id: "action-limit",
    scenarios: /^node-action-limit$/,
    lines: [/only Pacemaker: 3 calls run at once$/, /only Quorate: 1 calls run at once$/],
  },
  {
    id: "failures-count",
    scenarios: /^(probe-exits|migrate-(to|from)-fails|device-fails-to-start|lsb-)/,
    lines: [
      /only Quorate: .*attribute .*(fail-count|last-failure)-a#(monitor|migrate_to|migrate_from)_0/,
      /only Pacemaker: failure \S+ on node\d: exit code [17]$/,
      /only Quorate: failure \S+ on node\d: exit code [17] \w+ was told to fail$/,
    ],
  },
  {
    id: "migration-spares",
    // The resource stays on its source, and the second attempt succeeds
    scenarios: /^migrate-to-fails$/,
    lines: [
      /only Pacemaker: (call a start on node2|alert to all: resource node2 a (stop|start) 0 0 0)$/,
      /only Quorate: call a (migrate_to on node1|migrate_from on node2)$/,
      /only Quorate: alert to all: resource node2 a migrate_from 0 0 0$/,
    ],
  },
  {
    id: "failed-start",
    scenarios: /^start-on-fail-block$/,
    lines: [/only \w+: resource a: (Started|Unknown) node1 blocked failed unmanaged$/],
  },
  {
    id: "failures-count",
    scenarios: /^custom-recurring-action$/,
    lines: [
      /only Quorate: (call a (stop|start) on|failure a_verify|alert to all: resource node1 a st)/,
    ],
  },
  {
    id: "reload",
    scenarios: /^reload-fails$/,
    lines: [
      /^step 2: (only |variable OCF_RESKEY_tunable )/,
      /alert to all: .*(#start_0|#reload|a start )/,
    ],
  },
  {
    id: "reload",
    scenarios: /^reload-after-refresh$/,
    lines: [/only Quorate: call a reload-agent on/, /only Pacemaker: .*\ba (stop|start) /],
  },
  // The agent reports it only once
  {
    id: "missing-agent",
    scenarios: /^monitor-exits-5$/,
    lines: [/^step [23]: only /, /^only Pacemaker: alert /],
  },
  {
    id: "exit-codes",
    scenarios: /^monitor-exits-(42|190)$/,
    lines: [
      /only \w+: (failure a_monitor_1000 on|alert to all: resource node1 a monitor 1000 (1|42) )/,
    ],
  },
  {
    id: "exit-codes",
    scenarios: /^clone-notification-fails$/,
    lines: [/only Quorate: alert to all: resource node2 a notify 0 1 0$/],
  },
  {
    id: "recovered-failure",
    scenarios: /^random-17$/,
    lines: [
      /only Pacemaker: failure db_monitor_1100 on node1: exit code 7$/,
      /^step 4: only \w+: resource db: Unpromoted node1( failed)?$/,
      /only Pacemaker: (call db (stop|start) on node1|alert to all: resource node1 db (stop|start) )/,
    ],
  },
  {
    id: "probes-after-maintenance",
    // The resource has crashed in maintenance. Both stop and start it, but a probe is no failure
    scenarios: /^(node-maintenance|maintenance-mode)$/,
    lines: [
      /^step 4: only Pacemaker: attribute (fail-count|last-failure)-a#monitor_1000 on node1: /,
      /^step 4: only Pacemaker: failure a_monitor_1000 on node1: exit code 7$/,
      /^only Pacemaker: alert to all: resource node1 a (monitor 1000 7|stop 0 0) 0$/,
      /^only Pacemaker: alert to all: attribute node1 (fail-count|last-failure)-a#monitor_1000 /,
    ],
  },
  {
    id: "looks",
    lines: [new RegExp(`${META}quorate_look of call \\S+ monitor .*Pacemaker unset`)],
  },
  {
    id: "stop-parameters",
    scenarios: /^random-24$/,
    lines: [/variable OCF_RESKEY_tunable of call vm stop on node2: Pacemaker unset/],
  },
  {
    id: "attributes",
    scenarios: /^dampening-hides-a-blip$/,
    lines: [/only Quorate: alert to all: attribute node1 ping 0$/],
  },
  {
    id: "attributes",
    scenarios: /^(node-restart-clears-attributes|random-)/,
    lines: [/only Quorate: attribute (mark|master-db|fail-count-\S+|last-failure-\S+) on node1: /],
  },
  {
    id: "attributes",
    scenarios: /^standby-until-restart$/,
    lines: [/^step [34]: only /, /alert to all: resource node\d a (start|stop)/],
  },
  {
    id: "agent-environment",
    lines: [
      /variable (HA_|PCMK_|LANG |PATH )/,
      /variable (OCF_RESKEY_crm_feature_set|CRM_alert_version|CRM_alert_desc) /,
      /variable OCF_CHECK_LEVEL .*: Pacemaker unset, Quorate "0"$/,
      /variable (OCF_RESKEY_OCF_CHECK_LEVEL|port) .*: Pacemaker unset/,
      new RegExp(`${META}(name|interval|on_fail) .*: Pacemaker unset`),
      new RegExp(`${META}record_pending of call \\S+ migrate_to .*Quorate unset$`),
    ],
  },
  {
    id: "agent-environment",
    scenarios: /^(systemd-missing|requires-quorum-only|fencing-confirmed-by-administrator)$/,
    lines: [
      /only \w+: alert to all: (resource node\d a start 0 5 [07]|fencing node1 st_notify_fence -(19|201))$/,
    ],
  },
  {
    id: "alerts",
    lines: [
      // Successful checks, cancelled monitors, and probes that are no failures
      /only Pacemaker: alert to \w+: resource node\d \S+ (monitor|verify) (\d+ (0|8|19[01]) 0|\d+ \d+ 1|0 5 \d)$/,
      /only Pacemaker: alert to \w+: resource node\d \S+ (notify|migrate_to|reload|reload-agent) 0 0 0$/,
      /only Pacemaker: alert to \w+: resource node\d a monitor 2000 7 0$/,
      // The views of other nodes, and deletions of attributes that did not exist
      /only Pacemaker: alert to \w+: node node[23] (member|lost)$/,
      /only Quorate: alert to all: attribute node1 terminate true$/,
      /only Pacemaker: alert to \w+: attribute node\d \S+ $/,
      /only Quorate: alert to failing: /,
    ],
  },
];

/**
 * Returns the id of the deliberate difference that explains `line`, or null. `allLines` are all the
 * differences that were found in the scenario.
 */
export function explanationOf(
  scenario: string,
  line: string,
  allLines: readonly string[],
): string | null {
  const found = EXPLANATIONS.find(
    ({ scenarios, requires, lines }) =>
      (scenarios?.test(scenario) ?? true) &&
      (requires === undefined || allLines.some((other) => requires.test(other))) &&
      lines.some((one) => one.test(line)),
  );
  return found?.id ?? null;
}
