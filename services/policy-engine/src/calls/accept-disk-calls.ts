/** The two calls of `quorate resource accept-disk`. */
import { QuorateError } from "@quorate/core";
import {
  type DiskAcceptance,
  type Engine,
  acceptanceRefusal,
  diskQuestion,
  planDiskAcceptance,
} from "@quorate/policy-engine";
import type { Clock } from "@quorate/runtime";
import type { AcceptDiskRequestProto } from "@quorate/wire";
import type { Preflight } from "../node/preflight.ts";
import { type Requests, refusalError } from "./submit-to-log.ts";

interface Parts {
  readonly engine: Pick<Engine, "replica">;
  readonly requests: Requests;
}

export interface PlanParts extends Parts {
  readonly preflight: Pick<Preflight, "inventories">;
}

export function planDiskAcceptanceCall({
  engine,
  requests,
  preflight,
}: PlanParts): (request: { readonly resource: string }) => Promise<DiskAcceptance> {
  return async ({ resource }) => {
    await requests.ask((requestId) => ({ kind: "read", requestId }));
    const names = diskQuestion(engine.replica, resource);
    const nodes = names.length === 0 ? [] : await preflight.inventories(names);
    // A disk that the nodes were not asked about would count as unreadable
    if (diskQuestion(engine.replica, resource).some((name) => !names.includes(name)))
      throw new QuorateError("QUORATE_UNSAFE", `${resource} has changed meanwhile. Try again`);
    const plan = planDiskAcceptance(engine.replica, resource, nodes);
    if (!plan.ok) throw refusalError(plan.error);
    return plan.value;
  };
}

export function acceptDiskCall({
  engine,
  requests,
  clock,
}: Parts & { readonly clock: Clock }): (request: AcceptDiskRequestProto) => Promise<object> {
  return async ({ resource, uuid, by }) => {
    await requests.ask((requestId) => ({ kind: "read", requestId }));
    const refusal = acceptanceRefusal(engine.replica, resource, uuid);
    if (refusal !== null) throw refusalError(refusal);
    await requests.submit((requestId) => ({
      kind: "cleanup",
      atMs: clock.wallMs(),
      requestId,
      resource,
      node: null,
      by,
      acceptedUuid: uuid,
    }));
    return {};
  };
}
