/**
 * Generates random CIB changes, such as an inventive user might try. Many of the changes are
 * invalid.
 */
import {
  type CibOperation,
  type CibSection,
  type XmlElement,
  attribute,
  descendants,
  makeElement,
  serializeXml,
  withAttribute,
  withChildren,
  withSection,
} from "@quorate/cib";
import type { Prng } from "@quorate/core";

/** A change to one element of the document. */
export interface RandomEdit {
  /** The elements from the root down to the edited element. */
  readonly path: readonly XmlElement[];
  /** The element that replaces the edited element, or null if the edit removes the element. */
  readonly replacement: XmlElement | null;
  /** The new child, if the edit adds one. */
  readonly added: XmlElement | null;
}

const NAMES = (
  "target-role target-role standby maintenance maintenance-mode is-managed resource-discovery " +
  "stonith-enabled stonith-timeout password note"
).split(" ");
const VALUES = "Stopped Started true false on x;id 0 ******** never".split(" ");
const ROOT_ATTRIBUTES = (
  "have-quorum dc-uuid crm_feature_set validate-with admin_epoch epoch num_updates update-user " +
  "cib-last-written execution-date no-quorum-panic"
).split(" ");
const ATTRIBUTES = "name value value score type rsc node resource-discovery id-ref".split(" ");
/**
 * The nvpairs that a user with the operator role may write, by type of attribute set. Most
 * generated nvpairs resemble these examples.
 */
const OPERATOR_PAIRS: Readonly<Record<string, readonly [string, readonly string[]]>> = {
  meta_attributes: ["target-role", ["Started", "Stopped"]],
  instance_attributes: ["standby", ["on", "off"]],
  cluster_property_set: ["maintenance-mode", ["true", "false"]],
};
const RESOURCES = ["web", "db", "pdu", "devices"];

export function pick<T>(prng: Prng, items: readonly T[]): T {
  return items[prng.below(items.length)]!;
}

export function randomEdit(prng: Prng, root: XmlElement): RandomEdit {
  const paths = pathsOf(root);
  const kind = prng.below(10);
  if (kind === 0) {
    const value = pick(prng, ["0", "1", "7", "900000", "none", "pacemaker-3.0"]);
    const replacement = withAttribute(root, pick(prng, ROOT_ATTRIBUTES), value);
    return { path: [root], replacement, added: null };
  }
  if (kind >= 4) return randomAddition(prng, root, paths);
  const isPair = (path: readonly XmlElement[]): boolean => path.at(-1)!.name === "nvpair";
  const path = pick(prng, kind % 2 === 0 ? paths.filter(isPair) : paths.slice(1));
  const element = path.at(-1)!;
  if (prng.below(4) === 0) return { path, replacement: null, added: null };
  if (element.children.length > 1 && prng.below(2) === 0)
    return { path, replacement: withChildren(element, element.children.toReversed()), added: null };
  const name = pick(prng, element.name === "nvpair" ? ATTRIBUTES.slice(0, 3) : ATTRIBUTES);
  const value = pick(prng, name === "name" ? NAMES : VALUES);
  return { path, replacement: withAttribute(element, name, value), added: null };
}

function randomAddition(
  prng: Prng,
  root: XmlElement,
  paths: readonly (readonly XmlElement[])[],
): RandomEdit {
  const id = (): string => `x${prng.below(1_000_000)}`;
  const named = (name: string, ...inner: XmlElement[]): XmlElement =>
    makeElement(name, { id: id() }, inner);
  const existing = (name: string): string =>
    attribute(
      pick(
        prng,
        [...descendants(root)].filter((one) => one.name === name),
      ),
      "id",
    ) ?? "";
  const pair = (setName: string): XmlElement => {
    const [usualName, usualValues] = OPERATOR_PAIRS[setName]!;
    const name = prng.below(3) === 0 ? pick(prng, NAMES) : usualName;
    const value = pick(prng, prng.below(4) === 0 ? VALUES : usualValues);
    return prng.below(4) === 0
      ? makeElement("nvpair", { "id-ref": existing("nvpair"), name })
      : makeElement("nvpair", { id: id(), name, value });
  };
  const set = (name: string): XmlElement =>
    pick(prng, [
      named(name, pair(name)),
      named(name, pair(name)),
      named(name, pair(name)),
      named(name),
      makeElement(name, { "id-ref": existing(name) }),
      makeElement(name, { id: id(), score: "9" }, [pair(name)]),
    ]);
  const reference = (name: string): XmlElement => makeElement(name, { id: pick(prng, RESOURCES) });
  const resourceSet = (): XmlElement => named("resource_set", reference("resource_ref"));
  const choices: readonly (readonly [string, () => XmlElement])[] = [
    ["meta_attributes", () => pair("meta_attributes")],
    ["instance_attributes", () => pair("instance_attributes")],
    ["cluster_property_set", () => pair("cluster_property_set")],
    ["primitive", () => set("meta_attributes")],
    ["primitive", () => set("instance_attributes")],
    ["group", () => set("meta_attributes")],
    ["node", () => set("instance_attributes")],
    ["crm_config", () => set("cluster_property_set")],
    ["constraints", () => randomMove(prng, id)],
    ["constraints", () => randomMove(prng, id)],
    ["constraints", () => named("rsc_order", resourceSet())],
    [
      "constraints",
      () =>
        makeElement("rsc_location", { id: `cli-ban-${id()}`, node: "n1", score: "-INFINITY" }, [
          resourceSet(),
        ]),
    ],
    ["tag", () => reference("obj_ref")],
    ["alert", () => makeElement("select", {}, [makeElement("select_nodes")].slice(prng.below(2)))],
    ["acl_target", () => makeElement("role", { id: "administrator" })],
    ["acls", () => makeElement("acl_role", { id: pick(prng, ["operator", "observer"]) })],
    ["configuration", () => makeElement("rsc_defaults", {}, [set("meta_attributes")])],
  ];
  const present = choices.filter(([name]) => paths.some((path) => path.at(-1)!.name === name));
  const [parent, make] = pick(prng, present);
  const path = pick(
    prng,
    paths.filter((one) => one.at(-1)!.name === parent),
  );
  const [element, added] = [path.at(-1)!, make()];
  return { path, replacement: withChildren(element, [...element.children, added]), added };
}

function randomMove(prng: Prng, id: () => string): XmlElement {
  const rsc = pick(prng, RESOURCES);
  const own = { id: pick(prng, [`cli-prefer-${rsc}`, `cli-ban-${rsc}-on-n1`, id()]), rsc };
  const plain = { ...own, node: "n1", score: "INFINITY" };
  const rule = (expression: Record<string, string>): XmlElement =>
    makeElement("rule", { id: id(), score: "-INFINITY" }, [
      makeElement("expression", { id: id(), attribute: "#uname", operation: "eq", ...expression }),
    ]);
  return pick(prng, [
    makeElement("rsc_location", plain),
    makeElement("rsc_location", { ...plain, "resource-discovery": "never" }),
    makeElement("rsc_location", own, [rule({ value: "n1" })]),
    makeElement("rsc_location", own, [rule({ value: "pw", "value-source": "param" })]),
    makeElement("rsc_location", own, [rule({ attribute: "shared", operation: "lt", value: "m" })]),
  ]);
}

function pathsOf(element: XmlElement, above: readonly XmlElement[] = []): XmlElement[][] {
  if (element.name === "status") return [];
  const path = [...above, element];
  return [path, ...element.children.flatMap((inner) => pathsOf(inner, path))];
}

/** The whole document after the edit, without its status. */
export function editedDocument({ path, replacement }: RandomEdit): XmlElement {
  let changed = replacement;
  for (let at = path.length - 2; at >= 0; at -= 1) {
    const [parent, old, next] = [path[at]!, path[at + 1], changed];
    const inner = parent.children.flatMap((one) => (one === old ? (next ?? []) : one));
    changed = withChildren(parent, inner);
  }
  return withSection(changed ?? path[0]!, makeElement("status"));
}

/** Expresses the edit as a randomly chosen CIB operation. */
export function randomOperation(prng: Prng, edit: RandomEdit): CibOperation {
  const { path, replacement, added } = edit;
  const element = path.at(-1)!;
  const form = prng.below(4);
  if (form === 0) {
    const xml = serializeXml(editedDocument(edit));
    return { kind: "replace", section: "all", xml, force: prng.below(2) === 0 };
  }
  const section = (path[2]?.name ?? path[1]?.name ?? "all") as CibSection;
  if (replacement === null)
    return { kind: "delete", section, xml: serializeXml(withChildren(element, [])) };
  const parentId = attribute(element, "id");
  if (form === 1 && added !== null)
    return { kind: "create", section, xml: serializeXml(added), parentId };
  if (form === 2 && path.length > 1)
    return { kind: "replace", section, xml: serializeXml(replacement), force: false };
  const xml = serializeXml(withChildren(replacement, added === null ? [] : [added]));
  return { kind: "modify", section, xml, allowCreate: true };
}

/** An XPath that selects the edited element. */
export function xpathOf({ path }: RandomEdit): string {
  const step = (element: XmlElement): string => {
    const id = attribute(element, "id");
    return id === null ? `/${element.name}` : `/${element.name}[@id='${id}']`;
  };
  return path.map(step).join("");
}
