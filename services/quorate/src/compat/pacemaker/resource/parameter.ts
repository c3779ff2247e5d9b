/**
 * Implements `crm_resource -g`, `-p` and `-d` for a resource's parameters, meta attributes and
 * utilization.
 */
import { HEARTBEAT_META_NAMES, makeElement } from "@quorate/cib";
import { CommandFailure, EXIT, fetchCib, writeWarnings } from "@quorate/cli";
import { conflictWarnings } from "@quorate/health";
import { Draft, type SetKind, attributeValue, metaMistakes } from "@quorate/operations";
import { issueLine } from "@quorate/terminal";
import type { ResourceGiven } from "./parsed-flags.ts";
import { wantsXml, writeAnswer, writeNames, writeResult } from "../output.ts";
import { pacemakerResult } from "../pacemaker-result.ts";
import type { ToolContext } from "../tool.ts";
import { configuredId, resourceId } from "./resolve-resource-and-node.ts";
import { changeWarnings } from "../../../targets/check/change-warnings.ts";
import { type PlanOnCib, planIntents, storePlan } from "../../../targets/local-host.ts";

interface Named {
  readonly kind: SetKind;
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

export async function getParameter(given: ResourceGiven, context: ToolContext): Promise<number> {
  const id = resourceId(given);
  const asked = given.value("get") ?? "";
  const cib = await fetchCib(await context.cli.client());
  const draft = new Draft(cib.root);
  const owner = draft.find(configuredId(cib.root, id))!;
  const { kind, name } = namedBy(given, asked);
  const value = attributeValue(draft, owner, { set: kind, name });
  if (value === null) {
    context.cli.environment.writeError(`Attribute '${asked}' not found for '${id}'\n`);
    if (wantsXml(given)) await writeResult(given, context, pacemakerResult(context.request, []));
    return EXIT.ok;
  }
  const list = makeElement("list", { name: "attributes", count: "1" });
  const item = { name: "item", attributes: { name: asked } };
  return writeNames(given, context, { list, item, names: [value] });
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
  const { resource, planned } = await planChange(given, context, {
    id,
    named,
    value: roleOf(named, value),
  });
  for (const change of named.kind === "instance_attributes" ? planned.changes : []) {
    for (const issue of await changeWarnings(cli, change, { checksDisks: false })) {
      const line = issueLine("crm_resource", { ...issue, place: null });
      cli.environment.writeError(`${line}\n`);
    }
  }
  writeWarnings(cli, metaMistakes(planned.pairs));
  await storePlan(cli, planned);
  const lines: string[] = [];
  if (named.kind === "meta_attributes" && !given.has("meta"))
    lines.push(`${asked} is the meta attribute ${named.name}`);
  const owner = planned.pairs.at(-1)?.resource ?? resource;
  if (owner !== resource)
    lines.push(`Performing update of '${named.name}' on '${owner}', the parent of '${resource}'`);
  for (const pair of planned.pairs) {
    const where = pair.previous === null ? ` set=${pair.setId}` : "";
    const what = `id=${pair.id}${where} name=${pair.name} value=${pair.value}`;
    lines.push(`Set '${pair.resource}' option: ${what}`);
  }
  return report(given, context, lines);
}

export async function deleteParameter(given: ResourceGiven, context: ToolContext): Promise<number> {
  const id = resourceId(given);
  context.actsAs("cib delete");
  const named = namedBy(given, given.value("deleteParameter") ?? "");
  const { planned } = await planChange(given, context, { id, named, value: null });
  await storePlan(context.cli, planned);
  const lines = planned.pairs.map(
    (pair) => `Deleted '${pair.resource}' option: id=${pair.id} name=${pair.name}`,
  );
  return report(given, context, lines);
}

interface Change {
  readonly id: string;
  readonly named: Named;
  readonly value: string | null;
}

async function planChange(
  given: ResourceGiven,
  { cli }: ToolContext,
  { id, named, value }: Change,
): Promise<{ readonly resource: string; readonly planned: PlanOnCib }> {
  const cib = await fetchCib(await cli.client());
  const resource = configuredId(cib.root, id);
  const settings = new Map([[named.name, value]]);
  const reach = given.has("force") ? "own" : "crm_resource";
  const intent = { kind: "set", resources: [resource], set: named.kind, settings, reach } as const;
  const planned = planIntents(cli, cib, [intent]);
  const change = { before: cib.root, after: planned.root };
  writeWarnings(cli, conflictWarnings(change, cli.environment.wallMs()));
  return { resource, planned };
}

function report(given: ResourceGiven, context: ToolContext, lines: string[]): Promise<number> {
  return writeAnswer(given, context, { text: lines.map((line) => `${line}\n`).join("") });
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
