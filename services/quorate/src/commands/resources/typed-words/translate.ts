/** Translates the words of `quorate group` and `quorate constraint` to crmsh statements. Pure. */
import { type XmlElement, findResource } from "@quorate/cib";
import { colocation, location, order } from "./constraint-commands.ts";
import { type TypedMeaning, USAGE, statements } from "./subcommand.ts";

export function translateWords(words: readonly string[], root: XmlElement): TypedMeaning {
  const [, verb, ...rest] = words;
  if (verb === "location") return location(rest);
  if (verb === "order") return order(rest);
  if (verb === "colocation") return colocation(rest);
  if (verb !== "group") return USAGE;
  const [change = "", group = "", ...members] = rest;
  const isNew = change === "add" && findResource(root, group)?.name !== "group";
  if (isNew) return statements(["group", group, ...members]);
  return statements(...members.map((id) => ["modgroup", group, change, id]));
}
