/** Finds the resources that should run, but are down before any node is lost. Pure. */
import type { Cib } from "@quorate/cib";
import type { ResourceId, WallMs } from "@quorate/core";
import { type Candidate, type Decision, type Placements, schedule } from "@quorate/scheduler";
import { familyOf } from "../problems/affected-primitives.ts";
import type { Obstacle } from "./readiness-report.ts";

const DOWN: ReadonlySet<string> = new Set([
  "resource-stopped",
  "resource-blocked",
  "resource-failed",
  "resource-unpromoted",
]);
/** The text of such a finding ends with a sentence that holds the remedy. */
const CAUSE_AND_REMEDY = /^(.*)\. ([^.]*run: quorate .*)$/s;

interface Present {
  readonly cib: Cib;
  readonly nowMs: WallMs;
  readonly decision: Decision;
  readonly placements: Placements;
  readonly isExpected: (resource: ResourceId) => boolean;
}

export function downObstacles(present: Present): readonly Obstacle[] {
  const { decision, nowMs, isExpected } = present;
  const isService = (id: ResourceId): boolean =>
    familyOf(decision.state, id)?.leaves.some(({ agent }) => agent.class !== "stonith") === true;
  const found = (decision.findings ?? []).flatMap(({ kind, resource, text }) => {
    if (resource === null || !DOWN.has(kind) || !isService(resource)) return [];
    const [, cause = text, remedy = whyText(resource)] = CAUSE_AND_REMEDY.exec(text) ?? [];
    return [{ resources: [resource], cause, remedy }];
  });
  const known = new Set(found.flatMap(({ resources }) => resources));
  const banned = bannedEverywhere(present, (id) => !known.has(id) && isService(id));
  const evidence = { level: "checked", atMs: nowMs } as const;
  const head = { kind: "down", source: "status", evidence } as const;
  return [...found, ...banned.filter(({ resources }) => resources.every(isExpected))].map(
    (obstacle) => ({ ...head, ...obstacle }),
  );
}

/**
 * Location constraints that leave no node are no problem for the status, because an administrator
 * made them. But `target-role` is the way to say that a resource should not run.
 */
function bannedEverywhere(
  { cib, nowMs, decision, placements }: Present,
  isCandidate: (resource: ResourceId) => boolean,
): readonly Pick<Obstacle, "resources" | "cause" | "remedy">[] {
  const stopped = [...placements].flatMap(([id, { primitives }]) => {
    if (primitives.size > 0 || !isCandidate(id)) return [];
    const { leaves } = familyOf(decision.state, id)!;
    const isWanted = leaves.every(
      ({ managed, disabled, orphan }) => managed && !disabled && !orphan,
    );
    return isWanted ? [{ id, leaves: new Set(leaves.map((leaf) => leaf.id)) }] : [];
  });
  const usable = decision.state.nodes
    .filter(({ online, standby, maintenance }) => online && !standby && !maintenance)
    .map(({ name }) => name);
  if (stopped.length === 0 || usable.length === 0) return [];
  const { assignments } = schedule(cib, nowMs, "all");
  const isBanned = ({ terms }: Candidate): boolean =>
    terms.some(({ source, score }) => source === "location" && score < 0);
  return stopped.flatMap(({ id, leaves }) => {
    const stuck = assignments.find(
      ({ resource, candidates }) =>
        leaves.has(resource) &&
        usable.every((node) => candidates.some((one) => one.node === node && isBanned(one))),
    );
    if (stuck === undefined) return [];
    return [{ resources: [id], cause: `${id} is stopped: ${stuck.reason}`, remedy: whyText(id) }];
  });
}

function whyText(resource: ResourceId): string {
  return `For a fix, run: quorate why ${resource}`;
}
