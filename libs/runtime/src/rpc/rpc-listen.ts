/** Where the control interface is served. Who reaches it can change the cluster. */
import type { QuorateConfig } from "../config/config-schema.ts";
import { isLoopback, parseHostPort } from "../host-port.ts";

export interface RpcListen {
  /** Address to be opened beside the unix socket; null: none. */
  readonly open: string | null;
  /** Configured, and not opened: others could reach it, and nothing would show who they are. */
  readonly refused: string | null;
  /** Where callers show who they are with certificates of the cluster; null: nowhere. */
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
