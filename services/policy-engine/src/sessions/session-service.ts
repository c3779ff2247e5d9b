/** SessionService: login tickets and browser sessions for the web console. */
import { randomBytes } from "node:crypto";
import {
  type Caller,
  type Login,
  TICKET_MS,
  type User,
  isRestricted,
  withLogin,
  withSession,
} from "@quorate/access";
import { QuorateError } from "@quorate/core";
import type { Engine } from "@quorate/policy-engine";
import { type Clock, type Logger, type RpcService, rpcHandler } from "@quorate/runtime";
import {
  type CreateTicketRequestProto,
  type CreateTicketResponseProto,
  type OpenSessionRequestProto,
  type OpenSessionResponseProto,
  type SessionServiceServer,
  SessionServiceService,
} from "@quorate/wire";
import type { CallerOf } from "../listeners/access-guard.ts";
import type { LoginStore, Scope } from "./login-store.ts";

export interface SessionParts {
  readonly engine: Pick<Engine, "replica" | "connectedQuorum" | "raftStatus">;
  readonly logins: LoginStore;
  /** Identifies the caller. If absent, every caller is a node's administrator. */
  readonly callerOf?: CallerOf;
  readonly clock: Pick<Clock, "wallMs">;
  readonly log: Logger;
}

const LOCAL: Caller = { kind: "local" };
const ROOT: User = { name: "root", groups: [] };
const SCOPES: readonly Scope[] = ["local", "replicated"];

export function createSessionService(parts: SessionParts): RpcService {
  const { engine, logins, callerOf = () => LOCAL, clock, log } = parts;
  const hasQuorum = (): boolean => engine.connectedQuorum && engine.raftStatus.leader !== null;

  function ticketUser(caller: Caller, name: string | null): User {
    if (caller.kind === "user" && caller.loginId !== undefined)
      throw new QuorateError("QUORATE_FORBIDDEN", "a console session cannot create login links");
    if (name === null || name === userOf(caller).name) return userOf(caller);
    if (isRestricted(engine.replica.cib, caller))
      throw new QuorateError("QUORATE_FORBIDDEN", "only administrators may log in another user");
    if (logins.userIdOf(name) !== null) return { name, groups: [] };
    const message = `there is no user ${name}. See \`quorate user list\`.`;
    throw new QuorateError("QUORATE_NOT_FOUND", message);
  }

  async function createTicket(
    request: CreateTicketRequestProto,
    call: object,
  ): Promise<CreateTicketResponseProto> {
    const caller = callerOf(call);
    const user = ticketUser(caller, request.user ?? null);
    const ticket = newSecret();
    const login: Login = {
      id: randomBytes(8).toString("hex"),
      user,
      userId: logins.userIdOf(user.name),
      ticket: logins.digestOf(ticket),
      sessions: [],
      expiresAtMs: clock.wallMs() + TICKET_MS,
    };
    const isLocal = !hasQuorum();
    await logins.change(isLocal ? "local" : "replicated", userOf(caller).name, (present) => {
      const added = withLogin(present, login);
      if (!added.ok) throw new QuorateError("QUORATE_OVERLOADED", added.error);
      return added.value;
    });
    return { ticket, user: user.name, expiresAtMs: login.expiresAtMs, isLocal };
  }

  async function openSession(request: OpenSessionRequestProto): Promise<OpenSessionResponseProto> {
    const digest = logins.digestOf(request.ticket);
    const isPresented = ({ ticket }: Login): boolean => ticket === digest;
    // Check this node's copy first, so that a wrong ticket causes no work on other nodes
    const scope = SCOPES.find((one) => logins.list(one).some(isPresented));
    const login = scope && logins.list(scope).find(isPresented);
    if (scope === undefined || login === undefined) throw invalidTicket();
    if (scope === "replicated" && !hasQuorum()) {
      const message = "this node has no quorum. For a new link, run `quorate console login` on it";
      throw new QuorateError("QUORATE_NO_QUORUM", message);
    }
    const [secret, spareTicket] = [newSecret(), newSecret()];
    const digests = { session: logins.digestOf(secret), ticket: logins.digestOf(spareTicket) };
    const opened = withSession(login, digests, clock.wallMs());
    await logins.change(scope, login.user.name, (present) => {
      if (!present.some(isPresented)) throw invalidTicket();
      return present.map((one) => (isPresented(one) ? opened : one));
    });
    log.info({ user: login.user.name }, "user logged in to the console");
    return { secret, spareTicket, expiresAtMs: opened.expiresAtMs };
  }

  async function closeSessions(_request: unknown, call: object): Promise<object> {
    const caller = callerOf(call);
    const { name } = userOf(caller);
    const loginId = caller.kind === "user" ? caller.loginId : undefined;
    const isClosed = ({ id, user }: Login): boolean =>
      loginId === undefined ? user.name === name : id === loginId;
    for (const scope of SCOPES.filter((one) => logins.list(one).some(isClosed)))
      await logins.change(scope, name, (present) => present.filter((one) => !isClosed(one)));
    return {};
  }

  const implementation: SessionServiceServer = {
    createTicket: rpcHandler(createTicket, log),
    openSession: rpcHandler(openSession, log),
    closeSessions: rpcHandler(closeSessions, log),
  };
  return { definition: SessionServiceService, implementation };
}

function userOf(caller: Caller): User {
  if (caller.kind === "stranger") throw new QuorateError("QUORATE_FORBIDDEN", "not authenticated");
  return caller.kind === "user" ? caller.user : ROOT;
}

function newSecret(): string {
  return randomBytes(24).toString("base64url");
}

function invalidTicket(): QuorateError {
  return new QuorateError("QUORATE_FORBIDDEN", "this login link has expired or was already used");
}
