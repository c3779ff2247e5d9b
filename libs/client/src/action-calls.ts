/** Actions with a preview. action_service.proto describes each field. */
import type { NodeName, ResourceId } from "@quorate/core";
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
    | "revert";
  readonly node?: NodeName;
  readonly resource?: ResourceId;
  readonly lifetimeMs?: number;
  readonly agent?: string;
  readonly parameters?: Readonly<Record<string, string>>;
  readonly meta?: Readonly<Record<string, string>>;
  readonly group?: ResourceId;
  readonly version?: CibVersion;
  readonly force?: boolean;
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
  };
}

function actionToProto({ parameters = {}, meta = {}, version, ...rest }: Action): ActionProto {
  return {
    ...rest,
    parameters: new Map(Object.entries(parameters)),
    meta: new Map(Object.entries(meta)),
    version: version === undefined ? null : cibVersionToProto(version),
  };
}
