/** The ResourceLog call: collects a resource's recent operations from the nodes. */
import { QuorateError } from "@quorate/core";
import { newestRecords, recordSize } from "@quorate/executor";
import { type Replica, configuredId, resourceIndex } from "@quorate/replica";
import {
  type ResourceLogRequestProto,
  type ResourceLogResponseProto,
  operationRecordFromProto,
  operationRecordToProto,
} from "@quorate/wire";
import type { NodeQueries } from "../bus/node-queries.ts";

/** Keeps the response below gRPC's usual limit of 4 MiB. */
const RESPONSE_SIZE_MAX = 3 * 1_048_576;

export async function resourceLog(
  { replica, queries }: { readonly replica: Replica; readonly queries: Pick<NodeQueries, "ask"> },
  { resource, node, limit, failuresOnly }: ResourceLogRequestProto,
): Promise<ResourceLogResponseProto> {
  const resources = resourceIndex(replica).primitivesOf.get(configuredId(resource));
  if (resources === undefined)
    throw new QuorateError("QUORATE_NOT_FOUND", `the CIB has no resource ${resource}`);
  if (node && !replica.nodes.has(node))
    throw new QuorateError("QUORATE_NOT_FOUND", `the cluster has no node ${node}`);
  // A node that has never been a member, such as a witness, has run no operations
  const used = [...replica.nodes].filter(([, { bootId }]) => bootId !== null);
  const nodes = node ? [node] : used.map(([name]) => name).toSorted();
  const query = { $case: "operations", value: { resources, limit, failuresOnly } } as const;
  const answers = await Promise.all(nodes.map((name) => queries.ask(name, query)));
  const found = answers.flatMap((answer) =>
    answer?.$case === "operations" ? answer.value.records : [],
  );
  let room = RESPONSE_SIZE_MAX;
  const records = newestRecords(found.map(operationRecordFromProto), limit).filter(
    (record) => (room -= recordSize(record)) >= 0,
  );
  return {
    records: records.map(operationRecordToProto),
    silentNodes: nodes.filter((_, at) => answers[at] === null),
  };
}
