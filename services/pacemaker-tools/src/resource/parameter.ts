/**
 * Implements `crm_resource -g`, `-p` and `-d` for a resource's parameters, meta attributes and
 * utilization.
 */
import {
  type PairSetting,
  type XmlElement,
  HEARTBEAT_META_NAMES,
  attribute,
  effectiveMeta,
  makeElement,
  pairIn,
  serializeXml,
} from "@quorate/cib";
import { CommandFailure, EXIT, fetchCib } from "@quorate/cli";
import { changeWarnings } from "@quorate/agent-discovery";
import { issueLine } from "@quorate/terminal";
import { type PairLocation, pairsIn, removalOf } from "../tools/attribute-store.ts";
import type { ResourceGiven } from "./parsed-flags.ts";
import { wantsXml, writeResult } from "../output.ts";
import { pacemakerResult, pacemakerTexts } from "../pacemaker-result.ts";
import type { ToolContext } from "../tool.ts";
import { resourceId, resourcePath } from "./resolve-resource-and-node.ts";

type Kind = Exclude<PairSetting["kind"], "cluster_property_set">;

interface Named {
  readonly kind: Kind;
  readonly name: string;
}

/**
 * Names that are treated as meta attributes even without `--meta`, because no agent has parameters
 * with these names.
 */
const META_NAMES: ReadonlySet<string> = new Set(["target-role", "is-managed"]);

function namedBy(given: ResourceGiven, name: string): Named {
  const today = HEARTBEAT_META_NAMES.get(name) ?? name;
  if (given.has("utilization")) return { kind: "utilization", name };
  const isMeta = given.has("meta") || today !== name || META_NAMES.has(name);
  return isMeta ? { kind: "meta_attributes", name: today } : { kind: "instance_attributes", name };
}

function placeOf(owner: XmlElement, kind: Kind): PairLocation {
  const id = attribute(owner, "id") ?? "";
  return { section: "resources", owner, kind, newSetId: `${id}-${kind}` };
}

export async function getParameter(given: ResourceGiven, context: ToolContext): Promise<number> {
  const id = resourceId(given);
  const asked = given.value("get") ?? "";
  const cib = await fetchCib(await context.cli.client());
  const owner = resourcePath(cib.root, id).at(-1)!;
  const { kind, name } = namedBy(given, asked);
  const value =
    kind === "meta_attributes"
      ? effectiveMeta(cib, attribute(owner, "id") ?? id, name)
      : (pairsIn(placeOf(owner, kind)).find((pair) => pair.name === name)?.value ?? null);
  if (value === null) {
    context.cli.environment.writeError(`Attribute '${asked}' not found for '${id}'\n`);
    if (wantsXml(given)) await writeResult(given, context, pacemakerResult(context.request, []));
    return EXIT.ok;
  }
  if (wantsXml(given)) {
    const list = makeElement("list", { name: "attributes", count: "1" });
    const item = { name: "item", attributes: { name: asked }, text: value };
    await writeResult(given, context, pacemakerTexts(context.request, list, [item]));
  } else {
    await writeResult(given, context, `${value}\n`);
  }
  return EXIT.ok;
}

export async function setParameter(given: ResourceGiven, context: ToolContext): Promise<number> {
  const { cli } = context;
  const id = resourceId(given);
  const value = given.value("value");
  if (value === null) {
    throw new CommandFailure(EXIT.usage, "You need to supply a value with the -v option");
  }
  context.actsAs("resource set-meta");
  const asked = given.value("set") ?? "";
  const named = namedBy(given, asked);
  const client = await cli.client();
  const { root } = await fetchCib(client);
  const path = resourcePath(root, id);
  const owner = ownerOf(path, named, given.has("force"));
  const reported: string[] = [];
  if (named.kind === "meta_attributes" && !given.has("meta")) {
    reported.push(`${asked} is the meta attribute ${named.name}`);
  }
  if (owner !== path.at(-1)) {
    const [outer, inner] = [attribute(owner, "id"), attribute(path.at(-1)!, "id")];
    reported.push(`Performing update of '${named.name}' on '${outer}', the parent of '${inner}'`);
  }
  const written = roleOf(named, value);
  const { xml, lines } = changedOwner(root, owner, { ...named, value: written });
  const operation = {
    kind: "modify",
    section: "resources",
    xml: serializeXml(xml),
    allowCreate: false,
  } as const;
  if (named.kind === "instance_attributes") {
    for (const issue of await changeWarnings(cli, operation)) {
      const line = issueLine("crm_resource", { ...issue, place: null });
      cli.environment.writeError(`${line}\n`);
    }
  }
  await client.cibApply(operation, cli.environment.user);
  const output = wantsXml(given)
    ? pacemakerResult(context.request, [])
    : [...reported, ...lines].map((line) => `${line}\n`).join("");
  await writeResult(given, context, output);
  return EXIT.ok;
}

/**
 * Returns the element on which to set the attribute. A meta attribute of a cloned primitive is set
 * on the clone, unless the primitive already has that attribute or `force` is true.
 */
function ownerOf(path: readonly XmlElement[], { kind, name }: Named, force: boolean): XmlElement {
  const own = path.at(-1)!;
  const [outer] = path;
  const isCloned = outer !== undefined && ["clone", "master"].includes(outer.name) && outer !== own;
  if (kind !== "meta_attributes" || !isCloned || force) return own;
  const hasOwn = pairsIn(placeOf(own, kind)).some((pair) => pair.name === name);
  return hasOwn ? own : outer;
}

const ROLES: ReadonlyMap<string, string> = new Map([
  ["stopped", "Stopped"],
  ["started", "Started"],
  ["master", "Promoted"],
  ["promoted", "Promoted"],
  ["slave", "Unpromoted"],
  ["unpromoted", "Unpromoted"],
]);

/**
 * Normalises a target-role to its current spelling, ignoring case. Rejects unknown roles, which
 * would have no effect.
 */
function roleOf({ kind, name }: Named, value: string): string {
  if (kind !== "meta_attributes" || name !== "target-role") return value;
  const role = ROLES.get(value.toLowerCase());
  if (role !== undefined) return role;
  const known = [...new Set(ROLES.values())].join(", ");
  throw new CommandFailure(EXIT.usage, `no role ${value}. Valid roles: ${known}`);
}

interface Setting extends Named {
  readonly value: string;
}

/**
 * Builds the XML that sets the attribute, and the lines to print. If a member of a group or clone
 * sets the same meta attribute, the member is updated too, because the member's value would
 * override the new value.
 */
function changedOwner(
  root: XmlElement,
  owner: XmlElement,
  setting: Setting,
): { readonly xml: XmlElement; readonly lines: readonly string[] } {
  const id = attribute(owner, "id") ?? "";
  const place = placeOf(owner, setting.kind);
  const set = pairIn(root, owner, { ...setting, newSetId: place.newSetId });
  const pair = attribute(set.children[0]!, "id") ?? "";
  const isNew = !pairsIn(place).some((one) => one.id === pair);
  const where = isNew ? ` set=${attribute(set, "id")}` : "";
  const { name, value } = setting;
  const line = `Set '${id}' option: id=${pair}${where} name=${name} value=${value}`;
  const members = setting.kind === "meta_attributes" ? membersOf(owner) : [];
  const inner = members
    .filter((member) => hasPair(member, setting))
    .map((member) => changedOwner(root, member, setting));
  return {
    xml: makeElement(owner.name, { id }, [set, ...inner.map(({ xml }) => xml)]),
    lines: [...inner.flatMap(({ lines }) => lines), line],
  };
}

function membersOf(owner: XmlElement): readonly XmlElement[] {
  return owner.children.filter(({ name }) => name === "primitive" || name === "group");
}

function hasPair(member: XmlElement, { kind, name }: Named): boolean {
  return pairsIn(placeOf(member, kind)).some((pair) => pair.name === name);
}

export async function deleteParameter(given: ResourceGiven, context: ToolContext): Promise<number> {
  const { cli } = context;
  const id = resourceId(given);
  context.actsAs("cib delete");
  const client = await cli.client();
  const { root } = await fetchCib(client);
  const path = resourcePath(root, id);
  const named = namedBy(given, given.value("deleteParameter") ?? "");
  const owner = ownerOf(path, named, given.has("force"));
  const found = pairsIn(placeOf(owner, named.kind)).filter((pair) => pair.name === named.name);
  if (found.length > 0) {
    const ids = found.map((pair) => pair.id);
    await client.cibApply(removalOf("resources", ids), cli.environment.user);
  }
  const lines = found.map((pair) => {
    const what = `id=${pair.id} name=${pair.name}`;
    return `Deleted '${attribute(owner, "id")}' option: ${what}\n`;
  });
  const output = wantsXml(given) ? pacemakerResult(context.request, []) : lines.join("");
  await writeResult(given, context, output);
  return EXIT.ok;
}
