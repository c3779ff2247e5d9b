/** HistoryService: lists, compares and restores past versions of the configuration. */
import { type Caller, seesSecrets } from "@quorate/access";
import {
  type CibVersion,
  child,
  epochText,
  makeElement,
  replaceOperation,
  serializeXml,
} from "@quorate/cib";
import { QuorateError } from "@quorate/core";
import { isSameEpoch } from "@quorate/replica";
import { type RpcService, rpcHandler } from "@quorate/runtime";
import {
  type DiffVersionsRequestProto,
  type DiffVersionsResponseProto,
  type GetVersionRequestProto,
  type HistoryServiceServer,
  HistoryServiceService,
  type ListVersionsRequestProto,
  type ListVersionsResponseProto,
  type RevertRequestProto,
  type RevertResponseProto,
  cibVersionFromProto,
  cibVersionToProto,
  configChangeToProto,
  revisionToProto,
} from "@quorate/wire";
import { type CibChangerParts, createCibChanger } from "../calls/cib-changer.ts";
import type { CallerOf } from "../listeners/access-guard.ts";
import { type AgentSecrets, UNKNOWN_AGENTS } from "../node/agent-secrets.ts";
import { compareConfigurations } from "./compare-versions.ts";
import { configurationOf, masked, planRevert, revertedTo } from "./plan-revert.ts";
import { describeRevisions } from "./read-revisions.ts";

export interface HistoryServiceParts extends CibChangerParts {
  /** Identifies the caller. If absent, every caller may read and change everything. */
  readonly callerOf?: CallerOf;
}

const LOCAL: Caller = { kind: "local" };
const CHANGES_PER_REVISION_MAX = 100;
/** With values of at most 500 characters, a page stays below gRPC's usual limit of 4 MiB. */
const CHANGES_PER_PAGE_MAX = 3_000;

export function createHistoryService(parts: HistoryServiceParts): RpcService {
  const { engine, requests, callerOf = () => LOCAL, agentSecrets = UNKNOWN_AGENTS, log } = parts;
  const { replica } = engine;
  const changeCib = createCibChanger(parts);
  const secretsFor = (call: object): AgentSecrets | null =>
    seesSecrets(replica.cib, callerOf(call)) ? null : agentSecrets;

  async function listVersions(
    { limit, page }: ListVersionsRequestProto,
    call: object,
  ): Promise<ListVersionsResponseProto> {
    const current = cibVersionToProto(replica.cib.version);
    const older = replica.cibHistory.filter(({ index }) => index < (page ?? Infinity));
    const described = await describeRevisions(replica, older.slice(-limit), secretsFor(call));
    let room = CHANGES_PER_PAGE_MAX;
    const revisions = described.flatMap(({ revision: { undo: _undo, ...about }, changes }) => {
      if (room <= 0) return [];
      const listed = changes.slice(0, CHANGES_PER_REVISION_MAX);
      room -= listed.length;
      return revisionToProto({
        ...about,
        changes: listed,
        omitted: changes.length - listed.length,
      });
    });
    const nextPage = revisions.length < older.length ? revisions.at(-1)?.index : null;
    return { revisions, nextPage, current, isRecording: true };
  }

  async function getVersion(
    request: GetVersionRequestProto,
    call: object,
  ): Promise<{ xml: string }> {
    const configuration = configurationOf(replica, cibVersionFromProto(request.version));
    const root = await masked(makeElement("cib", {}, [configuration]), secretsFor(call));
    return { xml: serializeXml(child(root, "configuration")!, { indent: true }) };
  }

  async function diffVersions(
    request: DiffVersionsRequestProto,
    call: object,
  ): Promise<DiffVersionsResponseProto> {
    const to = request.to ? cibVersionFromProto(request.to) : replica.cib.version;
    const from = configurationOf(replica, cibVersionFromProto(request.from));
    const target = { version: to, withAccess: request.withAccess === true };
    const reverted =
      request.asRevert === true ? child(revertedTo(replica, target).root, "configuration") : null;
    const versions = { from, to: reverted ?? configurationOf(replica, to) };
    const { changes, shown } = await compareConfigurations(versions, secretsFor(call));
    return {
      to: cibVersionToProto(to),
      changes: changes.map(configChangeToProto),
      fromXml: serializeXml(shown.before),
      toXml: serializeXml(shown.after),
    };
  }

  async function revert(request: RevertRequestProto, call: object): Promise<RevertResponseProto> {
    const version = cibVersionFromProto(request.version);
    await requests.ask((requestId) => ({ kind: "read", requestId }));
    const { cib } = replica;
    if (request.expected) requireCurrent(cibVersionFromProto(request.expected), cib.version);
    const target = { version, withAccess: request.withAccess === true };
    const planned = await planRevert(replica, target, secretsFor(call), parts.clock.wallMs());
    const { document, changes, warnings } = planned;
    const who = { by: request.by, caller: callerOf(call) };
    if (changes.length > 0) await changeCib(replaceOperation(document), who);
    return {
      version: cibVersionToProto(replica.cib.version),
      warnings: [...warnings],
      changes: changes.map(configChangeToProto),
    };
  }

  const implementation: HistoryServiceServer = {
    listVersions: rpcHandler(listVersions, log),
    getVersion: rpcHandler(getVersion, log),
    diffVersions: rpcHandler(diffVersions, log),
    revert: rpcHandler(revert, log),
  };
  return { definition: HistoryServiceService, implementation };
}

function requireCurrent(expected: CibVersion, current: CibVersion): void {
  if (isSameEpoch(expected, current)) return;
  const message = `the configuration has version ${epochText(current)} now, not ${epochText(expected)}`;
  throw new QuorateError("QUORATE_CIB_STALE", message);
}
