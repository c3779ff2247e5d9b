/**
 * Keeps the file from which all services of this node have the addresses of the cluster equal to
 * the replicated document "network". A new cluster has the file first, or the addresses in
 * quorate.yaml of each node: its leader makes a document of them.
 */
import type { Engine } from "@quorate/policy-engine";
import { type ClusterNetwork, networkText, parseNetwork, reasonOf } from "@quorate/core";
import {
  type Clock,
  type Logger,
  type QuorateConfig,
  every,
  readNetwork,
  writeNetwork,
} from "@quorate/runtime";
import type { Requests } from "../calls/requests.ts";

export interface NetworkKeeper {
  close(): Promise<void>;
}

export interface NetworkKeeperParts {
  readonly config: Pick<QuorateConfig, "node" | "initialNetwork" | "paths">;
  readonly engine: Pick<Engine, "replica" | "raftStatus">;
  readonly requests: Pick<Requests, "submit">;
  readonly clock: Pick<Clock, "nowMs" | "wallMs">;
  readonly log: Logger;
}

const DOCUMENT = "network";
const LOOK_MS = 250;
const RETRY_MS = 5_000;

export function createNetworkKeeper(parts: NetworkKeeperParts): NetworkKeeper {
  const { config, engine, requests, clock, log } = parts;
  /** Version that the file has. */
  let written = 0;
  let work: Promise<void> | null = null;
  let notBeforeMs = Number.NEGATIVE_INFINITY;
  let warned = false;

  async function write(version: number, text: string): Promise<void> {
    const network = parseNetwork(text);
    const flaw = network.ok ? strangerFlaw(network.value) : network.error.join("; ");
    if (network.ok && flaw === null) await writeNetwork(config.paths, network.value);
    else log.error({ version, flaw }, "the network of the cluster is not used here");
    written = version;
  }

  /** Services could not start with a network that lacks this node. */
  function strangerFlaw({ nodes }: ClusterNetwork): string | null {
    return nodes.some(({ name }) => name === config.node) ? null : `${config.node} is not in it`;
  }

  async function found(): Promise<void> {
    const network = (await readNetwork(config.paths)).network ?? config.initialNetwork;
    if (network === undefined) return; // they stay in quorate.yaml
    const change = { name: DOCUMENT, expected: 0, text: networkText(network), by: config.node };
    const atMs = clock.wallMs();
    await requests.submit((requestId) => ({ kind: "document", atMs, requestId, ...change }));
  }

  function due(): Promise<void> | null {
    const kept = engine.replica.documents.get(DOCUMENT);
    if (kept !== undefined) return kept.version === written ? null : write(kept.version, kept.text);
    const { leader } = engine.raftStatus;
    const isFounded = engine.replica.lastChange.atMs > 0 && leader === config.node;
    return isFounded ? found() : null;
  }

  const stop = every(LOOK_MS, () => {
    if (work !== null || clock.nowMs() < notBeforeMs) return;
    const begun = due();
    if (begun === null) return;
    const ended = (error?: unknown): void => {
      work = null;
      const isGood = error === undefined;
      const isSettled = isGood && engine.replica.documents.has(DOCUMENT);
      notBeforeMs = isSettled ? Number.NEGATIVE_INFINITY : clock.nowMs() + RETRY_MS;
      if (!isGood && !warned) {
        log.error(
          { why: reasonOf(error) },
          "the addresses of the cluster cannot be kept; retrying",
        );
      }
      warned = !isGood;
    };
    work = begun.then(() => ended(), ended);
  });

  return {
    async close() {
      stop();
      await work;
    },
  };
}
