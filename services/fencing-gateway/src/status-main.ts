/**
 * Reads power states through fence devices on a machine where no gateway runs yet, for `quorate
 * takeover check`. Takes a `StatusQuery` as JSON on standard input, and prints the replies as JSON.
 * It never switches power, so it needs no ledger.
 */
import { text } from "node:stream/consumers";
import { type FenceRequest, createFencingCore } from "@quorate/fencing-gateway";
import { silentLogger, systemClock } from "@quorate/runtime";
import { createAdapters } from "./adapters.ts";
import { createGateway } from "./gateway.ts";

interface StatusQuery {
  readonly node: string;
  readonly agentDirectories: readonly string[];
  readonly environment: string;
  readonly requests: readonly FenceRequest[];
}

const { node, requests, ...places } = JSON.parse(await text(process.stdin)) as StatusQuery;
const adapters = createAdapters(places);
const gateway = createGateway({
  core: createFencingCore({ node, stored: { authority: null, ledger: [] } }),
  store: { write: () => Promise.resolve() },
  adapters,
  log: silentLogger,
  clock: systemClock,
});
const replies = await Promise.all(
  requests.map((request) => gateway.ask({ ...request, action: "status" })),
);
await gateway.stop();
await adapters.close();
process.stdout.write(JSON.stringify(replies), () => process.exit());
