/**
 * Warns about valid CIB features that a live cluster accepts but does not implement in this
 * release. Without a warning, users migrating from Pacemaker would rely on these features. Features
 * that are rejected outright are in unsupported-features.ts.
 */
import type { Issue } from "@quorate/core";
import { OPTIONS_WITHOUT_EFFECT } from "../options/obsolete-options.ts";
import type { XmlElement } from "../types.ts";
import { parseBoolean } from "../values.ts";
import { attribute, child, children, descendants, makeElement } from "../xml/element.ts";
import { XpathError, elementPath, findByXpath } from "../xml/xpath.ts";
import { liveIssue } from "./issue-for-element.ts";

/** Returns the warnings for loading the CIB into a live cluster, in document order. */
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

/** Returns those of `liveWarnings` that the check of the cluster options gives in other words. */
export function repeatedLiveWarnings(root: XmlElement): Issue[] {
  const options = child(child(root, "configuration") ?? root, "crm_config");
  return (options === null ? [] : [...descendants(options)])
    .filter((pair) => OPTIONS_WITHOUT_EFFECT.get(attribute(pair, "name") ?? "") === "")
    .flatMap(optionWarnings);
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
      return agentGap(element) ?? externalAgentGap(element);
    case "acl_permission":
      return pathGap(element);
    default:
      return null;
  }
}

/**
 * Warns about an alert with rules in its attribute sets. The notifier service reads an alert only
 * when the alert changes, so the service cannot evaluate time-based rules.
 */
function ruleGap(alert: XmlElement): string | null {
  const sets = children(alert).filter((set) => child(set, "rule") !== null);
  const ids = sets.map((set) => attribute(set, "id"));
  if (ids.length === 0) return null;
  return `rules in alerts are not evaluated in a live cluster; ${ids.join(", ")} has no effect`;
}

/**
 * Warns about an unsupported XPath in an ACL, and says how `@quorate/access` treats the permission.
 */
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

/** Warns about resource classes and fence agents that Quorate cannot run. */
function agentGap(element: XmlElement): string | null {
  const standard = attribute(element, "class");
  const type = attribute(element, "type") ?? "";
  if (standard === "stonith") {
    if (BUILT_IN_DEVICES.has(type) || /^(?:fence_|external\/)/.test(type)) return null;
    return (
      `the stonith plug-in ${type} is a Heartbeat 2 library, which Quorate cannot load, so it ` +
      "cannot fence any node; use a fence agent (fence_...)"
    );
  }
  if (standard === null || RUN_CLASSES.has(standard)) return null;
  return `resources of class ${standard} cannot be run in a live cluster`;
}

/** Warns about a ClusterMon resource that passes `--external-agent`, which crm_mon refuses. */
function externalAgentGap(resource: XmlElement): string | null {
  if (attribute(resource, "type") !== "ClusterMon") return null;
  const isRefused = [...descendants(resource)].some(
    (pair) =>
      attribute(pair, "name") === "extra_options" &&
      /(?:^|\s)(?:-[EeW]|--external-|--watch-fencing)/.test(attribute(pair, "value") ?? ""),
  );
  return isRefused
    ? "ClusterMon cannot start, because crm_mon runs no external agent; configure an alert instead"
    : null;
}

/** Fence device types built into the fencing-gateway. */
export const BUILT_IN_DEVICES: ReadonlySet<string> = new Set([
  "apc-pdu-snmp",
  "apc-pdu-ssh",
  "apc-pdu-hybrid",
  "baytech-rpc",
  "redfish",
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
      return OPTIONS_WITHOUT_EFFECT.has(name) ? `${name} has no effect in a live cluster` : null;
  }
}

const WATCHDOG =
  "have-watchdog is not needed in a live cluster, because nodes report their own watchdogs. " +
  "Without a watchdog or a fence device, a lost node is never fenced and its resources do " +
  "not fail over";

function isYes(value: string | null): boolean {
  return parseBoolean(value ?? "") === true;
}
