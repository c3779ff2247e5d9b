/**
 * Stores problems as JSON lists in transient attributes, which every Quorate version replicates.
 * Each node records its own problems, and the DC records the cluster problems for which it has
 * raised events.
 */
import {
  CRASH_REPORTS_ATTRIBUTE,
  type NodeName,
  PROBLEM_SEVERITIES,
  type Problem,
  compareProblems,
  problemKey,
} from "@quorate/core";
import { type Command, type Replica, transientAttribute } from "@quorate/replica";
import type { HeldProblem } from "./problem-debounce.ts";

/** The attribute that lists the node's own problems. */
export const OWN_PROBLEMS = "#problems";
/** The attribute in which the DC lists the open problems that it has raised events for. */
export const ANNOUNCED_PROBLEMS = "#problems-told";
/** The attribute that lists the names of the sinks in the node's quorate.yaml. */
export const OWN_SINKS = "#sinks";

const PROBLEMS_MAX = 50;
const TEXT_MAX = 400;

/** Returns the attribute value, or null if there are no problems. */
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

/**
 * Parses a stored list of problems. Skips entries that cannot be parsed, since a newer version may
 * have written them.
 */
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

/** Returns the problems that the nodes report about themselves. */
export function ownProblems({ cib, nodes }: Source): readonly Problem[] {
  return [...nodes.keys()].flatMap((node) =>
    readProblems(transientAttribute(cib, node, OWN_PROBLEMS)),
  );
}

/**
 * Returns the problems that the current DC or a previous DC has raised events for, so that a new DC
 * does not raise those events again.
 */
export function announcedProblems({ cib, nodes }: Source): readonly Problem[] {
  return mergeProblems([...nodes.keys()].map((node) => announcedBy(cib, node)));
}

/** Returns all visible problems of the cluster, worst first. */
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

/** Merges lists of problems. If two problems have the same key, the first problem is kept. */
export function mergeProblems(lists: readonly (readonly Problem[])[]): readonly Problem[] {
  const found = new Map<string, Problem>();
  for (const problem of lists.flat()) {
    const key = problemKey(problem);
    if (!found.has(key)) found.set(key, problem);
  }
  return [...found.values()].toSorted(compareProblems);
}

/**
 * True if the command updates a list of problems or sinks, or a test result. Such a command
 * triggers no scheduler run and aborts no transition.
 */
export function isProblemNote(command: Command): boolean {
  if (command.kind !== "attribute") return false;
  return [OWN_PROBLEMS, ANNOUNCED_PROBLEMS, OWN_SINKS, CRASH_REPORTS_ATTRIBUTE].includes(
    command.name,
  );
}
