/**
 * Invariant 4: the only start without quorum is a restart in place on one of two nodes. It is
 * judged by the agent runs that really happened, and by the committed log.
 */
import type { BootId } from "@quorate/core";
import { type Operation, changesState } from "@quorate/executor";
import { type Command, type Replica, activeOn } from "@quorate/replica";
import type { Machine } from "../machine.ts";
import { Violation } from "./violation.ts";

interface Change {
  readonly operation: Operation;
  readonly bootId: BootId;
  /** True if a DC sent the operation to the executor. */
  readonly isOrdered: boolean;
}

export class RestartsInPlace {
  /** The last operation that changed each resource, keyed by `node/resource`. */
  readonly #changes = new Map<string, Change>();
  /** The operations that DCs have sent, as `node/transition key`. */
  readonly #ordered = new Set<string>();
  /** The stops whose results are in the log, as `node/transition key`. */
  readonly #logged = new Set<string>();
  /** The stops that a start without quorum has followed, likewise. */
  readonly #undone = new Set<string>();
  /** The replica that applied the newest committed entry. */
  #newest: Replica | null = null;

  commanded(node: string, { transitionKey }: Operation): void {
    this.#ordered.add(`${node}/${transitionKey}`);
  }

  isOrdered(node: string, { transitionKey }: Operation): boolean {
    return this.#ordered.has(`${node}/${transitionKey}`);
  }

  /** Called once for each committed entry, before `replica` applies it. */
  committed(command: Command, replica: Replica): void {
    this.#newest = replica;
    if (command.kind !== "results" && command.kind !== "joined") return;
    for (const { operation } of command.kind === "results" ? command.results : command.history) {
      if (operation.task !== "stop") continue;
      const key = `${command.node}/${operation.transitionKey}`;
      this.#logged.add(key);
      // A DC that reads the history during the start learns of that start too
      if (command.kind === "results" && this.#undone.has(key))
        throw new Violation(
          `invariant 4: ${command.node} reports a stop of ${operation.resource} that it undid`,
        );
    }
  }

  /** Call for every agent run, after `objection`. */
  spawned({ name, bootId }: Machine, operation: Operation): void {
    if (!changesState(operation.task)) return;
    const key = `${name}/${operation.resource}`;
    const isOrdered = this.isOrdered(name, operation);
    const last = this.#changes.get(key)?.operation;
    if (!isOrdered && operation.task === "start" && last?.task === "stop")
      this.#undone.add(`${name}/${last.transitionKey}`);
    this.#changes.set(key, { operation, bootId, isOrdered });
  }

  /** Returns why the node may not start the resource by itself, or null. */
  objection({ name, bootId, active }: Machine, resource: string): string | null {
    const log = this.#newest;
    if (log?.nodes.size !== 2) return "the cluster does not have two nodes";
    if (log.nodes.get(name)?.bootId !== bootId) return "the log does not know this boot";
    const last = this.#changes.get(`${name}/${resource}`);
    if (last?.bootId !== bootId || last.operation.task !== "stop" || active.has(resource))
      return "the node has not stopped it";
    if (last.isOrdered) return "the DC has stopped it";
    if (this.#logged.has(`${name}/${last.operation.transitionKey}`))
      return "its stop is in the log";
    const other = activeOn(log, resource).find((node) => node !== name);
    return other === undefined ? null : `the log shows it on ${other}`;
  }
}
