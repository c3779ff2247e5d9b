/** KeyService: `quorate keys rotate`. Served on the local unix socket only. */
import { type Logger, rpcHandler } from "@quorate/runtime";
import {
  type KeyServiceServer,
  KeyServiceService,
  type RotateKeysRequestProto,
  type RotateKeysResponseProto,
  keyProgressToProto,
} from "@quorate/wire";
import type { KeyExchange } from "../bus/key-exchange.ts";

export function createKeyService(parts: {
  readonly keys: Pick<KeyExchange, "rotate">;
  readonly log: Logger;
}): { readonly definition: typeof KeyServiceService; readonly implementation: KeyServiceServer } {
  const { keys, log } = parts;

  async function rotate({ begin, by }: RotateKeysRequestProto): Promise<RotateKeysResponseProto> {
    if (begin) log.info({ by }, "key rotation requested");
    return { keys: [keyProgressToProto(await keys.rotate(begin))] };
  }

  return {
    definition: KeyServiceService,
    implementation: { rotateKeys: rpcHandler(rotate, log) },
  };
}
