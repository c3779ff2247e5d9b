/** CibService: reads the CIB from the local replica, writes through the log, and validates XML. */
import { type Caller, mayReadAll, readableCib, seesSecrets } from "@quorate/access";
import { child, mayReplaceProperties, parseCib, serializeXml, withoutChild } from "@quorate/cib";
import {
  type Engine,
  editableInput,
  factsOf,
  withFacts,
  withoutPrivateAttributes,
} from "@quorate/policy-engine";
import { QuorateError } from "@quorate/core";
import { rpcHandler } from "@quorate/runtime";
import {
  type ApplyRequestProto,
  type CheckRequestProto,
  type CibServiceServer,
  type QueryRequestProto,
  type VerifyRequestProto,
  cibOperationFromProto,
  cibSectionFromProto,
  cibVersionToProto,
  issueToProto,
} from "@quorate/wire";
import { UNKNOWN_AGENTS } from "../node/agent-secrets.ts";
import { type CibChangerParts, createCibChanger } from "./cib-changer.ts";
import { checkChanges } from "./check-changes.ts";

export interface CibServiceOptions extends CibChangerParts {
  readonly engine: Engine;
  /** Identifies the caller. If absent, every caller may read and change everything. */
  readonly callerOf?: (call: object) => Caller;
}

const LOCAL: Caller = { kind: "local" };

export function createCibService(options: CibServiceOptions): CibServiceServer {
  const { engine, requests, callerOf = () => LOCAL, agentSecrets = UNKNOWN_AGENTS, log } = options;
  const { replica } = engine;
  const changeCib = createCibChanger(options);

  async function query(
    request: QueryRequestProto,
    call: object,
  ): Promise<{
    xml: string;
    version: ReturnType<typeof cibVersionToProto>;
    dc: string | undefined;
    haveQuorum: boolean;
    partial: boolean;
  }> {
    if (request.latest) await requests.ask((requestId) => ({ kind: "read", requestId }));
    const section = cibSectionFromProto(request.section);
    const caller = callerOf(call);
    const askAgents = seesSecrets(replica.cib, caller) ? UNKNOWN_AGENTS : agentSecrets;
    const privateParameters = await askAgents(replica.cib.root);
    const whole = withoutPrivateAttributes(replica.cib);
    // Masking the status of a large cluster takes a tenth of a second
    const needsStatus = section === "all" || section === "status" || !mayReadAll(whole, caller);
    const cib = needsStatus ? whole : { ...whole, root: withoutChild(whole.root, "status", null) };
    const { root: readable, isPartial } = readableCib(cib, caller, privateParameters);
    if (readable === null)
      throw new QuorateError("QUORATE_FORBIDDEN", "your role may not read any part of the CIB");
    // The facts name resources, so a partial reader must not get them
    const facts = request.withFacts === true && !isPartial ? factsOf(editableInput(replica)) : null;
    const root = facts === null ? readable : withFacts({ ...cib, root: readable }, facts).root;
    const configuration = child(root, "configuration");
    const found =
      section === "all"
        ? root
        : section === "configuration" || section === "status"
          ? child(root, section)
          : configuration === null
            ? null
            : child(configuration, section);
    if (found === null)
      throw new QuorateError("QUORATE_NOT_FOUND", `the CIB has no section ${section}`);
    const haveQuorum = engine.connectedQuorum && engine.raftStatus.leader !== null;
    return {
      xml: serializeXml(found, { indent: true }),
      version: cibVersionToProto(replica.cib.version),
      dc: engine.raftStatus.leader ?? undefined,
      haveQuorum,
      partial: isPartial,
    };
  }

  return {
    query: rpcHandler(query, log),
    apply: rpcHandler(async (request: ApplyRequestProto, call: object) => {
      const isCancelled = (): boolean => "cancelled" in call && call.cancelled === true;
      const who = { by: request.by, caller: callerOf(call), isCancelled };
      const operation = cibOperationFromProto(request.operation);
      const keepsProperties = request.exact !== true && mayReplaceProperties(operation);
      const warnings = await changeCib(operation, { ...who, keepsProperties });
      return { version: cibVersionToProto(replica.cib.version), warnings: [...warnings] };
    }, log),
    check: rpcHandler(async (request: CheckRequestProto, call: object) => {
      const changes = { ...request, operations: request.operations.map(cibOperationFromProto) };
      await checkChanges(changes, { ...options, replica, caller: callerOf(call), agentSecrets });
      return {};
    }, log),
    verify: rpcHandler(({ xml }: VerifyRequestProto) => {
      const parsed = parseCib(xml);
      return { issues: (parsed.ok ? parsed.value.issues : parsed.error.issues).map(issueToProto) };
    }, log),
  };
}
