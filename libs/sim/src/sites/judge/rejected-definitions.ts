/** Knows which failed stops are the work of a typo. No fencing could help there. */
import { CANNOT_RUN, type Call, RC, isProbe, originalName, primitiveOf } from "./call.ts";

export class RejectedDefinitions {
  /** The definitions with which an agent has worked, on any node. */
  readonly #accepted = new Set<string>();
  /** By node and resource, the definition whose last start or probe was rejected. */
  readonly #rejected = new Map<string, string>();

  onEnd(call: Call, rc: number): void {
    const { task, node, resource } = call;
    if (task === "stop" || task === "notify") return;
    if (!CANNOT_RUN.has(rc) && rc !== RC.notRunning) this.#accepted.add(keyOf(call));
    if (task !== "start" && !isProbe(call)) return;
    if (CANNOT_RUN.has(rc)) this.#rejected.set(`${node} ${resource}`, keyOf(call));
    else this.#rejected.delete(`${node} ${resource}`);
  }

  onPowerLoss(node: string): void {
    for (const key of this.#rejected.keys())
      if (key.startsWith(`${node} `)) this.#rejected.delete(key);
  }

  /** True for the rejected stop of a definition that has never run. */
  explains(call: Call, rc: number): boolean {
    if (call.task !== "stop" || !CANNOT_RUN.has(rc)) return false;
    const key = keyOf(call);
    if (this.#accepted.has(key)) return false;
    return call.isRejected || this.#rejected.get(`${call.node} ${call.resource}`) === key;
  }
}

function keyOf({ resource, parameters }: Call): string {
  return `${originalName(primitiveOf(resource))} ${parameters}`;
}
