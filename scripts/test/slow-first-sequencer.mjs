// Starts the slowest unit tests first, so that no core is idle at the end of the run. Vitest does
// so only with the durations of an earlier run. In a fresh clone it starts the largest files first,
// and several of the slowest files are small.
import { relative } from "node:path";
import { BaseSequencer } from "vitest/node";

/** The files that take more than about ten seconds, slowest first. */
export const SLOW_TESTS = [
  "libs/sim/src/faults/mutations.test.ts",
  "libs/sim/src/many-nodes.test.ts",
  "libs/sim/src/scenario.test.ts",
  "services/fencing-gateway/src/ssh/debian-agents.test.ts",
  "services/node/src/last-good-config.test.ts",
  "services/membership/src/service.test.ts",
  "libs/scheduler/src/conformance.test.ts",
  "libs/runtime/src/bus/jet-stream-server-removal.test.ts",
  "services/quorate/src/commands/access/roles.property.test.ts",
  "libs/sim/src/two-nodes.test.ts",
  "libs/sim/src/direct-alarms.test.ts",
  "services/executor/src/service.test.ts",
  "services/fencing-gateway/src/ssh/ssh-device.test.ts",
  "services/fencing-gateway/src/redfish/redfish-adapter.test.ts",
  "services/executor/src/agents/paused-machine.test.ts",
  "services/quorate/src/commands/import/configure-script.test.ts",
  "services/node/src/start.test.ts",
  "libs/sim/src/unfencing.test.ts",
  "libs/sim/src/self-reset.test.ts",
  "services/policy-engine/src/store/full-disk.test.ts",
  "services/quorate/src/built-command.test.ts",
  "services/executor/src/tools/send-arp-fallback.test.ts",
  "libs/sim/src/two-node-model/search.test.ts",
];

export class SlowFirstSequencer extends BaseSequencer {
  /** @param {import("vitest/node").TestSpecification[]} files */
  async sort(files) {
    const rank = ({ moduleId }) => {
      const index = SLOW_TESTS.indexOf(relative(this.ctx.config.root, moduleId));
      return index < 0 ? SLOW_TESTS.length : index;
    };
    return (await super.sort(files)).toSorted((a, b) => rank(a) - rank(b));
  }
}
