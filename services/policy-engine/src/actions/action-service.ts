/**
 * ActionService: previews an action, and performs it only if a new preview gives the same result.
 * The configuration is submitted as a whole with its version, so that the log itself rejects it
 * after a concurrent change. Only a deletion is planned again, when its resources have stopped.
 */
import { isRestricted } from "@quorate/access";
import {
  type Cib,
  type CibOperation,
  type ConfigChange,
  type MoveSpec,
  type XmlElement,
  child,
  epochText,
} from "@quorate/cib";
import { QuorateError } from "@quorate/core";
import {
  type ChangeRequest,
  awaitMaintenance,
  performChange,
  replacementBy,
  sparesUsers,
  stopsBefore,
  stopsFirst,
} from "@quorate/operations";
import { editableInput } from "@quorate/policy-engine";
import { type RpcService, rpcHandler } from "@quorate/runtime";
import {
  type ActionProto,
  type ActionServiceServer,
  ActionServiceService,
  type ApplyActionRequestProto,
  type ApplyConfigurationRequestProto,
  type PerformRequestProto,
  type PreviewActionRequestProto,
  cibVersionFromProto,
  cibVersionToProto,
  configChangeToProto,
} from "@quorate/wire";
import { createSerialQueue } from "../analysis/serial-queue.ts";
import { compareConfigurations } from "../history/compare-versions.ts";
import { planRevert } from "../history/plan-revert.ts";
import type { CopyStatusParts } from "../inspect/copy-statuses.ts";
import type { AgentSecrets } from "../node/agent-secrets.ts";
import { requestOf, required } from "./action-intents.ts";
import { applyConfiguration } from "./apply-call.ts";
import { checkSwitchovers } from "./check-switchovers.ts";
import { fingerprintOf, requireFresh } from "./fingerprint.ts";
import { type NodeHost, nodeHost } from "./node-host.ts";
import { type PerformParts, perform } from "./perform-call.ts";
import type { Prediction } from "./predict-action.ts";
import {
  type StatusChange,
  authorizeStatusChange,
  statusCommand,
  transientRemovals,
} from "./status-changes.ts";

export interface ActionParts extends PerformParts, Pick<CopyStatusParts, "checkCopies"> {
  readonly agentSecrets: AgentSecrets;
}

interface Preview extends Prediction {
  /** Everything that must still be the same when the action is applied. */
  readonly basis: unknown;
  readonly changes: readonly ConfigChange[];
  readonly operation: CibOperation | null;
  readonly statuses: readonly StatusChange[];
  readonly request: ChangeRequest | undefined;
}

interface Plan {
  /** The new CIB. It has the version of the CIB that it replaces. */
  readonly document: XmlElement;
  readonly statuses?: readonly StatusChange[];
  readonly warnings?: readonly string[];
  readonly request?: ChangeRequest;
  readonly moves?: readonly MoveSpec[];
}

const PROBE_WARNING =
  "This assumes that the new probe finds the resource where it is recorded as active. " +
  "If it has stopped, the cluster starts it, and restarts the resources that depend on it";

export function createActionService(parts: ActionParts): RpcService {
  const { engine, requests, analyst, agentSecrets, clock, log } = parts;
  const { replica } = engine;
  // Planning and access checks run beside the policy loop, so they must not pile up
  const inTurn = createSerialQueue("previews");

  /** Secrets are masked in `cib` unless the caller may change them. */
  async function planAction(action: ActionProto, cib: Cib, host: NodeHost): Promise<Plan> {
    const { kind, node = null } = action;
    const document = cib.root;
    if (kind === "cleanup")
      return { document, statuses: [{ kind, resource: required(action, "resource"), node }] };
    if (kind === "confirm-fence")
      return { document, statuses: [{ kind: "fenceConfirmed", target: required(action, "node") }] };
    if (kind === "revert") {
      const masks = isRestricted(replica.cib, host.caller) ? agentSecrets : null;
      const version = cibVersionFromProto(required(action, "version"));
      const target = { version, withAccess: action.withAccess === true };
      return planRevert(replica, target, masks, clock.wallMs());
    }
    const request = { ...requestOf(action, clock.wallMs()), dryRun: true };
    const planned = await performChange(request, { ...host, read: async () => cib });
    const warnings = planned.issues.map(({ message }) => message);
    return {
      document: planned.root,
      statuses: transientRemovals(planned.transient),
      warnings,
      request,
      moves: planned.moves,
    };
  }

  async function preview(
    action: ActionProto | null | undefined,
    { host, checksReadiness }: { readonly host: NodeHost; readonly checksReadiness: boolean },
  ): Promise<Preview> {
    if (!action) throw new QuorateError("QUORATE_USAGE", "the request has no action");
    const { caller } = host;
    const real = await host.latest();
    const cib = isRestricted(real, caller) ? await host.readable(real) : real;
    const planned = await planAction(action, cib, host);
    const { document, statuses = [], warnings = [], request, moves = [] } = planned;
    const [from, to] = [child(cib.root, "configuration")!, child(document, "configuration")!];
    const { changes } = await compareConfigurations({ from, to }, agentSecrets);
    const operation = changes.length === 0 ? null : replacementBy(document);
    const [admitted = null] = await host.check({
      changes: operation ? [operation] : [],
      transient: [],
    });
    for (const status of statuses) authorizeStatusChange(status, caller, real);
    // If the caller replaces a secret that they may not read, a prediction from the real CIB would
    // reveal whether they have guessed it
    const isGuess = cib !== real && changes.some(({ isMasked }) => isMasked);
    const stops = stopsBefore(
      request?.intents ?? [],
      { before: cib.root, after: document },
      host.factsOf(cib),
    );
    const job = {
      stops,
      sparesUsers: sparesUsers(request?.intents ?? []),
      operation: isGuess ? operation : admitted,
      statuses,
      checksReadiness,
      moves,
    };
    const input = editableInput({ ...replica, cib: real });
    const predicted = await analyst.run(
      "predict",
      isGuess ? await host.readable(input) : input,
      job,
    );
    const [status] = statuses;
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
      request,
      statuses,
      steps: predicted.steps,
      switchovers: predicted.switchovers,
      warnings: [...warnings, ...caveats, ...predicted.warnings],
    };
  }

  /** The replication check waits for other nodes, so it runs outside the queue. */
  async function checkedPreview(...request: Parameters<typeof preview>): Promise<Preview> {
    const found = await inTurn(() => preview(...request));
    const force = request[0]?.force === true;
    const doubts = await checkSwitchovers(parts, found.switchovers, { force });
    return { ...found, warnings: [...doubts, ...found.warnings] };
  }

  const implementation: ActionServiceServer = {
    previewAction: rpcHandler(async ({ action }: PreviewActionRequestProto, call: object) => {
      const options = { host: nodeHost(parts, call, "preview"), checksReadiness: true };
      const { basis, changes, steps, warnings } = await checkedPreview(action, options);
      const fingerprint = fingerprintOf(basis, clock.wallMs());
      return { fingerprint, changes: changes.map(configChangeToProto), steps, warnings };
    }, log),
    applyAction: rpcHandler(async (request: ApplyActionRequestProto, call: object) => {
      const { action, by } = request;
      const host = nodeHost(parts, call, by);
      const options = { host, checksReadiness: false };
      const { basis, operation, statuses, request: change } = await checkedPreview(action, options);
      requireFresh(request.fingerprint, basis, clock.wallMs());
      if (change?.intents.some((one) => stopsFirst(one) || one.kind === "rename") === true) {
        await performChange({ ...change, dryRun: false }, host);
        return { version: cibVersionToProto(replica.cib.version) };
      }
      if (operation !== null)
        await host.store([operation], [], undefined, {
          sparesUsers: sparesUsers(change?.intents ?? []),
        });
      const atMs = clock.wallMs();
      for (const status of statuses)
        await requests.submit((requestId) => statusCommand(status, { atMs, requestId, by }));
      await awaitMaintenance(change?.intents ?? [], host);
      return { version: cibVersionToProto(replica.cib.version) };
    }, log),
    applyConfiguration: rpcHandler(
      (request: ApplyConfigurationRequestProto, call: object) =>
        applyConfiguration(parts, request, call),
      log,
    ),
    perform: rpcHandler(
      (request: PerformRequestProto, call: object) => perform(parts, request, call),
      log,
    ),
  };
  return { definition: ActionServiceService, implementation };
}
