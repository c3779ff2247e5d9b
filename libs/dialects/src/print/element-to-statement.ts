/**
 * Converts one CIB element to the tokens of its crmsh statement, grouped by clause. The conversion
 * can lose details, so the caller must check that the statement describes the whole element.
 */
import { type XmlElement, attribute, children } from "@quorate/cib";
import { membersOf, targetOf } from "@quorate/operations";
import {
  idWords,
  pairSetWords,
  pairWords,
  resourceSetWords,
  ruleWords,
} from "./statement-clauses.ts";
import { scoreWord } from "../read/score.ts";
import { pairWord, quoted } from "./statement-layout.ts";

type Parts = string[][];
type Ids = ReadonlySet<string>;

/**
 * Returns the tokens of the element's crmsh statement, or null if this element type has no crmsh
 * syntax.
 */
export function describeElement(element: XmlElement, referenced: Ids): Parts | null {
  switch (element.name) {
    case "node":
      return nodeParts(element, referenced);
    case "primitive":
    case "template":
      return primitiveParts(element, referenced);
    case "group":
    case "clone":
      return containerParts(element.name, element, referenced);
    case "master":
      return containerParts("ms", element, referenced);
    case "rsc_location":
      return locationParts(element, referenced);
    case "rsc_colocation":
      return [colocationWords(element)];
    case "rsc_order":
      return [orderWords(element)];
    case "rsc_ticket":
      return [ticketWords(element)];
    case "tag":
      return [["tag", wordOf(element, "id"), ...children(element).map((one) => wordOf(one, "id"))]];
    case "alert":
      return alertParts(element, referenced);
    case "fencing-topology":
      return topologyParts(element);
    case "cluster_property_set":
      return optionParts("property", element, referenced);
    case "rsc_defaults":
    case "op_defaults":
      return element.children.flatMap((set) => optionParts(element.name, set, referenced));
    default:
      return null;
  }
}

function wordOf(element: XmlElement, name: string): string {
  return quoted(attribute(element, name) ?? "");
}

/** Returns `name=value` for each of the named attributes that the element has. */
function optionWords(element: XmlElement, ...names: readonly string[]): string[] {
  return names.flatMap((name) => {
    const value = attribute(element, name);
    return value === null ? [] : [pairWord(name, value)];
  });
}

function setParts(
  element: XmlElement,
  keywords: Readonly<Record<string, string>>,
  ids: Ids,
): Parts {
  return Object.entries(keywords)
    .flatMap(([name, keyword]) =>
      children(element, name).map((set) => pairSetWords(keyword, set, ids)),
    )
    .filter((words) => words.length > 0);
}

function nodeParts(node: XmlElement, ids: Ids): Parts {
  const [id, name, type] = ["id", "uname", "type"].map((key) => attribute(node, key));
  const shown = quoted(name ?? "") + (type === null || type === "member" ? "" : `:${type}`);
  const head = ["node", ...(id === name ? [] : [`${quoted(id ?? "")}:`]), shown];
  const sets = setParts(
    node,
    { instance_attributes: "attributes", utilization: "utilization" },
    ids,
  );
  return [[...head, ...optionWords(node, "description")], ...sets];
}

const SETS = { instance_attributes: "params", meta_attributes: "meta", utilization: "utilization" };

function primitiveParts(primitive: XmlElement, ids: Ids): Parts {
  const template = attribute(primitive, "template");
  const agent = ["class", "provider", "type"].flatMap((name) => attribute(primitive, name) ?? []);
  const type = template === null ? quoted(agent.join(":")) : quoted(`@${template}`);
  const keyword = primitive.name === "template" ? "rsc_template" : "primitive";
  const head = [keyword, wordOf(primitive, "id"), type, ...optionWords(primitive, "description")];
  const operations = children(primitive, "operations").flatMap((list) => {
    const own = idWords(list, ids);
    const each = children(list, "op").map((op) => operationWords(op, ids));
    return own.length === 0 ? each : [["operations", ...own], ...each];
  });
  return [head, ...setParts(primitive, SETS, ids), ...operations];
}

function operationWords(op: XmlElement, ids: Ids): string[] {
  const [name, interval] = [attribute(op, "name") ?? "", attribute(op, "interval")];
  const isOnce = interval === "0" && name !== "monitor";
  const options = Object.keys(op.attributes).filter(
    (key) => !["id", "name", "interval"].includes(key),
  );
  const sets = setParts(op, { instance_attributes: "op_params", meta_attributes: "op_meta" }, ids);
  const when = isOnce ? [] : optionWords(op, "interval");
  return ["op", quoted(name), ...when, ...optionWords(op, ...options), ...sets.flat()];
}

function containerParts(keyword: string, container: XmlElement, ids: Ids): Parts {
  const members = membersOf(container).map(quoted);
  const head = [keyword, wordOf(container, "id"), ...members];
  return [[...head, ...optionWords(container, "description")], ...setParts(container, SETS, ids)];
}

function locationParts(location: XmlElement, ids: Ids): Parts {
  const pattern = attribute(location, "rsc-pattern");
  const sets = children(location, "resource_set");
  const kind = { kind: "role", pairCount: -1 } as const;
  const single = pattern === null ? wordOf(location, "rsc") : quoted(`/${pattern}/`);
  const subject = sets.length > 0 ? ["{", ...resourceSetWords(sets, kind), "}"] : [single];
  const options = optionWords(location, "role", "resource-discovery");
  const node = attribute(location, "node");
  const score = scoreWord(attribute(location, "score") ?? "");
  const where = node === null ? [] : [`${score}:`, quoted(node)];
  const rules = children(location, "rule").map((rule) => ruleWords(rule, ids));
  return [["location", wordOf(location, "id"), ...subject, ...options, ...where], ...rules];
}

/** Prints a constraint's resources, as `a:Master b` or as resource sets. */
function relatedWords(
  constraint: XmlElement,
  names: readonly string[],
  kind: "role" | "action",
): string[] {
  const sets = children(constraint, "resource_set");
  if (sets.length > 0) return resourceSetWords(sets, { kind, pairCount: names.length });
  return names.map((name) => {
    const qualifier = attribute(constraint, `${name}-${kind}`);
    return wordOf(constraint, name) + (qualifier === null ? "" : `:${qualifier}`);
  });
}

function colocationWords(constraint: XmlElement): string[] {
  const score = scoreWord(attribute(constraint, "score") ?? "");
  const related = relatedWords(constraint, ["rsc", "with-rsc"], "role");
  const options = optionWords(constraint, "node-attribute");
  return ["colocation", wordOf(constraint, "id"), `${score}:`, ...related, ...options];
}

function orderWords(constraint: XmlElement): string[] {
  const strength = attribute(constraint, "kind") ?? attribute(constraint, "score");
  const how = strength === null ? [] : [`${scoreWord(strength)}:`];
  const related = relatedWords(constraint, ["first", "then"], "action");
  const options = optionWords(constraint, "symmetrical");
  return ["order", wordOf(constraint, "id"), ...how, ...related, ...options];
}

function ticketWords(constraint: XmlElement): string[] {
  const related = relatedWords(constraint, ["rsc"], "role");
  const head = ["rsc_ticket", wordOf(constraint, "id"), `${wordOf(constraint, "ticket")}:`];
  return [...head, ...related, ...optionWords(constraint, "loss-policy")];
}

const ALERT_SETS = { instance_attributes: "attributes", meta_attributes: "meta" };

function alertParts(alert: XmlElement, ids: Ids): Parts {
  const head = ["alert", wordOf(alert, "id"), wordOf(alert, "path")];
  const selected = children(alert, "select").map((select) => [
    "select",
    ...select.children.flatMap((one) => {
      const names = children(one).map((attribute) => wordOf(attribute, "name"));
      const what = one.name.replace("select_", "");
      return names.length === 0 ? [what] : [what, "{", ...names, "}"];
    }),
  ]);
  const recipients = children(alert, "recipient").map((recipient) => {
    const sets = setParts(recipient, ALERT_SETS, ids).flat();
    const value = wordOf(recipient, "value");
    return sets.length === 0 ? ["to", value] : ["to", "{", value, ...sets, "}"];
  });
  const whole = [...head, ...optionWords(alert, "description")];
  return [whole, ...setParts(alert, ALERT_SETS, ids), ...selected, ...recipients];
}

function topologyParts(topology: XmlElement): Parts {
  const targets = new Map<string, XmlElement[]>();
  for (const level of topology.children) {
    targets.set(targetOf(level), [...(targets.get(targetOf(level)) ?? []), level]);
  }
  const lines = [...targets.values()].map((levels) => {
    const index = (level: XmlElement): number => Number(attribute(level, "index"));
    const sorted = levels.toSorted((a, b) => index(a) - index(b));
    return [targetWord(sorted[0] as XmlElement), ...sorted.map((one) => wordOf(one, "devices"))];
  });
  return [["fencing_topology"], ...lines];
}

function targetWord(level: XmlElement): string {
  const [pattern, name] = ["target-pattern", "target-attribute"].map((key) =>
    attribute(level, key),
  );
  if (pattern !== null && pattern !== undefined) return quoted(`pattern:${pattern}`);
  if (name === null || name === undefined) return `${wordOf(level, "target")}:`;
  return quoted(`attr:${name}=${attribute(level, "target-value") ?? ""}`);
}

function optionParts(keyword: string, set: XmlElement, ids: Ids): Parts {
  const rules = children(set, "rule").map((rule) => ruleWords(rule, ids));
  return [
    [keyword, `${wordOf(set, "id")}:`],
    ...rules,
    ...pairWords(set, ids).map((pair) => [pair]),
  ];
}
