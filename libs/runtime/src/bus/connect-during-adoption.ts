/**
 * The bus connection for a node that has run `quorate init --adopt` while other nodes have not.
 * Until all nodes have run it, the previous NATS setup stays in use. This node then switches to the
 * new setup together with the other nodes, without a restart.
 */
import { isLoopback } from "@quorate/setup";
import type { QuorateConfig } from "../config/config-schema.ts";
import { readSecret } from "../files/files.ts";
import { type Bus, type BusOptions, connectBus } from "./bus.ts";
import { type PreviousBus, readPreviousBus } from "./previous-bus-settings.ts";

const POLL_MS = 1_000;

/**
 * Tries each server with both the settings from before `quorate init --adopt` and the new settings,
 * and uses the settings that work.
 */
export async function connectDuringAdoption(
  previous: PreviousBus,
  { options, paths }: { readonly options: BusOptions; readonly paths: QuorateConfig["paths"] },
): Promise<Bus> {
  const { user, passwordFile, tls } = previous;
  const password = passwordFile === null ? "" : await readSecret(passwordFile);
  const login = { logins: () => [{ user, password }], inbox: user, tls };
  let { servers } = options;
  let candidates = candidateServers(servers, previous);
  const bus = await connectBus({
    ...options,
    servers: candidates.map(({ url }) => url),
    forServer: (index) => (candidates[index]?.isPrevious === true ? login : {}),
  });
  const useServers = bus.useServers.bind(bus);
  const close = bus.close.bind(bus);
  const use = (next: readonly string[], before: PreviousBus | null): void => {
    servers = next;
    candidates = before === null ? [] : candidateServers(next, before);
    useServers(before === null ? next : candidates.map(({ url }) => url));
  };
  const poll = setInterval(() => {
    const end = (found: PreviousBus | null): void => {
      if (found !== null) return;
      clearInterval(poll);
      use(servers, null);
    };
    readPreviousBus(paths).then(end, () => undefined);
  }, POLL_MS);
  return Object.assign(bus, {
    useServers: (next: readonly string[]) => use(next, candidates.length === 0 ? null : previous),
    close: async () => {
      clearInterval(poll);
      await close();
    },
  });
}

/**
 * Returns the URLs to try: each server's new URL and its URL from before `quorate init --adopt`.
 * The first of the previous URLs is assumed to be this node's own server, regardless of its
 * address.
 */
function candidateServers(
  servers: readonly string[],
  previous: PreviousBus,
): readonly { readonly url: string; readonly isPrevious: boolean }[] {
  const hostOf = (url: string): string => new URL(url).hostname;
  return servers.flatMap((server) => {
    const same = previous.servers.find((url) => hostOf(url) === hostOf(server));
    const before = same ?? (isLoopback(hostOf(server)) ? previous.servers[0] : undefined);
    const now = { url: server, isPrevious: false };
    return before === undefined ? [now] : [{ url: before, isPrevious: true }, now];
  });
}
