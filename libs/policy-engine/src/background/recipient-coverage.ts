/**
 * Compares the recipients in the nodes' quorate.yaml. A node that lacks one could not alert it, as
 * the DC or in a direct alarm. Each node records the names of its own in a transient attribute.
 */
import { type NodeName, SINKS_DOCUMENT, parseSharedSinks } from "@quorate/core";
import { type Finding, finding } from "@quorate/health";
import { type Replica, transientAttribute } from "@quorate/replica";
import { OWN_SINKS, ownProblems } from "../problems/store-problems-in-attributes.ts";
import type { AttributeWriter } from "./attribute-writer.ts";
import type { TaskContext } from "./task-context.ts";

export const RECIPIENTS_PROBLEM = "recipients";

export interface MissingRecipient {
  readonly name: string;
  readonly presentOn: readonly NodeName[];
  readonly missingOn: readonly NodeName[];
}

export class RecipientCoverage {
  readonly #context: TaskContext;
  readonly #attributes: AttributeWriter;
  /** The names by node. Those of a lost node are kept, although its attributes are cleared. */
  readonly #names = new Map<NodeName, readonly string[]>();
  /** Null until this node's notifier has reported. */
  #own: readonly string[] | null = null;

  constructor(context: TaskContext, attributes: AttributeWriter) {
    this.#context = context;
    this.#attributes = attributes;
  }

  /** Takes the names of the sinks that this node's notifier has loaded from quorate.yaml. */
  onOwnSinks(names: readonly string[]): void {
    this.#own = names;
  }

  tick(): void {
    const { node: self, engine } = this.#context;
    const { nodes, cib } = engine.replica;
    for (const node of this.#names.keys()) if (!nodes.has(node)) this.#names.delete(node);
    for (const [node, { condition }] of nodes) {
      if (condition !== "member") continue;
      this.#names.set(node, ownSinks(cib, node));
    }
    if (this.#own === null || nodes.get(self)?.condition !== "member") return;
    this.#names.set(self, this.#own);
    const value = this.#own.length === 0 ? null : this.#own.join(" ");
    this.#attributes.set({ node: self, name: OWN_SINKS, value, dampenMs: 0 });
  }

  get findings(): readonly Finding[] {
    const { node, engine } = this.#context;
    if (this.#own === null || engine.replica.nodes.get(node)?.condition !== "member") return [];
    const missing = this.#missingOn([node]);
    const source = missing[0]?.presentOn[0];
    if (source === undefined) return [];
    const names = missing.map(({ name }) => name).join(", ");
    return [finding(RECIPIENTS_PROBLEM, { node, names, peer: source })];
  }

  /** Only the nodes that report the problem count. */
  get missing(): readonly MissingRecipient[] {
    const problems = [...ownProblems(this.#context.engine.replica), ...this.findings];
    const nodes = problems.flatMap(({ kind, node }) =>
      kind === RECIPIENTS_PROBLEM ? (node ?? []) : [],
    );
    return this.#missingOn([...new Set(nodes)]);
  }

  #missingOn(nodes: readonly NodeName[]): readonly MissingRecipient[] {
    const has = (node: NodeName, name: string): boolean =>
      this.#names.get(node)?.includes(name) === true;
    const missing = [...new Set([...this.#names.values()].flat())]
      .map((name) => ({
        name,
        presentOn: [...this.#names.keys()].filter((node) => has(node, name)),
        missingOn: nodes.filter((node) => !has(node, name)),
      }))
      .filter(({ missingOn }) => missingOn.length > 0);
    if (missing.length === 0) return [];
    const shared = sharedSinks(this.#context.engine.replica);
    return missing.filter(({ name }) => !shared.has(name));
  }
}

/** Returns the members that lack a sink of another member's quorate.yaml. */
export function membersWithout(replica: Replica, sink: string): readonly NodeName[] {
  const members = replica.view.members.map(({ node }) => node);
  const lacking = members.filter((node) => !ownSinks(replica.cib, node).includes(sink));
  // A sink that is in no file comes from the cluster: a recipient, an alert agent or the archive
  return lacking.length === members.length || sharedSinks(replica).has(sink) ? [] : lacking;
}

function ownSinks(cib: Replica["cib"], node: NodeName): readonly string[] {
  return transientAttribute(cib, node, OWN_SINKS)?.split(" ") ?? [];
}

function sharedSinks({ documents }: Replica): ReadonlySet<string> {
  const text = documents.get(SINKS_DOCUMENT)?.text ?? null;
  return new Set(parseSharedSinks(text)?.map(({ settings }) => settings.name));
}
