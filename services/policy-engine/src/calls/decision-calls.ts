/** The PolicyService calls for the decision history. Documents are returned compressed. */
import { promisify } from "node:util";
import { deflate, inflate } from "node:zlib";
import { seesSecrets } from "@quorate/access";
import { maskSecrets, parseXml, serializeXml } from "@quorate/cib";
import type { Engine } from "@quorate/policy-engine";
import { type NodeName, QuorateError } from "@quorate/core";
import { type Logger, rpcHandler } from "@quorate/runtime";
import {
  type GetDecisionRequestProto,
  type ListDecisionsRequestProto,
  type PolicyServiceServer,
  decisionRecordToProto,
} from "@quorate/wire";
import type { CallerOf } from "../listeners/access-guard.ts";
import type { AgentSecrets } from "../node/agent-secrets.ts";
import type { DecisionStore } from "../store/decision-store.ts";

export interface DecisionCallsOptions {
  readonly engine: Pick<Engine, "replica">;
  readonly decisions: DecisionStore;
  readonly node: NodeName;
  readonly callerOf: CallerOf;
  readonly agentSecrets: AgentSecrets;
  readonly log: Logger;
}

export function decisionCalls({
  engine,
  decisions,
  node,
  callerOf,
  agentSecrets,
  log,
}: DecisionCallsOptions): Pick<PolicyServiceServer, "getDecision" | "listDecisions"> {
  return {
    listDecisions: rpcHandler(({ limit }: ListDecisionsRequestProto) => {
      const kept = decisions.list();
      const told = limit === 0 ? kept : kept.slice(0, limit);
      return { decisions: told.map(decisionRecordToProto), node, dc: engine.replica.view.dc };
    }, log),
    getDecision: rpcHandler(async ({ id }: GetDecisionRequestProto, call: object) => {
      const stored = await decisions.read(id);
      const isUnmasked = seesSecrets(engine.replica.cib, callerOf(call));
      const document = isUnmasked ? stored : await masked(stored, agentSecrets);
      const decision = decisions.list().find((one) => one.id === id);
      if (decision === undefined)
        throw new QuorateError(
          "QUORATE_NOT_FOUND",
          `decision ${id} is no longer stored on this node`,
        );
      return { decision: decisionRecordToProto(decision), document };
    }, log),
  };
}

/** Masks the secrets in the document's CIB. Its outline has no parameters. */
async function masked(stored: Uint8Array, agentSecrets: AgentSecrets): Promise<Uint8Array> {
  const text = (await promisify(inflate)(stored)).toString();
  const { cib, outline } = JSON.parse(text) as { cib: string; outline: unknown };
  const parsed = parseXml(cib);
  if (!parsed.ok) throw new QuorateError("QUORATE_STORE_CORRUPT", "the decision's CIB is damaged");
  const root = maskSecrets(parsed.value, { privateParameters: await agentSecrets(parsed.value) });
  return promisify(deflate)(JSON.stringify({ cib: serializeXml(root), outline }));
}
