/**
 * Fetches the data for `quorate status`: the cluster status and the move constraints in the CIB.
 */
import { type MoveInForce, movesInForce, parseXml } from "@quorate/cib";
import type { QuorateClient } from "@quorate/client";
import type { ClusterStatus } from "@quorate/wire";

export interface ClusterView {
  readonly status: ClusterStatus;
  readonly moves: readonly MoveInForce[];
}

export async function fetchView(client: QuorateClient): Promise<ClusterView> {
  const status = await client.status();
  const { xml } = await client.cibQuery("constraints");
  const parsed = parseXml(xml);
  return { status, moves: parsed.ok ? movesInForce(parsed.value) : [] };
}
