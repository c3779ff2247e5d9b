/** `pcs resource clone`, `promotable` and `unclone`. */
import { checkCloneOptions } from "../agents.ts";
import type { Call, Commands, Plan } from "../call.ts";
import type { DraftElement } from "../draft.ts";
import { RESOURCE_ATTRIBUTES, removeWithReferences } from "../references.ts";
import { refuse } from "../refusal.ts";
import { CLONES, RESOURCES, cloneAround, isDevice, resourceOf, subjectOf } from "../resources.ts";
import { type Pairs, isPair, readPairs, splitClauses } from "../words.ts";

const USAGE = "RESOURCE [ID] [meta NAME=VALUE ...] [--wait[=N]] [--force]";

export const CLONE_COMMANDS: Commands = {
  "resource clone": { usage: USAGE, count: [1], run: (call) => clone(call, "clone", call.words) },
  "resource promotable": {
    usage: USAGE,
    count: [1],
    run: (call) => clone(call, "promotable", call.words),
  },
  "resource master": {
    usage: "[ID] RESOURCE [NAME=VALUE ...] [--wait[=N]] [--force]",
    count: [1],
    replacedBy: "resource promotable",
    run(call) {
      const [first = "", second = "meta", ...rest] = call.words;
      const hasId = second !== "meta" && !isPair(second);
      return clone(call, "master", hasId ? [second, first, ...rest] : call.words);
    },
  },
  "resource unclone": { usage: "RESOURCE [--wait[=N]]", count: [1, 1], run: unclone },
};

export interface CloneWords {
  readonly id: string | undefined;
  /** The end of the generated id. */
  readonly suffix: string;
  readonly meta: Pairs;
}

/** Reads `[ID] [meta] NAME=VALUE ...` after `clone`, `promotable` or `master`. */
export function readCloneWords(keyword: string, words: readonly string[]): CloneWords {
  if (words.includes("op")) refuse("usage", "operations belong to the primitive, not the clone");
  const clauses = splitClauses(words, ["meta"]);
  const [first] = clauses.head;
  const id = first === undefined || isPair(first) ? undefined : first;
  const own = clauses.head.slice(id === undefined ? 0 : 1);
  const meta = readPairs([...own, ...clauses.each("meta").flat()]);
  if (keyword !== "clone") {
    if (meta.has("promotable")) refuse("usage", `${keyword} and promotable= exclude each other`);
    meta.set("promotable", "true");
  }
  return { id, suffix: keyword === "master" ? "master" : "clone", meta };
}

/** Puts the resource into a new clone, which has no meta attributes yet. */
export function wrapInClone(call: Call, resource: DraftElement, words: CloneWords): DraftElement {
  checkCloneOptions(call, resource, words.meta);
  const id = call.draft.idFor(`${resource.id}-${words.suffix}`, words.id);
  const wrapper = call.draft.section("resources").add("clone", { id });
  wrapper.adopt(resource);
  return wrapper;
}

function clone(call: Call, keyword: string, [id = "", ...rest]: readonly string[]): Plan {
  const { draft } = call;
  const words = readCloneWords(keyword, rest);
  const resource = subjectOf(call, id, ["primitive", "group"]);
  const { parent } = resource;
  if (cloneAround(resource) !== undefined || parent?.name === "bundle")
    refuse("exists", `${id} is cloned already`);
  if (resource.all().some(isDevice)) call.unlessForced("a fence device needs no clone");
  const wrapper = wrapInClone(call, resource, words);
  draft.setPairs(wrapper, "meta_attributes", words.meta);
  if (parent?.name === "group" && parent.named("primitive").length === 0)
    removeWithReferences(draft, parent);
  // Plain constraints follow to the clone. As in pcs, resource sets and tickets do not.
  for (const constraint of draft.items("constraints").filter(({ name }) => name !== "rsc_ticket"))
    for (const name of RESOURCE_ATTRIBUTES.filter((one) => constraint.get(one) === id))
      constraint.attributes.set(name, wrapper.id);
  return call.edit();
}

function unclone(call: Call): Plan {
  const { draft } = call;
  const named = resourceOf(draft, call.words[0] ?? "");
  const wrapper = CLONES.includes(named.name) ? named : cloneAround(named);
  const [inner] = wrapper?.named(...RESOURCES) ?? [];
  if (wrapper === undefined || inner === undefined) refuse("usage", `${named.id} is not cloned`);
  const isOneOfSeveral = named.parent === inner && inner.named("primitive").length > 1;
  draft.section("resources").adopt(isOneOfSeveral ? named : inner);
  if (!isOneOfSeveral) removeWithReferences(draft, wrapper);
  return call.edit();
}
