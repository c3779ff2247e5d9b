/** On the DC, writes `pause-tolerance` and `cluster-name` if they are unset. */
import { type OwnProperties, clusterOption, withOwnProperties } from "@quorate/cib";
import { type MonotonicMs, OWN_PROPERTIES_LEVEL } from "@quorate/core";
import { createCibPatch, revisionIndex } from "@quorate/replica";
import { type TaskContext, isDc } from "./task-context.ts";

/** Returns null until the node has detected its platform. */
export type ReadOwnProperties = () => OwnProperties | null;

const RETRY_MS = 5_000;

export class PropertyWriter {
  readonly #context: TaskContext;
  readonly #readOwn: ReadOwnProperties;
  #notBeforeMs: MonotonicMs = Number.NEGATIVE_INFINITY;

  constructor(context: TaskContext, readOwn: ReadOwnProperties) {
    this.#context = context;
    this.#readOwn = readOwn;
  }

  tick(): void {
    const { node, engine, timers, log, submit } = this.#context;
    if (!isDc(this.#context) || timers.nowMs() < this.#notBeforeMs) return;
    const { cib, featureLevel, lastChange } = engine.replica;
    const own = this.#readOwn();
    if (own === null || featureLevel < OWN_PROPERTIES_LEVEL || lastChange.atMs === 0) return;
    const root = withOwnProperties(cib.root, own);
    if (root === cib.root) return;
    // The log refuses a patch after any other change, so a user's value is never overwritten
    const base = revisionIndex(engine.replica);
    const text = JSON.stringify(
      createCibPatch(cib, root, { kind: "modify", section: "crm_config" }),
    );
    const patch = { patchId: `properties/${node}/${base}`, base, part: 0, isLast: true, text };
    const changes = Object.entries(own)
      .filter(([name]) => clusterOption(cib, name) !== clusterOption({ root }, name))
      .map(([name, value]) => `${name} to ${value}`)
      .join(", ");
    this.#notBeforeMs = timers.nowMs() + RETRY_MS;
    const about = { atMs: timers.wallMs(), by: "the DC", changes };
    submit({ kind: "cibPatch", ...patch, ...about }, (error) => {
      if (error === null) this.#notBeforeMs = Number.NEGATIVE_INFINITY;
      else log.info({ why: error.message }, `cannot set ${changes} yet`);
    });
  }
}
