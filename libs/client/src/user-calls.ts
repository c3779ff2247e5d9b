/** The caller's identity, and the users with their roles. */
import type { Abilities } from "@quorate/core";
import { unaryCall } from "@quorate/runtime/rpc";
import type { UserServiceClient } from "@quorate/wire";
import type { CallLimits } from "./call-limits.ts";

export interface UserCalls {
  whoAmI(request?: { readonly withAbilities?: boolean }): Promise<Identity>;
  listUsers(): Promise<readonly User[]>;
  /** Creates a user, or changes a user's role. `invite` returns the token for the first login. */
  putUser(request: { name: string; role: string; by: string }): Promise<void>;
  /** Revokes a user's keys and role. */
  removeUser(request: { name: string; by: string }): Promise<void>;
}

export interface Identity {
  /** Null for a node's administrator on its main socket. */
  readonly user: string | null;
  readonly roles: readonly string[];
  /** The paths of the gRPC methods that the caller may call. */
  readonly methods: readonly string[];
  readonly isAdministrator: boolean;
  /** Present if requested. */
  readonly abilities?: Abilities;
}

export interface User {
  readonly name: string;
  readonly roles: readonly string[];
  /** One for each login. */
  readonly keys: readonly { readonly from: string; readonly addedAtMs: number }[];
}

export function userCalls(client: UserServiceClient, limits: CallLimits): UserCalls {
  return {
    async whoAmI(request = {}) {
      const { abilities, ...rest } = await unaryCall(client, "whoAmI", request, limits.read);
      const identity = { ...rest, user: rest.user ?? null };
      if (request.withAbilities !== true) return identity;
      const entries = abilities.map(({ name, subjects }) => [name, subjects] as const);
      return { ...identity, abilities: Object.fromEntries(entries) };
    },
    listUsers: async () => (await unaryCall(client, "listUsers", {}, limits.read)).users,
    putUser: async (request) => {
      await unaryCall(client, "putUser", request, limits.change);
    },
    removeUser: async (request) => {
      await unaryCall(client, "removeUser", request, limits.change);
    },
  };
}
