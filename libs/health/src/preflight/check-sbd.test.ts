import { expect, test } from "vitest";
import { checkSbd } from "./check-sbd.ts";
import type { PreflightInput } from "./preflight-input.ts";

test("warns only if one of the SBD disks that can fence a node is unusable", () => {
  const ready = "watches slot 3 of /a, slot 3 of /b; fencing takes 21.2 s";
  const details = ["power on", ready, `${ready}; /c cannot be read: EIO`];
  const fencing = details.map((detail) => ({ node: "n1", device: "sbd", isProven: true, detail }));
  expect(checkSbd({ fencing } as unknown as PreflightInput)).toMatchObject([
    { level: "warning", text: "sbd has no spare disk to fence it: /c cannot be read: EIO" },
  ]);
});
