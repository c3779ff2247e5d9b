/** Invites and registers remote users. */
import { type RpcCertificates, createRpcClient, unaryCall } from "@quorate/runtime/rpc";
import { LoginServiceClient } from "@quorate/wire";
import type { CallLimits } from "./call-limits.ts";

export interface LoginCalls {
  /**
   * Returns a token with which the user can register a key, and the `host:port` addresses to use.
   */
  invite(request: InviteRequest): Promise<Invitation>;
}

export interface InviteRequest {
  readonly user: string;
  readonly validSeconds: number;
}

export interface Invitation {
  /** The invitation token. Keep it secret: anyone who has the token can log in as the user. */
  readonly token: string;
  readonly addresses: readonly string[];
}

export function loginCalls(client: LoginServiceClient, limits: CallLimits): LoginCalls {
  return { invite: (request) => unaryCall(client, "invite", request, limits.read) };
}

export interface LoginRequest {
  readonly address: string;
  /**
   * The CA certificate and the user's certificate and key, in PEM format. The public key of the
   * user's certificate is registered for the user.
   */
  readonly tls: { readonly ca: string; readonly certificate: string; readonly key: string };
  readonly token: string;
  /** This machine's name, for display. */
  readonly from: string;
}

export interface LoggedIn {
  readonly user: string;
  readonly cluster: string;
  readonly addresses: readonly string[];
}

const LOGIN_MS = 15_000;

/**
 * Registers the user's certificate with the cluster. From then on, that certificate authenticates
 * the user.
 */
export async function logIn({ address, tls, token, from }: LoginRequest): Promise<LoggedIn> {
  const files: RpcCertificates = {
    ca: Buffer.from(tls.ca),
    certificate: Buffer.from(tls.certificate),
    key: Buffer.from(tls.key),
    isAnyName: true,
  };
  const client = createRpcClient(LoginServiceClient, address, files);
  try {
    return await unaryCall(client, "login", { token, from }, LOGIN_MS);
  } finally {
    client.close();
  }
}
