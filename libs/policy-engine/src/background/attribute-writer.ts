/**
 * Writes the transient attributes that programs on this node set. Callers do not wait for a
 * majority: a value is readable on this node at once, and is resubmitted until it is committed. The
 * last value wins. A value belongs to one boot of its node: a promotion score from before a reboot
 * must not reach the rebooted node, whose data may be old.
 */
import type { BootId, NodeName } from "@quorate/core";
import { transientAttribute } from "@quorate/replica";
import type { TaskContext } from "./task-context.ts";

export interface AttributeSetting {
  readonly node: NodeName;
  readonly name: string;
  /** Null removes the attribute. */
  readonly value: string | null;
  /** How long the scheduler keeps seeing the previous value: see attribute-dampening.ts. */
  readonly dampenMs: number;
}

interface Pending extends AttributeSetting {
  /** The node's boot when the value was set, or null if none was known. */
  readonly bootId: BootId | null;
}

const PENDING_MAX = 1_000;
const RETRY_MS = 1_000;
/** Errors that a retry cannot fix. */
const PERMANENT: ReadonlySet<string> = new Set(["QUORATE_NOT_FOUND", "QUORATE_WIRE_INVALID"]);

export class AttributeWriter {
  readonly #context: TaskContext;
  /** The values that are not committed yet, keyed by node and attribute name. */
  readonly #pending = new Map<string, Pending>();
  readonly #retryTimers = new Map<string, () => void>();
  #isStopped = false;

  constructor(context: TaskContext) {
    this.#context = context;
  }

  /** Returns null if the node has no such attribute. */
  get(node: NodeName, name: string): string | null {
    const pending = this.#pending.get(keyOf(node, name));
    if (pending !== undefined) return pending.value;
    return transientAttribute(this.#context.engine.replica.cib, node, name);
  }

  /** Returns the reason if the value is rejected, otherwise null. */
  set(setting: AttributeSetting): string | null {
    const { node, name, value } = setting;
    const key = keyOf(node, name);
    const isPending = this.#pending.has(key);
    if (!isPending && this.get(node, name) === value) return null;
    if (this.#isStopped) return "the policy-engine is stopping";
    if (!isPending && this.#pending.size >= PENDING_MAX)
      return `${PENDING_MAX} attribute changes are already waiting for the cluster`;
    this.#pending.set(key, { ...setting, bootId: this.#bootIdOf(node) });
    if (!isPending) this.#submit(key, { isRetry: false });
    return null;
  }

  stop(): void {
    this.#isStopped = true;
    for (const cancel of this.#retryTimers.values()) cancel();
  }

  #submit(key: string, { isRetry }: { readonly isRetry: boolean }): void {
    const { submit, timers, log } = this.#context;
    const pending = this.#pending.get(key);
    if (pending === undefined || this.#isStopped) return;
    const { node, name, value, dampenMs, bootId } = pending;
    if (this.#bootIdOf(node) !== bootId) {
      this.#pending.delete(key);
      return log.warn({ node, name }, "dropped an attribute change because its node has rebooted");
    }
    const change = { atMs: timers.wallMs(), node, name, value };
    submit({ kind: "attribute", ...change, ...(dampenMs > 0 ? { dampenMs } : {}) }, (error) => {
      if (error !== null) {
        const fields = { node, name, why: error.message };
        if (!PERMANENT.has(error.code)) {
          log[isRetry ? "debug" : "warn"](fields, "cannot write an attribute yet; retrying");
          return this.#retry(key);
        }
        log.warn(fields, "the cluster rejected an attribute change");
      }
      if (this.#pending.get(key) === pending) this.#pending.delete(key);
      else this.#submit(key, { isRetry: false }); // the attribute was set again in the meantime
    });
  }

  #retry(key: string): void {
    if (this.#isStopped) return;
    const cancel = this.#context.timers.after(RETRY_MS, () => {
      this.#retryTimers.delete(key);
      this.#submit(key, { isRetry: true });
    });
    this.#retryTimers.set(key, cancel);
  }

  #bootIdOf(node: NodeName): BootId | null {
    return this.#context.engine.replica.nodes.get(node)?.bootId ?? null;
  }
}

function keyOf(node: NodeName, name: string): string {
  return `${node}\n${name}`;
}
