/** Computes the difference between two documents as a crm_diff patch (format 2). Pure. */
import {
  type XmlElement,
  attribute,
  makeElement,
  readVersion,
  sameIdentity,
  withChildren,
  withVersion,
} from "@quorate/cib";

/**
 * Returns the patch, or null if the documents are equal. If `versions` is true, the patch records
 * the CIB versions of both documents.
 */
export function makePatch(
  before: XmlElement,
  after: XmlElement,
  { versions }: { readonly versions: boolean },
): XmlElement | null {
  const changes = [
    ...deletions(before, after, stepOf(after)),
    ...changesOf(before, after, stepOf(after), versions),
  ];
  if (changes.length === 0) return null;
  const ends = [versionOf("source", before), versionOf("target", after)];
  const reported = versions ? [makeElement("version", {}, ends)] : [];
  return makeElement("diff", { format: "2" }, [...reported, ...changes]);
}

const VERSION_NAMES: ReadonlySet<string> = new Set(["admin_epoch", "epoch", "num_updates"]);

function versionOf(name: string, root: XmlElement): XmlElement {
  return withVersion(makeElement(name), readVersion(root)).root;
}

/** Returns the element's XPath step, such as `/node[@id='1']`. */
export function stepOf(element: XmlElement): string {
  const id = attribute(element, "id");
  return id === null ? `/${element.name}` : `/${element.name}[@id='${id}']`;
}

/**
 * Finds the child of `among` that corresponds to `inner`, a child of `parent`. Children are matched
 * by element name and id. Children with the same name and no id are matched by position.
 */
export function counterpart(
  inner: XmlElement,
  parent: XmlElement,
  among: XmlElement,
): XmlElement | null {
  const place = parent.children.filter((one) => sameIdentity(one, inner)).indexOf(inner);
  return among.children.filter((one) => sameIdentity(one, inner))[place] ?? null;
}

function deletions(before: XmlElement, after: XmlElement, path: string): XmlElement[] {
  return before.children.flatMap((inner) => {
    const own = path + stepOf(inner);
    const other = counterpart(inner, before, after);
    if (other !== null) return deletions(inner, other, own);
    return [makeElement("change", { operation: "delete", path: own })];
  });
}

function changesOf(
  before: XmlElement,
  after: XmlElement,
  path: string,
  versions: boolean,
): XmlElement[] {
  const kept = before.children.filter((one) => counterpart(one, before, after) !== null);
  const inner = after.children.flatMap((one, at) => {
    const old = counterpart(one, after, before);
    if (old !== null) return changesOf(old, one, path + stepOf(one), versions);
    return [makeElement("change", { operation: "create", path, position: String(at) }, [one])];
  });
  return [
    ...attributeChanges(before, after, { path, versions }),
    ...inner,
    ...moves(kept, after, path),
  ];
}

/**
 * Returns the patch's `move` operations if the children that exist in both documents are in a
 * different order.
 */
function moves(kept: readonly XmlElement[], after: XmlElement, path: string): XmlElement[] {
  const order = kept.map((one) => `${one.name} ${attribute(one, "id") ?? ""}`);
  const wanted = after.children
    .map((one, at) => ({ one, at, key: `${one.name} ${attribute(one, "id") ?? ""}` }))
    .filter(({ key }) => order.includes(key));
  const isSame = wanted.every(({ key }, at) => key === order[at]);
  return isSame
    ? []
    : wanted.map(({ one, at }) =>
        makeElement("change", {
          operation: "move",
          path: path + stepOf(one),
          position: String(at),
        }),
      );
}

interface AttributeOptions {
  readonly path: string;
  readonly versions: boolean;
}

function attributeChanges(
  before: XmlElement,
  after: XmlElement,
  { path, versions }: AttributeOptions,
): XmlElement[] {
  const isIncluded = (name: string): boolean =>
    versions || after.name !== "cib" || !VERSION_NAMES.has(name);
  const set = Object.entries(after.attributes)
    .filter(([name, value]) => isIncluded(name) && attribute(before, name) !== value)
    .map(([name, value]) => makeElement("change-attr", { name, operation: "set", value }));
  const unset = Object.keys(before.attributes)
    .filter((name) => isIncluded(name) && attribute(after, name) === null)
    .map((name) => makeElement("change-attr", { name, operation: "unset" }));
  if (set.length + unset.length === 0) return [];
  return [
    makeElement("change", { operation: "modify", path }, [
      makeElement("change-list", {}, [...set, ...unset]),
      makeElement("change-result", {}, [withChildren(after, [])]),
    ]),
  ];
}
