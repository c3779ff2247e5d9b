/** Finds the options of Quorate's option table that no scenario sets. */
import {
  type XmlElement,
  ALERT_OPTIONS,
  CLUSTER_OPTIONS,
  META_ATTRIBUTES,
  NEWER_NAMES,
  OPERATION_OPTIONS,
  attribute,
  descendants,
} from "@quorate/cib";
import { readStatements } from "@quorate/dialects";
import type { Scenario } from "./scenario.ts";

const NO_EFFECT = "it tunes Pacemaker's daemons; `takeover check` warns that it has no effect";
const INFORMATIONAL = "it has no effect at run time";
const NOT_RUN = "a running cluster refuses remote nodes, guest nodes and bundles";
const OWN = "Pacemaker does not have it";

/** Why an option has no scenario, by `KIND NAME`. */
export const REASONS: ReadonlyMap<string, string> = new Map([
  ...reasons(
    "cluster",
    NO_EFFECT,
    `cluster-delay cluster-ipc-limit cluster-recheck-interval dc-deadtime
    election-timeout fence-reaction join-finalization-timeout join-integration-timeout load-threshold
    node-pending-timeout pe-error-series-max pe-input-series-max pe-warn-series-max
    shutdown-escalation stonith-max-attempts`,
  ),
  ...reasons(
    "cluster",
    INFORMATIONAL,
    "cluster-infrastructure cluster-name dc-version last-lrm-refresh",
  ),
  ...reasons("cluster", NOT_RUN, "fence-remote-without-quorum"),
  ...reasons(
    "cluster",
    OWN,
    "crash-reports crash-reports-on-bridge pause-tolerance time-zone two-node",
  ),
  ...reasons("cluster", "the machines have no watchdog", "have-watchdog stonith-watchdog-timeout"),
  ...reasons("cluster", "it calls no agent; the suite `administration` tests it", "enable-acl"),
  ...reasons("cluster", "Pacemaker 3 has dropped it", "remove-after-stop"),
  ...reasons(
    "cluster",
    "it needs a cold start or five nodes; `conformance` covers its decisions",
    "startup-fencing concurrent-fencing",
  ),
  ...reasons(
    "meta",
    NOT_RUN,
    `container container-attribute-target remote-addr remote-allow-migrate
    remote-connect-timeout remote-node remote-port`,
  ),
  ...reasons("meta", "it is the former name of a `promoted-` option", "master-max master-node-max"),
  ...reasons("meta", OWN, "expect-failover node-checks quorate-prefer-tag watch"),
  ...reasons("meta", OWN, "failure-domains powered-by-target"),
  ...reasons("operation", INFORMATIONAL, "description"),
  ...reasons("operation", OWN, "retry-on-timeout"),
]);

/** Returns `KIND NAME` for every option. An option's newer names count as the option itself. */
export function allOptions(): readonly string[] {
  const aliases = new Set(NEWER_NAMES.map(([, newer]) => newer));
  const tables = {
    cluster: CLUSTER_OPTIONS,
    meta: META_ATTRIBUTES,
    operation: OPERATION_OPTIONS,
    alert: ALERT_OPTIONS,
  };
  return Object.entries(tables).flatMap(([kind, table]) =>
    Object.keys(table).flatMap((name) => (aliases.has(name) ? [] : `${kind} ${name}`)),
  );
}

/** Returns `KIND NAME` for every option that the scenario's statements set. */
export function optionsOf({ steps }: Scenario): readonly string[] {
  return steps
    .flatMap(({ acts }) => acts)
    .flatMap((act) =>
      act.kind === "configure" ? readStatements(act.text.replaceAll("@", "t-")).statements : [],
    )
    .flatMap((statement) => (statement.kind === "define" ? optionsIn(statement.element) : []));
}

function optionsIn(root: XmlElement): readonly string[] {
  const pairs = (kind: string, set: XmlElement): string[] =>
    set.children.map((pair) => `${kind} ${attribute(pair, "name")}`);
  return [root, ...descendants(root)].flatMap((element) => {
    if (element.name === "op")
      return Object.keys(element.attributes).map((name) => `operation ${name}`);
    if (element.name === "cluster_property_set") return pairs("cluster", element);
    if (element.name !== "meta_attributes") return [];
    return pairs(root.name === "alert" ? "alert" : "meta", element);
  });
}

function reasons(kind: string, reason: string, names: string): readonly [string, string][] {
  return names.split(/\s+/).map((name) => [`${kind} ${name}`, reason]);
}
