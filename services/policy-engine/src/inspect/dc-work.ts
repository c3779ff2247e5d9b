/** Asks the DC, wherever it is, for its unfinished actions. */
import type { DcWork } from "@quorate/cib";
import type { Engine } from "@quorate/policy-engine";
import { dcWorkFromProto } from "@quorate/wire";
import type { NodeQueries } from "../bus/node-queries.ts";

export interface DcWorkParts {
  readonly engine: Pick<Engine, "raftStatus">;
  readonly queries: Pick<NodeQueries, "ask">;
}

/** Returns null while no DC answers, or the DC is still deciding. */
export async function askDcWork({ engine, queries }: DcWorkParts): Promise<DcWork | null> {
  const { leader } = engine.raftStatus;
  if (leader === null) return null;
  const answer = await queries.ask(leader, { $case: "dcWork", value: {} });
  return answer?.$case === "dcWork" ? dcWorkFromProto(answer.value) : null;
}
