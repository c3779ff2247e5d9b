/**
 * Minimizes a CIB on which the scheduler differs from Pacemaker. Elements and attributes are
 * removed as long as the difference remains, so the result shows which rule is involved.
 */
import type { XmlElement } from "@quorate/cib";
import { parseXml, serializeXml, withAttribute, withChildren } from "@quorate/cib";

/**
 * Elements whose attributes are never removed while shrinking, because a missing attribute would
 * change what the element means to Pacemaker.
 */
const WHOLE: ReadonlySet<string> = new Set([
  "cib",
  "node",
  "node_state",
  "nvpair",
  "primitive",
  "lrm_resource",
  "lrm_rsc_op",
]);

/** Shrinks `xml`, calling `differs` on each candidate. Returns null if `xml` cannot be parsed. */
export async function shrink(
  xml: string,
  differs: (xml: string) => Promise<boolean>,
): Promise<string | null> {
  const parsed = parseXml(xml);
  if (!parsed.ok) return null;
  let root = parsed.value;
  const accept = async (smaller: XmlElement): Promise<boolean> => {
    if (!(await differs(serializeXml(smaller)))) return false;
    root = smaller;
    return true;
  };
  for (let before = Infinity; size(root) < before;) {
    before = size(root);
    await shrinkBelow([], accept, () => root);
  }
  return serializeXml(root);
}

type Path = readonly number[];

/**
 * Shrinks the element at `path`. First tries to remove its children (largest chunks first), then
 * its attributes, and then shrinks each remaining child.
 */
async function shrinkBelow(
  path: Path,
  accept: (root: XmlElement) => Promise<boolean>,
  root: () => XmlElement,
): Promise<void> {
  for (
    let length = Math.ceil(at(root(), path).children.length / 2);
    length > 0;
    length = length === 1 ? 0 : Math.ceil(length / 2)
  ) {
    for (let from = at(root(), path).children.length - length; from > -length; from -= length) {
      const start = Math.max(0, from),
        end = from + length;
      await accept(
        change(root(), path, (element) =>
          withChildren(
            element,
            element.children.filter((_, index) => index < start || index >= end),
          ),
        ),
      );
    }
  }
  const { name: element, attributes } = at(root(), path);
  for (const name of WHOLE.has(element) ? [] : Object.keys(attributes)) {
    if (name !== "id") await accept(change(root(), path, (one) => withAttribute(one, name, null)));
  }
  for (let index = 0; index < at(root(), path).children.length; index++)
    await shrinkBelow([...path, index], accept, root);
}

function at(root: XmlElement, path: Path): XmlElement {
  return path.reduce((element, index) => element.children[index] ?? element, root);
}

function change(
  root: XmlElement,
  [index, ...rest]: Path,
  how: (element: XmlElement) => XmlElement,
): XmlElement {
  return index === undefined
    ? how(root)
    : withChildren(
        root,
        root.children.map((child, position) =>
          position === index ? change(child, rest, how) : child,
        ),
      );
}

function size({ attributes, children }: XmlElement): number {
  return 1 + Object.keys(attributes).length + children.reduce((sum, child) => sum + size(child), 0);
}
