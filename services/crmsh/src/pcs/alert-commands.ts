/** Translates `pcs alert ...` to changes of the `alerts` section. Pure. */
import {
  type XmlElement,
  attribute,
  child,
  children,
  descendants,
  makeElement,
  serializeXml,
} from "@quorate/cib";
import {
  type PcsMeaning,
  type PcsSubcommand,
  type PcsSubcommands,
  calls,
  pairOf,
  usage,
} from "./subcommand.ts";
import { showSection } from "./show-section.ts";

const SHOW: PcsSubcommand = (_, root) => showSection(root, "alerts");
const PAIRS = "[options NAME=VALUE ...] [meta NAME=VALUE ...]";

export const ALERT_COMMANDS: PcsSubcommands = {
  create: createAlert,
  update: updateAlert,
  delete: (ids) => removal("alert", ids),
  remove: (ids) => removal("alert", ids),
  recipient: (args, root) => {
    const [verb = "", ...rest] = args;
    const word = RECIPIENT_COMMANDS[verb];
    return word === undefined
      ? usage("pcs alert recipient add|update|delete ...")
      : word(rest, root);
  },
  "": SHOW,
  config: SHOW,
  show: SHOW,
};

const RECIPIENT_COMMANDS: PcsSubcommands = {
  add: addRecipient,
  update: updateRecipient,
  delete: (ids) => removal("recipient", ids),
  remove: (ids) => removal("recipient", ids),
};

function createAlert(args: readonly string[], root: XmlElement): PcsMeaning {
  const parts = readParts(args);
  const path = parts?.own.get("path");
  if (parts === null || path === undefined) {
    return usage(`pcs alert create path=PATH [id=ID] [description=TEXT] ${PAIRS}`);
  }
  const id = parts.own.get("id") ?? freeId("alert", root);
  return merge(elementOf("alert", id, parts, root));
}

function updateAlert([id = "", ...rest]: readonly string[], root: XmlElement): PcsMeaning {
  const parts = readParts(rest);
  const alert = find("alert", id, root);
  if (parts === null) return usage(`pcs alert update ID [path=PATH] ${PAIRS}`);
  return alert === null ? unknown("alert", id) : merge(elementOf("alert", id, parts, root));
}

function addRecipient([id = "", ...rest]: readonly string[], root: XmlElement): PcsMeaning {
  const parts = readParts(rest);
  if (parts?.own.get("value") === undefined) {
    return usage(`pcs alert recipient add ALERT value=RECIPIENT [id=ID] ${PAIRS}`);
  }
  if (find("alert", id, root) === null) return unknown("alert", id);
  const own = parts.own.get("id") ?? freeId(`${id}-recipient`, root);
  return merge(makeElement("alert", { id }, [elementOf("recipient", own, parts, root)]));
}

function updateRecipient([id = "", ...rest]: readonly string[], root: XmlElement): PcsMeaning {
  const parts = readParts(rest);
  if (parts === null) return usage(`pcs alert recipient update ID [value=RECIPIENT] ${PAIRS}`);
  const alerts = [...descendants(root)].filter(({ name }) => name === "alert");
  const alert = alerts.find((one) => find("recipient", id, one) !== null);
  if (alert === undefined) return unknown("recipient", id);
  const recipient = elementOf("recipient", id, parts, root);
  return merge(makeElement("alert", { id: attribute(alert, "id") ?? "" }, [recipient]));
}

interface Parts {
  /** The element's own attributes: `path`, `value`, `id` and `description`. */
  readonly own: ReadonlyMap<string, string>;
  readonly options: ReadonlyMap<string, string>;
  readonly meta: ReadonlyMap<string, string>;
}

/**
 * Parses the arguments of an alert or a recipient. Returns null if an argument is not a NAME=VALUE
 * pair with a non-empty value.
 */
function readParts(words: readonly string[]): Parts | null {
  const parts = { own: new Map(), options: new Map(), meta: new Map() };
  let into: Map<string, string> = parts.own;
  for (const word of words.filter((one) => !one.startsWith("--"))) {
    const pair = pairOf(word);
    if (word === "options" || word === "meta") into = parts[word];
    else if (pair === null || pair[1] === "") return null;
    else into.set(...pair);
  }
  return parts;
}

/**
 * Builds an alert or recipient element. Reuses existing ids, so that `cibadmin --modify` updates
 * the element in place.
 */
function elementOf(
  name: "alert" | "recipient",
  id: string,
  { own, options, meta }: Parts,
  root: XmlElement,
): XmlElement {
  const present = find(name, id, root);
  const sets = [
    setOf("instance_attributes", options, { id, present }),
    setOf("meta_attributes", meta, { id, present }),
  ];
  return makeElement(name, { ...Object.fromEntries(own), id }, sets.flat());
}

function setOf(
  name: string,
  pairs: ReadonlyMap<string, string>,
  owner: { readonly id: string; readonly present: XmlElement | null },
): readonly XmlElement[] {
  if (pairs.size === 0) return [];
  const present = owner.present === null ? null : child(owner.present, name);
  const id = (present === null ? null : attribute(present, "id")) ?? `${owner.id}-${name}`;
  const known = present === null ? [] : children(present, "nvpair");
  const inner = [...pairs].map(([key, value]) => {
    const old = known.find((pair) => attribute(pair, "name") === key);
    const own = (old === undefined ? null : attribute(old, "id")) ?? `${id}-${key}`;
    return makeElement("nvpair", { id: own, name: key, value });
  });
  return [makeElement(name, { id }, inner)];
}

function merge(alert: XmlElement): PcsMeaning {
  const flags = ["--modify", "--allow-create", "--scope", "alerts"];
  return calls(["crm", "cibadmin", ...flags, "--xml-text", serializeXml(alert)]);
}

function removal(name: "alert" | "recipient", ids: readonly string[]): PcsMeaning {
  if (ids.length === 0)
    return usage(`pcs alert ${name === "alert" ? "" : "recipient "}remove ID ...`);
  const xml = ids.map((id) => serializeXml(makeElement(name, { id })));
  const flags = ["--delete", "--scope", "alerts"];
  return calls(...xml.map((text) => ["crm", "cibadmin", ...flags, "--xml-text", text]));
}

function find(name: string, id: string, root: XmlElement): XmlElement | null {
  const all = [...descendants(root)];
  return all.find((one) => one.name === name && attribute(one, "id") === id) ?? null;
}

function unknown(name: string, id: string): PcsMeaning {
  return usage(`there is no ${name} ${id}; list them with quorate pcs alert config`);
}

function freeId(wanted: string, root: XmlElement): string {
  const taken = new Set([...descendants(root)].map((one) => attribute(one, "id")));
  let id = wanted;
  for (let number = 1; taken.has(id); number += 1) id = `${wanted}-${number}`;
  return id;
}
