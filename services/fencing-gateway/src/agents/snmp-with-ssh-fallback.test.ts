import type { DeviceResult } from "@quorate/fencing-gateway";
import { expect, test } from "vitest";
import { createHybrid } from "./snmp-with-ssh-fallback.ts";

type Kind = Exclude<DeviceResult["kind"], "done">;

test.each<[Kind, Kind, Kind]>([
  ["failed", "failed", "failed"],
  ["unverified", "failed", "unverified"],
  ["failed", "unverified", "unverified"],
  ["unknown", "failed", "unknown"],
  ["unverified", "unknown", "unknown"],
])("%s over SNMP and %s over SSH gives %s", async (first, second, want) => {
  const by = (kind: Kind) => ({
    run: () => Promise.resolve({ kind, detail: kind }),
    close: () => {},
  });
  const device = { id: "pdu", agent: "apc-pdu-hybrid", parameters: {} };
  const run = { device, action: "off", actionName: "off", target: "a", plug: "1" } as const;
  const result = await createHybrid(by(first), by(second)).run({ ...run, timeoutMs: 10_000 });
  expect(result.kind).toBe(want);
});
