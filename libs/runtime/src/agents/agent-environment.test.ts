import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { readAgentEnvironment, withAgentEnvironment } from "./agent-environment.ts";

test("a missing or oversized file yields no variables", () => {
  const dir = mkdtempSync(join(tmpdir(), "quorate-environment-"));
  writeFileSync(join(dir, "good"), "A=1\n");
  writeFileSync(join(dir, "large"), `A=1\n${"#".repeat(70_000)}`);
  const read = (name: string): object => readAgentEnvironment(join(dir, name));
  expect([read("good"), read("large"), read("missing"), read("")]).toEqual([
    { A: "1" },
    {},
    {},
    {},
  ]);
  rmSync(dir, { recursive: true });
});

test("the cluster's variables win, except for the locale", () => {
  const own = { PATH: "/bin", LC_ALL: "C", OCF_ROOT: "/usr/lib/ocf" };
  const given = { PATH: "/opt", OCF_ROOT: "/tmp", https_proxy: "p" };
  expect(withAgentEnvironment(own, given)).toEqual({ ...own, https_proxy: "p" });
  expect(withAgentEnvironment(own, { LANG: "de_DE.UTF-8" })).toEqual({
    PATH: "/bin",
    OCF_ROOT: "/usr/lib/ocf",
    LANG: "de_DE.UTF-8",
  });
});
