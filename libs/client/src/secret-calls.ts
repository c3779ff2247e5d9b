/** The shared secrets. secret_service.proto describes each field and error. */
import type { NodeName } from "@quorate/core";
import { unaryCall } from "@quorate/runtime/rpc";
import type { SecretServiceClient } from "@quorate/wire";
import type { CallLimits } from "./call-limits.ts";

/** Only administrators may make these calls. */
export interface SecretCalls {
  /** Stores a secret, and waits briefly for the nodes. `mustBeNew` refuses to replace one. */
  setSecret(request: {
    readonly name: string;
    readonly value: string;
    readonly by: string;
    readonly mustBeNew?: boolean;
  }): Promise<
    SecretInfo & { readonly differentLocalOn: readonly NodeName[]; readonly isChanged: boolean }
  >;
  /** Performs the refusals of `setSecret`, and returns whether it would store a new version. */
  wouldSetSecret(request: {
    readonly name: string;
    readonly value: string;
    readonly by: string;
  }): Promise<boolean>;
  listSecrets(): Promise<readonly SecretInfo[]>;
  /** Without `force`, refuses while a fence device or resource uses the secret. */
  removeSecret(request: {
    readonly name: string;
    readonly by: string;
    readonly force?: boolean;
  }): Promise<SecretRemoval>;
  /** Returns the values, for a backup. */
  exportSecrets(): Promise<readonly { readonly name: string; readonly value: string }[]>;
}

export interface SecretInfo {
  readonly name: string;
  readonly setBy: string;
  readonly setAtMs: number;
  readonly usedBy: readonly string[];
  /** The nodes that have the current version. */
  readonly storedOn: readonly NodeName[];
  /** The reachable nodes that do not. */
  readonly lacking: readonly { readonly node: NodeName; readonly why: string }[];
  readonly unreachable: readonly NodeName[];
}

export interface SecretRemoval {
  readonly usedBy: readonly string[];
  /** The nodes on which a local file takes over. */
  readonly localOn: readonly NodeName[];
  readonly unreachable: readonly NodeName[];
}

export function secretCalls(client: SecretServiceClient, limits: CallLimits): SecretCalls {
  // A change reads the latest state, commits, and asks the nodes
  const changeMs = 2 * limits.change;
  return {
    async setSecret({ mustBeNew = false, ...secret }) {
      const request = { ...secret, mustBeNew, dryRun: false };
      const { secret: info, ...outcome } = await unaryCall(client, "setSecret", request, changeMs);
      return { ...info!, ...outcome };
    },
    async wouldSetSecret(secret) {
      const request = { ...secret, mustBeNew: false, dryRun: true };
      return (await unaryCall(client, "setSecret", request, changeMs)).isChanged;
    },
    listSecrets: async () => (await unaryCall(client, "listSecrets", {}, limits.change)).secrets,
    removeSecret: ({ force = false, ...request }) =>
      unaryCall(client, "removeSecret", { ...request, force }, changeMs),
    exportSecrets: async () => (await unaryCall(client, "exportSecrets", {}, limits.read)).secrets,
  };
}
