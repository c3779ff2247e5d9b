/** Tests the parts of deploy/containers that need no container engine. */
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseConfig } from "@quorate/runtime";
import { weaknessOfKey } from "@quorate/setup";
import { expect, onTestFinished, test } from "vitest";

const FOLDER = join(import.meta.dirname, "../../deploy/containers");

test("containers with one process id install the key at once", () => {
  const dir = mkdtempSync(join(tmpdir(), "quorate-key-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  writeFileSync(join(dir, "given"), "secret");
  // Subshells share `$$`, as the first processes of several containers do
  const script = `eval "$(sed 's,/run/secrets/cluster.key,${dir}/given,' "$0")"
    for _ in 1 2 3 4 5 6; do (prepare_key && cat "$QUORATE_PATHS_KEY_FILE") 2>&1 & done; wait`;
  const env = { ...process.env, QUORATE_PATHS_KEY_FILE: join(dir, "keys", "cluster.key") };
  for (let round = 0; round < 5; round += 1) {
    rmSync(join(dir, "keys"), { recursive: true, force: true });
    const said = execFileSync("sh", ["-c", script, join(FOLDER, "bin/prepare.sh")], { env });
    expect(String(said)).toBe("secret".repeat(6));
    expect(readdirSync(dir, { recursive: true, encoding: "utf8" }).toSorted()).toEqual([
      "given",
      "keys",
      "keys/cluster.key",
    ]);
  }
});

test("the DaemonSet requests CPU and memory, and limits neither", () => {
  const text = readFileSync(join(FOLDER, "kubernetes/quorate.yaml"), "utf8");
  expect(text).toMatch(/requests: \{ cpu: \S+, memory: \S+ \}/);
  expect(text).not.toContain("limits:");
});

test.each(["three", "five", "host"])("the example %s is encrypted", (name) => {
  expect(isEncrypted(join(FOLDER, name, "quorate.yaml"))).toBe(true);
});

test("the Kubernetes recipe makes an encrypted cluster with a random key", () => {
  const page = readFileSync(join(FOLDER, "../../docs/recipes/kubernetes.md"), "utf8");
  const [, commands = ""] = /^```\n([^]*?)^kubectl /m.exec(page) ?? [];
  const keys = [1, 2].map(() => {
    const cwd = mkdtempSync(join(tmpdir(), "quorate-kubernetes-"));
    onTestFinished(() => rmSync(cwd, { recursive: true }));
    execFileSync("sh", ["-ec", commands.replaceAll("deploy/containers", FOLDER)], { cwd });
    expect(isEncrypted(join(cwd, "quorate.yaml"))).toBe(true);
    return readFileSync(join(cwd, "cluster.key"), "utf8");
  });
  expect([new Set(keys).size, ...keys.map(weaknessOfKey)]).toEqual([2, null, null]);
});

function isEncrypted(file: string): boolean {
  const env = { QUORATE_NODE: "node1", QUORATE_PATHS_DATA: "/dev/null" };
  const { secure, nats } = parseConfig({ file, text: readFileSync(file, "utf8"), env });
  return secure && nats.servers.every((server) => server.startsWith("tls://"));
}
