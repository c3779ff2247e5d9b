/** One gRPC client for each session that has a request or a stream in progress. */
import { type QuorateClient, connectClient } from "@quorate/client";
import { QuorateError } from "@quorate/core";

export interface ClientPool {
  /** Runs `work` with a client that authenticates with the session's secret. */
  use<T>(secret: string, work: (client: QuorateClient) => Promise<T>): Promise<T>;
}

const SESSIONS_MAX = 128;
const USES_PER_SESSION_MAX = 32;

export function createClientPool(socket: () => string): ClientPool {
  const entries = new Map<string, { readonly client: QuorateClient; uses: number }>();
  return {
    async use(secret, work) {
      const address = `unix:${socket()}`;
      const key = `${address} ${secret}`;
      const known = entries.get(key);
      if (known ? known.uses >= USES_PER_SESSION_MAX : entries.size >= SESSIONS_MAX)
        throw new QuorateError("QUORATE_OVERLOADED", "too many requests at once: try again");
      const proof = { get: async () => secret, forget() {} };
      const entry = known ?? { client: connectClient({ address, proof }), uses: 0 };
      entries.set(key, entry);
      entry.uses += 1;
      try {
        return await work(entry.client);
      } finally {
        entry.uses -= 1;
        if (entry.uses === 0) {
          entries.delete(key);
          entry.client.close();
        }
      }
    },
  };
}
