/**
 * ActionService: previews an action, and performs it only if a new preview gives the same result.
 * The configuration is submitted as a whole with its version, so that the log itself rejects it
 * after a concurrent change.
 */
import { createHash } from "node:crypto";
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
import { createCibChanger } from "../calls/cib-changer.ts";
import type { DefinitionParts } from "../calls/resource-definition-calls.ts";
import { compareConfigurations } from "../history/compare-versions.ts";
import type { AgentSecrets } from "../node/agent-secrets.ts";
import { planAction } from "./plan-action.ts";
import type { Prediction } from "./predict-action.ts";
import { type StatusChange, authorizeStatusChange, statusCommand } from "./status-changes.ts";

export interface ActionParts extends DefinitionParts {
  readonly analyst: Pick<Analyst, "run">;
  readonly agentSecrets: AgentSecrets;
}

interface Preview extends Prediction {
  readonly fingerprint: string;
  readonly changes: readonly ConfigChange[];
  readonly operation: CibOperation | null;
  readonly status: StatusChange | null;
}

const LOCAL: Caller = { kind: "local" };

export function createActionService(parts: ActionParts): RpcService {
  const { config, engine, requests, analyst, agentSecrets, clock, log } = parts;
  const { callerOf = () => LOCAL } = parts;
  const { replica } = engine;
  const changeCib = createCibChanger(parts);

  /** Makes the checks of a real change, so that a preview does not promise a forbidden one. */
  async function admit(cib: Cib, asked: CibOperation, caller: Caller): Promise<void> {
    const privateParameters = await agentSecrets(cib.root);
    const operation = asReadNow(asked, cib);
    const allowed = admitChange({ cib, operation, caller, privateParameters });
    if (!allowed.ok) throw new QuorateError(allowed.error.code, allowed.error.message);
    const valid = allowed.value && admitCibOperation(replica, allowed.value);
    if (valid?.ok === false) throw new QuorateError("QUORATE_CIB_INVALID", valid.error.join("\n"));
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
    if (operation !== null) await admit(real, operation, caller);
    if (status !== null) authorizeStatusChange(status, caller, real);
    const predicted = await analyst.run("predict", cib, { operation, status, checksReadiness });
    // A confirmation applies to one boot. If the node has rebooted, someone must check it again
    const target = status?.kind === "fenceConfirmed" ? replica.nodes.get(status.target) : null;
    const basis = [action, epochText(cib.version), predicted.steps, target?.bootId];
    return {
      fingerprint: fingerprintOf(basis),
      changes,
      operation,
      status,
      steps: predicted.steps,
      warnings: [...warnings, ...predicted.warnings],
    };
  }

  const implementation: ActionServiceServer = {
    previewAction: rpcHandler(async ({ action }: PreviewActionRequestProto, call: object) => {
      const options = { caller: callerOf(call), checksReadiness: true };
      const { fingerprint, changes, steps, warnings } = await preview(action, options);
      return { fingerprint, changes: changes.map(configChangeToProto), steps, warnings };
    }, log),
    applyAction: rpcHandler(async (request: ApplyActionRequestProto, call: object) => {
      const [caller, { action, by }] = [callerOf(call), request];
      const options = { caller, checksReadiness: false };
      const { fingerprint, operation, status } = await preview(action, options);
      if (fingerprint !== request.fingerprint) {
        const message = "the cluster has changed since the preview, so nothing was done";
        throw new QuorateError("QUORATE_CIB_STALE", message);
      }
      if (operation !== null) await changeCib(operation, { by, caller });
      const atMs = clock.wallMs();
      if (status !== null)
        await requests.submit((requestId) => statusCommand(status, { atMs, requestId, by }));
      return { version: cibVersionToProto(replica.cib.version) };
    }, log),
  };
  return { definition: ActionServiceService, implementation };
}

function fingerprintOf(basis: unknown): string {
  // Protobuf does not define the order of a map's entries
  const json = JSON.stringify(basis, (_key, value: unknown) =>
    value instanceof Map ? [...value].toSorted(([a], [b]) => (a < b ? -1 : 1)) : value,
  );
  return createHash("sha256").update(json).digest("base64url");
}
