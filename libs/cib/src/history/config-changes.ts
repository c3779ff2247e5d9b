/** Lists the differences between two configurations, with their old and new values. Pure. */
import type { XmlElement } from "../types.ts";
import { attribute, child, equalElements } from "../xml/element.ts";
import type { DocumentPair } from "./changed-part.ts";

export interface ConfigChange {
  readonly kind: "added" | "removed" | "changed";
  /** The changed object, such as `primitive db`, `node n1` or `property`. */
  readonly subject: string;
  /** The setting, such as `config` or `meta target-role`. Empty unless the kind is `changed`. */
  readonly setting: string;
  /** Null if there was no value. For a removed subject, all its settings. */
  readonly before: string | null;
  /** Null if there is no value. For an added subject, all its settings. */
  readonly after: string | null;
  /** True if a secret in `before` or `after` is masked. */
  readonly isMasked: boolean;
}

type Settings = Map<string, string>;
type Subjects = ReadonlyMap<string, Settings>;

/** Sections that are described as one subject, because users do not name their entries. */
const OPTION_SECTIONS: ReadonlyMap<string, string> = new Map([
  ["crm_config", "property"],
  ["rsc_defaults", "rsc_defaults"],
  ["op_defaults", "op_defaults"],
]);
const RESOURCES: ReadonlySet<string> = new Set(["primitive", "group", "clone", "master", "bundle"]);
/** Elements that add nothing to the names of the settings inside them. */
const TRANSPARENT: ReadonlySet<string> = new Set([
  "cluster_property_set",
  "instance_attributes",
  "operations",
]);
const VALUE_LENGTH_MAX = 500;

/**
 * Compares the documents of `real`, and takes the values from `shown`: the same documents, with
 * secrets masked. A changed secret is therefore listed, although both of its values look alike.
 */
export function configChanges(real: DocumentPair, shown: DocumentPair = real): ConfigChange[] {
  const [old, next] = [subjectsOf(real.before), subjectsOf(real.after)];
  const [oldShown, nextShown] =
    shown === real ? [old, next] : [subjectsOf(shown.before), subjectsOf(shown.after)];
  const changes: ConfigChange[] = [];
  for (const subject of new Set([...next.keys(), ...old.keys()])) {
    const add = (kind: ConfigChange["kind"], setting: string): void => {
      const [before, after] = [
        valueOf(oldShown, subject, setting),
        valueOf(nextShown, subject, setting),
      ];
      const isMasked =
        before !== valueOf(old, subject, setting) || after !== valueOf(next, subject, setting);
      changes.push({ kind, subject, setting, before: cut(before), after: cut(after), isMasked });
    };
    const [was, is] = [old.get(subject), next.get(subject)];
    if (was === undefined) add("added", "");
    else if (is === undefined) add("removed", "");
    else
      for (const setting of new Set([...is.keys(), ...was.keys()]))
        if (was.get(setting) !== is.get(setting)) add("changed", setting);
  }
  if (changes.length > 0 || equalElements(real.before, real.after)) return changes;
  const layout = { subject: "configuration", setting: "order or ids", before: null, after: null };
  return [{ kind: "changed", ...layout, isMasked: false }];
}

/** Formats a change, such as `primitive db: config /a -> /b`. */
export function configChangeText(change: Omit<ConfigChange, "isMasked">): string {
  const { kind, subject, setting, before, after } = change;
  if (kind !== "changed") {
    const settings = before ?? after ?? "";
    return settings === "" ? `${subject}: ${kind}` : `${subject}: ${kind} (${settings})`;
  }
  if (before === null && after === null) return `${subject}: ${setting} changed`;
  const text = (value: string | null): string => (value === null ? "(unset)" : quoted(value));
  return `${subject}: ${setting} ${text(before)} -> ${text(after)}`;
}

/** Returns one setting's value, or all settings of the subject if `setting` is empty. */
function valueOf(subjects: Subjects, subject: string, setting: string): string | null {
  const settings = subjects.get(subject);
  if (settings === undefined) return null;
  if (setting !== "") return settings.get(setting) ?? null;
  return [...settings].map(([name, value]) => `${name}=${quoted(value)}`).join(", ");
}

function subjectsOf(root: XmlElement): Subjects {
  const subjects = new Map<string, Settings>(
    [...OPTION_SECTIONS.values()].map((name) => [name, new Map()]),
  );
  const addSubject = (element: XmlElement): void => {
    const settings: Settings = new Map();
    const { id = "", uname = id, ...others } = element.attributes;
    subjects.set(`${element.name} ${uname}`, settings);
    for (const [name, value] of Object.entries(others)) put(settings, name, value);
    for (const inner of element.children) {
      if (RESOURCES.has(inner.name)) {
        put(settings, "members", attribute(inner, "id") ?? "");
        addSubject(inner);
      } else collect(settings, inner, "");
    }
  };
  for (const section of child(root, "configuration")?.children ?? []) {
    const options = subjects.get(OPTION_SECTIONS.get(section.name) ?? "");
    for (const entry of section.children) {
      if (options === undefined) addSubject(entry);
      else for (const inner of entry.children) collect(options, inner, "");
    }
  }
  return subjects;
}

/** Adds the settings in `element`. `prefix` names the elements between it and the subject. */
function collect(settings: Settings, element: XmlElement, prefix: string): void {
  const { id = "", ...attributes } = element.attributes;
  if (element.name === "nvpair") {
    const { name = "", value, "id-ref": reference } = attributes;
    const text = value ?? (reference === undefined ? "" : `@${reference}`);
    return put(settings, `${prefix}${name || "nvpair"}`, text);
  }
  const label = labelOf(element);
  const isOperation = element.name === "op";
  const own = Object.entries(attributes).filter(([name]) => !isOperation || name !== "name");
  const isBare = own.length === 0 && element.children.length === 0;
  // An element such as <role id="observer"/> says everything with its id
  if (isBare && label !== "" && label !== "meta ") put(settings, `${prefix}${label}`.trim(), id);
  for (const [name, value] of own) put(settings, `${prefix}${label}${name}`, value);
  for (const inner of element.children) collect(settings, inner, `${prefix}${label}`);
}

function labelOf(element: XmlElement): string {
  if (TRANSPARENT.has(element.name)) return "";
  if (element.name === "meta_attributes") return "meta ";
  return element.name === "op" ? `op ${attribute(element, "name") ?? ""} ` : `${element.name} `;
}

/** A setting that occurs several times gets all its values, in document order. */
function put(settings: Settings, name: string, value: string): void {
  const present = settings.get(name);
  settings.set(name, present === undefined ? value : `${present} ${value}`);
}

function quoted(value: string): string {
  return /^[^\s",;]+$/.test(value) ? value : JSON.stringify(value);
}

function cut(value: string | null): string | null {
  if (value === null || value.length <= VALUE_LENGTH_MAX) return value;
  // Do not end in half of a surrogate pair
  return `${value.slice(0, VALUE_LENGTH_MAX).replace(/[\uD800-\uDBFF]$/, "")}...`;
}
