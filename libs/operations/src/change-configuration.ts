/** Applies the statements of a `define` intent, all or nothing. They may come in any order. */
import {
  type CibError,
  type XmlElement,
  attribute,
  child,
  children,
  configurationOf,
  descendants,
  keepMaskedValues,
  withAttribute,
  withCanonicalCase,
  withChildren,
  withSection,
} from "@quorate/cib";
import { type Issue, type Result, err, ok } from "@quorate/core";
import type { DefineIntent } from "./intent.ts";
import { type OperatorState, keepLiveState } from "./keep-state.ts";
import { withoutOmittedSettings } from "./omitted-settings.ts";
import type { Planning } from "./planning.ts";
import { StatementsRefused } from "./refusal.ts";
import { ConfigurationDraft } from "./configuration-draft.ts";
import type { ChangeMode, Statement } from "./statement.ts";

const OPERATOR_STATE: Readonly<Record<Exclude<ChangeMode, "create">, OperatorState>> = {
  update: "write",
  replace: "warn",
  apply: "keep",
};

/** @throws StatementsRefused */
export function defineElements({ draft, warnings }: Planning, intent: DefineIntent): void {
  const live = draft.toRoot();
  const changed = changeConfiguration(live, intent.statements, intent.mode);
  if (!changed.ok) throw new StatementsRefused(changed.error);
  // A mask that matches no value is refused when the change is stored
  const { element: unmasked } = keepMaskedValues(changed.value, live);
  const root = intent.isExact ? withoutOmittedSettings(unmasked, intent.statements) : unmasked;
  const kept =
    intent.mode === "create"
      ? { root, warnings: [] }
      : keepLiveState(live, root, OPERATOR_STATE[intent.mode], explicitNames(intent));
  warnings.push(...kept.warnings);
  draft.configuration.replaceChildren(child(kept.root, "configuration")!.children);
}

/** A statement that deletes or sets one item is no saved copy, and means what it says. */
function explicitNames({ statements }: DefineIntent): readonly string[] {
  return statements.flatMap((one) => {
    if (one.kind === "delete") return one.ids.map(({ text }) => text);
    return one.kind === "set" ? one.path.text.split(".").slice(-1) : [];
  });
}

/**
 * Returns the CIB with the statements applied. `root` is the whole CIB, but only its
 * `configuration` section changes.
 */
export function changeConfiguration(
  root: XmlElement,
  statements: readonly Statement[],
  mode: ChangeMode,
): Result<XmlElement, CibError> {
  const draft = new ConfigurationDraft(configurationOf(root), mode);
  // Apply `monitor` and `fencing_topology` statements last, because they can depend on resources
  // and nodes that are defined later in the text
  const isLate = (statement: Statement): boolean =>
    statement.kind === "monitor" ||
    (statement.kind === "define" && statement.element.name === "fencing-topology");
  for (const statement of [
    ...statements.filter((one) => !isLate(one)),
    ...statements.filter(isLate),
  ]) {
    if (statement.kind === "define") draft.define(statement.element, statement.word);
    else if (statement.kind === "delete") draft.delete(statement.ids);
    else if (statement.kind === "regroup") draft.regroup(statement.change);
    else if (statement.kind === "set") draft.setValue(statement.path, statement.value);
    else draft.addMonitor(statement.resource, statement.operation);
  }
  const changed = withReferences(draft.finish(), draft.issues);
  if (draft.issues.length > 0) return err({ code: draft.code, issues: draft.issues });
  return ok(withSection(root, withCanonicalCase(changed)));
}

/**
 * Element types whose `id` attribute refers to another element instead of identifying the element
 * itself.
 */
const NAMING: ReadonlySet<string> = new Set(["resource_ref", "obj_ref", "role"]);

/**
 * Resolves `$id-ref` shortcuts. crmsh lets an `$id-ref` name a resource or constraint instead of an
 * attribute set or rule inside it. Each such reference is replaced with the id of the inner
 * element.
 */
function withReferences(configuration: XmlElement, issues: Issue[]): XmlElement {
  const references = [...descendants(configuration)].filter(
    (element) => attribute(element, "id-ref") !== null && element.name !== "nvpair",
  );
  if (references.length === 0) return configuration;
  const owners = [...descendants(configuration)].filter(({ name }) => !NAMING.has(name));
  const byId = new Map(owners.map((element) => [attribute(element, "id") ?? "", element]));
  const resolved = new Map<XmlElement, XmlElement>();
  for (const element of references) {
    const id = attribute(element, "id-ref") ?? "";
    const target = byId.get(id);
    if (target === undefined || target.name === element.name) continue;
    const [inner] = children(target, element.name).flatMap((set) => attribute(set, "id") ?? []);
    if (inner !== undefined) {
      resolved.set(element, withAttribute(element, "id-ref", inner));
    } else {
      const message = `$id-ref=${id}: ${id} has no ${element.name} with an id`;
      issues.push({ severity: "error", path: "", place: element.place, message });
    }
  }
  return resolved.size === 0 ? configuration : replaced(configuration, resolved);
}

function replaced(element: XmlElement, by: ReadonlyMap<XmlElement, XmlElement>): XmlElement {
  const found = by.get(element);
  if (found !== undefined) return found;
  const inside = element.children.map((inner) => replaced(inner, by));
  const isSame = inside.every((inner, at) => inner === element.children[at]);
  return isSame ? element : withChildren(element, inside);
}
