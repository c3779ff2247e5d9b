/** Tests the services' bundles, whose size decides their memory use and startup time. */
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { NODE_EXIT_FLAGS } from "@quorate/fixtures/installation";
import { afterEach, beforeEach, expect, test } from "vitest";
import { SERVICE_ENTRIES, writeServiceBundle } from "../package/bundles.mjs";

const PROJECT = join(import.meta.dirname, "../..");

let dir: string;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "quorate-bundles-"));
});
afterEach(() => rmSync(dir, { recursive: true, force: true }));

/** Bundles main.js, which is one of `files`, and returns what the bundle prints. */
async function outputOf(
  files: Readonly<Record<string, string>>,
  projectDir: string = dir,
): Promise<string> {
  writeFileSync(join(dir, "package.json"), '{ "type": "module" }');
  for (const [name, text] of Object.entries(files)) writeFileSync(join(dir, name), text);
  const entry = `./${relative(projectDir, join(dir, "main.js"))}`;
  await writeServiceBundle({ projectDir, dist: join(dir, "dist") }, "service", entry);
  const args = [...NODE_EXIT_FLAGS, join(dir, "dist/service.js")];
  return execFileSync(process.execPath, args, { encoding: "utf8", timeout: 60_000 }).trim();
}

test("a module loads on demand while the entry module waits, and shares its classes", async () => {
  const output = await outputOf({
    "fault.js": "export class Fault {}",
    "late.js": 'import { Fault } from "./fault.js"; export const fault = new Fault();',
    "main.js": `import { Fault } from "./fault.js";
      console.log((await import("./late.js")).fault instanceof Fault);`,
  });
  expect(output).toBe("true");
});

test("a stack trace names the functions", async () => {
  const output = await outputOf({
    "fence.js": `const readStatus = () => new Error().stack;
      export function fenceNode() { return readStatus(); }`,
    "main.js": 'import { fenceNode } from "./fence.js"; console.log(fenceNode());',
  });
  expect(output).toMatch(/at readStatus .*\n.*at fenceNode /);
});

test("an import from Node.js loads no unused part of that module", async () => {
  const output = await outputOf({
    "main.js": `import { randomUUID } from "node:crypto";
      const isLoaded = process.moduleLoadList.some((name) => name.endsWith("/webcrypto"));
      console.log(randomUUID().length, isLoaded);`,
  });
  expect(output).toBe("36 false");
});

test.each([
  { name: "membership", unwanted: /libs\/(scheduler|replica|policy-engine)\// },
  { name: "tool-thread", unwanted: /compat\/pacemaker\/tools\// },
] as const)("$name starts with ASCII code, and without $unwanted", async ({ name, unwanted }) => {
  const directories = { projectDir: PROJECT, dist: dir };
  const chunks = await writeServiceBundle(directories, name, SERVICE_ENTRIES[name]);
  const startup = chunks.find((chunk) => chunk.name === "startup");
  expect(startup?.moduleIds.filter((id) => unwanted.test(id))).toEqual([]);
  expect(startup?.code.match(/\P{ASCII}/u)?.[0]).toBeUndefined();
  expect(startup?.code).toContain("//! libs/runtime/src/rpc/rpc-client.ts\n");
});

test("a bundle starts the SSH thread, whose library uses __dirname", async () => {
  const directories = { projectDir: PROJECT, dist: join(dir, "dist") };
  await writeServiceBundle(directories, "ssh-thread", SERVICE_ENTRIES["ssh-thread"]);
  const pathOf = (file: string): string => JSON.stringify(join(PROJECT, file));
  const files = {
    "main.js": `import { startMenuServer } from ${pathOf("libs/fixtures/src/pdu-ssh-server.ts")};
      import { openTerminal } from ${pathOf("services/fencing-gateway/src/ssh/ssh-terminal.ts")};
      import { SshThreads } from ${pathOf("services/fencing-gateway/src/ssh/ssh-threads.ts")};
      const login = { user: "apc", password: "apc" };
      const { port } = await startMenuServer({ ...login, faultOf: () => "noise" });
      const target = { host: "127.0.0.1", port, ...login, keyFile: null, hostKey: null };
      const terminal = await openTerminal(target, { threads: new SshThreads(), withinMs: 50_000 });
      console.log((await terminal.read((screen) => screen.endsWith("> "))).slice(-2));
      process.exit();`,
  };
  expect(await outputOf(files, PROJECT)).toBe(">");
});
