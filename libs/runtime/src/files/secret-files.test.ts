import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { readNamedSecret, secretDirectories } from "./secret-files.ts";

test("a shared secret wins over a credential, which serves if there is no shared one", async () => {
  const data = mkdtempSync(join(tmpdir(), "quorate-secrets-"));
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(data, { recursive: true });
  });
  vi.stubEnv("CREDENTIALS_DIRECTORY", data);
  mkdirSync(join(data, "secrets"));
  writeFileSync(join(data, "pdu"), "local\n", { mode: 0o600 });
  const directories = secretDirectories(data);
  expect(directories).toEqual([join(data, "secrets"), data, "/etc/quorate/secrets"]);
  expect(await readNamedSecret("pdu", directories)).toEqual({ ok: true, value: "local" });
  writeFileSync(join(data, "secrets", "pdu"), "shared\r\nmore\n", { mode: 0o600 });
  expect(await readNamedSecret("pdu", directories)).toEqual({ ok: true, value: "shared" });
});
