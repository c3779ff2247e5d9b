import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { blockedBridge } from "./blocked-bridge.ts";

test.each([
  ["br0", "6.12.38+deb13-amd64", "br0"],
  ["br0.5", "7.0.0", "br0"],
  ["br0", "6.1.0-37-amd64", null],
  ["bond0", "6.12.0", null],
])("netconsole on %s under Linux %s blocks %s", async (device, kernel, bridge) => {
  const dir = mkdtempSync(join(tmpdir(), "quorate-interfaces-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  for (const path of ["br0/bridge", "br0.5/lower_br0", "bond0/lower_eth0", "eth0"])
    mkdirSync(join(dir, path), { recursive: true });
  expect(await blockedBridge(device, kernel, dir)).toBe(bridge);
});
