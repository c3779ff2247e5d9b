/** Under which names an agent is looked for. */

export interface CandidateName {
  readonly provider: string;
  readonly type: string;
}

/**
 * Scripts of the 2007 document that administrators copied to each node, and what does the same
 * where they did not.
 */
const STAND_INS: ReadonlyMap<string, CandidateName> = new Map([
  ["Filesystem", { provider: "heartbeat", type: "Filesystem" }],
  ["Filesystem-qla-monitor", { provider: "quorate", type: "Filesystem-qla-monitor" }],
  ["PVFS2", { provider: "quorate", type: "PVFS2" }],
  ["PVFS2-notify", { provider: "quorate", type: "PVFS2-notify" }],
]);

/** The name as configured, then what stands in for it. */
export function agentCandidates(agent: {
  readonly provider: string | null;
  readonly type: string;
}): readonly CandidateName[] {
  const provider = agent.provider ?? "heartbeat";
  const own = { provider, type: agent.type };
  const standIn = provider === "external" ? STAND_INS.get(agent.type) : undefined;
  return standIn === undefined ? [own] : [own, standIn];
}
