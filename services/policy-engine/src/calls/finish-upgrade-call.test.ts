import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseXml } from "@quorate/cib";
import { expect, onTestFinished, test } from "vitest";
import { finishUpgradeCall } from "./finish-upgrade-call.ts";

test("an upgrade is not finished while that would change the value of a parameter", async () => {
  const data = mkdtempSync(join(tmpdir(), "quorate-finish-"));
  onTestFinished(() => rmSync(data, { recursive: true }));
  const root = parseXml(`<cib><configuration><resources>
    <primitive id="db" class="ocf" provider="heartbeat" type="mysql"><instance_attributes id="s">
      <nvpair id="p" name="test_passwd" value="secret:x4711"/>
    </instance_attributes></primitive></resources></configuration></cib>`).value;
  const replica = { cib: { root }, featureLevel: 9 };
  const requests = { submit: async (command) => (replica.featureLevel = command("id").level) };
  const finish = finishUpgradeCall({
    engine: { replica },
    requests,
    clock: { wallMs: () => 0 },
    data,
  });
  const { message } = await finish({ by: "root" }).catch((error) => error);
  expect(message).toMatch(/^the value of test_passwd of db has the form secret:NAME/);
  expect(message).not.toContain("x4711");
  mkdirSync(join(data, "secrets"));
  writeFileSync(join(data, "secrets", "x4711"), "another\n", { mode: 0o600 });
  await expect(finish({ by: "root" })).rejects.toThrow("The upgrade is not finished");
  writeFileSync(join(data, "secrets", "x4711"), "secret:x4711\n");
  expect(await finish({ by: "root" })).toEqual({ featureLevel: 10 });
});
