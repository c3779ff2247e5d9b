/** Behaviour that is common to all fence device adapters. */
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { createAdapters } from "./adapters.ts";

test.each(["external/cloud", "fence_cloud"])(
  "%s receives the configured environment variables",
  async (agent) => {
    const folder = mkdtempSync(join(tmpdir(), "quorate-environment-"));
    mkdirSync(join(folder, "external"));
    const environment = join(folder, "default");
    writeFileSync(environment, "https_proxy=http://proxy:3128\n");
    const script = `#!/bin/sh\necho "$https_proxy" >>${folder}/seen\n`;
    writeFileSync(join(folder, agent), script, { mode: 0o755 });
    const adapters = createAdapters({ agentDirectories: [folder], environment });
    const device = { id: "cloud", agent, parameters: {} };
    const order = { action: "off", actionName: "off", target: "n2", plug: "n2" } as const;
    await adapters.run({ device, ...order, timeoutMs: 60_000 });
    const seen = readFileSync(join(folder, "seen"), "utf8");
    await adapters.close();
    rmSync(folder, { recursive: true, force: true });
    expect(seen).toMatch(/^(http:\/\/proxy:3128\n)+$/);
  },
);

/** The agents report success while the node keeps running, so the built-in driver replaces them. */
test.each(["external/sbd", "fence_sbd"])("%s fails without being called", async (agent) => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-sbd-"));
  mkdirSync(join(folder, "external"));
  const script = `#!/bin/sh\ntouch ${folder}/called\n`;
  writeFileSync(join(folder, agent), script, { mode: 0o755 });
  const adapters = createAdapters({ agentDirectories: [folder] });
  const device = { id: "sbd", agent, parameters: {} };
  const order = { action: "off", actionName: "off", target: "n2", plug: "n2" } as const;
  const result = await adapters.run({ device, ...order, timeoutMs: 60_000 });
  const isCalled = existsSync(join(folder, "called"));
  await adapters.close();
  rmSync(folder, { recursive: true, force: true });
  expect([result.kind, isCalled]).toEqual(["failed", false]);
});
