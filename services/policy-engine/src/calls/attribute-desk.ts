/**
 * Transient attributes that programs of this node set. They are not kept waiting for a majority:
 * what they say holds here at once, and goes to the cluster until it has it. Of several values the
 * last one counts. It is about the present life of a node: a promotion score of before a reboot
 * must not reach the node that came back, perhaps with old data.
 */
import type { Engine } from "@quorate/policy-engine";
import { transientAttribute } from "@quorate/replica";
import { type BootId, type NodeName, isQuorateError, reasonOf } from "@quorate/core";
import type { Clock, Logger } from "@quorate/runtime";
import type { Requests } from "./requests.ts";

export interface AttributeDesk {
  /** Null: the node has no such attribute. */
  get(node: NodeName, name: string): string | null;
  /** `value` null removes it. Says why the change is not taken; null: it is. */
  set(change: AttributeSetting): string | null;
  close(): void;
}

export interface AttributeSetting {
  readonly node: NodeName;
  readonly name: string;
  readonly value: string | null;
  /** See attribute-dampening.ts of @quorate/policy-engine. */
  readonly dampenMs: number;
}

interface Waiting extends AttributeSetting {
  /** Life of the node when it was said; null: none was known. */
  readonly bootId: BootId | null;
}

/** Attributes that are on their way at once. */
const WAITING_MAX = 1_000;
const TOO_MANY = `${WAITING_MAX} attributes wait for the cluster already`;
const RETRY_MS = 1_000;
/** Whatever is asked again, the answer stays the same. */
const FINAL: ReadonlySet<string> = new Set(["QUORATE_NOT_FOUND", "QUORATE_WIRE_INVALID"]);

export function createAttributeDesk(options: {
  readonly engine: Pick<Engine, "replica">;
  readonly requests: Pick<Requests, "submit">;
  readonly clock: Clock;
  readonly log: Logger;
}): AttributeDesk {
  const { engine, requests, clock, log } = options;
  /** What is to be told, by node and name. */
  const waiting = new Map<string, Waiting>();
  const pauses = new Set<NodeJS.Timeout>();
  let isClosed = false;

  const known = (node: NodeName, name: string): string | null =>
    transientAttribute(engine.replica.cib, node, name);

  const lifeOf = (node: NodeName): BootId | null => engine.replica.nodes.get(node)?.bootId ?? null;

  async function tell(key: string, isFirst = true): Promise<void> {
    const change = waiting.get(key);
    if (change === undefined || isClosed) return;
    const { node, name, value, dampenMs } = change;
    if (lifeOf(node) !== change.bootId) {
      waiting.delete(key);
      log.warn({ node, name }, "an attribute of a life that is over is dropped");
      return;
    }
    const about = { atMs: clock.wallMs(), node, name, value };
    const told = { ...about, ...(dampenMs > 0 ? { dampenMs } : {}) };
    try {
      await requests.submit((requestId) => ({ kind: "attribute", requestId, ...told }));
    } catch (error) {
      const isFinal = isQuorateError(error) && FINAL.has(error.code);
      const message = isFinal ? "an attribute is refused" : "an attribute waits for the cluster";
      log[isFirst || isFinal ? "warn" : "debug"]({ node, name, why: reasonOf(error) }, message);
      if (!isFinal) return again(key);
    }
    if (waiting.get(key) === change) waiting.delete(key);
    else await tell(key); // it was set again meanwhile
  }

  function again(key: string): void {
    const pause = setTimeout(() => {
      pauses.delete(pause);
      void tell(key, false);
    }, RETRY_MS);
    pauses.add(pause);
  }

  return {
    get: (node, name) => {
      const change = waiting.get(keyOf(node, name));
      return change === undefined ? known(node, name) : change.value;
    },
    set(change) {
      const { node, name, value } = change;
      const key = keyOf(node, name);
      const isUnderWay = waiting.has(key);
      if (!isUnderWay && known(node, name) === value) return null;
      if (!isUnderWay && waiting.size >= WAITING_MAX) return TOO_MANY;
      waiting.set(key, { ...change, bootId: lifeOf(node) });
      if (!isUnderWay) void tell(key);
      return null;
    },
    close() {
      isClosed = true;
      for (const pause of pauses) clearTimeout(pause);
    },
  };
}

function keyOf(node: NodeName, name: string): string {
  return `${node}\n${name}`;
}
