/**
 * Problems travel as transient attributes, which every version keeps: each node writes down what is
 * wrong with itself, and the DC what it has told of the whole cluster. Both are lists in JSON.
 */
import {
  type NodeName,
  PROBLEM_SEVERITIES,
  type Problem,
  compareProblems,
  problemKey,
} from "@quorate/core";
import { type Command, type Replica, transientAttribute } from "@quorate/replica";
import type { HeldProblem } from "./problem-debounce.ts";

/** What is wrong with the node itself. */
export const OWN_PROBLEMS = "#problems";
/** At the DC: everything for which it has raised an event that it began. */
export const ANNOUNCED_PROBLEMS = "#problems-told";

const PROBLEMS_MAX = 50;
const TEXT_MAX = 400;

/** Null: there is nothing to write down. */
export function problemsNote(problems: readonly HeldProblem[]): string | null {
  if (problems.length === 0) return null;
  const maskedLast = (a: HeldProblem, b: HeldProblem): number =>
    Number(a.isMasked === true) - Number(b.isMasked === true) || compareProblems(a, b);
  const kept = problems.toSorted(maskedLast).slice(0, PROBLEMS_MAX);
  const noted = kept.map(({ kind, severity, node, resource, text, sinceMs, isMasked }) => ({
    kind,
    severity,
    node,
    resource,
    text: text.slice(0, TEXT_MAX),
    sinceMs,
    isMasked,
  }));
  return JSON.stringify(noted);
}

/** What cannot be read is left out: a later version may say more. */
export function readProblems(note: string | null): readonly Problem[] {
  if (note === null) return [];
  try {
    const list: unknown = JSON.parse(note);
    return Array.isArray(list) ? list.filter(isProblem) : [];
  } catch {
    return [];
  }
}

function isProblem(value: unknown): value is Problem {
  if (typeof value !== "object" || value === null) return false;
  const { kind, severity, node, resource, text, sinceMs } = value as Record<string, unknown>;
  const isName = (name: unknown): boolean => name === null || typeof name === "string";
  const isKnown = PROBLEM_SEVERITIES.some((one) => one === severity);
  const hasText = typeof kind === "string" && typeof text === "string";
  return isKnown && hasText && isName(node) && isName(resource) && typeof sinceMs === "number";
}

type Source = Pick<Replica, "cib" | "nodes" | "view">;

/** What the nodes say of themselves. */
export function ownProblems({ cib, nodes }: Source): readonly Problem[] {
  return [...nodes.keys()].flatMap((node) =>
    readProblems(transientAttribute(cib, node, OWN_PROBLEMS)),
  );
}

/** By any DC whose word is still there: a new one goes on with it. */
export function announcedProblems({ cib, nodes }: Source): readonly Problem[] {
  return mergeProblems([...nodes.keys()].map((node) => announcedBy(cib, node)));
}

/** All that is known in the cluster, worst first. */
export function knownProblems(replica: Source): readonly Problem[] {
  const { dc } = replica.view;
  const announced = dc === null ? [] : announcedBy(replica.cib, dc);
  return mergeProblems([
    announced.filter(({ isMasked }) => isMasked !== true),
    ownProblems(replica),
  ]);
}

function announcedBy(cib: Replica["cib"], node: NodeName): readonly HeldProblem[] {
  return readProblems(transientAttribute(cib, node, ANNOUNCED_PROBLEMS));
}

/** Of two that say the same the first counts. */
export function mergeProblems(lists: readonly (readonly Problem[])[]): readonly Problem[] {
  const found = new Map<string, Problem>();
  for (const problem of lists.flat()) {
    const key = problemKey(problem);
    if (!found.has(key)) found.set(key, problem);
  }
  return [...found.values()].toSorted(compareProblems);
}

/** It is news for people: nothing has to be decided again, and nothing that is under way ends. */
export function isProblemNote(command: Command): boolean {
  if (command.kind !== "attribute") return false;
  return command.name === OWN_PROBLEMS || command.name === ANNOUNCED_PROBLEMS;
}
