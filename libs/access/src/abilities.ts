/**
 * Lists the kinds of change that a caller may make, so that a user interface offers only those.
 * This grants nothing: each change is still checked by `admitChange`. Pure.
 *
 * The element that a change writes may not exist yet. The permissions are therefore evaluated once,
 * on a copy of the CIB that contains a sample of each such element.
 */
import {
  BAN_PREFIX,
  type Cib,
  PREFER_PREFIX,
  type XmlElement,
  attribute,
  child,
  children,
  descendants,
  makeElement,
  withChildren,
  withSection,
} from "@quorate/cib";
import { ABILITIES, type Abilities, type Ability, EVERY_SUBJECT } from "@quorate/core";
import { type Caller, isRestricted, mayReadAll } from "./authorize.ts";
import {
  type Access,
  type AccessMap,
  accessBelow,
  accessMap,
} from "./cib-element-access-levels.ts";
import { fenceDeviceIds } from "./indirect-cib-changes.ts";
import { permissionsOf } from "./permissions.ts";

/** Records that writing `element` needs the ability, and returns the element. */
type Sample = (ability: Ability, subject: string, element: XmlElement) => XmlElement;

const RESOURCE_TYPES: ReadonlySet<string> = new Set([
  "primitive",
  "group",
  "clone",
  "master",
  "bundle",
]);
const NEW_ID = "new";

/** A caller who may not read the whole CIB gets none, because previews need that right. */
export function abilitiesOf(cib: Cib, caller: Caller): Abilities {
  if (!isRestricted(cib, caller))
    return Object.fromEntries(ABILITIES.map((ability) => [ability, [EVERY_SUBJECT]]));
  if (caller.kind !== "user" || !mayReadAll(cib, caller)) return {};
  const samples: { ability: Ability; subject: string; element: XmlElement }[] = [];
  const document = withSamples(cib.root, (ability, subject, element) => {
    samples.push({ ability, subject, element });
    return element;
  });
  const writable = writableElements(document, accessMap(document, permissionsOf(cib, caller.user)));
  const devices = fenceDeviceIds(cib.root);
  const owners = [
    ...descendants(child(child(cib.root, "configuration")!, "resources") ?? cib.root),
  ];
  const hasDevice = (owner: XmlElement): boolean =>
    [owner, ...descendants(owner)].some((one) => devices.has(idOf(one)));
  // Whatever the permissions say, only an administrator may disable a fence device
  const reserved = new Set(owners.filter(isResource).filter(hasDevice).map(idOf));
  const entries = ABILITIES.flatMap((ability) => {
    const all = samples.filter((one) => one.ability === ability);
    const allowed = all.filter(
      ({ element, subject }) =>
        writable.has(element) && !(ability === "disable" && reserved.has(subject)),
    );
    if (allowed.length === 0) return [];
    if (allowed.length === all.length) return [[ability, [EVERY_SUBJECT]]];
    return [[ability, allowed.map(({ subject }) => subject).toSorted()]];
  });
  return Object.fromEntries(entries) as Abilities;
}

function writableElements(root: XmlElement, map: AccessMap): ReadonlySet<XmlElement> {
  const writable = new Set<XmlElement>();
  function visit(element: XmlElement, above: Access): void {
    const access = accessBelow(map, element, above);
    if (access === "write") writable.add(element);
    for (const inner of element.children) visit(inner, access);
  }
  visit(root, "none");
  return writable;
}

function withSamples(root: XmlElement, sample: Sample): XmlElement {
  const configuration = child(root, "configuration")!;
  const section = (name: string): XmlElement => child(configuration, name) ?? makeElement(name);
  const [nodes, resources] = [section("nodes"), section("resources")];
  const names = children(nodes, "node").map((node) => attribute(node, "uname") ?? "");
  const ids = [...descendants(resources)].filter(isResource).map(idOf);
  const sections = [
    withPair(section("crm_config"), "cluster_property_set", "maintenance-mode", (pair) =>
      sample("maintain-cluster", "", pair),
    ),
    withChildren(
      nodes,
      nodes.children.map((node) => sampledNode(node, sample)),
    ),
    withChildren(resources, [
      ...resources.children.map((resource) => sampledResource(resource, sample)),
      sample("create", "", makeElement("primitive", { id: NEW_ID })),
    ]),
    sampledConstraints(section("constraints"), { ids, node: names[0] ?? "" }, sample),
  ];
  const others = configuration.children.filter(({ name }) =>
    sections.every((one) => one.name !== name),
  );
  const sampled = sample("revert", "", withChildren(configuration, [...sections, ...others]));
  return withSection(withSection(root, sampled), sampledStatus(names, ids, sample));
}

function sampledNode(node: XmlElement, sample: Sample): XmlElement {
  const name = attribute(node, "uname") ?? "";
  const set = "instance_attributes";
  const standby = withPair(node, set, "standby", (pair) => sample("standby", name, pair));
  return withPair(standby, set, "maintenance", (pair) => sample("maintain-node", name, pair));
}

function sampledResource(resource: XmlElement, sample: Sample): XmlElement {
  if (!isResource(resource)) return resource;
  const id = idOf(resource);
  const pairs = [
    ["meta_attributes", "target-role", "enable"],
    ["meta_attributes", "target-role", "disable"],
    ["meta_attributes", "maintenance", "maintain-resource"],
    ["instance_attributes", NEW_ID, "edit"],
  ] as const;
  const operations = child(resource, "operations") ?? makeElement("operations");
  const operation = sample("edit-operations", id, makeElement("op", { id: NEW_ID }));
  let sampled = withChildren(resource, [
    ...resource.children.flatMap((one) => (one === operations ? [] : sampledResource(one, sample))),
    withChildren(operations, [...operations.children, operation]),
  ]);
  for (const [set, name, ability] of pairs)
    sampled = withPair(sampled, set, name, (pair) => sample(ability, id, pair));
  return sample("delete", id, sampled);
}

function sampledConstraints(
  constraints: XmlElement,
  { ids, node }: { readonly ids: readonly string[]; readonly node: string },
  sample: Sample,
): XmlElement {
  const added = ids.flatMap((rsc) => {
    const location = (id: string): XmlElement => makeElement("rsc_location", { id, rsc, node });
    return [
      sample("move", rsc, location(PREFER_PREFIX + rsc)),
      sample("ban", rsc, location(`${BAN_PREFIX}${rsc}-on-${node}`)),
      sample("constrain", rsc, location(NEW_ID)),
    ];
  });
  const present = constraints.children.map((one) => sample("edit-constraint", idOf(one), one));
  return withChildren(constraints, [...present, ...added]);
}

/** All nodes share the samples, so the right to clean up on one node is enough. */
function sampledStatus(
  nodes: readonly string[],
  ids: readonly string[],
  sample: Sample,
): XmlElement {
  const histories = ids.map((id) => sample("cleanup", id, makeElement("lrm_resource", { id })));
  const lrm = makeElement("lrm", {}, [makeElement("lrm_resources", {}, histories)]);
  const states = nodes.map((uname) => makeElement("node_state", { id: uname, uname }, [lrm]));
  return makeElement("status", {}, states);
}

/** Passes the owner's `nvpair` of that name to `use`. A missing pair is added to the first set. */
function withPair(
  owner: XmlElement,
  setName: string,
  name: string,
  use: (pair: XmlElement) => XmlElement,
): XmlElement {
  const sets = children(owner, setName);
  const present = sets
    .flatMap((set) => set.children)
    .find((one) => attribute(one, "name") === name);
  const pair = use(present ?? makeElement("nvpair", { id: NEW_ID, name }));
  if (present !== undefined) return owner;
  const [first = makeElement(setName)] = sets;
  const others = owner.children.filter((one) => one !== first);
  return withChildren(owner, [withChildren(first, [...first.children, pair]), ...others]);
}

function isResource({ name }: XmlElement): boolean {
  return RESOURCE_TYPES.has(name);
}

function idOf(element: XmlElement): string {
  return attribute(element, "id") ?? "";
}
