/** Changes of the cluster, with or without a preview. action_service.proto describes each field. */
import { type NodeName, type ResourceId, stopWaitSeconds } from "@quorate/core";
import { unaryCall } from "@quorate/runtime/rpc";
import {
  type ActionProto,
  type ActionServiceClient,
  type CibVersion,
  type ConfigChange,
  cibVersionFromProto,
  cibVersionToProto,
  configChangeFromProto,
} from "@quorate/wire";
import { type CallLimits, analysisLimitMs } from "./call-limits.ts";

export interface ActionCalls {
  /** Says what the action would change, and what the cluster would then do. */
  previewAction(action: Action): Promise<ActionPreview>;
  /** Performs the action, or fails with QUORATE_CIB_STALE if its preview is out of date. */
  applyAction(request: {
    readonly action: Action;
    readonly fingerprint: string;
    readonly by: string;
  }): Promise<{ version: CibVersion }>;
  /** Plans, validates and stores a change of the configuration, as the `quorate` command does. */
  perform(request: PerformRequest): Promise<PerformResult>;
  /** Makes the definitions equal to those of a text in crmsh syntax, as `quorate apply` does. */
  applyConfiguration(request: ApplyRequest): Promise<AppliedConfiguration>;
}

export interface ApplyRequest {
  readonly text: string;
  readonly name?: string;
  readonly prune?: boolean;
  readonly allowRestart?: boolean;
  /** Accepts likely mistakes, such as an unknown parameter or a shared disk. */
  readonly force?: boolean;
  /** Also resets the properties, node attributes and operations that the text omits. */
  readonly exact?: boolean;
  readonly dryRun?: boolean;
  readonly expected?: CibVersion;
  readonly reviewed?: CibVersion;
  readonly waitSeconds?: number;
  readonly by: string;
}

export interface AppliedConfiguration {
  readonly base: CibVersion;
  /** Null if nothing was stored. */
  readonly version: CibVersion | null;
  readonly differences: readonly string[];
  readonly actions: readonly string[];
  readonly kept: readonly string[];
  readonly warnings: readonly string[];
  readonly obstacles: readonly string[];
}

/** One of the intents in docs/reference/intents.md. Its pairs may be objects or maps. */
export type IntentData = { readonly kind: string } | Readonly<Record<string, unknown>>;

export interface PerformRequest {
  readonly intents: readonly IntentData[];
  readonly refuses?: "mistakes" | "rejected" | "nothing" | "unchecked";
  /** Refuses a change that certainly gives two resources one disk, as `mistakes` does anyway. */
  readonly refusesDoubleMounts?: boolean;
  /** Refuses a standby or ban that leaves a running service no node, as `mistakes` does anyway. */
  readonly refusesOutages?: boolean;
  readonly dryRun?: boolean;
  readonly by: string;
}

export interface PerformResult {
  /** Null if nothing was stored. */
  readonly version: CibVersion | null;
  readonly summary: readonly string[];
  readonly warnings: readonly string[];
  readonly json: string;
}

export interface Action {
  readonly kind:
    | "standby"
    | "online"
    | "confirm-fence"
    | "maintenance-on"
    | "maintenance-off"
    | "enable"
    | "disable"
    | "clear"
    | "cleanup"
    | "move"
    | "ban"
    | "create"
    | "update"
    | "revert"
    | "intents";
  readonly node?: NodeName;
  readonly resource?: ResourceId;
  readonly lifetimeMs?: number;
  readonly agent?: string;
  readonly parameters?: Readonly<Record<string, string>>;
  readonly meta?: Readonly<Record<string, string>>;
  readonly group?: ResourceId;
  readonly version?: CibVersion;
  readonly withAccess?: boolean;
  readonly force?: boolean;
  readonly intents?: readonly IntentData[];
}

export interface ActionPreview {
  readonly fingerprint: string;
  readonly changes: readonly ConfigChange[];
  readonly steps: readonly { readonly task: string; readonly text: string }[];
  readonly warnings: readonly string[];
}

export function actionCalls(client: ActionServiceClient, limits: CallLimits): ActionCalls {
  const limitMs = analysisLimitMs(limits);
  return {
    async previewAction(action) {
      const request = { action: actionToProto(action) };
      const preview = await unaryCall(client, "previewAction", request, limitMs);
      return { ...preview, changes: preview.changes.map(configChangeFromProto) };
    },
    async applyAction({ action, ...rest }) {
      const request = { action: actionToProto(action), ...rest };
      const { version } = await unaryCall(client, "applyAction", request, limitMs);
      return { version: cibVersionFromProto(version) };
    },
    async applyConfiguration({ expected, reviewed, ...rest }) {
      const { prune = false, allowRestart = false, dryRun = false } = rest;
      const waitSeconds = Math.ceil(stopWaitSeconds(rest.waitSeconds));
      const versions = {
        expected: expected && cibVersionToProto(expected),
        reviewed: reviewed && cibVersionToProto(reviewed),
      };
      const request = { ...rest, ...versions, prune, allowRestart, dryRun, waitSeconds };
      const totalMs = limitMs + (prune && !dryRun ? 1_000 * waitSeconds : 0);
      const {
        base,
        version,
        exact: _,
        ...result
      } = await unaryCall(client, "applyConfiguration", request, totalMs);
      return {
        ...result,
        base: cibVersionFromProto(base),
        version: version ? cibVersionFromProto(version) : null,
      };
    },
    async perform({ intents, dryRun = false, ...rest }) {
      const request = { ...rest, intents: intentsText(intents), dryRun };
      const ownLimitMs = rest.refuses === "unchecked" && !dryRun ? limits.change : limitMs;
      const totalMs = ownLimitMs + Math.max(0, ...intents.map(stopWaitMs));
      const { version, ...result } = await unaryCall(client, "perform", request, totalMs);
      return { ...result, version: version ? cibVersionFromProto(version) : null };
    },
  };
}

/** A deletion is answered when its resources have stopped. */
function stopWaitMs(intent: IntentData): number {
  if (intent?.kind !== "delete") return 0;
  const seconds = "waitSeconds" in intent ? intent["waitSeconds"] : null;
  return 1_000 * stopWaitSeconds(typeof seconds === "number" ? seconds : undefined);
}

function actionToProto(action: Action): ActionProto {
  const { parameters = {}, meta = {}, version, intents, ...rest } = action;
  return {
    ...rest,
    intents: intents === undefined ? null : intentsText(intents),
    parameters: new Map(Object.entries(parameters)),
    meta: new Map(Object.entries(meta)),
    version: version === undefined ? null : cibVersionToProto(version),
  };
}

function intentsText(intents: readonly IntentData[]): string {
  return JSON.stringify(intents, (_name, value: unknown) =>
    value instanceof Map ? Object.fromEntries(value) : value,
  );
}
