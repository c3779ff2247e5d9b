/** An operator who stops and starts the cluster while faults occur, and starts it after them. */
import { CLUSTER_STOP_DOCUMENT } from "@quorate/cib";
import type { Prng } from "@quorate/core";
import type { SimNode } from "../sim-node.ts";
import type { World } from "../world.ts";

export class ClusterStopOperator {
  readonly #world: World;
  readonly #prng: Prng;
  #isEnding = false;

  constructor(world: World, prng: Prng) {
    this.#world = world;
    this.#prng = prng;
    this.#act();
  }

  /** Always "": the cluster converges only after the start, which is requested until it holds. */
  get task(): string {
    return "";
  }

  stop(): void {
    this.#isEnding = true;
  }

  takeLateLeavers(): readonly SimNode[] {
    return [];
  }

  #act(): void {
    const { names, nodes, queue } = this.#world;
    const node = nodes.get(names[this.#prng.below(names.length)]!)!;
    const document = node.engine?.replica.documents.get(CLUSTER_STOP_DOCUMENT);
    const text = (document?.text ?? "") === "" ? "stop" : "";
    if (text === "" || !this.#isEnding) {
      this.#world.note(`an operator asks ${node.name} to ${text || "start"} the cluster`);
      const requestId = `cluster-stop-${this.#world.nextNumber()}`;
      const change = { name: CLUSTER_STOP_DOCUMENT, expected: document?.version ?? 0, text };
      const about = { atMs: node.time().wallMs, requestId, by: "an operator" };
      node.request(requestId, { kind: "document", ...change, ...about }, () => {});
    }
    // Short pauses cancel a stop that is under way
    const isShort = this.#isEnding || this.#prng.below(3) === 0;
    queue.after(20 + this.#prng.below(isShort ? 500 : 8_000), () => this.#act());
  }
}
