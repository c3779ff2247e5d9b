/**
 * The bus of a node that `quorate init --adopt` has made ready, while other nodes are not: it is
 * still the former one, and the node changes with the others without a restart.
 */
import type { QuorateConfig } from "../config/config-schema.ts";
import { readSecret } from "../files.ts";
import { isLoopback } from "../host-port.ts";
import { type Bus, type BusOptions, connectBus } from "./bus.ts";
import { type FormerBus, readFormerBus } from "./former-bus.ts";

const LOOK_MS = 1_000;

/** Each server as the cluster had it before, and as it will be: what is there answers. */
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

/** The first of the former servers is that of this node, whatever address it has there. */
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
