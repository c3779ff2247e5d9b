/**
 * Parses the file that maps nodes to outlets for the standalone power commands (from the 2007 PVFS2
 * high-availability guide), which do not use the CIB. Each line is one entry of space-separated
 * words. `#` starts a comment, and quotes allow spaces in a value. Example entries:
 * - `device pdu1 apc-pdu-hybrid ip=10.0.0.5 snmp_user=apc snmp_pass="a b" ssh_user=apc ssh_pass=x`
 * - `node node2 pdu1 2,3`
 */
import { type Issue, type NodeName, type Result, err, ok } from "@quorate/core";
import type { FenceDevice } from "../types.ts";

export interface PowerFile {
  /**
   * The fence device of each node. The device's `pcmk_host_map` parameter holds the node's plug.
   */
  readonly deviceOf: ReadonlyMap<NodeName, FenceDevice>;
  readonly devices: readonly FenceDevice[];
}

const DEVICE = "device NAME AGENT PARAMETER=VALUE ...";
const NODE = "node NAME DEVICE OUTLET";
const LINES_MAX = 10_000;

/** Parses the file, or returns all errors with their line numbers. */
export function parsePowerFile(text: string): Result<PowerFile, readonly Issue[]> {
  const devices = new Map<string, FenceDevice>();
  const deviceOf = new Map<NodeName, FenceDevice>();
  const issues: Issue[] = [];
  const lines = text.split(/\r\n|\r|\n/);
  if (lines.length > LINES_MAX) return err([issue(LINES_MAX, `more than ${LINES_MAX} lines`)]);
  const nodes: { readonly words: readonly string[]; readonly line: number }[] = [];
  for (const [at, one] of lines.entries()) {
    const line = at + 1;
    const words = wordsOf(one);
    if (words === null) issues.push(issue(line, "a quote is not closed"));
    else if (words[0] === "node") nodes.push({ words, line });
    else if (words[0] === "device") {
      const device = readDevice(words);
      if (typeof device === "string") issues.push(issue(line, device));
      else if (devices.has(device.id))
        issues.push(issue(line, `device ${device.id} is defined twice`));
      else devices.set(device.id, device);
    } else if (words.length > 0) {
      issues.push(issue(line, `begins with "${words[0]}"; expected: ${DEVICE}, or ${NODE}`));
    }
  }
  for (const { words, line } of nodes) {
    const [, name = "", id = "", plug = "", ...rest] = words;
    const device = devices.get(id);
    if (plug === "" || rest.length > 0) issues.push(issue(line, `expected: ${NODE}`));
    else if (device === undefined) issues.push(issue(line, `there is no device ${id}`));
    else if (deviceOf.has(name)) issues.push(issue(line, `node ${name} is defined twice`));
    else deviceOf.set(name, withPlug(device, name, plug));
  }
  return issues.length > 0 ? err(issues) : ok({ deviceOf, devices: [...devices.values()] });
}

function readDevice([, id = "", agent = "", ...rest]: readonly string[]): FenceDevice | string {
  if (agent === "" || agent.includes("=")) return `expected: ${DEVICE}`;
  const wrong = rest.find((word) => !/^[A-Za-z_][\w.-]*=/.test(word));
  // Do not quote the invalid word: it may be part of a password.
  if (wrong !== undefined) return `a parameter is not written as NAME=VALUE; expected: ${DEVICE}`;
  const pairs = rest.map((word) => [
    word.slice(0, word.indexOf("=")),
    word.slice(word.indexOf("=") + 1),
  ]);
  return { id, agent, parameters: Object.fromEntries(pairs) as Record<string, string> };
}

export function withPlug(device: FenceDevice, node: NodeName, plug: string): FenceDevice {
  const escaped = (part: string): string => part.replaceAll(/[\\:;\s]/g, String.raw`\$&`);
  const map = `${escaped(node)}:${escaped(plug)}`;
  return { ...device, parameters: { ...device.parameters, pcmk_host_map: map } };
}

/** Splits a line into words. Returns null if a quote is not closed. */
function wordsOf(line: string): readonly string[] | null {
  const words: string[] = [];
  let word: string | null = null;
  let quote = "";
  for (const character of line) {
    if (quote !== "") {
      if (character === quote) quote = "";
      else word = `${word ?? ""}${character}`;
    } else if (character === '"' || character === "'") {
      quote = character;
      word ??= "";
    } else if (character === "#" && word === null) break;
    else if (!/\s/.test(character)) word = `${word ?? ""}${character}`;
    else if (word !== null) {
      words.push(word);
      word = null;
    }
  }
  if (quote !== "") return null;
  return word === null ? words : [...words, word];
}

function issue(line: number, message: string): Issue {
  return { severity: "error", path: "", place: { line, column: 1 }, message };
}
