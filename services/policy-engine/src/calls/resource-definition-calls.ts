/**
 * The OperateService calls that edit the configuration like `quorate configure`: CreateResource and
 * UpdateResource.
 */
import { type Caller, isRestricted, readableCib } from "@quorate/access";
import { type XmlElement, replaceOperation, withoutChild } from "@quorate/cib";
import { retryStale } from "@quorate/core";
import { type QuorateConfig, rpcHandler } from "@quorate/runtime";
import {
  type CreateResourceRequestProto,
  type CreateResourceResponseProto,
  type OperateServiceServer,
  type UpdateResourceRequestProto,
  cibVersionToProto,
} from "@quorate/wire";
import {
  type Edited,
  checkDefinitions,
  withCreatedResource,
  withUpdatedResource,
} from "../actions/resource-definitions.ts";
import type { CallerOf } from "../listeners/access-guard.ts";
import { UNKNOWN_AGENTS } from "../node/agent-secrets.ts";
import { type CibChangerParts, admitChangeOf, createCibChanger } from "./cib-changer.ts";

export interface DefinitionParts extends CibChangerParts {
  readonly config: Pick<QuorateConfig, "node" | "paths">;
  /** Identifies the caller. If absent, every caller may change everything. */
  readonly callerOf?: CallerOf;
}

const LOCAL: Caller = { kind: "local" };

export function definitionCalls(
  parts: DefinitionParts,
): Pick<OperateServiceServer, "createResource" | "updateResource"> {
  const {
    config,
    engine,
    requests,
    callerOf = () => LOCAL,
    agentSecrets = UNKNOWN_AGENTS,
    log,
  } = parts;
  const changeCib = createCibChanger(parts);

  async function readLatest(caller: Caller): Promise<XmlElement> {
    await requests.ask((requestId) => ({ kind: "read", requestId }));
    const { cib } = engine.replica;
    const root = isRestricted(cib, caller)
      ? readableCib(cib, caller, await agentSecrets(cib.root)).root!
      : cib.root;
    return withoutChild(root, "status", null);
  }

  function edit(
    editOf: (before: XmlElement) => Promise<Edited>,
    who: { readonly by: string; readonly caller: Caller },
  ): Promise<CreateResourceResponseProto> {
    return retryStale(async () => {
      const { document, warnings } = await editOf(await readLatest(who.caller));
      const operation = replaceOperation(document);
      const isAllowed = (await admitChangeOf(parts, operation, who.caller)) !== null;
      const before = engine.replica.cib.root;
      const check = { before, document, refuses: "invalid", config, agentSecrets } as const;
      const findings = isAllowed ? await checkDefinitions(check) : [];
      await changeCib(operation, who);
      const version = cibVersionToProto(engine.replica.cib.version);
      return { version, warnings: [...warnings, ...findings] };
    });
  }

  return {
    createResource: rpcHandler(
      (request: CreateResourceRequestProto, call: object) =>
        edit((root) => withCreatedResource(root, request, config), {
          by: request.by,
          caller: callerOf(call),
        }),
      log,
    ),
    updateResource: rpcHandler(
      (request: UpdateResourceRequestProto, call: object) =>
        edit((root) => withUpdatedResource(root, request, config), {
          by: request.by,
          caller: callerOf(call),
        }),
      log,
    ),
  };
}
