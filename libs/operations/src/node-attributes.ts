/** Sets and removes the permanent attributes and the capacities of nodes. */
import { hasTransientAttribute } from "@quorate/cib";
import { spellNode } from "@quorate/core";
import { type Draft, type DraftElement, plainPairs, plainSets } from "./draft.ts";
import type { NodeIntent } from "./intent.ts";
import type { Facts, Planning } from "./planning.ts";
import { UnknownName, refuse, suggestion } from "./refusal.ts";

export function setNodeAttributes({ draft, transient }: Planning, intent: NodeIntent): void {
  const { set: kind, settings, keepsTransient = false } = intent;
  for (const node of intent.nodes.map((name) => configuredName(draft, name))) {
    const owner = nodeOf(draft, node);
    const setId = `nodes-${owner.id}${kind === "utilization" ? "-utilization" : ""}`;
    for (const [name, value] of settings) {
      draft.countSearch();
      const pairs = plainPairs(owner, kind, [name]);
      for (const pair of pairs) pair.assign(value);
      if (value !== null && pairs.length === 0) {
        const set = plainSets(owner, kind)[0] ?? owner.add(kind, { id: draft.idFor(setId) });
        draft.addPair(set, name, value);
      }
      const overrides = kind !== "utilization" && hasTransientAttribute(draft.original, node, name);
      if (overrides && !keepsTransient) transient.push({ node, name });
    }
  }
}

export function nodeOf(draft: Draft, name: string): DraftElement {
  const nodes = draft.items("nodes");
  const names = nodes.map((node) => node.get("uname") ?? node.id);
  return nodes[names.indexOf(spelled(name, names))] ?? refuseNode(name, names);
}

export function knownNode(facts: Facts, name: string): string {
  const names = facts.state().nodes.map((node) => node.name);
  return names[names.indexOf(spelled(name, names))] ?? refuseNode(name, names);
}

/** Returns a node's name as the configuration spells it, or as given if it has no such node. */
export function configuredName(draft: Draft, name: string): string {
  const names = draft.items("nodes").map((node) => node.get("uname") ?? node.id);
  return spelled(name, names);
}

function spelled(name: string, known: readonly string[]): string {
  const found = spellNode(name, known);
  return found.ok ? found.value : refuse("usage", found.error);
}

function refuseNode(name: string, known: readonly string[]): never {
  const hint = suggestion(name, known) || "; see `quorate node list`";
  throw new UnknownName(`there is no node ${name}`, hint);
}
