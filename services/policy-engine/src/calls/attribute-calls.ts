/**
 * The protocol of `attributes.sock`, used by `attrd_updater`, `crm_attribute` and `crm_master` in
 * deploy/ocf/tools. Each request and each answer is one line of percent-encoded words.
 *
 * - `node [LIFETIME NODE]` -> `ok NODE` (the local node, or the one that NODE means)
 * - `get LIFETIME NODE NAME` -> `ok VALUE`, or `none`
 * - `all LIFETIME NODE NAME` -> `ok NODE VALUE NODE VALUE ...`, for every node that has it
 * - `set LIFETIME NODE NAME VALUE DELAY` -> `ok`
 * - `delete LIFETIME NODE NAME DELAY` -> `ok`
 * - `storage check|record NODE RESOURCE META_ID DATA_ID` -> `ok VERDICT`, for the PVFS2 agent
 * - `storage fault NODE RESOURCE full|refused` -> `ok`, once the cluster has recorded it
 * - `storage mounts NODE RESOURCE` -> `ok DIRECTORY ...`, the mount points that move with it
 * - `storage twins NODE RESOURCE` -> `ok RESOURCE ...`, the other PVFS2 resources
 * - `guest TASK NODE RESOURCE ...`, for the guest agent: see guest-calls.ts
 *
 * LIFETIME is `reboot`, `private` or `forever`. DELAY is in milliseconds. An empty NODE means the
 * local node. `private` is like `reboot`, but only agents see the attribute. As in Pacemaker,
 * `private` matters only when the attribute is created: later calls reach the same attribute with
 * or without it.
 *
 * A failure is answered with `error CODE TEXT`, where CODE is an exit code of Pacemaker's tools.
 */
import { incrementOf, incremented, isMasked, isTypedOverMask } from "@quorate/cib";
import { privateName } from "@quorate/policy-engine";
import { isStorageFault } from "@quorate/pvfs2";
import { type NodeName, meansLocalNode, reasonOf, spellNode } from "@quorate/core";
import type { GuestCalls } from "./guest-calls.ts";
import type { PermanentAttributes } from "./permanent-attributes.ts";
import type { StorageCalls } from "./storage-calls.ts";
import type { AttributeWriter } from "@quorate/policy-engine";

/** Pacemaker's INFINITY. */
const SCORE_MAX = 1_000_000;
/**
 * The maximum dampening delay of an attribute change. A change that is still being delayed is lost
 * when the DC changes.
 */
const DAMPEN_MS_MAX = 3_600_000;
const VALUE_MAX = 131_072;
const EXIT = { usage: 64, badData: 65, unavailable: 69, notFound: 105 } as const;

export interface AttributeCallParts {
  readonly node: NodeName;
  readonly nodes: () => ReadonlySet<NodeName>;
  /** Transient attributes, which are lost when the node reboots. */
  readonly transient: Pick<AttributeWriter, "get" | "set">;
  /** Attributes stored in the configuration section of the CIB. */
  readonly permanent: PermanentAttributes;
  readonly storage: StorageCalls;
  readonly guests: GuestCalls;
}

export async function answerAttributeCall(
  line: string,
  parts: AttributeCallParts,
): Promise<string> {
  const words = wordsOf(line);
  if (words === null) return failure(EXIT.usage, "a word is not percent-encoded");
  const [verb = "", lifetime = "", target = "", name = "", ...rest] = words;
  const meant = target === "" || meansLocalNode(target, parts.nodes()) ? parts.node : target;
  if (verb === "node") return say("ok", meant);
  if (verb === "storage") return answerStorageCall(words, parts.storage);
  if (verb === "guest") return answerGuestCall(words, parts.guests);
  const spelled = spellNode(meant, parts.nodes());
  if (!spelled.ok) return failure(EXIT.usage, spelled.error);
  const node = spelled.value;
  if (!parts.nodes().has(node)) return failure(EXIT.notFound, `no node ${node}`);
  if (name === "") return failure(EXIT.usage, "the attribute has no name");
  if (lifetime !== "reboot" && lifetime !== "private" && lifetime !== "forever") {
    return failure(EXIT.usage, `invalid lifetime ${lifetime}: use reboot, private or forever`);
  }
  const attributes = lifetime === "forever" ? parts.permanent : parts.transient;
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
    return failure(EXIT.usage, `unknown request: ${verb} with ${words.length - 1} arguments`);
  }
  const dampenMs = Number(rest.at(-1));
  if (!Number.isInteger(dampenMs) || dampenMs < 0 || dampenMs > DAMPEN_MS_MAX) {
    return failure(EXIT.usage, `the delay must be 0 to ${DAMPEN_MS_MAX} ms`);
  }
  const value = isSet ? counted(rest[0] ?? "", present) : null;
  if ((value ?? "").length > VALUE_MAX) {
    return failure(EXIT.usage, `the value exceeds the limit of ${VALUE_MAX} characters`);
  }
  if (isMasked(value ?? "") || isTypedOverMask(value ?? ""))
    return failure(EXIT.usage, "the value is masked: give the real one");
  const store = async (): Promise<string | null> => {
    const latest = isSet ? counted(rest[0] ?? "", attributes.get(node, stored)) : null;
    return attributes.set({ node, name: stored, value: latest, dampenMs });
  };
  // A permanent value is readable only once it is committed
  const mustWait = lifetime === "forever" && isSet && value !== rest[0];
  const why = await (mustWait ? parts.permanent.inTurn(store) : store());
  return why === null ? "ok" : failure(EXIT.unavailable, why);
}

async function answerStorageCall(words: readonly string[], calls: StorageCalls): Promise<string> {
  const [, task, , resource = "", metaId = "", dataId = ""] = words;
  if (task === "mounts" || task === "twins") return say("ok", ...calls[task](resource));
  const isWellFormed = resource !== "" && !/\s/.test(words.join(""));
  if (task === "fault" && isWellFormed && isStorageFault(metaId)) {
    return calls.fault(resource, metaId).then(
      () => "ok",
      (error: unknown) => failure(EXIT.unavailable, reasonOf(error)),
    );
  }
  if ((task !== "check" && task !== "record") || !isWellFormed)
    return failure(EXIT.usage, "expected: storage check|record NODE RESOURCE META_ID DATA_ID");
  try {
    const answer = await calls[task]({ resource, metaId, dataId });
    return answer.ok ? say("ok", answer.value) : failure(EXIT.badData, answer.error);
  } catch (error) {
    return failure(EXIT.unavailable, reasonOf(error));
  }
}

function answerGuestCall(words: readonly string[], calls: GuestCalls): Promise<string> {
  return calls(words.slice(1)).then(
    (answer) => (answer.ok ? say("ok", ...answer.value) : failure(EXIT.badData, answer.error)),
    (error: unknown) => failure(EXIT.unavailable, reasonOf(error)),
  );
}

function storedName(
  name: string,
  isPrivate: boolean,
  { transient, nodes }: Pick<AttributeCallParts, "transient" | "nodes">,
): string {
  const has = (stored: string): boolean => {
    return [...nodes()].some((node) => transient.get(node, stored) !== null);
  };
  const hidden = privateName(name);
  return has(hidden) || (isPrivate && !has(name)) ? hidden : name;
}

/** Applies `value++`, `value--`, `value+=5` or `value-=5` to the current value. */
function counted(text: string, present: string | null): string {
  const match = /^value(?:([+-])=(\d+)|(\+\+|--))$/.exec(text);
  if (match === null) {
    const amount = incrementOf("value", text);
    return amount === null ? text : incremented(present, amount);
  }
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
