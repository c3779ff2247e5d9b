/** The InspectService calls that run the scheduler: Budget, Simulate and Explain. */
import { type Caller, isRestricted, readableCib } from "@quorate/access";
import { type Cib, makeCib } from "@quorate/cib";
import { type Engine, nodeRaceDelays, editableInput } from "@quorate/policy-engine";
import { type Logger, type QuorateConfig, detectionTimers, rpcHandler } from "@quorate/runtime";
import {
  type ExplainRequestProto,
  type InspectServiceServer,
  type SimulateRequestProto,
  cibOperationFromProto,
  cibVersionToProto,
} from "@quorate/wire";
import type { Analyst } from "../analysis/analyst.ts";
import type { CallerOf } from "../listeners/access-guard.ts";
import type { AgentSecrets } from "../node/agent-secrets.ts";

export interface WhatIfParts {
  readonly config: QuorateConfig;
  readonly engine: Pick<Engine, "replica" | "twoNodes" | "outlook" | "suspects">;
  readonly analyst: Pick<Analyst, "run">;
  readonly agentSecrets: AgentSecrets;
  /** Identifies the caller. If absent, every caller is an administrator. */
  readonly callerOf?: CallerOf;
  readonly log: Logger;
}

const LOCAL: Caller = { kind: "local" };

export function whatIfCalls(
  parts: WhatIfParts,
): Pick<InspectServiceServer, "budget" | "simulate" | "explain"> {
  const { config, engine, analyst, agentSecrets, callerOf = () => LOCAL, log } = parts;
  /** These calls need the right to read the whole CIB, so all callers share one masked copy. */
  const masked = new WeakMap<Cib, Cib>();

  /** A hypothetical rule could otherwise be used to guess a secret. */
  async function cibFor(call: object): Promise<Cib> {
    const source = engine.replica.cib;
    const cib = editableInput(engine.replica);
    const caller = callerOf(call);
    if (!isRestricted(cib, caller)) return cib;
    const privateParameters = await agentSecrets(cib.root);
    const known = masked.get(source) ?? makeCib(readableCib(cib, caller, privateParameters).root!);
    masked.set(source, known);
    return known;
  }

  return {
    budget: rpcHandler(async ({ withJson }: { withJson: boolean }) => {
      const timers = detectionTimers(config);
      const raceDelays = nodeRaceDelays(engine.replica, timers.deadTimeMs);
      const settings = { ...timers, raceDelays, isTwoNode: engine.twoNodes !== null };
      const budget = await analyst.run("budget", editableInput(engine.replica), settings);
      return {
        noticeMs: budget.noticeMs,
        fencing: (budget.fencing ?? []).map(({ node, steps, maxMs }) => ({
          node,
          devices: steps.flatMap(({ devices }) => devices),
          maxMs,
        })),
        resources: budget.groups.map(({ id, starts, maxMs }) => ({ resource: id, starts, maxMs })),
        warnings: budget.warnings.map(({ message }) => message),
        json: withJson ? JSON.stringify(budget) : null,
      };
    }, log),
    simulate: rpcHandler(async (request: SimulateRequestProto, call: object) => {
      const cib = await cibFor(call);
      const { fencing, ...decision } = await analyst.run("simulate", cib, {
        changes: request.changes.map((change) => cibOperationFromProto(change)),
        nodeFail: request.failedNodes,
        nodeDown: request.stoppedNodes,
        nodeUp: request.startedNodes,
        withJson: request.withJson,
      });
      const planned = fencing.map(({ node, op, reason }) => ({ node, action: op, reason }));
      return { ...decision, version: cibVersionToProto(cib.version), fencing: planned };
    }, log),
    explain: rpcHandler(
      async ({ resource, node = null, withJson }: ExplainRequestProto, call: object) => {
        const { lines, ...found } = await analyst.run("explain", await cibFor(call), {
          resource,
          node,
          silent: [...engine.outlook.missing.keys(), ...engine.suspects.map((one) => one.node)],
        });
        const { found: alternatives = [], together: combination = [] } = found.change ?? {};
        const json = withJson ? JSON.stringify(found) : null;
        return {
          ...found,
          lines,
          json,
          isAboutPromotion: found.promoted,
          alternatives,
          combination,
        };
      },
      log,
    ),
  };
}
