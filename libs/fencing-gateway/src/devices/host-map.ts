/**
 * Parses `pcmk_host_map` and `pcmk_host_list`, which map nodes to a device's plugs. Source:
 * Pacemaker Explained, "Special Meta-Attributes for Fencing Resources".
 */
import type { NodeName } from "@quorate/core";

/**
 * A device's identifier for a node, such as an outlet number. Several outlets are written `2,3`.
 */
export type Plug = string;

/**
 * Parses `node1:1;node2:2,3`; `=` may replace the colon. Entries are separated by semicolons or
 * white space, and a backslash escapes the next character. An entry without a plug maps the node to
 * its own name. If a node appears twice, the first entry wins.
 */
export function parseHostMap(text: string): ReadonlyMap<NodeName, Plug> {
  const plugs = new Map<NodeName, Plug>();
  for (const entry of splitUnescaped(text, /[;\s]/)) {
    const colon = firstUnescaped(entry, /[:=]/);
    const node = unescape(colon === -1 ? entry : entry.slice(0, colon));
    const plug = colon === -1 ? node : unescape(entry.slice(colon + 1));
    if (node !== "" && plug !== "" && !plugs.has(node)) plugs.set(node, plug);
  }
  return plugs;
}

/**
 * Reads `node1,node2 node3`: names separated by commas, semicolons or white space, in the order
 * written.
 */
export function parseHostList(text: string): readonly NodeName[] {
  return [...new Set(text.split(/[\s,;]+/).filter((name) => name !== ""))];
}

function splitUnescaped(text: string, separator: RegExp): readonly string[] {
  const parts: string[] = [];
  let part = "";
  for (let at = 0; at < text.length; at += 1) {
    const character = text.charAt(at);
    if (character === "\\") part += character + text.charAt((at += 1));
    else if (!separator.test(character)) part += character;
    else if (part !== "") {
      parts.push(part);
      part = "";
    }
  }
  return part === "" ? parts : [...parts, part];
}

function firstUnescaped(text: string, wanted: RegExp): number {
  for (let at = 0; at < text.length; at += 1) {
    if (text.charAt(at) === "\\") at += 1;
    else if (wanted.test(text.charAt(at))) return at;
  }
  return -1;
}

function unescape(text: string): string {
  return text.replaceAll(/\\(.)/g, "$1").replace(/\\$/, "");
}
