/** Chooses the TCP listener for the control API, whose clients can change the cluster. */
import { isLoopback, parseHostPort } from "@quorate/setup";
import type { QuorateConfig } from "../config/config-schema.ts";

export interface RpcListen {
  /** Address to listen on in addition to the unix socket, or null. */
  readonly open: string | null;
  /**
   * The configured address if it is refused because it would allow unauthenticated remote access,
   * otherwise null.
   */
  readonly refused: string | null;
  /** Address of the control port, where callers authenticate with certificates, or null. */
  readonly control: string | null;
}

export function rpcListen({ secure, rpc }: Pick<QuorateConfig, "secure" | "rpc">): RpcListen {
  const { listen, tls } = rpc;
  if (secure && tls === undefined) return { open: null, refused: null, control: listen };
  if (listen === null || tls !== undefined || isLoopback(parseHostPort(listen).host)) {
    return { open: listen, refused: null, control: null };
  }
  return { open: null, refused: listen, control: null };
}
