/**
 * Upgrades Heartbeat 2.0 syntax to Pacemaker 1.0: `attributes` wrappers, names with underscores,
 * options stored as parameters or XML attributes, and `from` and `to`. upgrade-options.ts handles
 * the changes common to all documents older than 3.0, and upgrade-ids.ts handles ids.
 */
import type { Position } from "../check/issue-list.ts";
import type { XmlElement } from "../types.ts";
import { attribute, child, children, withChildren } from "../xml/element.ts";
import { upgradeHeartbeatConstraint, upgradeRule } from "./upgrade-heartbeat-constraints.ts";
import { upgradeHeartbeatResource, withProvider } from "./upgrade-heartbeat-resources.ts";
import {
  below,
  makeNvpair,
  mapChild,
  mapChildren,
  pairs,
  renameAttributes,
} from "./upgrade-notes.ts";
import type { UpgradeNotes } from "./upgrade-notes.ts";

const ROOT_NAMES: ReadonlyMap<string, string | null> = new Map([
  ["have_quorum", "have-quorum"],
  ["dc_uuid", "dc-uuid"],
  ["cib_last_written", "cib-last-written"],
  ["remote_access_port", "remote-tls-port"],
  ["generated", null],
  ["num_peers", null],
  ["cib_feature_revision", null],
  ["ccm_transition", null],
  ["ignore_dtd", null],
  ["crm-debug-origin", null],
  ["cib_feature_revision_max", null],
]);

const STATUS_NAMES: ReadonlyMap<string, string | null> = new Map(
  [
    "op_status",
    "rc_code",
    "call_id",
    "op_digest",
    "op_restart_digest",
    "op_force_restart",
    "transition_magic",
    "transition_key",
  ].map((name) => [name, name.replaceAll("_", "-")]),
);

const SET_NAMES = new Set([
  "cluster_property_set",
  "instance_attributes",
  "meta_attributes",
  "utilization",
]);

/**
 * True if the document uses Heartbeat 2.0 syntax: either `validate-with` names a 0.6 schema, or
 * `validate-with` is absent and the document contains a Heartbeat 2 construct.
 */
export function isHeartbeat(root: XmlElement): boolean {
  const schema = attribute(root, "validate-with");
  if (schema === "pacemaker-0.6" || schema === "transitional-0.6") return true;
  if (schema !== null) return false;
  if (Object.keys(root.attributes).some((name) => ROOT_NAMES.has(name))) return true;
  const configuration = child(root, "configuration");
  return configuration !== null && hasOldForms(configuration);
}

export function hasOldForms(element: XmlElement): boolean {
  if (element.name === "attributes" || element.name === "master_slave") return true;
  if (element.name.startsWith("rsc_") && attribute(element, "from") !== null) return true;
  return element.children.some(hasOldForms);
}

export function upgradeHeartbeat(root: XmlElement, notes: UpgradeNotes): XmlElement {
  const top: Position = { element: root, above: null };
  notes.add(
    top,
    "Heartbeat 2.0 document: upgraded to the current schema; the notes below list changes in meaning",
  );
  const plain = mapSets(renameAttributes(root, ROOT_NAMES));
  const configured = mapChild(plain, "configuration", (configuration) => {
    const here = below(top, configuration);
    const complete = mapChild(configuration, "crm_config", (config) =>
      upgradeOptions(below(here, config), notes),
    );
    return upgradeConfiguration(complete, here, notes);
  });
  return mapChild(configured, "status", upgradeStatus);
}

/**
 * Upgrades only the syntax. No defaults are added, because a fragment says nothing about the rest
 * of the configuration.
 */
export function upgradeHeartbeatPart(position: Position, notes: UpgradeNotes): XmlElement {
  return upgradeConfiguration(mapSets(position.element), position, notes);
}

/**
 * Removes the `attributes` wrapper from every set and upgrades the set's rules. Sets keep their
 * order, because in both schemas the last of two sets with equal scores wins.
 */
function mapSets(element: XmlElement): XmlElement {
  return mapChildren(element, (sub) => [SET_NAMES.has(sub.name) ? unwrap(sub) : mapSets(sub)]);
}

function unwrap(set: XmlElement): XmlElement {
  return mapChildren(set, (inner) => {
    if (inner.name === "attributes") return children(inner, "nvpair");
    return [inner.name === "rule" ? upgradeRule(inner) : inner];
  });
}

function upgradeConfiguration(
  configuration: XmlElement,
  position: Position,
  notes: UpgradeNotes,
): XmlElement {
  return mapChildren(configuration, (section) => {
    const here = below(position, section);
    if (section.name === "resources")
      return [
        mapChildren(section, (resource) => [
          upgradeHeartbeatResource(below(here, resource), notes),
        ]),
      ];
    if (section.name === "constraints")
      return [mapChildren(section, (constraint) => [upgradeHeartbeatConstraint(constraint)])];
    return [section];
  });
}

/**
 * Explicitly sets the options whose defaults have changed, so that the cluster behaves as before.
 */
function upgradeOptions(position: Position, notes: UpgradeNotes): XmlElement {
  const config = position.element;
  const sets = children(config, "cluster_property_set");
  const defined = new Set(
    sets.flatMap((set) =>
      pairs(set).map((pair) => (attribute(pair, "name") ?? "").replaceAll("_", "-")),
    ),
  );
  const added: XmlElement[] = [];
  const add = (name: string, value: string, why: string): void => {
    if (defined.has(name)) return;
    added.push(makeNvpair("", name, value));
    notes.add(position, `${name} was not set: set to ${value} ${why}`);
  };
  add(
    "stonith-enabled",
    "false",
    "because that was Heartbeat 2's default; without fencing it is unsafe to start a lost " +
      "node's resources elsewhere",
  );
  add(
    "placement-strategy",
    "balanced",
    "so that idle spare nodes are chosen first, as in Heartbeat 2",
  );
  if (added.length === 0) return config;
  const target =
    sets.find((set) => attribute(set, "id") === "cib-bootstrap-options") ??
    sets.find((set) => child(set, "rule") === null);
  if (target !== undefined)
    return mapChildren(config, (set) => [
      set === target ? withChildren(set, [...set.children, ...added]) : set,
    ]);
  const set: XmlElement = {
    name: "cluster_property_set",
    attributes: { id: "cib-bootstrap-options" },
    children: added,
    place: null,
  };
  return withChildren(config, [...config.children, set]);
}

function upgradeStatus(status: XmlElement): XmlElement {
  const renamed = renameAttributes(status, STATUS_NAMES);
  const agent = status.name === "lrm_resource" ? withProvider(renamed) : renamed;
  return mapChildren(agent, (inner) => [upgradeStatus(inner)]);
}
