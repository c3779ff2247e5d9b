/** Keeps this node's failed attempts to fence its peer for the readiness, until they commit. */
import type { MonotonicMs, Time } from "@quorate/core";
import { type Command, transientAttribute } from "@quorate/replica";
import {
  FAILED_FENCINGS_ATTRIBUTE as name,
  type FailedFencings,
  failedFencingsText,
} from "../fence-state/failed-peer-fencings.ts";
import type { TwoNodeContext } from "./context.ts";

/** The pause before a report is submitted again. It exceeds the timeout of a request. */
const RETRY_MS = 11_000;

export class UnreportedFailures {
  readonly #context: Pick<TwoNodeContext, "config" | "replica">;
  #text: string | null = null;
  #reportedAtMs: MonotonicMs = Number.NEGATIVE_INFINITY;

  constructor(context: Pick<TwoNodeContext, "config" | "replica">) {
    this.#context = context;
  }

  set(failed: FailedFencings): void {
    this.#text = failedFencingsText(failed);
  }

  /** Call only while a leader is known. */
  commands({ nowMs, wallMs: atMs }: Time): readonly Extract<Command, { kind: "attribute" }>[] {
    const { config, replica } = this.#context;
    const { node, session } = config;
    const value = this.#text;
    if (value === null || nowMs - this.#reportedAtMs < RETRY_MS) return [];
    if (replica.nodes.get(node)?.condition !== "member") return [];
    if (transientAttribute(replica.cib, node, name) === value) {
      this.#text = null;
      return [];
    }
    this.#reportedAtMs = nowMs;
    const requestId = `failed-fencings/${session}/${Math.round(nowMs)}`;
    return [{ kind: "attribute", atMs, requestId, node, name, value }];
  }
}
