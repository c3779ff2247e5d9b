/** Lists the names under which an agent is searched for. */

export interface CandidateName {
  readonly provider: string;
  readonly type: string;
}

/**
 * Maps each script that the 2007 PVFS2 guide had administrators copy to every node to an equivalent
 * agent that is installed by default.
 */
const FALLBACKS: ReadonlyMap<string, CandidateName> = new Map([
  ["Filesystem", { provider: "heartbeat", type: "Filesystem" }],
  ["Filesystem-qla-monitor", { provider: "quorate", type: "Filesystem-qla-monitor" }],
  ["PVFS2", { provider: "quorate", type: "PVFS2" }],
  ["PVFS2-notify", { provider: "quorate", type: "PVFS2-notify" }],
]);

/** Returns the configured name, followed by its fallback if there is one. */
export function agentCandidates(agent: {
  readonly provider: string | null;
  readonly type: string;
}): readonly CandidateName[] {
  const provider = agent.provider ?? "heartbeat";
  const own = { provider, type: agent.type };
  const fallback = provider === "external" ? FALLBACKS.get(agent.type) : undefined;
  return fallback === undefined ? [own] : [own, fallback];
}
