/** Calls the agents' tools while the policy-engine's socket is gone, as during a restart. */
import { execFile } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { type Server, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterEach, beforeEach, expect, test } from "vitest";

const TOOLS = join(import.meta.dirname, "../../../../deploy/ocf/tools");
const DOWN_MS = 1_000;
/** Stands for the `quorate` command, which needs the policy-engine too. */
const COMMAND = '#!/bin/sh\n[ -S "$QUORATE_ATTRIBUTES" ] || exit 102\n';

let folder: string;
let server: Server | null;
let requests: string[];
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "quorate-restart-"));
  writeFileSync(join(folder, "command"), COMMAND, { mode: 0o755 });
  [server, requests] = [null, []];
});
afterEach(() => {
  server?.close();
  rmSync(folder, { recursive: true, force: true });
});

/** The first `dropped` requests get no answer. */
function listen(dropped = 0): void {
  server = createServer((socket) => {
    socket.on("error", () => {}); // a tool that only tests the socket closes it at once
    socket.on("data", (line) => socket.end(requests.push(String(line)) > dropped ? "ok\n" : ""));
  }).listen(join(folder, "attributes.sock"));
}

function exitOf(line: string, timeoutMs: number | null = 60_000): Promise<number | null> {
  const [tool = "", ...args] = line.split(" ");
  const env = {
    QUORATE_ATTRIBUTES: join(folder, "attributes.sock"),
    QUORATE_NODE: join(folder, "command"),
    QUORATE_CLI: "quorate.js",
    ...(timeoutMs === null ? {} : { OCF_RESKEY_CRM_meta_timeout: String(timeoutMs) }),
  };
  return new Promise((resolve) => {
    const child = execFile(join(TOOLS, tool), args, { env }, () => resolve(child.exitCode));
  });
}

test.each(["attrd_updater -n pingd -v 1000 -d 5s", "cibadmin -Q"])("%s waits", async (line) => {
  const exit = exitOf(line);
  await sleep(DOWN_MS);
  listen();
  expect(await exit).toBe(0);
});

test("an unanswered request is repeated, unless it is an increment", async () => {
  listen(2);
  expect(await exitOf("attrd_updater -n count -v value++")).toBe(102);
  expect(await exitOf("attrd_updater -n count -v 1")).toBe(0);
  expect(requests).toHaveLength(3);
});

test("the wait ends with the operation's time, and a call by hand does not wait", async () => {
  expect(await exitOf("attrd_updater -n pingd -v 1", 400)).toBe(102);
  expect(await exitOf("attrd_updater -n pingd -v 1", null)).toBe(102);
});
