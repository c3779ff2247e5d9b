/**
 * Validates a changed CIB incrementally. Elements are immutable, so results are cached per element
 * and the cost depends only on the size of the change. The rules are those of check-cib.ts, but
 * only check-cib.ts produces error messages.
 */
import { CONFIGURATION_SCHEMA, definesId } from "../schema/schema-configuration.ts";
import type { XmlElement } from "../types.ts";
import { attribute } from "../xml/element.ts";
import { memoized } from "../xml/memoize.ts";
import { checkSizes } from "./check-sizes.ts";
import { checkStructure } from "./check-structure.ts";
import { IssueList } from "./issue-list.ts";

/** The ids that a section defines and refers to. */
interface Ids {
  /** Maps each id to its element name. */
  readonly defined: ReadonlyMap<string, string>;
  /** The ids of the templates that primitives refer to. */
  readonly templates: ReadonlySet<string>;
  /** True if no id is defined twice. */
  readonly areUnique: boolean;
}

/**
 * True if `checkCib` would certainly find no error outside the status section. False means that
 * `checkCib` must be run to find out.
 */
export function isKnownValid(root: XmlElement): boolean {
  if (root.name !== "cib" || attribute(root, "validate-with") === "none") return false;
  if (!hasValidSizes(root) || !isValidElement(root)) return false;
  if (!root.children.every(isValidTree)) return false;
  const parts = root.children.filter(({ name }) => name === "configuration");
  return parts.length === 1 && hasValidIds(parts[0]!.children);
}

/** Size limits apply within a section, so each section is checked separately. */
function hasValidSizes(root: XmlElement): boolean {
  return root.children.every(
    ({ name, children }) => name !== "configuration" || children.every(isValidSize),
  );
}

const isValidSize = memoized((section): boolean => {
  const issues = new IssueList();
  checkSizes({ element: section, above: null }, issues);
  return issues.errors === 0;
});

function isValidElement(element: XmlElement): boolean {
  const issues = new IssueList();
  const options = { issues, lenient: false, stopAt: "status", isFlat: true };
  checkStructure({ element, above: null }, CONFIGURATION_SCHEMA, options);
  return issues.errors === 0;
}

function isValidTree(element: XmlElement): boolean {
  if (element.name === "status") return true;
  return element.children.length === 0 ? isValidElement(element) : isValidParent(element);
}

const isValidParent = memoized(
  (element): boolean => isValidElement(element) && element.children.every(isValidTree),
);

function hasValidIds(sections: readonly XmlElement[]): boolean {
  const all = sections.map(idsOf);
  if (!all.every(({ areUnique }) => areUnique)) return false;
  const areDisjoint = sections.every((section, at) =>
    sections.slice(at + 1).every((other) => hasDisjointIds(section)(other)),
  );
  if (!areDisjoint) return false;
  const isTemplate = (id: string): boolean =>
    all.some(({ defined }) => defined.get(id) === "template");
  return all.every(({ templates }) => [...templates].every(isTemplate));
}

/** True if the two sections have no id in common. */
const hasDisjointIds = memoized((section) =>
  memoized((other): boolean => {
    const [few, many] = [idsOf(section).defined, idsOf(other).defined].toSorted(
      (a, b) => a.size - b.size,
    );
    for (const id of few!.keys()) if (many!.has(id)) return false;
    return true;
  }),
);

const idsOf = memoized((section): Ids => {
  const defined = new Map<string, string>();
  const templates = new Set<string>();
  let count = 0;
  const visit = (element: XmlElement): void => {
    const id = definesId(element.name) ? attribute(element, "id") : null;
    if (id !== null) {
      defined.set(id, element.name);
      count += 1;
    }
    const template = element.name === "primitive" ? attribute(element, "template") : null;
    if (template !== null) templates.add(template);
    for (const inner of element.children) visit(inner);
  };
  visit(section);
  return { defined, templates, areUnique: defined.size === count };
});
