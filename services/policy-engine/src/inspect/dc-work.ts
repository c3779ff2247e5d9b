/** Asks the DC, wherever it is, for its unfinished actions. */
import { type DcWork, UNREPORTED_WORK } from "@quorate/cib";
import type { Engine } from "@quorate/policy-engine";
import { dcWorkFromProto } from "@quorate/wire";
import type { NodeQueries } from "../bus/node-queries.ts";

export interface DcWorkParts {
  readonly engine: Pick<Engine, "raftStatus" | "report">;
  readonly queries: Pick<NodeQueries, "ask">;
}

/** The releases that do not know the query. The first two report no version. */
const OLDER = /^(?:0\.[0-5]\.|$)/;

/** Returns null while no DC answers, or the DC is still deciding. */
export async function askDcWork({ engine, queries }: DcWorkParts): Promise<DcWork | null> {
  const { leader } = engine.raftStatus;
  if (leader === null) return null;
  const answer = await queries.ask(leader, { $case: "dcWork", value: {} });
  if (answer?.$case === "dcWork") return dcWorkFromProto(answer.value);
  const peer = engine.report?.peers.find(({ node }) => node === leader);
  return peer?.state === "alive" && OLDER.test(peer.version ?? "") ? UNREPORTED_WORK : null;
}
