/** Each clause of the judge must report a cluster that has a deliberate bug against it. */
import type { ClusterEvent } from "@quorate/core";
import { expect, test } from "vitest";
import { Recipients } from "../checks/event-delivery.ts";
import { type Undo, during, replace } from "../faults/patch-methods.ts";
import { SimNode } from "../sim-node.ts";
import { FenceDevices } from "../world/fence-devices.ts";
import { cellTrial } from "./cell-trial.ts";
import type { FaultId, ShapeId } from "./table.ts";
import { type Trial, runTrial } from "./trial.ts";

function onActive(fault: FaultId, shape: ShapeId = "three"): Trial {
  return cellTrial({ fault, shape, victim: "active" });
}

function violationWith(bug: Undo, trial: Trial): string | null {
  let violation: string | null = null;
  during(bug, () => void ({ violation } = runTrial(trial)));
  return violation;
}

/** The devices switch nothing. They lie only after an `off`, so that no reading disproves them. */
function fencingDoesNothing(): Undo {
  const commanded = new Set<string | null>();
  return replace(FenceDevices, "run", (original) => {
    return function (this: FenceDevices, gateway, run, reply) {
      if (run.action === "off") commanded.add(run.target);
      if (!commanded.has(run.target)) return original.call(this, gateway, run, reply);
      original.call(this, gateway, { ...run, action: "status" }, () =>
        reply({ kind: "done", powered: false, targets: [], detail: "" }),
      );
    };
  });
}

function fencingHitsAlsoItsSender(): Undo {
  return replace(FenceDevices, "run", (original) => {
    return function (this: FenceDevices, gateway, run, reply) {
      original.call(this, gateway, run, reply);
      if (run.action !== "off") return;
      const device = { ...run.device, id: `board-${gateway}` };
      original.call(this, gateway, { ...run, device, target: gateway }, () => {});
    };
  });
}

function directAlarmsGet(change: Partial<ClusterEvent>): Undo {
  return replace(Recipients, "deliverDirect", (original) => {
    return function (this: Recipients, sink, event, atMs) {
      return original.call(this, sink, { ...event, ...change }, atMs);
    };
  });
}

test("a service whose crash nobody notices is reported", () => {
  const rareMonitors = replace(SimNode, "onExecutorRequest", (original) => {
    return function (this: SimNode, request, reply) {
      const isMonitor = request.kind === "execute" && request.operation.intervalMs > 0;
      const operation = isMonitor ? { ...request.operation, intervalMs: 600_000 } : null;
      original.call(this, isMonitor ? { ...request, operation: operation! } : request, reply);
    };
  });
  expect(violationWith(rareMonitors, onActive("udp-blocked"))).toMatch(/^no recovery: web /);
});

test("an alarm does not excuse a cell that promises a failover", () => {
  const unfenceable = onActive("power-loss-with-fence-device", "two");
  const brief = { ...unfenceable, settlesWithinMs: 10_000 };
  expect(runTrial(brief)).toMatchObject({ violation: null, outages: [{ endedBy: "alarmed" }] });
  expect(runTrial({ ...brief, acceptsAlarm: false }).violation).toMatch(/^no recovery: /);
});

test.each([
  ["names no remedy", { data: {} }],
  ["is only a warning", { severity: "warning" }],
] as const)("an alarm that %s does not count", (_, change) => {
  const trial = onActive("power-loss-with-fence-device", "two");
  expect(violationWith(directAlarmsGet(change), trial)).toMatch(/^no alarm: /);
});

test("a copy on a frozen machine counts as a second one", () => {
  expect(violationWith(fencingDoesNothing(), onActive("freeze"))).toMatch(/^two copies: web /);
});

test("two promoted instances are reported", () => {
  const violation = violationWith(fencingDoesNothing(), onActive("executor-dead"));
  expect(violation).toMatch(/^two promoted instances: db /);
});

test("a healthy node that is switched off is reported", () => {
  const violation = violationWith(fencingHitsAlsoItsSender(), onActive("freeze"));
  expect(violation).toMatch(/^healthy node off: /);
});

test("two nodes that are both switched off in a split are reported", () => {
  const violation = violationWith(fencingHitsAlsoItsSender(), onActive("deaf", "two"));
  expect(violation).toMatch(/^both nodes off: /);
});
