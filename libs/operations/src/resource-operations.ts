/** Adds, changes and removes the operations of a primitive, such as its monitor. */
import { parseIntervalMs, similarName } from "@quorate/cib";
import type { Draft, DraftElement } from "./draft.ts";
import type { AddOperationIntent, OperationSpec, UpdateOperationIntent } from "./intent.ts";
import type { Planning } from "./planning.ts";
import { oneWithId, refuse } from "./refusal.ts";
import { operationsOf, resourceOf } from "./resources.ts";

export const OPERATION_NAMES: readonly string[] = [
  ..."start stop monitor promote demote notify migrate_to migrate_from".split(" "),
  ..."reload reload-agent validate-all".split(" "),
];

/**
 * The options of an operation that the cluster interprets. Any other option is passed to the agent
 * as a parameter of that operation only. `requires` is obsolete, and becomes a meta attribute.
 */
export const OPERATION_ATTRIBUTES: ReadonlySet<string> = new Set([
  ..."interval timeout role on-fail start-delay interval-origin enabled".split(" "),
  ..."record-pending description requires".split(" "),
]);

export function addOperation(planning: Planning, intent: AddOperationIntent): void {
  const { resource, replaces, style } = intent;
  const primitive = resourceOf(planning.draft, resource, ["primitive", "template"]);
  const present = operationsOf(primitive);
  const old = present.find(({ id }) => id === replaces);
  if (replaces !== undefined && old === undefined)
    refuse("notFound", `${resource} has no operation ${replaces}`);
  const next = old && present[present.indexOf(old) + 1];
  old?.remove();
  const op = appendOperation(planning, primitive, { ...intent, isPcs: style === "pcs" });
  op.parent?.adopt(op, next);
  refuseTwin(op);
}

export function appendOperation(
  { draft, warnings }: Planning,
  primitive: DraftElement,
  { name, options, isPcs }: OperationSpec & { readonly isPcs: boolean },
): DraftElement {
  // pcs checks the name against the agent's metadata instead
  const isKnown = isPcs || OPERATION_NAMES.includes(name);
  const similar = isKnown ? null : similarName(name, OPERATION_NAMES);
  if (similar !== null) refuse("invalid", `unknown operation ${name}; did you mean ${similar}?`);
  const list = primitive.named("operations")[0] ?? primitive.add("operations", {});
  if (list.get("id-ref") !== undefined)
    refuse("invalid", `${primitive.id} shares the operations ${list.get("id-ref")}; change those`);
  const { attributes, parameters } = splitOptions(options);
  const givenId = isPcs ? parameters.get("id") : undefined;
  if (isPcs) parameters.delete("id");
  else if (name === "monitor" && !attributes.has("interval"))
    warnings.push("a monitor without interval never runs: write interval=10s");
  const ofPcs = name === "monitor" ? "60s" : "0s";
  const interval = attributes.get("interval") ?? (isPcs ? ofPcs : "0");
  const id = draft.idFor(`${primitive.id}-${name}${isPcs ? "-interval" : ""}-${interval}`, givenId);
  const op = list.add("op", { id, name, ...Object.fromEntries(attributes), interval });
  draft.addSet(op, "instance_attributes", parameters);
  if (isPcs) refuseTwin(op);
  return op;
}

export function updateOperation(draft: Draft, { id, settings }: UpdateOperationIntent): void {
  const op = operationOf(draft, id);
  const { attributes, parameters } = splitOptions(settings);
  if (attributes.get("interval") === null) attributes.set("interval", "0");
  op.update(attributes);
  const pairs = [...parameters].map(([name, value]) => [name, value ?? ""] as const);
  draft.setPairs(op, "instance_attributes", new Map(pairs));
  if (attributes.has("interval")) refuseTwin(op);
}

export function operationOf(draft: Draft, id: string): DraftElement {
  draft.countSearch();
  const all = draft.items("resources").flatMap((one) => one.all("op"));
  return oneWithId(all, id, { what: "operation", advice: "see `quorate resource op list`" });
}

function splitOptions<Value>(
  options: ReadonlyMap<string, Value>,
): Record<"attributes" | "parameters", Map<string, Value>> {
  const split = { attributes: new Map<string, Value>(), parameters: new Map<string, Value>() };
  for (const [written, value] of options) {
    const option = written.replaceAll("_", "-");
    if (OPERATION_ATTRIBUTES.has(option)) split.attributes.set(option, value);
    else split.parameters.set(written, value);
  }
  return split;
}

/** The cluster tells the operations of a resource apart by their names and intervals. */
function refuseTwin(op: DraftElement): void {
  const keyOf = (one: DraftElement): string =>
    `${one.get("name")} ${parseIntervalMs(one.get("interval") ?? "0")}`;
  if (op.parent?.named("op").some((one) => one !== op && keyOf(one) === keyOf(op)) !== true) return;
  const what = `${op.get("name")} operation with interval ${op.get("interval")}`;
  refuse("exists", `${op.parent.parent?.id} already has a ${what}`);
}
