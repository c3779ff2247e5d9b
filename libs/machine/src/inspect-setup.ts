/** Finds the faults of this machine's setup that no validation by an agent finds. */
import { type AgentNeed, type Finding, type NodeFacts, setupFindings } from "@quorate/health";
import type { AgentPlaces } from "./agents.ts";
import { lustreTargetFacts } from "./inspect-lustre.ts";
import { nfsServerFacts } from "./inspect-nfs.ts";
import { wrongToolFacts } from "./inspect-tools.ts";
import { type Inspector, type Run, createInspector } from "./read-only-command-runner.ts";

const INSPECT_MS = 5_000;

/** Gathers and judges the facts of this machine alone. */
export async function inspectSetup(
  run: Run,
  needs: readonly AgentNeed[],
  places: Pick<AgentPlaces, "resourceAgents">,
): Promise<readonly Finding[]> {
  const facts = await setupFacts(createInspector(run, INSPECT_MS), needs, places);
  return setupFindings(needs, [{ ...facts, node: "this machine" }]);
}

export async function setupFacts(
  inspector: Inspector,
  needs: readonly AgentNeed[],
  places: Pick<AgentPlaces, "resourceAgents">,
): Promise<Pick<NodeFacts, "wrongTools" | "nfsServers" | "lustreTargets">> {
  return {
    wrongTools: await wrongToolFacts(inspector, needs, places),
    nfsServers: await nfsServerFacts(needs, places),
    lustreTargets: await lustreTargetFacts(needs, places),
  };
}
