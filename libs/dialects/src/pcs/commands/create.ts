/** `pcs resource create` and `pcs stonith create`. */
import {
  type CloneSpec,
  DraftElement,
  type Position,
  agentAttributes,
  refuse,
} from "@quorate/operations";
import {
  checkCloneOptions,
  checkGuestOptions,
  checkParameters,
  fullAgentName,
  metadataOf,
} from "../agents.ts";
import type { Call, Commands, Plan } from "../call.ts";
import { readOperations, specOf, withDefaultOperations } from "../operations.ts";
import { positionOf } from "../position.ts";
import { expectRunning } from "../resources.ts";
import { readPairs, refuseEmpty, splitClauses } from "../words.ts";
import { readCloneWords } from "./clones.ts";

const COMMON = "ID AGENT [NAME=VALUE ...] [op ACTION NAME=VALUE ...] [meta NAME=VALUE ...]";
const OPTIONS = "[--group GROUP [--before ID | --after ID]] [--disabled] [--agent-validation]";
const CLONE_KEYWORDS = ["clone", "promotable", "master"];

export const CREATE_COMMANDS: Commands = {
  "resource create": {
    usage:
      `${COMMON} [clone|promotable [ID] [NAME=VALUE ...]] ${OPTIONS} ` +
      "[--no-default-ops] [--future] [--wait[=N]] [--force]",
    count: [2],
    run: create,
  },
  "stonith create": {
    usage: `${COMMON} ${OPTIONS} [--wait[=N]] [--force]`,
    count: [2],
    run: create,
  },
};

interface Parts {
  readonly parameters: readonly string[];
  readonly operations: readonly (readonly string[])[];
  readonly meta: readonly string[];
  readonly clone: CloneSpec | null;
  readonly group: string | undefined;
  readonly position: Position | null;
}

function create(call: Call): Plan {
  const { draft } = call;
  const [id = "", agentWord = "", ...words] = call.words;
  const parts = call.has("--future") ? readFutureParts(call, words) : readParts(call, words);
  const [given, meta] = [readPairs(parts.parameters), readPairs(parts.meta)];
  refuseEmpty(given);
  checkGuestOptions(call, meta);
  const entered = readOperations(parts.operations);
  const name = fullAgentName(call, agentWord);
  if (name === "ocf:pacemaker:remote") call.unlessForced("this does not set up a remote node");
  const attributes = { id: draft.newId(id), ...agentAttributes(name) };
  const candidate = new DraftElement("primitive", Object.entries(attributes));
  const agent = metadataOf(call, name);
  if (agent !== null) checkParameters(call, candidate, { agent, given, isNew: true });
  const cloneMeta = new Map(parts.clone?.meta);
  checkCloneOptions(call, candidate, cloneMeta);
  if (call.has("--disabled")) (parts.clone ? cloneMeta : meta).set("target-role", "Stopped");
  const { group, position } = parts;
  const clone = parts.clone === null ? undefined : { ...parts.clone, meta: cloneMeta };
  // pcs has its own default operations
  const isMinimal = call.has("--no-default-ops") || name.startsWith("stonith:");
  const operations = withDefaultOperations(call, entered, { agent, isMinimal }).map(specOf);
  const definition = { id, agent: name, parameters: given, meta, operations };
  call.apply({ kind: "create", ...definition, clone, group, position, style: "pcs" });
  const isDisabled = [meta, cloneMeta].some((one) =>
    /^stopped$/i.test(one.get("target-role") ?? ""),
  );
  const plan = call.edit((later) => expectRunning(later, isDisabled ? [] : [id]));
  return { ...plan, validatesAgents: call.has("--agent-validation") };
}

/** In this form, `op` and `meta` belong to the primitive even if they follow `clone`. */
function readParts(call: Call, words: readonly string[]): Parts {
  const wrappers = call.isStonith ? [] : [...CLONE_KEYWORDS, "bundle"];
  const clauses = splitClauses(words, ["op", "meta", ...wrappers]);
  const [keyword, second] = wrappers.filter((one) => clauses.once(one) !== null);
  const [group, position] = [call.option("--group"), positionOf(call)];
  if (keyword !== undefined && (second ?? group) !== undefined) refuseTwoWrappers();
  if (group === undefined && position !== null) refuse("usage", `--${position.side} needs --group`);
  if (call.isStonith && group !== undefined) call.older("a fence device in a group", "no --group");
  if (keyword !== undefined && words.lastIndexOf("meta") > words.indexOf(keyword))
    call.warnings.push(`meta after ${keyword} applies to the primitive, unless --future is given`);
  return {
    parameters: clauses.head,
    operations: clauses.each("op"),
    meta: clauses.each("meta").flat(),
    clone: keyword === undefined ? null : cloneOf(call, keyword, clauses.once(keyword) ?? []),
    group,
    position,
  };
}

function readFutureParts(call: Call, words: readonly string[]): Parts {
  const option = ["--group", "--before", "--after"].find((one) => call.has(one));
  if (option !== undefined)
    refuse("usage", `with --future, write ${option.slice(2)} for ${option}`);
  const wrappers = ["clone", "promotable", "group", "bundle"];
  const [keyword, second] = words.filter((word) => wrappers.includes(word));
  if (second !== undefined) refuseTwoWrappers();
  const outer = splitClauses(words, wrappers);
  const own = splitClauses(outer.head, ["op", "meta"]);
  const parts = { parameters: own.head, operations: own.each("op"), meta: own.each("meta").flat() };
  const plain = { ...parts, clone: null, group: undefined, position: null };
  if (keyword === undefined) return plain;
  const rest = outer.once(keyword) ?? [];
  if (keyword !== "group") {
    const { head } = splitClauses(rest, ["meta"]);
    if (head.length > 1 || head[0]?.includes("=") === true || rest.includes("op"))
      refuse("usage", `with --future, expected ${keyword} [ID] [meta NAME=VALUE ...]`);
    return { ...plain, clone: cloneOf(call, keyword, rest) };
  }
  const [group, side, id] = rest;
  if (group !== undefined && side === undefined) return { ...plain, group };
  if ((side !== "before" && side !== "after") || id === undefined || rest.length > 3)
    refuse("usage", "expected group GROUP [before ID | after ID]");
  return { ...plain, group, position: { side, id } };
}

function cloneOf(call: Call, keyword: string, words: readonly string[]): CloneSpec {
  if (keyword === "bundle") refuse("usage", "Quorate does not run bundles");
  if (keyword === "master") call.older("`master`", "`promotable`");
  return readCloneWords(keyword, words);
}

function refuseTwoWrappers(): never {
  return refuse("usage", "clone, promotable and a group exclude each other");
}
