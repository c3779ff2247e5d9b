/** The history of the configuration. Only administrators see secrets in it. */
import { unaryCall } from "@quorate/runtime/rpc";
import {
  type CibVersion,
  type ConfigChange,
  type HistoryServiceClient,
  type ListVersionsRequestProto,
  type Revision,
  cibVersionFromProto,
  cibVersionToProto,
  configChangeFromProto,
  revisionFromProto,
} from "@quorate/wire";
import { type CallLimits, analysisLimitMs } from "./call-limits.ts";

export interface HistoryCalls {
  /** Lists the changes of the configuration, newest first. Without `limit`, lists all. */
  cibHistory(request?: { readonly limit?: number }): Promise<CibHistory>;
  /** Returns the `<configuration>` element of a version as XML. */
  cibVersion(version: CibVersion): Promise<string>;
  /** Compares two versions. `to` defaults to the current version. */
  cibDiff(request: {
    readonly from: CibVersion;
    readonly to?: CibVersion;
    /** Compares with the result of a revert to `to`. */
    readonly asRevert?: boolean;
    readonly withAccess?: boolean;
  }): Promise<CibDiff>;
  /** Restores the configuration of a version, as a new change. */
  cibRevert(request: RevertRequest): Promise<Reverted>;
}

export interface CibHistory {
  readonly current: CibVersion;
  readonly revisions: readonly Revision[];
  /** True if `limit` left out older revisions. */
  readonly hasMore: boolean;
  /** Always true. Programs read it in the JSON of `quorate cib history`. */
  readonly isRecording: boolean;
}

export interface CibDiff {
  readonly to: CibVersion;
  readonly changes: readonly ConfigChange[];
  /** `<cib>` documents with the entries that differ. */
  readonly fromXml: string;
  readonly toXml: string;
}

export interface RevertRequest {
  readonly version: CibVersion;
  /** If set, the call fails with QUORATE_CIB_STALE unless this is still the current version. */
  readonly expected?: CibVersion;
  /** Also restores the users and roles. */
  readonly withAccess?: boolean;
  readonly by: string;
}

export interface Reverted {
  /** The new version. */
  readonly version: CibVersion;
  /** Empty if the configuration was already the same. */
  readonly changes: readonly ConfigChange[];
  /** About the state of agents and operators. */
  readonly warnings?: readonly string[];
}

export function historyCalls(client: HistoryServiceClient, limits: CallLimits): HistoryCalls {
  return {
    async cibHistory({ limit = 0 } = {}) {
      const revisions: Revision[] = [];
      for (let page: number | null = null; ;) {
        const request: ListVersionsRequestProto = {
          limit: limit === 0 ? 0 : limit - revisions.length,
          page,
        };
        const answer = await unaryCall(client, "listVersions", request, limits.change);
        revisions.push(...answer.revisions.map(revisionFromProto));
        page = answer.nextPage ?? null;
        if (page !== null && revisions.length !== limit) continue;
        const current = cibVersionFromProto(answer.current);
        return { current, revisions, hasMore: page !== null, isRecording: answer.isRecording };
      }
    },
    async cibVersion(version) {
      const request = { version: cibVersionToProto(version) };
      return (await unaryCall(client, "getVersion", request, limits.change)).xml;
    },
    async cibDiff({ from, to, ...rest }) {
      const request = { ...rest, from: cibVersionToProto(from), to: to && cibVersionToProto(to) };
      const answer = await unaryCall(client, "diffVersions", request, limits.change);
      const changes = answer.changes.map(configChangeFromProto);
      return { ...answer, to: cibVersionFromProto(answer.to), changes };
    },
    async cibRevert({ version, expected, ...rest }) {
      const request = {
        ...rest,
        version: cibVersionToProto(version),
        expected: expected && cibVersionToProto(expected),
      };
      const answer = await unaryCall(client, "revert", request, analysisLimitMs(limits));
      const changes = answer.changes.map(configChangeFromProto);
      return { version: cibVersionFromProto(answer.version), changes, warnings: answer.warnings };
    },
  };
}
