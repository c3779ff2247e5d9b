/** Runs one conformance case: schedules the CIB at the case's time and simulates the result. */
import type { XmlElement } from "@quorate/cib";
import {
  child,
  children,
  descendants,
  isTrue,
  makeCib,
  parseXml,
  upgradeCib,
  withPacemaker3Defaults,
} from "@quorate/cib";
import { readState, schedule, simulateGraph } from "@quorate/scheduler";
import { parseDate } from "../src/read/dates.ts";
import type { KitDecision } from "./conformance-format.ts";
import { toKitDecision } from "./conformance-format.ts";

export interface CaseOptions {
  readonly now: string;
  /** Pacemaker 3 applies its own defaults to a CIB of any schema. */
  readonly isOfPacemaker3?: boolean;
}

export function decideCase(xml: string, { now, isOfPacemaker3 = false }: CaseOptions): KitDecision {
  const parsed = parseXml(xml);
  if (!parsed.ok) throw new Error(parsed.error.map((issue) => issue.message).join("; "));
  const { root } = upgradeCib(parsed.value);
  const cib = makeCib(isOfPacemaker3 ? withPacemaker3Defaults(root).root : root);
  const nowMs = caseTime(now);
  const decision = schedule(cib, nowMs);
  const { after } = simulateGraph(cib, decision, nowMs);
  const nodes = child(child(cib.root, "configuration") ?? cib.root, "nodes")?.children ?? [];
  const dc =
    nodes.find((node) => node.attributes["id"] === cib.root.attributes["dc-uuid"])?.attributes[
      "uname"
    ] ?? null;
  return toKitDecision(decision, readState(after, nowMs), { dc, numbered: halfNumbered(cib.root) });
}

const CANNOT_BE_NUMBERED: ReadonlySet<string> = new Set([
  "lsb",
  "systemd",
  "service",
  "upstart",
  "nagios",
]);

/**
 * Returns the ids of cloned group members for which Pacemaker's status prints an instance number
 * only on the last instance. Pacemaker does so if the clone has globally-unique=true but the agent
 * class of another group member does not support unique instances.
 */
function halfNumbered(root: XmlElement): ReadonlySet<string> {
  const found = new Set<string>();
  for (const clone of descendants(root)) {
    const group = clone.name === "clone" || clone.name === "master" ? child(clone, "group") : null;
    const asked = children(clone, "meta_attributes")
      .flatMap((set) => set.children)
      .some(
        ({ attributes }) =>
          attributes["name"] === "globally-unique" && isTrue(attributes["value"] ?? null),
      );
    if (group === null || !asked) continue;
    const members = children(group, "primitive");
    const able = members.filter(
      (member) => !CANNOT_BE_NUMBERED.has(member.attributes["class"] ?? ""),
    );
    if (able.length < members.length)
      for (const { attributes } of able) found.add(attributes["id"] ?? "");
  }
  return found;
}

/**
 * Parses `@seconds`, or a date in the syntax of CIB rules, into epoch milliseconds (see
 * libs/scheduler/rules/1-state.md A11).
 */
function caseTime(now: string): number {
  if (now.startsWith("@")) return Number(now.slice(1)) * 1000;
  const time = parseDate(now, 0);
  if (time === null) throw new Error(`${now} is not a valid date`);
  return time;
}
