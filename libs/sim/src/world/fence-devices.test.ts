import { Prng } from "@quorate/core";
import type { DeviceResult, DeviceRun } from "@quorate/fencing-gateway";
import { expect, test } from "vitest";
import { drawPlan } from "./fence-device-wiring.ts";
import { EventQueue } from "./event-queue.ts";
import { FenceDevices } from "./fence-devices.ts";

function bench({ isFencing = false } = {}) {
  const queue = new EventQueue();
  const power = new FenceDevices({
    queue,
    prng: new Prng(1),
    plan: drawPlan(1, 3, "one"),
    machines: { life: () => "boot", off: () => {}, on: () => {}, unfence: () => {} },
    inService: () => ["n1", "n2", "n3"],
    isFencing: () => isFencing,
  });
  /** Sends `count` status requests at once. */
  const status = (count = 1): readonly (boolean | string | null)[] => {
    const results: DeviceResult[] = [];
    for (let at = 0; at < count; at++) {
      const run = { device: { id: "pdu" }, action: "status", target: "n2", timeoutMs: 5_000 };
      power.run("n1", run as DeviceRun, (result) => (results[at] = result));
    }
    while (queue.next(Number.POSITIVE_INFINITY));
    return results.map((result) => (result.kind === "done" ? result.powered : result.kind));
  };
  return { power, status };
}

test("the device sees a power loss at the outlet", () => {
  const { power, status } = bench();
  expect(status()).toEqual([true]);
  power.unplug("n2");
  expect(status()).toEqual([false]);
});

test.each([
  { isFencing: false, powered: false },
  { isFencing: true, powered: true },
])("a false status affects queries, not the confirmation of a fencing: %o", (given) => {
  const { power, status } = bench(given);
  power.statusFaults.set("pdu", "false-off");
  expect(status()).toEqual([given.powered]);
});

test("a device with one login refuses a concurrent request, and accepts a later one", () => {
  const { power, status } = bench();
  power.allowOneLogin();
  expect(status(2)).toEqual([true, "failed"]);
  expect(status()).toEqual([true]);
});
