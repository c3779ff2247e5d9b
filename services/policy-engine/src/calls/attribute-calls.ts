/**
 * What `attrd_updater`, `crm_attribute` and `crm_master` of deploy/ocf/tools ask on the socket
 * `attributes.sock`: one line of words, each percent-encoded; the answer likewise.
 *
 *     node                                  -> ok NODE          (this one)
 *     get LIFETIME NODE NAME                -> ok VALUE, or none
 *     all LIFETIME NODE NAME                -> ok NODE VALUE NODE VALUE ..., of every node that has it
 *     set LIFETIME NODE NAME VALUE DELAY    -> ok
 *     delete LIFETIME NODE NAME DELAY       -> ok
 *
 * LIFETIME is `reboot`, `private` or `forever`, DELAY in milliseconds. An empty NODE is this one.
 * `private` is `reboot` for an attribute that nobody but agents sees. As with Pacemaker it counts
 * when the attribute is made: from then on the name means the same attribute, with it and without.
 * `error CODE TEXT`: an exit code of Pacemaker's tools, and why.
 */
import { isMasked } from "@quorate/cib";
import { privateName } from "@quorate/policy-engine";
import type { NodeName } from "@quorate/core";
import type { PermanentAttributes } from "./permanent-attributes.ts";
import type { AttributeWriter } from "@quorate/policy-engine";

/** Pacemaker's INFINITY. */
const SCORE_MAX = 1_000_000;
/** Longer than anybody waits for other nodes; a DC that changes forgets it. */
const DAMPEN_MS_MAX = 3_600_000;
const VALUE_MAX = 131_072;
const EXIT = { usage: 64, unavailable: 69, notFound: 105 } as const;

export interface AttributeCallParts {
  readonly node: NodeName;
  readonly nodes: () => ReadonlySet<NodeName>;
  /** Lost when the node restarts. */
  readonly desk: Pick<AttributeWriter, "get" | "set">;
  /** In the configuration. */
  readonly permanent: PermanentAttributes;
}

export async function answerAttributeCall(
  line: string,
  parts: AttributeCallParts,
): Promise<string> {
  const words = wordsOf(line);
  if (words === null) return failure(EXIT.usage, "a word is not percent-encoded");
  const [verb = "", lifetime = "", target = "", name = "", ...rest] = words;
  if (verb === "node") return say("ok", parts.node);
  const node = target === "" ? parts.node : target;
  if (!parts.nodes().has(node)) return failure(EXIT.notFound, `no node ${node}`);
  if (name === "") return failure(EXIT.usage, "the attribute has no name");
  if (lifetime !== "reboot" && lifetime !== "private" && lifetime !== "forever") {
    return failure(EXIT.usage, `${lifetime} is no lifetime: write reboot, private or forever`);
  }
  const attributes = lifetime === "forever" ? parts.permanent : parts.desk;
  const stored = lifetime === "forever" ? name : storedName(name, lifetime === "private", parts);
  const present = attributes.get(node, stored);
  if (verb === "get") return present === null ? "none" : say("ok", present);
  if (verb === "all") {
    const values = [...parts.nodes()].toSorted().flatMap((one) => {
      const value = attributes.get(one, stored);
      return value === null ? [] : [one, value];
    });
    return values.length === 0 ? "none" : say("ok", ...values);
  }
  const isSet = verb === "set" && rest.length === 2;
  if (!isSet && !(verb === "delete" && rest.length === 1)) {
    return failure(EXIT.usage, `${verb} is not known with ${words.length - 1} words`);
  }
  const dampenMs = Number(rest.at(-1));
  if (!Number.isInteger(dampenMs) || dampenMs < 0 || dampenMs > DAMPEN_MS_MAX) {
    return failure(EXIT.usage, `the delay must be 0 to ${DAMPEN_MS_MAX} ms`);
  }
  const value = isSet ? counted(rest[0] ?? "", present) : null;
  if ((value ?? "").length > VALUE_MAX) {
    return failure(EXIT.usage, `a value has at most ${VALUE_MAX} characters`);
  }
  if (isMasked(value ?? "")) return failure(EXIT.usage, "the value is masked: give the real one");
  const why = await attributes.set({ node, name: stored, value, dampenMs });
  return why === null ? "ok" : failure(EXIT.unavailable, why);
}

function storedName(
  name: string,
  isPrivate: boolean,
  { desk, nodes }: Pick<AttributeCallParts, "desk" | "nodes">,
): string {
  const has = (stored: string): boolean => {
    return [...nodes()].some((node) => desk.get(node, stored) !== null);
  };
  const hidden = privateName(name);
  return has(hidden) || (isPrivate && !has(name)) ? hidden : name;
}

/** `value++`, `value--`, `value+=5` and `value-=5` count from the present value. */
function counted(text: string, present: string | null): string {
  const match = /^value(?:([+-])=(\d+)|(\+\+|--))$/.exec(text);
  if (match === null) return text;
  const [, sign, step = "1", once] = match;
  const change = (sign ?? once)?.startsWith("-") === true ? -Number(step) : Number(step);
  return String(Math.min(SCORE_MAX, Math.max(-SCORE_MAX, scoreOf(present) + change)));
}

function scoreOf(text: string | null): number {
  if (/^\+?INFINITY$/i.test(text ?? "")) return SCORE_MAX;
  if (/^-INFINITY$/i.test(text ?? "")) return -SCORE_MAX;
  const number = Number.parseInt(text ?? "", 10);
  return Number.isNaN(number) ? 0 : number;
}

function wordsOf(line: string): readonly string[] | null {
  try {
    return line.replace(/\r$/, "").split(" ").map(decodeURIComponent);
  } catch {
    return null;
  }
}

function say(...words: readonly string[]): string {
  return words.map(encodeURIComponent).join(" ");
}

function failure(code: number, text: string): string {
  return say("error", String(code), text);
}
