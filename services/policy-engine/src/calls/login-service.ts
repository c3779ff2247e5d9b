/**
 * LoginService: authenticates callers. On control.sock, a local user proves their identity by
 * creating a directory. On the control port, a remote user presents a login token.
 */
import { USERS_DOCUMENT, type UserList, parseUsers, usersText, withUserKey } from "@quorate/access";
import type { Engine } from "@quorate/policy-engine";
import { QuorateError, retryStale } from "@quorate/core";
import {
  type Clock,
  type LiveRing,
  type Logger,
  type PeerCertificate,
  type RpcService,
  checkToken,
  makeToken,
  rpcHandler,
} from "@quorate/runtime";
import {
  type AskOwnerResponseProto,
  type InviteRequestProto,
  type InviteResponseProto,
  type LoginRequestProto,
  type LoginResponseProto,
  type LoginServiceServer,
  LoginServiceService,
  type ProveOwnerRequestProto,
  type ProveOwnerResponseProto,
} from "@quorate/wire";
import type { OwnerProof } from "../listeners/local-user-auth.ts";
import { submitDocument } from "./document-changes.ts";
import type { Requests } from "./submit-to-log.ts";

export interface LoginParts {
  readonly cluster: string;
  readonly engine: Pick<Engine, "replica">;
  readonly requests: Pick<Requests, "submit">;
  readonly ring: Pick<LiveRing, "ring">;
  /** Returns the addresses of the control ports of all nodes. */
  readonly addresses: () => readonly string[];
  readonly clock: Clock;
  readonly log: Logger;
}

/** The means of authentication that a listener supports. */
export interface LoginMethods {
  readonly proofs?: OwnerProof;
  readonly certificateOf?: (call: object) => PeerCertificate | null;
}

const VALID_SECONDS_MAX = 7 * 86_400;
const FROM_LENGTH_MAX = 100;

export function createLoginService(parts: LoginParts, way: LoginMethods): RpcService {
  const { cluster, engine, requests, ring, addresses, clock, log } = parts;
  const { proofs, certificateOf } = way;

  function askOwner(): AskOwnerResponseProto {
    if (proofs === undefined)
      throw notHere("local authentication works only on the node's control.sock");
    return proofs.ask();
  }

  async function proveOwner({ proof }: ProveOwnerRequestProto): Promise<ProveOwnerResponseProto> {
    if (proofs === undefined)
      throw notHere("local authentication works only on the node's control.sock");
    const { name } = await proofs.prove(proof);
    return { user: name };
  }

  function users(): { readonly version: number; readonly users: UserList } {
    const kept = engine.replica.documents.get(USERS_DOCUMENT);
    const parsed = parseUsers(kept?.text ?? null);
    if (!parsed.ok) throw new QuorateError("QUORATE_UNSAFE", parsed.error);
    return { version: kept?.version ?? 0, users: parsed.value };
  }

  function invite({ user, validSeconds }: InviteRequestProto): InviteResponseProto {
    const known = users().users[user];
    if (known === undefined)
      throw new QuorateError("QUORATE_NOT_FOUND", `there is no user ${user}`);
    if (validSeconds < 1 || validSeconds > VALID_SECONDS_MAX) {
      throw new QuorateError(
        "QUORATE_USAGE",
        `a token must be valid for 1 to ${VALID_SECONDS_MAX} seconds`,
      );
    }
    const expiresAt = new Date(clock.wallMs() + validSeconds * 1_000);
    const name = `${user} ${known.id}`;
    const token = makeToken({ ring: ring.ring, purpose: "login", name, expiresAt });
    return { token, addresses: [...addresses()] };
  }

  async function login(request: LoginRequestProto, call: object): Promise<LoginResponseProto> {
    const certificate = certificateOf?.(call) ?? null;
    if (certificate === null) throw notHere("log in on the control port, with a certificate");
    const now = new Date(clock.wallMs());
    const [user = "", id] = checkToken(ring.ring, request.token, {
      purpose: "login",
      now,
    }).name.split(" ");
    const key = {
      key: certificate.pin,
      addedAt: now.getTime(),
      from: request.from.slice(0, FROM_LENGTH_MAX),
    };
    await retryStale(async () => {
      const present = users();
      if (present.users[user]?.id !== id) {
        throw new QuorateError(
          "QUORATE_FORBIDDEN",
          `${user} was removed since the token was issued`,
        );
      }
      const text = usersText(withUserKey(present.users, user, key));
      const change = { name: USERS_DOCUMENT, expected: present.version, text, by: user };
      await submitDocument({ engine, requests, clock }, change);
    });
    log.info({ user, from: key.from }, "user logged in");
    return { user, cluster, addresses: [...addresses()] };
  }

  const implementation: LoginServiceServer = {
    askOwner: rpcHandler(askOwner, log),
    proveOwner: rpcHandler(proveOwner, log),
    login: rpcHandler(login, log),
    invite: rpcHandler(invite, log),
  };
  return { definition: LoginServiceService, implementation };
}

function notHere(what: string): QuorateError {
  return new QuorateError("QUORATE_USAGE", what);
}
