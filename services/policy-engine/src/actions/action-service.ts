/**
 * ActionService: previews an action, and performs it only if a new preview gives the same result.
 * The configuration is submitted as a whole with its version, so that the log itself rejects it
 * after a concurrent change.
 */
import { setImmediate as nextTurn } from "node:timers/promises";
import { type Caller, admitChange, isRestricted, readableCib } from "@quorate/access";
import {
  type Cib,
  type CibOperation,
  type ConfigChange,
  child,
  epochText,
  makeCib,
  replaceOperation,
} from "@quorate/cib";
import { QuorateError } from "@quorate/core";
import { admitCibOperation, asReadNow, withoutPrivateAttributes } from "@quorate/policy-engine";
import { type RpcService, rpcHandler } from "@quorate/runtime";
import {
  type ActionProto,
  type ActionServiceServer,
  ActionServiceService,
  type ApplyActionRequestProto,
  type PreviewActionRequestProto,
  cibVersionToProto,
  configChangeToProto,
} from "@quorate/wire";
import type { Analyst } from "../analysis/analyst.ts";
import { createSerialQueue } from "../analysis/serial-queue.ts";
import { createCibChanger } from "../calls/cib-changer.ts";
import type { DefinitionParts } from "../calls/resource-definition-calls.ts";
import { compareConfigurations } from "../history/compare-versions.ts";
import type { AgentSecrets } from "../node/agent-secrets.ts";
import { fingerprintOf, requireFresh } from "./fingerprint.ts";
import { planAction } from "./plan-action.ts";
import type { Prediction } from "./predict-action.ts";
import { type StatusChange, authorizeStatusChange, statusCommand } from "./status-changes.ts";
import { checkDefinitions } from "./resource-definitions.ts";

export interface ActionParts extends DefinitionParts {
  readonly analyst: Pick<Analyst, "run">;
  readonly agentSecrets: AgentSecrets;
}

interface Preview extends Prediction {
  /** Everything that must still be the same when the action is applied. */
  readonly basis: unknown;
  readonly changes: readonly ConfigChange[];
  readonly operation: CibOperation | null;
  readonly status: StatusChange | null;
}

const LOCAL: Caller = { kind: "local" };
const PROBE_WARNING =
  "This assumes that the new probe finds the resource where it is recorded as active. " +
  "If it has stopped, the cluster starts it, and restarts the resources that depend on it";

export function createActionService(parts: ActionParts): RpcService {
  const { config, engine, requests, analyst, agentSecrets, clock, log } = parts;
  const { callerOf = () => LOCAL } = parts;
  const { replica } = engine;
  const changeCib = createCibChanger(parts);
  // Planning and access checks run beside the policy loop, so they must not pile up
  const inTurn = createSerialQueue("previews");

  /** Makes the checks of a real change, and returns the operation with its secrets unmasked. */
  async function admit(
    cib: Cib,
    asked: CibOperation,
    caller: Caller,
  ): Promise<CibOperation | null> {
    await nextTurn();
    const privateParameters = await agentSecrets(cib.root);
    const operation = asReadNow(asked, cib);
    const allowed = admitChange({ cib, operation, caller, privateParameters });
    if (!allowed.ok) throw new QuorateError(allowed.error.code, allowed.error.message);
    const valid = allowed.value && admitCibOperation(replica, allowed.value);
    if (valid?.ok === false) throw new QuorateError("QUORATE_CIB_INVALID", valid.error.join("\n"));
    return allowed.value;
  }

  async function preview(
    action: ActionProto | null | undefined,
    { caller, checksReadiness }: { readonly caller: Caller; readonly checksReadiness: boolean },
  ): Promise<Preview> {
    if (!action) throw new QuorateError("QUORATE_USAGE", "the request has no action");
    await requests.ask((requestId) => ({ kind: "read", requestId }));
    const real = withoutPrivateAttributes(replica.cib);
    const masks = isRestricted(real, caller) ? agentSecrets : null;
    const cib = masks ? makeCib(readableCib(real, caller, await masks(real.root)).root!) : real;
    const context = { config, replica, cib, agentSecrets: masks, nowMs: clock.wallMs() };
    const { document, status = null, warnings = [] } = await planAction(action, context);
    const [from, to] = [child(cib.root, "configuration")!, child(document, "configuration")!];
    const { changes } = await compareConfigurations({ from, to }, agentSecrets);
    const operation = changes.length === 0 ? null : replaceOperation(document);
    const admitted = operation && (await admit(real, operation, caller));
    if (status !== null) authorizeStatusChange(status, caller, real);
    const isDefinition = admitted !== null && ["create", "update"].includes(action.kind);
    const refuses = action.force ? "nothing" : "mistakes";
    const check = { before: real.root, document, refuses, config, agentSecrets } as const;
    const findings = isDefinition ? await checkDefinitions(check) : [];
    // If the caller replaces a secret that they may not read, a prediction from the real CIB would
    // reveal whether they have guessed it
    const isGuess = masks !== null && changes.some(({ isMasked }) => isMasked);
    const job = { operation: isGuess ? operation : admitted, status, checksReadiness };
    const predicted = await analyst.run("predict", isGuess ? cib : real, job);
    // A confirmation applies to one loss of the node, not to a later one
    const target = status?.kind === "fenceConfirmed" ? replica.nodes.get(status.target) : null;
    const caveats = status?.kind === "cleanup" ? [PROBE_WARNING] : [];
    return {
      basis: [
        action,
        epochText(cib.version),
        predicted.steps,
        target?.bootId,
        target && replica.view.id,
      ],
      changes,
      operation,
      status,
      steps: predicted.steps,
      warnings: [...warnings, ...findings, ...caveats, ...predicted.warnings],
    };
  }

  const implementation: ActionServiceServer = {
    previewAction: rpcHandler(async ({ action }: PreviewActionRequestProto, call: object) => {
      const options = { caller: callerOf(call), checksReadiness: true };
      const { basis, changes, steps, warnings } = await inTurn(() => preview(action, options));
      const fingerprint = fingerprintOf(basis, clock.wallMs());
      return { fingerprint, changes: changes.map(configChangeToProto), steps, warnings };
    }, log),
    applyAction: rpcHandler(async (request: ApplyActionRequestProto, call: object) => {
      const [caller, { action, by }] = [callerOf(call), request];
      const options = { caller, checksReadiness: false };
      const { basis, operation, status } = await inTurn(() => preview(action, options));
      requireFresh(request.fingerprint, basis, clock.wallMs());
      if (operation !== null) await changeCib(operation, { by, caller });
      const atMs = clock.wallMs();
      if (status !== null)
        await requests.submit((requestId) => statusCommand(status, { atMs, requestId, by }));
      return { version: cibVersionToProto(replica.cib.version) };
    }, log),
  };
  return { definition: ActionServiceService, implementation };
}
