/** UserService: the caller's identity, and the users with their roles. */
import {
  type Caller,
  type UserStore,
  abilitiesOf,
  isRestricted,
  listUsers,
  listedCalls,
  mayEverCall,
  putUser,
  removeUser,
  rolesOf,
  USERS_DOCUMENT,
} from "@quorate/access";
import { QuorateError } from "@quorate/core";
import { type RpcService, rpcHandler } from "@quorate/runtime";
import {
  type PutUserRequestProto,
  type RemoveUserRequestProto,
  type UserServiceServer,
  UserServiceService,
  type WhoAmIRequestProto,
} from "@quorate/wire";
import { randomBytes } from "node:crypto";
import type { CallerOf } from "../listeners/access-guard.ts";
import { type CibChangerParts, createCibChanger } from "./cib-changer.ts";
import { submitDocument } from "./document-changes.ts";

export interface UserServiceParts extends CibChangerParts {
  /** Identifies the caller. If absent, every caller is a node's administrator. */
  readonly callerOf?: CallerOf;
}

const LOCAL: Caller = { kind: "local" };

export function createUserService(parts: UserServiceParts): RpcService {
  const { engine, requests, callerOf = () => LOCAL, log } = parts;
  const { replica } = engine;
  const changeCib = createCibChanger(parts);
  const readUsers = async (): ReturnType<UserStore["readUsers"]> =>
    replica.documents.get(USERS_DOCUMENT) ?? null;

  function storeFor(by: string, call: object): UserStore {
    return {
      async readCib() {
        await requests.ask((requestId) => ({ kind: "read", requestId }));
        return replica.cib;
      },
      changeCib: (operation) => changeCib(operation, { by, caller: callerOf(call) }),
      readUsers,
      writeUsers: (change) => submitDocument(parts, { name: USERS_DOCUMENT, ...change, by }),
      newId: () => randomBytes(8).toString("hex"),
    };
  }

  const implementation: UserServiceServer = {
    whoAmI: rpcHandler(({ withAbilities }: WhoAmIRequestProto, call: object) => {
      const [caller, { cib }] = [callerOf(call), replica];
      const user = caller.kind === "user" ? caller.user : null;
      const abilities = Object.entries(withAbilities ? abilitiesOf(cib, caller) : {});
      return {
        user: user?.name,
        roles: user === null ? [] : rolesOf(cib, user),
        methods: listedCalls().filter((path) => mayEverCall(path, caller, cib)),
        isAdministrator: !isRestricted(cib, caller),
        abilities: abilities.map(([name, subjects]) => ({ name, subjects })),
      };
    }, log),
    listUsers: rpcHandler(
      async () => ({ users: await listUsers({ readCib: async () => replica.cib, readUsers }) }),
      log,
    ),
    putUser: rpcHandler(async ({ name, role, by }: PutUserRequestProto, call: object) => {
      await putUser(storeFor(by, call), { name, role: role || null });
      return {};
    }, log),
    removeUser: rpcHandler(async ({ name, by }: RemoveUserRequestProto, call: object) => {
      const caller = callerOf(call);
      if (caller.kind === "user" && caller.user.name === name)
        throw new QuorateError(
          "QUORATE_USAGE",
          "you cannot remove yourself: ask another administrator",
        );
      await removeUser(storeFor(by, call), name);
      return {};
    }, log),
  };
  return { definition: UserServiceService, implementation };
}
