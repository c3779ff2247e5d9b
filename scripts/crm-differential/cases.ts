/** Runs one line on a file with a random CIB, and describes the result as the recording does. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { type XmlElement, child, makeElement, pathTo, serializeXml } from "@quorate/cib";
import { type Line, type Outcome, rootOf, wordsOf } from "../pcs-differential/cases.ts";
import { changeOf } from "../pcs-differential/cib-change.ts";
import { type RandomCib, randomCib } from "./random-cib.ts";

/** In this recording, the `batch` of a line is the seed of its CIB, and `cib` is its digest. */
export const RECORDING = join(import.meta.dirname, "testdata", "recorded.txt");

/** The faults of the real tools that are recorded, each with the text that reveals it. */
const FAULTS: Readonly<Record<string, string>> = {
  "!traceback": "Traceback (most recent call last)",
  "!id-ref": "does not reference a valid object",
  "!cloned-member": "is not a valid resource or tag",
};

/** The lines whose output is compared. */
const QUERY = / (?:-g|-W|show)(?: |$)/;
const cibs = new Map<string, RandomCib>();

export interface Ending {
  readonly exit: number;
  readonly output: string;
  readonly errors: string;
  /** The time at which the command ran. */
  readonly nowMs: number;
}

export function cibOf({ batch }: Pick<Line, "batch">): RandomCib {
  const cib = cibs.get(batch) ?? randomCib(Number(batch));
  cibs.set(batch, cib);
  return cib;
}

/** The `change` also has each line that a query prints, as `=TEXT`, and the `FAULTS`. */
export async function outcomeOf(
  line: Line,
  file: string,
  run: (words: readonly string[]) => Promise<Ending>,
): Promise<Outcome> {
  const [{ root }, words] = [cibOf(line), wordsOf(line.text)];
  writeFileSync(file, serializeXml(root));
  const { exit, output, errors, nowMs } = await run(words);
  const change = changeOf(comparable(root), comparable(rootOf(file)), { words, nowMs });
  const printed = QUERY.test(line.text) && exit === 0 ? output.split("\n") : [];
  const answers = printed.filter((text) => text !== "").map((text) => `=${text}`);
  const faults = Object.keys(FAULTS).filter(
    (name) => exit !== 0 && (output + errors).includes(FAULTS[name]!),
  );
  return { exit, change: [...change, ...answers.toSorted(), ...faults] };
}

/** Applies a `change` to the items of the line's CIB. The result is sorted. */
export function itemsAfter(line: Line, change: readonly string[]): string[] {
  const moment = { words: [], nowMs: 0 };
  const start = changeOf(makeElement("cib"), comparable(cibOf(line).root), moment);
  const kept = start.filter((_, at) => !change.includes(`-${at}`));
  return [...kept, ...change.filter((item) => /^[+=]/.test(item))]
    .map((item) => item.replace(/^\+\d+ /, ""))
    .toSorted();
}

/**
 * In Quorate, a move or a promotion of a resource within a clone applies to the clone. Returns the
 * line that says so to the real tools, or null for any other line.
 */
export function equivalentOf(line: Line): string | null {
  const [, id] =
    /-r (\S+) -[MBU]/.exec(line.text) ??
    /resource (?:move|ban|clear|promote|demote) (\S+)/.exec(line.text) ??
    [];
  const path = pathOf(line, id);
  if (path.length < 2 || path[0]?.name !== "clone") return null;
  return line.text.replace(` ${id}`, ` ${path[0].attributes["id"]}`);
}

/** Returns the elements from the outermost resource down to the named one, or none. */
export function pathOf(line: Line, id = ""): readonly XmlElement[] {
  const resources = child(child(cibOf(line).root, "configuration")!, "resources")!;
  return pathTo(resources, id.replace(/:\d+$/, "")) ?? [];
}

/**
 * Lists all resources by id, members too, so that a change repeats only one resource. Removes the
 * default `type="string"`, which crmsh drops from every expression when it writes the CIB.
 */
function comparable(element: XmlElement): XmlElement {
  const { name, attributes, children } = element;
  if (name === "resources")
    return makeElement(name, {}, children.flatMap(flattened).toSorted(byId));
  const { type, ...others } = attributes;
  const isDefault = name === "expression" && type === "string";
  return makeElement(name, isDefault ? others : attributes, children.map(comparable));
}

function flattened(resource: XmlElement): XmlElement[] {
  const members = resource.children.filter(({ name }) => name === "primitive" || name === "group");
  const children = resource.children.map((one) =>
    members.includes(one) ? makeElement("member", { id: one.attributes["id"] ?? "" }) : one,
  );
  return [{ ...resource, children }, ...members.flatMap(flattened)];
}

function byId(a: XmlElement, b: XmlElement): number {
  return (a.attributes["id"] ?? "") < (b.attributes["id"] ?? "") ? -1 : 1;
}
