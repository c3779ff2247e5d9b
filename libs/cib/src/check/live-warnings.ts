/**
 * What a valid CIB may ask for, a running cluster accepts, and does not do in this release. Whoever
 * brings a configuration from Pacemaker would else rely on it. What is refused is in
 * live-limits.ts.
 */
import type { Issue } from "@quorate/core";
import type { XmlElement } from "../types.ts";
import { parseBoolean } from "../values.ts";
import { attribute, child, children, descendants, makeElement } from "../xml/element.ts";
import { XpathError, elementPath, findByXpath } from "../xml/xpath.ts";
import { liveIssue } from "./live-issue.ts";

/** Warnings for a CIB that is to be loaded into a running cluster, in document order. */
export function liveWarnings(root: XmlElement): Issue[] {
  const configuration = child(root, "configuration") ?? root;
  const options = child(configuration, "crm_config");
  const ofOptions = options === null ? [] : [...descendants(options)].flatMap(optionWarnings);
  const others = configuration.children.filter((section) => section !== options);
  const ofElements = others.flatMap((section) =>
    [...descendants(section)].flatMap(elementWarnings),
  );
  return [...ofOptions, ...ofElements];
}

function elementWarnings(element: XmlElement): Issue[] {
  const gap = elementGap(element);
  return gap === null ? [] : [liveIssue("warning", element, gap)];
}

function elementGap(element: XmlElement): string | null {
  switch (element.name) {
    case "alert":
    case "recipient":
      return ruleGap(element);
    case "primitive":
    case "template":
      return agentGap(element);
    case "acl_permission":
      return pathGap(element);
    default:
      return null;
  }
}

/** The notifier looks at alerts when they change, and not when a time comes. */
function ruleGap(alert: XmlElement): string | null {
  const sets = children(alert).filter((set) => child(set, "rule") !== null);
  const ids = sets.map((set) => attribute(set, "id"));
  if (ids.length === 0) return null;
  return `rules in alerts are not obeyed in a live cluster; ${ids.join(", ")} has no effect`;
}

/** What the access lists would not find, as @quorate/access treats it. */
function pathGap(permission: XmlElement): string | null {
  const path = attribute(permission, "xpath");
  try {
    if (path !== null) findByXpath(makeElement("cib"), elementPath(path));
    return null;
  } catch (error) {
    if (!(error instanceof XpathError)) throw error;
    const effect =
      attribute(permission, "kind") === "deny" ? "denies everything" : "allows nothing";
    return `xpath: ${error.message}; so this permission ${effect}`;
  }
}

/** Classes and fence agents that the services have no way to run. */
function agentGap(element: XmlElement): string | null {
  const standard = attribute(element, "class");
  const type = attribute(element, "type") ?? "";
  if (standard === "stonith") {
    if (BUILT_IN_DEVICES.has(type) || /^(?:fence_|external\/)/.test(type)) return null;
    return (
      `the stonith plug-in ${type} is a library of Heartbeat, which is not loaded, so it fences no ` +
      "node; use a fence agent (fence_...)"
    );
  }
  if (standard === null || RUN_CLASSES.has(standard)) return null;
  return `resources of class ${standard} cannot be run in a live cluster`;
}

/** Built into the fencing-gateway. */
const BUILT_IN_DEVICES: ReadonlySet<string> = new Set([
  "apc-pdu-snmp",
  "apc-pdu-ssh",
  "apc-pdu-hybrid",
  "baytech-rpc",
]);
const RUN_CLASSES: ReadonlySet<string> = new Set(["ocf", "lsb", "systemd", "service"]);

function optionWarnings(pair: XmlElement): Issue[] {
  const name = attribute(pair, "name");
  const value = attribute(pair, "value");
  if (pair.name !== "nvpair" || name === null || value === null) return [];
  const gap = optionGap(name, value);
  return gap === null ? [] : [liveIssue("warning", pair, gap)];
}

function optionGap(name: string, value: string): string | null {
  switch (name) {
    case "have-watchdog":
      return isYes(value) ? WATCHDOG : null;
    default:
      return WITHOUT_EFFECT.has(name) ? `${name} has no effect in a live cluster` : null;
  }
}

const WATCHDOG =
  "have-watchdog is not needed in a live cluster, which knows what its nodes have. Where none has " +
  "a watchdog or a fence device, a lost node is never fenced, and nothing of it starts elsewhere";

/** Options of Pacemaker's own daemons, which nothing here reads. */
const WITHOUT_EFFECT: ReadonlySet<string> = new Set([
  "cluster-delay",
  "cluster-ipc-limit",
  "cluster-recheck-interval",
  "dc-deadtime",
  "election-timeout",
  "fence-reaction",
  "fencing-max-attempts",
  "fencing-reaction",
  "join-finalization-timeout",
  "join-integration-timeout",
  "load-threshold",
  "migration-limit",
  "node-pending-timeout",
  "pe-error-series-max",
  "pe-input-series-max",
  "pe-warn-series-max",
  "shutdown-escalation",
  "stonith-max-attempts",
  "transition-delay",
]);

function isYes(value: string | null): boolean {
  return parseBoolean(value ?? "") === true;
}
