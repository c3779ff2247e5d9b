/**
 * Upgrades Heartbeat 2.0 resources, whose meta-attributes could be XML attributes or parameters,
 * and whose operations used different attribute names.
 */
import type { Position } from "../check/issue-list.ts";
import type { XmlElement } from "../types.ts";
import { attribute, children, makeElement, withAttribute, withChildren } from "../xml/element.ts";
import { upgradeRole } from "./upgrade-heartbeat-constraints.ts";
import { HEARTBEAT_META_NAMES, HEARTBEAT_SHARED_META_NAMES } from "./upgrade-names.ts";
import { below, makeNvpair, mapChildren, pairs, renameAttributes } from "./upgrade-notes.ts";
import type { UpgradeNotes } from "./upgrade-notes.ts";

const RESOURCES = new Set(["primitive", "group", "clone", "master_slave"]);
const OWN_ATTRIBUTES = new Set(["id", "class", "type", "provider", "description", "template"]);

const OPERATION_NAMES: ReadonlyMap<string, string | null> = new Map([
  ["on_fail", "on-fail"],
  ["start_delay", "start-delay"],
  ["prereq", "requires"],
  ["generated", null],
  ["crm-debug-origin", null],
]);

export function upgradeHeartbeatResource(position: Position, notes: UpgradeNotes): XmlElement {
  const resource = position.element;
  if (!RESOURCES.has(resource.name)) return resource;
  noteAgent(position, notes);
  const promotable = resource.name === "master_slave";
  const isMeta = (sub: XmlElement): boolean => sub.name === "meta_attributes";
  const ofParameters: XmlElement[] = [];
  const ofSets: XmlElement[] = [];
  const others: XmlElement[] = [];
  for (const sub of resource.children) {
    const made = upgradeInner(below(position, sub), notes);
    (isMeta(sub) ? ofSets : ofParameters).push(...made.filter(isMeta));
    others.push(...made.filter((one) => !isMeta(one)));
  }
  // XML attributes override meta-attributes, which override parameters. With equal scores, the last
  // set wins.
  const sets = [...ofParameters, ...ofSets];
  const children = [
    ...(promotable
      ? [makeElement("meta_attributes", { id: "" }, [makeNvpair("", "promotable", "true")])]
      : []),
    ...sets,
    ...attributeSet(resource, sets),
    ...others,
  ];
  const name = promotable ? "clone" : resource.name;
  return withProvider({ ...resource, name, attributes: ownAttributes(resource), children });
}

/** Keeps the id, agent and description. All other XML attributes become meta-attributes. */
function ownAttributes({ attributes }: XmlElement): Record<string, string> {
  const kept = Object.entries(attributes).filter(([name]) => OWN_ATTRIBUTES.has(name));
  const isOcf = attributes["class"] === "ocf";
  return Object.fromEntries(kept.filter(([name]) => name !== "provider" || isOcf));
}

/** In Heartbeat 2.0, the provider of an OCF agent defaulted to `heartbeat`. */
export function withProvider(element: XmlElement): XmlElement {
  const missing = attribute(element, "class") === "ocf" && attribute(element, "provider") === null;
  return missing ? withAttribute(element, "provider", "heartbeat") : element;
}

/**
 * Agent scripts that Heartbeat 2 administrators had to copy to every node by hand, mapped to the
 * OCF provider that now ships an equivalent agent.
 */
const COPIED_SCRIPTS: ReadonlyMap<string, string> = new Map([
  ["Filesystem", "heartbeat"],
  ["Filesystem-qla-monitor", "quorate"],
  ["PVFS2", "quorate"],
  ["PVFS2-notify", "quorate"],
]);

function noteAgent({ element, above }: Position, notes: UpgradeNotes): void {
  const type = attribute(element, "type") ?? "";
  const provider = COPIED_SCRIPTS.get(type);
  if (attribute(element, "provider") !== "external" || provider === undefined) return;
  notes.add(
    { element, above },
    type === "Filesystem"
      ? "without the script ocf:external:Filesystem, a new resource gets ocf:quorate:Filesystem " +
          `if that supports its parameters, and any other is mapped to ocf:${provider}:${type}`
      : `ocf:external:${type} is kept; on nodes without that script it is mapped to ocf:${provider}:${type}`,
  );
}

/**
 * Converts the resource's XML attributes to a `meta_attributes` set that overrides the other sets,
 * whatever their scores.
 */
function attributeSet(resource: XmlElement, others: readonly XmlElement[]): XmlElement[] {
  const names = Object.keys(resource.attributes).filter(
    (name) => !OWN_ATTRIBUTES.has(name) && name !== "generated" && name !== "crm-debug-origin",
  );
  if (names.length === 0) return [];
  const nvpairs = names.map((name) => metaPair("", name, resource.attributes[name] ?? ""));
  const scored = others.some((set) => attribute(set, "score") !== null);
  return [
    makeElement("meta_attributes", { id: "", ...(scored ? { score: "INFINITY" } : {}) }, nvpairs),
  ];
}

function metaPair(id: string, name: string, value: string): XmlElement {
  const current = HEARTBEAT_META_NAMES.get(name) ?? name.replaceAll("_", "-");
  return makeNvpair(id, current, current === "target-role" ? upgradeRole(value) : value);
}

function upgradeInner(position: Position, notes: UpgradeNotes): readonly XmlElement[] {
  const { element } = position;
  if (element.name === "instance_attributes") return splitParameters(position);
  if (element.name === "meta_attributes")
    return [
      mapChildren(element, (inner) => [inner.name === "nvpair" ? upgradeMetaPair(inner) : inner]),
    ];
  if (element.name === "operations")
    return [mapChildren(element, (op) => [op.name === "op" ? upgradeOperation(op) : op])];
  return [upgradeHeartbeatResource(position, notes)];
}

function upgradeMetaPair(pair: XmlElement): XmlElement {
  const { name = "", value = "" } = pair.attributes;
  return {
    ...pair,
    attributes: {
      ...pair.attributes,
      ...metaPair("", name, value).attributes,
      id: pair.attributes["id"] ?? "",
    },
  };
}

/**
 * Moves parameters that are really meta-attributes into a new set with the same rules and score.
 */
function splitParameters(position: Position): readonly XmlElement[] {
  const set = position.element;
  const primitive = position.above?.element.name === "primitive";
  const isMeta = (pair: XmlElement): boolean => {
    const name = attribute(pair, "name") ?? "";
    return HEARTBEAT_META_NAMES.has(name) || HEARTBEAT_SHARED_META_NAMES.has(name);
  };
  const stays = (pair: XmlElement): boolean =>
    !isMeta(pair) || (primitive && HEARTBEAT_SHARED_META_NAMES.has(attribute(pair, "name") ?? ""));
  const meta = pairs(set).filter(isMeta);
  if (meta.length === 0) return [set];
  const rest = set.children.filter((inner) => inner.name !== "nvpair" || stays(inner));
  const metaSet: XmlElement = {
    ...set,
    name: "meta_attributes",
    attributes: { ...set.attributes, id: "" },
    children: [
      ...meta.map((pair) =>
        stays(pair) ? upgradeMetaPair(withAttribute(pair, "id", "")) : upgradeMetaPair(pair),
      ),
      ...children(set, "rule"),
    ],
  };
  return rest.some((inner) => inner.name === "nvpair")
    ? [metaSet, withChildren(set, rest)]
    : [metaSet];
}

function upgradeOperation(op: XmlElement): XmlElement {
  let result = renameAttributes(op, OPERATION_NAMES);
  const disabled = attribute(result, "disabled");
  if (disabled !== null) {
    result = withAttribute(
      withAttribute(result, "disabled", null),
      "enabled",
      /^(?:true|yes|on|y|1)$/i.test(disabled) ? "false" : "true",
    );
  }
  const role = attribute(result, "role");
  if (role !== null) result = withAttribute(result, "role", upgradeRole(role));
  const onFail = attribute(result, "on-fail");
  if (onFail !== null)
    result = withAttribute(
      result,
      "on-fail",
      onFail === "nothing" ? "ignore" : onFail.toLowerCase(),
    );
  return attribute(result, "interval") === null ? withAttribute(result, "interval", "0") : result;
}
