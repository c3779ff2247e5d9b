/** Parses a resource agent name: `[CLASS:[PROVIDER:]]TYPE`. */
import { providerOf } from "@quorate/operations";
import type { WordReader } from "./word-reader.ts";

const CLASSES: readonly string[] = [
  "ocf",
  "stonith",
  "systemd",
  "service",
  "lsb",
  "heartbeat",
  "upstart",
  "nagios",
];

export function readAgent(words: WordReader): Readonly<Record<string, string>> {
  const expected = "a resource agent such as ocf:heartbeat:IPaddr2";
  const text = words.peek()?.text ?? "";
  if (!/^[\w./:-][\w./:@-]*$/.test(text)) words.fail(expected);
  const parts = text.split(":").filter((part) => part !== "");
  const [first = "", second = "", third = ""] = parts;
  if (parts.length === 1) {
    words.take(expected);
    return { class: "ocf", provider: providerOf(first), type: first };
  }
  if (!CLASSES.includes(first.toLowerCase())) {
    const whole = CLASSES.map((known) => [known, ...parts.slice(1)].join(":"));
    words.fail(`an agent class (${CLASSES.join(", ")}) before the first colon`, whole);
  }
  if (parts.length > 3 || (parts.length === 3 && first.toLowerCase() !== "ocf")) {
    words.fail(expected);
  }
  words.take(expected);
  if (first.toLowerCase() !== "ocf") return { class: first.toLowerCase(), type: second };
  if (third === "") return { class: "ocf", provider: providerOf(second), type: second };
  return { class: "ocf", provider: second, type: third };
}
