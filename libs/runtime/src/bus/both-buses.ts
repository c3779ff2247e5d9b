/**
 * Bus connection for a node that has run `quorate init --adopt` while other nodes have not. The
 * previous NATS setup is still in use, and the node switches with the others, without a restart.
 */
import type { QuorateConfig } from "../config/config-schema.ts";
import { readSecret } from "../files.ts";
import { isLoopback } from "../host-port.ts";
import { type Bus, type BusOptions, connectBus } from "./bus.ts";
import { type FormerBus, readFormerBus } from "./former-bus.ts";

const LOOK_MS = 1_000;

/**
 * Connects with both the previous and the new settings of each server, and uses whichever works.
 */
export async function connectAlsoTo(
  former: FormerBus,
  { options, paths }: { readonly options: BusOptions; readonly paths: QuorateConfig["paths"] },
): Promise<Bus> {
  const { user, passwordFile, tls } = former;
  const password = passwordFile === null ? "" : await readSecret(passwordFile);
  const login = { logins: () => [{ user, password }], inbox: user, tls };
  let { servers } = options;
  let ways = waysTo(servers, former);
  const bus = await connectBus({
    ...options,
    servers: ways.map(({ url }) => url),
    forServer: (index) => (ways[index]?.isFormer === true ? login : {}),
  });
  const useServers = bus.useServers.bind(bus);
  const close = bus.close.bind(bus);
  const use = (next: readonly string[], before: FormerBus | null): void => {
    servers = next;
    ways = before === null ? [] : waysTo(next, before);
    useServers(before === null ? next : ways.map(({ url }) => url));
  };
  const look = setInterval(() => {
    const end = (found: FormerBus | null): void => {
      if (found !== null) return;
      clearInterval(look);
      use(servers, null);
    };
    readFormerBus(paths).then(end, () => undefined);
  }, LOOK_MS);
  return Object.assign(bus, {
    useServers: (next: readonly string[]) => use(next, ways.length === 0 ? null : former),
    close: async () => {
      clearInterval(look);
      await close();
    },
  });
}

/** The first previous server is taken to be this node's own, whatever its address. */
function waysTo(
  servers: readonly string[],
  former: FormerBus,
): readonly { readonly url: string; readonly isFormer: boolean }[] {
  const hostOf = (url: string): string => new URL(url).hostname;
  return servers.flatMap((server) => {
    const same = former.servers.find((url) => hostOf(url) === hostOf(server));
    const before = same ?? (isLoopback(hostOf(server)) ? former.servers[0] : undefined);
    const now = { url: server, isFormer: false };
    return before === undefined ? [now] : [{ url: before, isFormer: true }, now];
  });
}
