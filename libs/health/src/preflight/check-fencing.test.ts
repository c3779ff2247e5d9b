import { expect, test } from "vitest";
import { checkFenceDevices } from "./check-fencing.ts";
import type { Site } from "./preflight-input.ts";

const WARNING = { level: "warning", text: "sbd has no spare disk to fence it: /c: EIO" };

test.each([
  [{ detail: "power on" }, []],
  [{ detail: "in any words", diskErrors: "/c: EIO" }, [WARNING]],
])("warns only if an SBD disk is unusable: %j", (status, faults) => {
  const fencing = [{ node: "n1", device: "sbd", isProven: true, ...status }];
  expect([...checkFenceDevices({ fencing } as unknown as Site)]).toMatchObject(faults);
});
