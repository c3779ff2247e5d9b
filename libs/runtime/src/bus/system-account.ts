/** Logs in to the NATS system account of a cluster with `secure: true`, to manage JetStream. */
import type { NatsConnection } from "@nats-io/transport-node";
import type { QuorateConfig } from "../config/config-schema.ts";
import { natsLogin, validKeysOf } from "../keys/derived-keys.ts";
import { readKeyRing } from "../keys/key-ring.ts";
import { tlsFilesOf } from "../keys/tls-files.ts";
import { openFirst } from "./bus-link.ts";

const LOGIN = "jetstream";

/** @throws QuorateError QUORATE_DISCONNECTED if no server accepts the login. */
export async function connectSystemAccount(
  servers: readonly string[],
  paths: Pick<QuorateConfig["paths"], "data" | "keyFile">,
): Promise<NatsConnection> {
  const logins = validKeysOf(await readKeyRing(paths)).map((key) => natsLogin(key, LOGIN));
  const tls = { caFile: tlsFilesOf(paths).caFile };
  const link = await openFirst(servers, { name: LOGIN, logins: () => logins, inbox: LOGIN, tls });
  return link.connection;
}
