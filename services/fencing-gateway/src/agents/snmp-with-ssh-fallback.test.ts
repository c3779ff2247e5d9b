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

const ANSWERS: Readonly<Record<string, DeviceResult>> = {
  granted: { kind: "done", powered: null, targets: [], detail: "", maySwitch: true },
  denied: { kind: "done", powered: null, targets: [], detail: "", maySwitch: false },
  undecided: { kind: "done", powered: null, targets: [], detail: "" },
  down: { kind: "failed", detail: "" },
};

test.each([
  ["granted", "denied", true],
  ["denied", "granted", true],
  ["denied", "denied", false],
  ["denied", "down", false],
  ["down", "denied", false],
  ["denied", "undecided", undefined],
  ["down", "down", undefined],
])("%s over SNMP and %s over SSH: may switch %s", async (first, second, want) => {
  const by = (name: string) => ({ run: () => Promise.resolve(ANSWERS[name]!), close: () => {} });
  const device = { id: "pdu", agent: "apc-pdu-hybrid", parameters: {} };
  const run = { device, action: "status", actionName: "status", target: "a", plug: "1" } as const;
  const check = { ...run, checksPermission: true, timeoutMs: 10_000 } as const;
  const result = await createHybrid(by(first), by(second)).run(check);
  expect(result.kind === "done" ? result.maySwitch : undefined).toBe(want);
});
