/**
 * Translates the words of `quorate resource create`, `group`, `clone` and `constraint` to crmsh
 * statements. The words resemble those of pcs, but the defaults and checks are Quorate's. Pure.
 */
import type { XmlElement } from "@quorate/cib";
import { colocation, location, order } from "./constraint-commands.ts";
import { cloneWords, createResource, groupLines } from "./create-commands.ts";
import { type PcsMeaning, statements, usage } from "./subcommand.ts";

export function translateWords(words: readonly string[], root: XmlElement): PcsMeaning {
  const [level, verb, ...rest] = words;
  const [first = "", second = "", ...more] = rest;
  if (verb === "create") return createResource(rest, root, level === "stonith" ? "stonith:" : "");
  if (verb === "clone" || verb === "promotable")
    return statements(cloneWords(first, verb, rest.slice(1)));
  if (verb === "group" && first === "add")
    return statements(...groupLines(second, more, { root, place: [] }));
  if (verb === "group") return statements(...more.map((id) => ["modgroup", second, "remove", id]));
  if (verb === "location") return location(rest);
  if (verb === "order") return order(rest);
  return verb === "colocation" ? colocation(rest) : usage("");
}
