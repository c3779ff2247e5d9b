/**
 * Parses `node`, `property`, `rsc_defaults`, `op_defaults`, `tag` and `fencing_topology`
 * statements.
 */
import type { XmlElement } from "@quorate/cib";
import { elementAt } from "./element-with-source-position.ts";
import { readPairSet, readPairs } from "./read-pairs.ts";
import { readId } from "./read-resource.ts";
import { readRules } from "./read-rule.ts";
import type { WordReader } from "./word-reader.ts";

const NODE_TYPES: Readonly<Record<string, string>> = {
  normal: "member",
  member: "member",
  ping: "ping",
  remote: "remote",
};

/** Parses `node [ID:] NAME[:TYPE] [attributes NAME=VALUE ...] [utilization NAME=VALUE ...]`. */
export function readNode(words: WordReader): XmlElement {
  const place = words.place();
  const id = readSetId(words);
  const [uname, type] = words.takeMatch(/^([^:=\s]+)(?::(\w+))?$/) ?? [];
  if (uname === undefined) return words.fail("the name of a node");
  const known = type === undefined || type === "" ? null : NODE_TYPES[type.toLowerCase()];
  if (known === undefined) words.fail(`a node type (${Object.keys(NODE_TYPES).join(", ")})`);
  const [description] = words.takeMatch(/^description=(.*)$/is) ?? [];
  const children: XmlElement[] = [];
  if (/^[^=]+=/.test(words.peek()?.text ?? ""))
    children.push(readPairSet(words, "instance_attributes"));
  for (;;) {
    if (words.takeWord("attributes")) children.push(readPairSet(words, "instance_attributes"));
    else if (words.takeWord("utilization")) children.push(readPairSet(words, "utilization"));
    else break;
  }
  words.end("attributes or utilization", ["attributes", "utilization"]);
  return elementAt("node", {
    attributes: { id, uname, type: known, description },
    children,
    place,
  });
}

/** Parses `[ID:] [rule ...] NAME=VALUE ...` after `property`, `rsc_defaults` or `op_defaults`. */
export function readOptionSet(words: WordReader, name: string): XmlElement {
  const place = words.place();
  const id = readSetId(words);
  const children = [...readRules(words), ...readPairs(words)];
  const pair = children.find((inner) => inner.name === "nvpair");
  if (pair === undefined && id === null) words.fail("NAME=VALUE");
  words.end("NAME=VALUE");
  return elementAt(name, { attributes: { id }, children, place });
}

/** Parses a set's id, written as `$id=ID` or, by newer versions of crmsh, as `ID:`. */
function readSetId(words: WordReader): string | null {
  return (words.takeMatch(/^\$id=(.+)$/i) ?? words.takeMatch(/^([^:=\s]+):$/))?.[0] ?? null;
}

/** Parses `tag ID[:] ID ...`. */
export function readTag(words: WordReader): XmlElement {
  const place = words.place();
  const id = words.takeMatch(/^([^:=\s]+):$/)?.[0] ?? readId(words, "tag");
  const first = words.take("the id of a resource or node to tag");
  const children = [first, ...words.takeAll()].map((word) =>
    elementAt("obj_ref", { attributes: { id: word.text }, place: word.place }),
  );
  return elementAt("tag", { attributes: { id }, children, place });
}

/**
 * Parses `fencing_topology [TARGET:] DEVICE[,DEVICE] ...`, with levels in the order in which they
 * are tried. Levels before the first target apply to every node and get no `target` attribute.
 */
export function readTopology(words: WordReader): XmlElement {
  const place = words.place();
  const levels: XmlElement[] = [];
  let target: Readonly<Record<string, string>> = {};
  let index = 0;
  for (let word = words.peek(); word !== null; word = words.peek()) {
    const next = readTarget(words);
    if (next !== null) {
      target = next;
      index = 0;
      if (/^$|:$/.test(words.peek()?.text ?? ""))
        words.fail("a fence device, or a comma-separated list of devices");
      continue;
    }
    const devices = words.take("a fence device").text;
    index += 1;
    const attributes = { ...target, index: String(index), devices };
    levels.push(elementAt("fencing-level", { attributes, place: word.place }));
  }
  if (levels.length === 0) words.fail("NODE: DEVICE, or a fence device for all nodes");
  return elementAt("fencing-topology", { children: levels, place });
}

function readTarget(words: WordReader): Readonly<Record<string, string>> | null {
  const [name, value] = words.takeMatch(/^attr:([^=]+)=(.+?):?$/i) ?? [];
  if (name !== undefined) return { "target-attribute": name, "target-value": value ?? "" };
  const [pattern] = words.takeMatch(/^pattern:(.+?):?$/i) ?? [];
  if (pattern !== undefined) return { "target-pattern": pattern };
  const [target] = words.takeMatch(/^([^:]+):$/) ?? [];
  return target === undefined ? null : { target };
}
