/** Finds the properties and node attributes that the text of `quorate apply` omits. Pure. */
import {
  CLUSTER_OPTIONS,
  type ClusterOptionName,
  PROTECTED_PROPERTIES,
  type XmlElement,
  attribute,
  descendants,
  readClusterOption,
} from "@quorate/cib";
import { maskValue } from "@quorate/core";
import { Draft, type DraftElement } from "./draft.ts";
import { someOf } from "./keep-state.ts";
import { propertyNames } from "./set-properties.ts";
import { containersOf, stateOf } from "./state-owners.ts";
import type { Statement } from "./statement.ts";

interface OmittedSetting {
  readonly pair: DraftElement;
  readonly name: string;
  /** Such as `rack of node ash`. */
  readonly title: string;
  /** False for a property that has its default, or that the cluster writes itself. */
  readonly isDrift: boolean;
  readonly isProtected: boolean;
}

const OF_CLUSTER = [
  "cluster-infrastructure",
  "cluster-name",
  "dc-version",
  "have-watchdog",
  "last-lrm-refresh",
];

/** Lists the operators' state, the values that agents have created, and the omitted settings. */
export function keptSettings(
  statements: readonly Statement[],
  live: XmlElement,
): readonly string[] {
  const draft = new Draft(live);
  const state = stateOf(draft);
  const ofAgents = state.flatMap(({ isRecorded, title }) => (isRecorded ? title : []));
  const ofOperators = state
    .filter(({ owner }) => owner === "operator")
    .map(({ title, element }) => [title, element.get("value") ?? []].flat().join(": "));
  const others = omittedSettings(statements, draft).map((one) =>
    one.isDrift ? textOf(one) : one.title,
  );
  const summed = ofAgents.length === 0 ? [] : [`written by agents: ${someOf(ofAgents)}`];
  return [...ofOperators, ...summed, ...new Set(others)];
}

/** Returns the settings that an exact text must name, because they are never reset. */
export function omittedProtected(
  statements: readonly Statement[],
  live: XmlElement,
): readonly string[] {
  return omittedSettings(statements, new Draft(live))
    .filter(({ isDrift, isProtected }) => isDrift && isProtected)
    .map(({ name, pair }) => `${name}=${pair.get("value")}`);
}

export function withoutOmittedSettings(
  root: XmlElement,
  statements: readonly Statement[],
): XmlElement {
  const draft = new Draft(root);
  for (const { pair, isDrift, isProtected } of omittedSettings(statements, draft))
    if (isDrift && !isProtected)
      (pair.parent!.children.length === 1 ? pair.parent! : pair).remove();
  return draft.toRoot();
}

/** Leaves out state. */
function omittedSettings(
  statements: readonly Statement[],
  draft: Draft,
): readonly OmittedSetting[] {
  const named = new Set(statements.flatMap(titlesIn));
  const state = new Set(stateOf(draft).map(({ element }) => element));
  const owners = [...containersOf(draft)].filter(([, { place }]) =>
    ["node", "property"].includes(place),
  );
  return owners.flatMap(([within, { place, element }]) =>
    element.all("nvpair").flatMap((pair) => {
      const name = pair.get("name") ?? "";
      const title = `${name} of ${within}`;
      if (state.has(pair) || named.has(title.toLowerCase())) return [];
      if (place === "node") return { pair, name, title, isDrift: true, isProtected: false };
      const names = propertyNames(name);
      const isDrift = !OF_CLUSTER.includes(name) && !isDefault(names, pair.get("value") ?? "");
      return {
        pair,
        name,
        title,
        isDrift,
        isProtected: names.some((one) => PROTECTED_PROPERTIES.includes(one)),
      };
    }),
  );
}

function titlesIn(statement: Statement): readonly string[] {
  if (statement.kind !== "define") return [];
  const { element } = statement;
  const isNode = element.name === "node";
  if (!isNode && element.name !== "cluster_property_set") return [];
  const within = isNode ? `node ${attribute(element, "uname")}` : "the cluster";
  return [...descendants(element)]
    .flatMap((one) => (one.name === "nvpair" ? (attribute(one, "name") ?? []) : []))
    .flatMap((name) => (isNode ? name : propertyNames(name)))
    .map((name) => `${name} of ${within}`.toLowerCase());
}

function isDefault(names: readonly string[], value: string): boolean {
  const name = names.find((one): one is ClusterOptionName => Object.hasOwn(CLUSTER_OPTIONS, one));
  return name !== undefined && readClusterOption(name, value) === readClusterOption(name, null);
}

function textOf({ pair, name, title }: OmittedSetting): string {
  return `${title}: ${maskValue(name, pair.get("value") ?? "").text}`;
}
