/**
 * A start gets a value that its node has just read, every later call gets the same one, and no
 * value reaches the CIB. Only for runs in which faults/secret-editors.ts changes the secret.
 */
import { serializeXml } from "@quorate/cib";
import type { Operation } from "@quorate/executor";
import type { Machine } from "../machine.ts";
import { Violation } from "./violation.ts";

export const SECRET = "db";
export const SECRET_VALUE_PREFIX = "secret-value-";

interface Copy {
  /** The values that the node has read since the last start or stop. */
  readonly read: Set<string>;
  /** The value and the boot of the last start. */
  start: { readonly value: string; readonly bootId: string } | null;
}

export class SecretChecker {
  /** By disk, because the kept values are lost with it, and then by resource. */
  readonly #copies = new WeakMap<Machine["disk"], Map<string, Copy>>();

  onRead({ disk }: Machine, value: string): void {
    for (const { read } of this.#copies.get(disk)?.values() ?? []) read.add(value);
  }

  /** `operation` has the parameters that the agent gets. */
  onCall(node: Machine, { resource, task, parameters }: Operation): void {
    const value = parameters["password"];
    if (value === undefined) return;
    const copies = this.#copies.getOrInsertComputed(node.disk, () => new Map());
    const copy = copies.getOrInsertComputed(resource, () => ({
      read: new Set([value]),
      start: null,
    }));
    const what = `${task} of ${resource} on ${node.name} got ${value}`;
    const isRunning = node.agents.active.has(resource) && copy.start?.bootId === node.bootId;
    if (isRunning && value !== copy.start!.value)
      throw new Violation(`secrets: ${what}, but its start got ${copy.start!.value}`);
    if (task === "start" && !isRunning) {
      if (!value.startsWith(SECRET_VALUE_PREFIX) || !copy.read.has(value))
        throw new Violation(`secrets: ${what}, which the node has not just read`);
      copy.start = { value, bootId: node.bootId };
    }
    if (task === "start" || task === "stop") copy.read.clear();
  }

  checkReplicas(nodes: Iterable<Machine>): void {
    for (const { name, engine } of nodes)
      if (engine !== null && serializeXml(engine.replica.cib.root).includes(SECRET_VALUE_PREFIX))
        throw new Violation(`secrets: the CIB of ${name} has a value`);
  }
}
