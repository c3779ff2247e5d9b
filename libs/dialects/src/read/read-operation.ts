/** Parses a resource's `op NAME [interval=TIME] [timeout=TIME] ...` clause. */
import type { XmlElement } from "@quorate/cib";
import { OPERATION_ATTRIBUTES, OPERATION_NAMES } from "@quorate/operations";
import { elementAt } from "./element-with-source-position.ts";
import { readPairSet, readPairs } from "./read-pairs.ts";
import type { WordReader } from "./word-reader.ts";
import { nearestWord } from "./keywords.ts";

const TIME = String.raw`\d+(?:us|ms|s|m|h|usec|msec|sec|min|hr)?`;
const BARE_TIMES = new RegExp(`^(${TIME})(?::(${TIME}))?$`, "i");

/** Parses the tokens after `op`. */
export function readOperation(words: WordReader): XmlElement {
  const place = words.place();
  const expected = "an operation such as monitor, start or stop";
  const name = words.peek()?.text ?? "";
  const isMisspelt = !OPERATION_NAMES.includes(name) && nearestWord(name, OPERATION_NAMES) !== null;
  if (name.includes("=") || isMisspelt) words.fail(expected, OPERATION_NAMES);
  words.take(expected);
  const [interval, timeout] = words.takeMatch(BARE_TIMES) ?? [];
  const [second] = timeout === "" ? (words.takeMatch(BARE_TIMES) ?? []) : [];
  const attributes: Record<string, string> = { name };
  if (interval !== undefined) attributes["interval"] = interval;
  const given = timeout === "" ? second : timeout;
  if (given !== undefined) attributes["timeout"] = given;
  const parameters: XmlElement[] = [];
  for (const pair of readPairs(words)) {
    const { name: written = "", value = "" } = pair.attributes;
    const option = written.replaceAll("_", "-");
    if (OPERATION_ATTRIBUTES.has(option)) attributes[option] = value;
    else parameters.push(pair);
  }
  if (attributes["interval"] === undefined) {
    attributes["interval"] = "0";
    if (name === "monitor") {
      words.warn("a monitor without interval never runs: write interval=10s", place);
    }
  }
  const children =
    parameters.length === 0
      ? []
      : [elementAt("instance_attributes", { children: parameters, place })];
  for (;;) {
    if (words.takeWord("op_params")) children.push(readPairSet(words, "instance_attributes"));
    else if (words.takeWord("op_meta")) children.push(readPairSet(words, "meta_attributes"));
    else break;
  }
  return elementAt("op", { attributes, children, place });
}

/** Parses the interval and timeout of `monitor RESOURCE[:ROLE] INTERVAL[:TIMEOUT]`. */
export function readMonitor(words: WordReader, role: string | null): XmlElement {
  const place = words.place();
  const [interval, timeout] = words.takeMatch(BARE_TIMES) ?? [];
  if (interval === undefined) return words.fail("INTERVAL or INTERVAL:TIMEOUT, such as 10s:30s");
  const attributes = { name: "monitor", interval, timeout: timeout === "" ? null : timeout, role };
  return elementAt("op", { attributes, place });
}
