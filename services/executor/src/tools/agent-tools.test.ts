/** Tests the Pacemaker-compatible tools that agents call, and how those calls are served. */
import { execFile } from "node:child_process";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  realpathSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type LineServer, silentLogger } from "@quorate/runtime";
import { afterEach, beforeEach, expect, test } from "vitest";
import { createAgentTools } from "./agent-tools.ts";
import { serveToolCalls } from "./tool-calls.ts";

const SHIPPED = join(import.meta.dirname, "../../../../deploy/ocf");
/** A fake tool thread that echoes each request. */
const THREAD = `import { parentPort } from "node:worker_threads";
let calls = 0;
parentPort.on("message", ({ id, line }) => {
  calls += 1;
  const words = line.split(" ").map(decodeURIComponent);
  if (words.includes("die")) process.exit(3);
  if (words.includes("count")) words.push(calls);
  const text = words.filter((word) => !String(word).startsWith("QUORATE_")).join(" ") + "\\n";
  const own = words.includes("--xml-pipe");
  const answer = own ? "none" : \`7 \${Buffer.byteLength(text)}\\n\${text}a warning\\n\`;
  parentPort.postMessage({ id, answer, why: "" });
});
`;
const COMMAND = `#!/bin/sh\necho "a process of its own: $*"\n`;

let folder: string;
let system: string;
let server: LineServer | null;
let zoneOfCaller: Readonly<Record<string, string>>;
beforeEach(async () => {
  zoneOfCaller = {};
  folder = mkdtempSync(join(tmpdir(), "quorate-tools-"));
  system = join(folder, "system");
  for (const name of ["system", "run", "programs"]) mkdirSync(join(folder, name));
  writeFileSync(join(folder, "programs", "tool-thread.js"), THREAD);
  writeFileSync(join(folder, "programs", "package.json"), '{"type":"module"}');
  writeFileSync(join(folder, "command"), COMMAND, { mode: 0o755 });
  for (const name of ["sm-notify", "crm_mon"]) writeFileSync(join(system, name), "theirs");
  const programs = join(folder, "programs");
  server = await serveToolCalls({ run: join(folder, "run"), log: silentLogger, programs });
});
afterEach(async () => {
  await server?.close();
  rmSync(folder, { recursive: true, force: true });
});

function environment(): () => Readonly<Record<string, string>> {
  return createAgentTools({
    shipped: SHIPPED,
    run: join(folder, "run"),
    log: silentLogger,
    system,
  });
}

interface ToolResult {
  readonly code: number;
  readonly out: string;
  readonly errors: string;
}

/** Calls a tool the way an agent would. */
function call(tool: string, ...args: readonly string[]): Promise<ToolResult> {
  const env: Record<string, string> = {
    ...environment()(),
    QUORATE_NODE: join(folder, "command"),
    QUORATE_CLI: "quorate.js",
    ...zoneOfCaller,
  };
  return new Promise((resolve) => {
    const child = execFile(join(env["HA_SBIN_DIR"] ?? "", tool), args, { env }, (_, out, errors) =>
      resolve({ code: child.exitCode ?? -1, out, errors }),
    );
  });
}

test("links the system's programs next to Quorate's tools, including newly installed ones", () => {
  const tools = environment();
  const found = (name: string): string => realpathSync(join(tools()["HA_SBIN_DIR"]!, name));
  expect(found("sm-notify")).toBe(join(realpathSync(system), "sm-notify"));
  expect(found("crm_mon")).toBe(realpathSync(join(SHIPPED, "tools", "crm_mon")));
  writeFileSync(join(system, "clvmd"), "new");
  utimesSync(system, new Date(), new Date(Date.now() + 5_000));
  expect(found("clvmd")).toBe(join(realpathSync(system), "clvmd"));
});

test("serves a call without starting a CLI process", async () => {
  expect(await call("crm_resource", "-r", "vm é", "-z", "-g", "cpu")).toEqual({
    code: 7,
    out: "crm_resource -- -r vm é -z -g cpu\n",
    errors: "a warning\n",
  });
  expect((statSync(join(folder, "run", "tools.sock")).mode & 0o777).toString(8)).toBe("600");
});

test("falls back to a CLI process if the executor declines the call or is not running", async () => {
  const own = {
    code: 0,
    out: "a process of its own: --no-concurrent-recompilation --no-concurrent-sparkplug quorate.js crm cibadmin --xml-pipe\n",
    errors: "",
  };
  expect(await call("cibadmin", "--xml-pipe")).toEqual(own);
  await server?.close();
  server = null;
  expect((await call("cibadmin", "-Q")).out).toContain("crm cibadmin -Q");
});

test("uses a CLI process to print times in a different time zone", async () => {
  const answeredBy = async (tool: string, zone: string): Promise<string> => {
    zoneOfCaller = { TZ: zone };
    const { code } = await call(tool, "-1");
    return code === 7 ? "executor" : "process";
  };
  expect(await answeredBy("crm_mon", ":/etc/localtime")).toBe("executor");
  expect(await answeredBy("crm_mon", "Asia/Tokyo")).toBe("process");
  expect(await answeredBy("cibadmin", "Asia/Tokyo")).toBe("executor");
});

test("serves the next call after the thread has crashed", async () => {
  expect(await call("cibadmin", "die")).toMatchObject({ code: 102, out: "" });
  expect(await call("cibadmin", "-Q")).toMatchObject({ code: 7 });
});

test("stops the idle thread and restarts it on the next call", async () => {
  await server?.close();
  const programs = join(folder, "programs");
  const options = { run: join(folder, "run"), log: silentLogger, programs };
  const count = async (): Promise<string> => (await call("cibadmin", "count")).out;
  server = await serveToolCalls({ ...options, idleMs: 60_000 });
  expect([await count(), await count()]).toEqual(
    ["1", "2"].map((at) => `cibadmin -- count ${at}\n`),
  );
  await server?.close();
  server = await serveToolCalls({ ...options, idleMs: 1 });
  await count();
  await expect.poll(count).toBe("cibadmin -- count 1\n");
});

test("provides pacemakerd and crm_node, which agents use to find the node name", async () => {
  expect((await call("pacemakerd", "-$")).out).toMatch(/^Pacemaker 2\.1\.5$/m);
  expect(existsSync(join(environment()()["HA_SBIN_DIR"]!, "crm_node"))).toBe(true);
});

test("the Perl tools compile under strict and warnings, although they load neither", async () => {
  const folderOfTools = join(SHIPPED, "tools");
  const ofPerl = readdirSync(folderOfTools).filter((name) =>
    readFileSync(join(folderOfTools, name), "utf8").startsWith("#!/usr/bin/perl"),
  );
  expect(ofPerl).toContain("quorate-tool");
  for (const name of ofPerl) {
    const args = ["-Mstrict", "-Mwarnings", "-c", join(folderOfTools, name)];
    const errors = await new Promise<string>((resolve) => {
      execFile("perl", args, (_, __, said) => resolve(said));
    });
    expect(errors.trim()).toMatch(/^\S+ syntax OK$/);
  }
});
