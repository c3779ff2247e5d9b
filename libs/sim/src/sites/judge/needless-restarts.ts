/** Reports the stop of a healthy guest, at a site where nothing asks for one. */
import { type Call, RC, describe, meaningOf } from "./call.ts";
import type { Copy } from "./copies.ts";

export class NeedlessRestarts {
  readonly #guests: readonly string[];
  /** The guests that a failure entitles the cluster to restart. */
  readonly #failed = new Set<string>();

  constructor(guests: readonly string[]) {
    this.#guests = guests;
  }

  /** Returns an objection, or null. A node without quorum must stop its guests. */
  judge(call: Call, copy: Copy): string | null {
    const { task, resource, orderedAtMs } = call;
    if (task !== "stop" || !copy.has.started || orderedAtMs === null) return null;
    const isSpared = this.#guests.includes(resource) && !this.#failed.has(resource);
    return isSpared ? `a needless restart: the ${describe(call)} ends a healthy guest` : null;
  }

  onEnd(call: Call, rc: number): void {
    if (call.task === "start" && meaningOf(call, rc) === RC.ok) this.#failed.delete(call.resource);
  }

  /** A failed `migrate_to` is no ground. The failure of any other resource is one for all guests. */
  onFailure({ resource, task }: Pick<Call, "resource" | "task">): void {
    if (task === "migrate_to") return;
    for (const id of this.#guests.includes(resource) ? [resource] : this.#guests)
      this.#failed.add(id);
  }
}
