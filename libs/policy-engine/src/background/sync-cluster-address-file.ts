/**
 * Copies the replicated document "network" to the local file from which this node's services read
 * the cluster's addresses. A new cluster has no such document yet, so the leader creates the
 * document from its local file, or from the addresses in quorate.yaml.
 */
import {
  type ClusterNetwork,
  type Written,
  networkText,
  parseNetwork,
  reasonOf,
} from "@quorate/core";
import type { StoredDocument } from "@quorate/replica";
import type { TaskContext } from "./task-context.ts";

export interface NetworkFilePorts {
  /** Passes null to `onRead` if the addresses should stay in each node's quorate.yaml. */
  readInitial(onRead: (failure: unknown, network: ClusterNetwork | null) => void): void;
  write(network: ClusterNetwork, written: Written): void;
}

export const NETWORK_DOCUMENT = "network";
const RETRY_MS = 5_000;

export class NetworkSync {
  readonly #context: TaskContext;
  readonly #file: NetworkFilePorts;
  /** The version of the "network" document that was last handled. */
  #version = 0;
  #isWorking = false;
  #notBeforeMs = Number.NEGATIVE_INFINITY;
  #hasFailed = false;

  constructor(context: TaskContext, file: NetworkFilePorts) {
    this.#context = context;
    this.#file = file;
  }

  tick(): void {
    const { engine, node, timers } = this.#context;
    if (this.#isWorking || timers.nowMs() < this.#notBeforeMs) return;
    const { documents, lastChange } = engine.replica;
    const document = documents.get(NETWORK_DOCUMENT);
    if (document !== undefined) {
      if (document.version !== this.#version) this.#writeFile(document);
    } else if (lastChange.atMs > 0 && engine.raftStatus.leader === node) this.#createDocument();
  }

  #writeFile({ version, text }: StoredDocument): void {
    const { node } = this.#context;
    const network = parseNetwork(text);
    if (!network.ok) return this.#ignore(version, network.error.join("; "));
    // The services could not start with a network that lacks this node
    if (!network.value.nodes.some(({ name }) => name === node))
      return this.#ignore(version, `it does not list ${node}`);
    this.#isWorking = true;
    this.#file.write(network.value, (failure) => {
      if (failure === null) this.#version = version;
      this.#finish(failure === null ? null : reasonOf(failure));
    });
  }

  #ignore(version: number, flaw: string): void {
    this.#version = version;
    this.#context.log.error({ version, flaw }, "ignoring the cluster's network configuration");
  }

  #createDocument(): void {
    const { node: by, submit, timers } = this.#context;
    this.#isWorking = true;
    this.#file.readInitial((failure, network) => {
      if (failure !== null) return this.#finish(reasonOf(failure));
      if (network === null) return this.#finish(null);
      const change = { name: NETWORK_DOCUMENT, expected: 0, text: networkText(network), by };
      submit({ kind: "document", atMs: timers.wallMs(), ...change }, (error) =>
        this.#finish(error?.message ?? null),
      );
    });
  }

  #finish(why: string | null): void {
    const { engine, timers, log } = this.#context;
    this.#isWorking = false;
    if (why !== null || !engine.replica.documents.has(NETWORK_DOCUMENT))
      this.#notBeforeMs = timers.nowMs() + RETRY_MS;
    if (why !== null && !this.#hasFailed)
      log.error({ why }, "cannot store the cluster's addresses; retrying");
    this.#hasFailed = why !== null;
  }
}
