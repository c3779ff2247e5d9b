import { chmodSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { DeviceResult } from "@quorate/fencing-gateway";
import { afterAll, beforeAll, expect, test } from "vitest";
import { withSecretFiles } from "./secrets.ts";

let dir: string;
beforeAll(() => {
  dir = mkdtempSync(join(tmpdir(), "quorate-secrets-"));
  writeFileSync(join(dir, "apc"), "geheim\nnot this\n", { mode: 0o600 });
  writeFileSync(join(dir, "open"), "geheim\n");
  chmodSync(join(dir, "open"), 0o644);
});
afterAll(() => rmSync(dir, { recursive: true }));

/** Runs a fake adapter that echoes the `login` parameter and its length. */
function run(login: string): Promise<DeviceResult> {
  const adapter = withSecretFiles(
    {
      run: ({ device: { parameters } }) => {
        const detail = `${parameters["login"]} ${parameters["login"]?.length}`;
        return Promise.resolve({ kind: "unverified", detail });
      },
      close: () => {},
    },
    ["/nonexistent", dir],
  );
  const device = { id: "d", agent: "fence_x", parameters: { login } };
  const what = { action: "off", actionName: "off", target: "n", plug: "1" } as const;
  return adapter.run({ device, ...what, timeoutMs: 1_000 });
}

test.each([
  { login: "admin", want: "admin 5" },
  { login: "secret:apc", want: "*** 6" },
  {
    login: "secret:none",
    want: "login: this node has no secret none. Run: quorate secret set none",
  },
  { login: "secret:../apc", want: "login: secret: must be followed by a plain file name" },
  { login: "secret:open", want: "/open is accessible to other users. Run: chmod 600 " },
])("$login: $want", async ({ login, want }) => {
  expect((await run(login)).detail).toContain(want);
});
