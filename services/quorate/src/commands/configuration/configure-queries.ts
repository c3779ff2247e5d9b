/** The forms of `quorate configure` that only read: `show` and `get_property`. */
import {
  CLUSTER_OPTIONS,
  type XmlElement,
  child,
  descendants,
  isTrue,
  serializeXml,
} from "@quorate/cib";
import { type Cli, CommandFailure, EXIT, fetchCib } from "@quorate/cli";
import { nearestWordHint, printConfiguration, selectedIds } from "@quorate/dialects";
import { defaultProperty, storedProperty } from "@quorate/operations";
import { visibleText } from "@quorate/terminal";
import type { Target } from "../../targets/cib-target.ts";

export async function show(cli: Cli, target: Target, words: readonly string[]): Promise<number> {
  const { root } = await fetchCib(target.client);
  const isXml = words[0] === "xml";
  const filters = words.slice(isXml ? 1 : 0);
  if (isXml && filters.length === 0) {
    cli.environment.write(serializeXml(root, { indent: true }));
    return EXIT.ok;
  }
  const ids = selectedIds(root, filters);
  if (filters.length > 0 && ids.length === 0) return EXIT.ok;
  const { text, unknown } = printConfiguration(root, ids);
  if (unknown.length > 0) {
    const missing = unknown.map((id) => describeMissing(root, id)).join("; ");
    throw new CommandFailure(EXIT.notFound, missing);
  }
  const shown = isXml ? ids.map((id) => xmlOf(root, id)).join("") : text;
  // Escape control characters on a terminal, but write values unchanged to a file or pipe
  cli.environment.write(cli.environment.isTerminal ? visibleText(shown) : shown);
  return EXIT.ok;
}

function xmlOf(root: XmlElement, id: string): string {
  const found = [...descendants(child(root, "configuration") ?? root)].find(
    ({ name, attributes }) =>
      !name.endsWith("_ref") && (attributes["uname"] ?? attributes["id"]) === id,
  );
  return found === undefined ? "" : serializeXml(found, { indent: true });
}

function describeMissing(root: XmlElement, id: string): string {
  return `there is no ${id}${nearestWordHint(id, printConfiguration(root).ids)}`;
}

/** Prints the values of properties, or their names if none is given. `--true` prints booleans. */
export async function getProperty(
  cli: Cli,
  target: Target,
  words: readonly string[],
): Promise<number> {
  const cib = await fetchCib(target.client);
  const names = words.filter((word) => word !== "-t" && word !== "--true");
  const isTest = names.length < words.length;
  if (names.length === 0) for (const name of Object.keys(CLUSTER_OPTIONS)) cli.print(name);
  for (const name of names) {
    const value = storedProperty(cib, name) ?? defaultProperty(name);
    if (value === null && !isTest) throw new CommandFailure(EXIT.notFound, `${name} is not set`);
    cli.printLine(isTest ? String(isTrue(value)) : (value ?? ""));
  }
  return EXIT.ok;
}
