/** Lists the durations and numbers of a configuration that do not mean what they say. */
import type { Issue, ResourceId } from "@quorate/core";
import { type Misreading, misreading, misreadingText } from "../options/exact-value.ts";
import { OPERATION_OPTIONS, type OptionKind } from "../options/option-table.ts";
import { expectedOption } from "../options/read-option.ts";
import type { XmlElement } from "../types.ts";
import { attribute, children } from "../xml/element.ts";
import { memoized } from "../xml/memoize.ts";
import { optionKind } from "./check-options.ts";
import { liveIssue } from "./issue-for-element.ts";

export interface MisreadValue extends Misreading {
  readonly element: XmlElement;
  /** The innermost resource that has it, or null. */
  readonly resource: ResourceId | null;
  /** Such as `timeout="1m30s" of the stop of db`. */
  readonly setting: string;
  /** False if `checkCib` reports it as invalid. */
  readonly isParsable: boolean;
}

const RESOURCES: ReadonlySet<string> = new Set(
  "primitive template group clone master bundle".split(" "),
);
const SECTIONS: Readonly<Record<string, string>> = {
  crm_config: "",
  rsc_defaults: " of the resource defaults",
  op_defaults: " of the operation defaults",
};
const VALUE_SHOWN = 60;

/** In document order. */
export function misreadValues(configuration: XmlElement): readonly MisreadValue[] {
  return configuration.children.flatMap((section) => [
    ...inSets(section, null, SECTIONS[section.name] ?? ""),
    ...section.children.flatMap(inItem),
  ]);
}

export function misreadWarnings(configuration: XmlElement): readonly Issue[] {
  return misreadValues(configuration)
    .filter(({ isParsable }) => isParsable)
    .map((one) => liveIssue("warning", one.element, `${one.setting} ${misreadingText(one)}`));
}

/** An unchanged resource is the same object after a change of the configuration. */
const inItem = memoized((item): readonly MisreadValue[] => {
  const id = attribute(item, "uname") ?? attribute(item, "id") ?? "";
  const resource = RESOURCES.has(item.name) ? id : null;
  const operations = children(item, "operations").flatMap((list) => children(list, "op"));
  return [
    ...inSets(item, resource, ` of ${id}`),
    ...operations.flatMap((op) => inOperation(op, id)),
    ...(item.name.startsWith("rsc_") ? inConstraint(item, ` of ${id}`) : []),
    ...item.children
      .filter(({ name }) => RESOURCES.has(name) || name === "recipient")
      .flatMap((inner) => inItem(inner)),
  ];
});

function inOperation(op: XmlElement, resource: ResourceId): readonly MisreadValue[] {
  const where = ` of the ${attribute(op, "name")} of ${resource}`;
  const own = (["interval", "timeout", "start-delay"] as const).flatMap((name) => {
    const { kind } = OPERATION_OPTIONS[name]!;
    return judge(op, { name, value: attribute(op, name), kind }, resource, where);
  });
  return [...own, ...inSets(op, resource, where)];
}

function inConstraint(element: XmlElement, where: string): readonly MisreadValue[] {
  const value = attribute(element, "score");
  return [
    ...judge(element, { name: "score", value, kind: "score" }, null, where),
    ...element.children.flatMap((inner) => inConstraint(inner, where)),
  ];
}

function inSets(owner: XmlElement, resource: ResourceId | null, where: string): MisreadValue[] {
  return owner.children.flatMap((set) =>
    children(set, "nvpair").flatMap((pair) => {
      const [name, value] = [attribute(pair, "name") ?? "", attribute(pair, "value")];
      const kind = set.name === "utilization" ? "amount" : optionKind(owner, set, name);
      return kind === null ? [] : judge(pair, { name, value, kind }, resource, where);
    }),
  );
}

function judge(
  element: XmlElement,
  { name, value, kind }: { name: string; value: string | null; kind: OptionKind | "amount" },
  resource: ResourceId | null,
  where: string,
): MisreadValue[] {
  const found = value === null ? null : misreading(kind, value);
  if (found === null) return [];
  const setting = `${name}=${JSON.stringify(value!.slice(0, VALUE_SHOWN))}${where}`;
  const isParsable = kind === "amount" || expectedOption(kind, value!) === null;
  return [{ ...found, element, resource, setting, isParsable }];
}
