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
}

/** Opens any number of connections with one service's login. */
export interface BusConnector {
  /** @throws QuorateError QUORATE_NOT_FOUND if the password file does not exist. */
  connect(options: Pick<BusOptions, "servers" | "isStandby">): Promise<Bus>;
  /** Stops following key changes. Closes no connection. */
  close(): void;
}

const ASKING: ServiceName = "policy-engine";

/**
 * Connects with the client name `<service>.<node>`.
 * @throws QuorateError QUORATE_NOT_FOUND if the password file does not exist, or
 *   QUORATE_CONFIG_INVALID if a secure cluster has no valid key.
 */
export async function connectServiceBus(options: ServiceBusOptions): Promise<Bus> {
  const connector = await openBusConnector(options);
  const bus = await connector.connect({ servers: options.config.nats.servers });
  const close = bus.close.bind(bus);
  return Object.assign(bus, {
    close: async () => {
      connector.close();
      await close();
    },
  });
}

/** @throws QuorateError QUORATE_CONFIG_INVALID if a secure cluster has no valid key. */
export async function openBusConnector({
  service,
  config,
  log,
  noEcho = false,
}: ServiceBusOptions): Promise<BusConnector> {
  const common = { name: `${service}.${config.node}`, log, ...(noEcho && { noEcho }) };
  // A configured `nats.user` means that the administrator runs their own nats-server.
  if (config.secure && config.nats.user === "")
    return openSecureConnector(common, service, config.paths);
  const { user, passwordFile, tls } = config.nats;
  return {
    async connect(options) {
      const password = passwordFile === null ? null : await readSecret(passwordFile);
      return connectBus({
        ...common,
        ...options,
        ...(user === "" ? {} : { user }),
        ...(password === null ? {} : { password }),
        ...(tls === undefined ? {} : { tls }),
      });
    },
    close() {},
  };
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
async function openSecureConnector(
  common: Omit<BusOptions, "servers">,
  service: ServiceName,
  paths: QuorateConfig["paths"],
): Promise<BusConnector> {
  let logins: readonly BusLogin[] = [];
  const ring = await openKeyRing({
    paths,
    // Discard the info messages about key changes, which are logged elsewhere.
    log: { info: () => undefined, warn: common.log.warn.bind(common.log) },
    // Keep the previous login as a fallback, since other nodes may switch to the new key later than
    // this one.
    onChange: (next) => (logins = [...loginsOf(next), ...logins.slice(0, 1)]),
  });
  function loginsOf(keys: typeof ring.ring): readonly BusLogin[] {
    return validKeysOf(keys).map((key) => natsLogin(key, service));
  }
  logins = loginsOf(ring.ring);
  const tls = { caFile: tlsFilesOf(paths).caFile };
  return {
    async connect(given) {
      const options = { ...common, ...given, logins: () => logins, inbox: service, tls };
      const previous = await readPreviousBus(paths);
      return previous === null
        ? connectBus(options)
        : connectDuringAdoption(previous, { options, paths });
    },
    close: () => ring.close(),
  };
}
