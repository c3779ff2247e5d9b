/**
 * Stores problems as JSON lists in transient attributes.
 * Each node records its own problems, and the DC records the cluster problems for which it has
 * raised events.
 */
import { CRASH_REPORTS_ATTRIBUTE, type NodeName } from "@quorate/core";
import {
  CATALOGUE,
  type Recorded,
  SEVERITIES,
  compareRecorded,
  distinct,
  entryName,
  findingNamed,
  fromOlderProblem,
  parseList,
} from "@quorate/health";
import { type Command, type Replica, transientAttribute } from "@quorate/replica";
import { asFlapping } from "./problem-debounce.ts";

/** The attribute that lists the node's own problems. */
export const OWN_PROBLEMS = "#problems";
/** The attribute in which the DC lists the open problems that it has raised events for. */
export const ANNOUNCED_PROBLEMS = "#problems-told";
/** The attribute that lists the names of the sinks in the node's quorate.yaml. */
export const OWN_SINKS = "#sinks";
/** The attribute that lists the sinks that the node's notifier could not reach, or took over. */
export const UNREACHED_SINKS = "#unreached";

const PROBLEMS_MAX = 50;
const TEXT_MAX = 400;

interface Stored extends Recorded {
  /** Marks a warning that was stored as `info`, below feature level 7. */
  readonly isNewWarning?: true;
}

/** Returns the attribute value, or null if there are no problems. */
export function problemsNote(problems: readonly Recorded[]): string | null {
  if (problems.length === 0) return null;
  const maskedLast = (a: Recorded, b: Recorded): number =>
    Number(a.isMasked === true) - Number(b.isMasked === true) || compareRecorded(a, b);
  const kept = problems.toSorted(maskedLast).slice(0, PROBLEMS_MAX);
  const noted = kept.map((problem) => {
    const { kind, reason, severity, node, resource, sinceMs, isMasked, isFlapping } = problem;
    const text = problem.text.slice(0, TEXT_MAX);
    const facts = Object.entries(problem.facts).map(([name, one]) => [
      name,
      one.slice(0, TEXT_MAX),
    ]);
    const parts = { reason, facts: Object.fromEntries(facts), isFlapping };
    return { kind, severity, node, resource, text, sinceMs, isMasked, ...parts };
  });
  return JSON.stringify(noted);
}

/** Skips entries that cannot be parsed. */
export function readProblems(note: string | null): readonly Recorded[] {
  return parseList<Stored>(note)
    .filter(isWellFormed)
    .map((stored) => {
      const { node, resource, sinceMs, facts, isFlapping, isMasked } = stored;
      const severity = stored.isNewWarning === true ? "warning" : stored.severity;
      const name = entryName(stored);
      const { detail: _, ...found } = CATALOGUE.has(name)
        ? findingNamed(name, { ...facts, node, resource })
        : fromOlderProblem(stored);
      const problem = { ...found, severity, sinceMs, ...(isMasked && { isMasked }) };
      return isFlapping === true ? asFlapping(problem) : problem;
    });
}

function isWellFormed({ kind, severity, node, resource, text, sinceMs, facts }: Recorded): boolean {
  const texts = [
    kind,
    text,
    ...[node, resource].filter((name) => name !== null),
    ...Object.values(facts ?? {}),
  ];
  return (
    SEVERITIES.includes(severity) &&
    typeof sinceMs === "number" &&
    texts.every((one) => typeof one === "string")
  );
}

type Source = Pick<Replica, "cib" | "nodes" | "view">;

/** Returns the problems that the nodes report about themselves. */
export function ownProblems({ cib, nodes }: Source): readonly Recorded[] {
  return [...nodes.keys()].flatMap((node) =>
    readProblems(transientAttribute(cib, node, OWN_PROBLEMS)),
  );
}

/**
 * Returns the problems that the current DC or a previous DC has raised events for, so that a new DC
 * does not raise those events again.
 */
export function announcedProblems({ cib, nodes }: Source): readonly Recorded[] {
  return mergeProblems([...nodes.keys()].map((node) => announcedBy(cib, node)));
}

/**
 * Returns all visible problems of the cluster, worst first. `lastRecorder` is the last DC that was
 * seen with a list. Until a new DC has one, the lists of its predecessors apply.
 */
export function knownProblems(replica: Source, lastRecorder: NodeName | null): readonly Recorded[] {
  const { dc, members } = replica.view;
  const predecessors = dc === lastRecorder ? [] : members.map(({ node }) => node);
  const recorders = dc === null ? [] : [dc, ...predecessors];
  const announced = mergeProblems(recorders.map((node) => announcedBy(replica.cib, node)));
  return mergeProblems([
    announced.filter(({ isMasked }) => isMasked !== true),
    ownProblems(replica),
  ]);
}

export function announcedBy(cib: Replica["cib"], node: NodeName): readonly Recorded[] {
  return readProblems(transientAttribute(cib, node, ANNOUNCED_PROBLEMS));
}

/** Merges lists of problems. If two problems have the same key, the first problem is kept. */
export function mergeProblems(lists: readonly (readonly Recorded[])[]): readonly Recorded[] {
  return distinct(lists.flat()).toSorted(compareRecorded);
}

/**
 * True if the command updates a list of problems or sinks, or a test result. Such a command
 * triggers no scheduler run and aborts no transition.
 */
export function isProblemNote(command: Command): boolean {
  if (command.kind !== "attribute") return false;
  return [
    OWN_PROBLEMS,
    ANNOUNCED_PROBLEMS,
    OWN_SINKS,
    UNREACHED_SINKS,
    CRASH_REPORTS_ATTRIBUTE,
  ].includes(command.name);
}
