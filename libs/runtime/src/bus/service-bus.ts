/** Connects a service to the bus according to the node's configuration. */
import type { QuorateConfig } from "../config/config-schema.ts";
import type { ServiceName } from "../config/referenced-files.ts";
import { readSecret } from "../files/files.ts";
import { natsLogin, validKeysOf } from "../keys/derived-keys.ts";
import type { KeyRing } from "../keys/key-ring.ts";
import { openKeyRing } from "../keys/key-ring-signer.ts";
import { tlsFilesOf } from "../keys/tls-files.ts";
import type { Logger } from "../logger.ts";
import { connectDuringAdoption } from "./connect-during-adoption.ts";
import { type BusLogin, openFirst } from "./bus-link.ts";
import { type Bus, type BusOptions, connectBus } from "./bus.ts";
import { readPreviousBus } from "./previous-bus-settings.ts";

export interface ServiceBusOptions {
  readonly service: ServiceName;
  readonly config: Pick<QuorateConfig, "nats" | "node" | "paths" | "secure">;
  readonly log: Logger;
  /** See `LinkOptions`. */
  readonly noEcho?: boolean;
  /** See `BusOptions`. */
  readonly isOneServer?: boolean;
}

const ASKING: ServiceName = "policy-engine";

/**
 * Connects with the client name `<service>.<node>`.
 * @throws QuorateError QUORATE_NOT_FOUND if the password file does not exist, or
 *   QUORATE_CONFIG_INVALID if a secure cluster has no valid key.
 */
export async function connectServiceBus({
  service,
  config,
  log,
  noEcho = false,
  isOneServer = false,
}: ServiceBusOptions): Promise<Bus> {
  const { servers } = config.nats;
  const flags = { ...(noEcho && { noEcho }), ...(isOneServer && { isOneServer }) };
  const common = { servers, name: `${service}.${config.node}`, log, ...flags };
  // A configured `nats.user` means that the administrator runs their own nats-server.
  if (config.secure && config.nats.user === "")
    return connectSecurely(common, service, config.paths);
  const { user, passwordFile, tls } = config.nats;
  const password = passwordFile === null ? null : await readSecret(passwordFile);
  return connectBus({
    ...common,
    ...(user === "" ? {} : { user }),
    ...(password === null ? {} : { password }),
    ...(tls === undefined ? {} : { tls }),
  });
}

export interface SecureServers {
  readonly servers: readonly string[];
  readonly paths: Pick<QuorateConfig["paths"], "data">;
  readonly ring: KeyRing;
}

/** True if one of the servers accepts a login derived from the cluster key (`secure: true`). */
export async function isSecureBus({ servers, paths, ring }: SecureServers): Promise<boolean> {
  if (servers.length === 0) return false;
  const logins = validKeysOf(ring).map((key) => natsLogin(key, ASKING));
  const tls = { caFile: tlsFilesOf(paths).caFile };
  const options = { name: "look", logins: () => logins, inbox: ASKING, tls };
  const link = await openFirst(servers, options).catch(() => null);
  await link?.connection.close();
  return link !== null;
}

/** Connects with the service's login derived from the cluster key, and follows key changes. */
async function connectSecurely(
  options: BusOptions,
  service: ServiceName,
  paths: QuorateConfig["paths"],
): Promise<Bus> {
  let logins: readonly BusLogin[] = [];
  const ring = await openKeyRing({
    paths,
    // Discard the info messages about key changes, which are logged elsewhere.
    log: { info: () => undefined, warn: options.log.warn.bind(options.log) },
    // Keep the previous login as a fallback, since other nodes may switch to the new key later than
    // this one.
    onChange: (next) => (logins = [...loginsOf(next), ...logins.slice(0, 1)]),
  });
  function loginsOf(keys: typeof ring.ring): readonly BusLogin[] {
    return validKeysOf(keys).map((key) => natsLogin(key, service));
  }
  logins = loginsOf(ring.ring);
  const tls = { caFile: tlsFilesOf(paths).caFile };
  const secure = { ...options, logins: () => logins, inbox: service, tls };
  const previous = await readPreviousBus(paths);
  const bus = await (previous === null
    ? connectBus(secure)
    : connectDuringAdoption(previous, { options: secure, paths }));
  const close = bus.close.bind(bus);
  return Object.assign(bus, {
    close: async () => {
      ring.close();
      await close();
    },
  });
}
