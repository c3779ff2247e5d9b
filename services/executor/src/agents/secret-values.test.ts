import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { createOcfRunner } from "./ocf-agent.ts";

const AGENT = `#!/bin/sh
[ "$1" = start ] || exit 3
echo "$OCF_RESKEY_url" | tee "$HA_RSCTMP/got"
echo "ocf-exit-reason:cannot reach $OCF_RESKEY_url" >&2
exit 1
`;

test("an agent gets a secret's value, which its output lacks under any parameter's name", async () => {
  const directory = mkdtempSync(join(tmpdir(), "quorate-secret-values-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  mkdirSync(join(directory, "site"));
  writeFileSync(join(directory, "site", "app"), AGENT, { mode: 0o755 });
  const host = { node: "n1", ocfRoot: directory, stateDirectory: directory };
  const operation = {
    resource: "app",
    agent: { class: "ocf", provider: "site", type: "app" },
    task: "start",
    intervalMs: 0,
    timeoutMs: 20_000,
    targetRc: 0,
    parameters: { url: "secret:db" },
    meta: {},
  };
  const request = { callId: 1, session: "s", operation, secrets: { url: "value-4711" } };
  const ended = await createOcfRunner({ directories: [directory], host })(request).ended;
  expect(readFileSync(join(directory, "got"), "utf8")).toBe("value-4711\n");
  expect(ended.outcome.exitReason).toBe("cannot reach [redacted]");
  expect(JSON.stringify(ended)).not.toContain("4711");
});
