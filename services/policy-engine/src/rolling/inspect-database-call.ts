/** The call InspectDatabase: asks the helper of each node, in parallel. */
import { type NodeName, QuorateError } from "@quorate/core";
import { workingNodes } from "@quorate/policy-engine";
import { type Replica, WORK_LIMITS } from "@quorate/replica";
import type { DatabaseAnswerProto, InspectDatabaseRequestProto } from "@quorate/wire";
import type { NodeQueries } from "../bus/node-queries.ts";
import { INSPECTION_TIMEOUT_MS } from "./database-inspection.ts";

/** The node needs this much more time to end a helper and to say so. */
const GRACE_MS = 8_000;

export async function inspectDatabase(
  replica: Pick<Replica, "nodes">,
  queries: Pick<NodeQueries, "ask">,
  { request, nodes }: InspectDatabaseRequestProto,
): Promise<{ readonly answers: readonly DatabaseAnswerProto[] }> {
  if (request.length > WORK_LIMITS.jobLength)
    throw new QuorateError("QUORATE_USAGE", "the request is larger than 64 KiB");
  const working = workingNodes(replica);

  async function ask(node: NodeName): Promise<DatabaseAnswerProto> {
    const refusal = (error: string): DatabaseAnswerProto => ({ node, answer: null, error });
    if (!working.includes(node)) return refusal("it is not a node that runs resources");
    if (replica.nodes.get(node)?.condition !== "member") return refusal("it is offline");
    const query = { $case: "database", value: request } as const;
    const answer = await queries.ask(node, query, INSPECTION_TIMEOUT_MS + GRACE_MS);
    return answer?.$case === "database" ? answer.value : refusal("it did not answer");
  }

  return {
    answers: await Promise.all((nodes.length > 0 ? [...new Set(nodes)] : working).map(ask)),
  };
}
