// Starts the slowest unit tests first, so that no core is idle at the end of the run. Vitest does
// so only with the durations of an earlier run. In a fresh clone it starts the largest files first,
// and several of the slowest files are small.
import { relative } from "node:path";
import { BaseSequencer } from "vitest/node";
import { unitDurations } from "./durations.mjs";

export class SlowFirstSequencer extends BaseSequencer {
  /** @param {import("vitest/node").TestSpecification[]} files */
  async sort(files) {
    const durations = unitDurations();
    const seconds = ({ moduleId }) => durations.get(relative(this.ctx.config.root, moduleId)) ?? 0;
    return (await super.sort(files)).toSorted((a, b) => seconds(b) - seconds(a));
  }
}
