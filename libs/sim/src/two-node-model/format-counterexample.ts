/** Prints a counterexample: each step, and below it the nodes that the step has changed. */
import { type Entry, NODES, type NodeId, includes } from "./log.ts";
import type { Counterexample } from "./search.ts";
import { type Node, initialState } from "./state.ts";

const NAMES = ["A", "B"] as const;

export function formatCounterexample({ invariant, trace }: Counterexample): string {
  const lines = [
    `violated after ${trace.length} steps: ${invariant}`,
    "At first A leads in term 1, and both nodes vote and are marked in boot 0.",
    'A log shows each entry as WHAT@TERM, and "|" after the committed ones.',
  ];
  let before = initialState(null);
  for (const [index, { node, text, state }] of trace.entries()) {
    lines.push(`${String(index + 1).padStart(3)}. ${NAMES[node]} ${text}`);
    for (const id of NODES) {
      const [summary, log] = [summaryOf(state.nodes[id]), logOf(state.nodes[id])];
      if (summary !== summaryOf(before.nodes[id])) lines.push(`       ${NAMES[id]}: ${summary}`);
      if (log !== logOf(before.nodes[id])) lines.push(`       ${NAMES[id]}: log ${log}`);
    }
    before = state;
  }
  return lines.join("\n");
}

function summaryOf({ isOn, boot, engine, store }: Node): string {
  const voters = NODES.filter((id) => includes(store.voters, id)).map((id: NodeId) => NAMES[id]);
  return [
    isOn ? `boot ${boot}, ${engine.role}` : "off",
    `term ${store.term}`,
    `voters ${voters.join("+")}`,
    ...(store.staleId === 0 ? [] : ["stale"]),
  ].join(", ");
}

function logOf({ store: { log, commit } }: Node): string {
  const entries = Array.from({ length: log.length }, (_, index) => log.upTo(index + 1).last);
  const texts = entries.map((entry) => `${entryText(entry)}@${entry.term}`);
  return texts.toSpliced(commit, 0, "|").join(" ");
}

function entryText({ kind, node, value }: Entry): string {
  switch (kind) {
    case "empty":
      return kind;
    case "write":
      return `write${value + 1}`;
    case "mark":
      return `mark(${NAMES[node]},${value})`;
    case "demote":
    case "promote":
      return `${kind}(${NAMES[node]})`;
    case "shrink":
      return `sole(${NAMES[node]})`;
  }
}
