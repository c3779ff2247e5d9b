/** Uses a fake `systemctl` that, like systemd, reads drop-ins only at a reload. */
import { execFileSync } from "node:child_process";
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Operation } from "@quorate/executor";
import { readUnitProblems, silentLogger } from "@quorate/runtime";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { createSystemdRunner } from "./systemd-agent.ts";
import { UnitOverrides, knownUnits } from "./unit-overrides.ts";

let dir: string;
let overrides: UnitOverrides;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "quorate-overrides-"));
  mkdirSync(join(dir, "system"));
  mkdirSync(join(dir, "loaded"));
  mkdirSync(join(dir, "run"));
  writeFileSync(join(dir, "state"), "inactive");
  writeFileSync(join(dir, "calls"), "");
  const text = `#!/bin/sh
case "$*" in
  daemon-reload)
    sleep 0.1; rm -rf ${dir}/loaded; cp -r ${dir}/system ${dir}/loaded; echo reload >> ${dir}/calls;;
  show*)
    shift 3
    for unit; do
      paths=/etc/x.conf
      for file in ${dir}/loaded/"$unit".d/*; do
        path=${dir}/system/$unit.d/\${file##*/}
        case $file in *x2d*) path=$(printf '"%s"' "$path" | sed 's/\\\\/&&/g');; esac
        [ -e "$file" ] && paths="$paths $path"
      done
      [ -e ${dir}/job-"$unit" ] && echo Job=7
      [ "$unit" = web.socket ] && echo "Triggers=web.service"
      cat ${dir}/loaded/"$unit".d/* 2>/dev/null | grep ^Restart= | tail -n 1
      printf 'Id=%s\\nDropInPaths=%s\\nActiveState=%s\\n\\n' "$unit" "$paths" "$(cat ${dir}/state)"
    done;;
  reset-failed*) ;;
  is-active*) cat ${dir}/state;;
  *start*) ls ${dir}/loaded >> ${dir}/calls; echo start >> ${dir}/calls; echo active > ${dir}/state;;
  *stop*) ls ${dir}/loaded >> ${dir}/calls; echo stop >> ${dir}/calls; echo inactive > ${dir}/state;;
esac`;
  writeFileSync(join(dir, "systemctl"), text);
  chmodSync(join(dir, "systemctl"), 0o755);
  overrides = another();
});
// A reload may still be writing to the directory
afterEach(() => rmSync(dir, { recursive: true, force: true, maxRetries: 10 }));

/** Creates a new `UnitOverrides` object, as after an executor restart. */
function another(): UnitOverrides {
  const systemctl = join(dir, "systemctl");
  return new UnitOverrides({
    systemctl,
    folder: join(dir, "system"),
    run: join(dir, "run"),
    log: silentLogger,
  });
}

const calls = (): string[] => readFileSync(join(dir, "calls"), "utf8").split("\n").slice(0, -1);
const loaded = (): string[] => readdirSync(join(dir, "loaded")).toSorted();
const textOf = (unit: string): string =>
  readFileSync(join(dir, "loaded", `${unit}.d`, "zzzz-quorate.conf"), "utf8");

async function run(task: string, intervalMs = 0): Promise<number> {
  const runner = createSystemdRunner({
    systemctl: join(dir, "systemctl"),
    bootedMark: join(dir, "system"),
    overrides,
  });
  const agent = { class: "systemd", provider: null, type: "web" };
  const rest = { timeoutMs: 20_000, targetRc: 0, parameters: {}, meta: {} };
  const operation: Operation = {
    transitionKey: "k",
    resource: "r",
    agent,
    task,
    intervalMs,
    ...rest,
  };
  const call = { callId: 1, session: "s", authority: { term: 1, view: 1 } };
  const { outcome } = await runner({ kind: "spawn", ...call, operation, active: false }).ended;
  return outcome.rc;
}

test("installs the drop-in after the start, keeps it during monitors, and removes it after the stop", async () => {
  expect(await run("start")).toBe(0);
  await expect.poll(loaded).toEqual(["web.service.d"]);
  expect(textOf("web.service")).toMatch(/^Before=quorate-leave.service$/m);
  expect(textOf("web.service")).toMatch(/^Restart=no$/m);
  for (let count = 0; count < 3; count += 1) expect(await run("monitor", 1_000)).toBe(0);
  expect(await run("stop")).toBe(0);
  expect(calls()).toEqual(["start", "reload", "web.service.d", "stop"]);
  expect(overrides.isResource("web.service")).toBe(false);
  await overrides.releaseDue();
  expect(readdirSync(join(dir, "system"))).toEqual([]);
});

test("a stopped unit loses its drop-in without a further operation", async () => {
  await overrides.hold("web.service");
  vi.useFakeTimers();
  overrides.releaseSoon("web.service");
  vi.runAllTimers();
  vi.useRealTimers();
  await expect.poll(calls, { timeout: 20_000 }).toEqual(["reload", "reload"]);
  expect(loaded()).toEqual([]);
});

test("a restart keeps the drop-in, and needs no reload", async () => {
  await overrides.hold("web.service");
  expect([await run("stop"), await run("start")]).toEqual([0, 0]);
  await overrides.releaseDue();
  await overrides.hold("web.service");
  expect(calls()).toEqual(["reload", "web.service.d", "start"]);
  expect(overrides.isResource("web.service")).toBe(true);
});

test.each([
  { unit: "shutdown.target", task: "stop", state: "active" },
  { unit: "quorate-leave.service", task: "stop", state: "active" },
  { unit: "quorate-leave.service", task: "start", state: "inactive" },
])("while $unit has a job, due drop-ins go before a $task", async ({ unit, task, state }) => {
  writeFileSync(join(dir, "state"), state);
  await Promise.all(["web.service", "db.service"].map((one) => overrides.hold(one)));
  overrides.releaseSoon("db.service");
  if (task === "start") overrides.releaseSoon("web.service");
  writeFileSync(join(dir, `job-${unit}`), "");
  expect(await run(task)).toBe(0);
  await overrides.release("web.service");
  expect(calls().filter((call) => call !== "reload")).toEqual([task]);
});

test("the next executor does not keep the drop-in of a stopped unit", () => {
  const records = ["stop web 2", "start web 1", "start db 4", "stop db 3"].map((line) => {
    const [task, type, callId] = line.split(" ");
    const result = { callId: Number(callId), operation: { resource: type, task, agent: { type } } };
    return [line, Buffer.from(JSON.stringify(result))];
  });
  expect([...knownUnits({ range: () => records })]).toEqual(["db.service"]);
});

test("installs a missing drop-in on a recurring monitor, but not on a probe", async () => {
  writeFileSync(join(dir, "state"), "active");
  expect(await run("monitor")).toBe(0);
  await overrides.release("other.service");
  expect(loaded()).toEqual([]);
  expect(await run("monitor", 1_000)).toBe(0);
  await expect.poll(loaded).toEqual(["web.service.d"]);
});

test("combines the reloads for units that change together", async () => {
  const units = Array.from({ length: 10 }, (_, at) => `u${at}.service`);
  await Promise.all(units.map((unit) => overrides.hold(unit)));
  expect(loaded()).toHaveLength(10);
  expect(calls().length).toBeLessThanOrEqual(3);
});

test("completes a reload that an executor crash interrupted", async () => {
  writeFileSync(join(dir, "state"), "active");
  await overrides.hold("web.service");
  rmSync(join(dir, "loaded", "web.service.d"), { recursive: true });
  overrides = another();
  expect(await run("monitor", 1_000)).toBe(0);
  await expect.poll(loaded).toEqual(["web.service.d"]);
  await overrides.hold("web.service");
  rmSync(join(dir, "system", "web.service.d"), { recursive: true });
  overrides = another();
  await overrides.release("web.service");
  expect(loaded()).toEqual([]);
  const before = calls().length;
  await overrides.release("web.service");
  expect(calls()).toHaveLength(before);
});

test("handles unit names with a backslash", async () => {
  const unit = "srv-my\\x2ddata.mount";
  await overrides.hold(unit);
  const before = calls().length;
  overrides = another();
  await overrides.hold(unit);
  expect(calls()).toHaveLength(before);
});

test("removes stale drop-ins at executor startup and when a probe finds the unit stopped", async () => {
  for (const unit of ["web.service", "db@main.service", "gone.mount"]) await overrides.hold(unit);
  overrides = another();
  const operation = { agent: { class: "systemd", provider: null, type: "web" } };
  const record = Buffer.from(JSON.stringify({ operation }));
  const known = knownUnits({ range: () => [["history/r/start/0", record]] });
  await overrides.adopt(known);
  expect(loaded()).toEqual(["web.service.d"]);
  expect(await run("monitor")).toBe(7);
  await expect.poll(loaded).toEqual([]);
  await overrides.release("web.service"); // waits for the reload in progress
});

test("orders a socket's service like the socket, but sets no Restart for either", async () => {
  await overrides.hold("web.socket");
  expect(loaded()).toEqual(["web.service.d", "web.socket.d"]);
  for (const unit of loaded()) expect(textOf(unit.slice(0, -2))).not.toContain("Restart");
  await overrides.release("web.socket");
  expect(loaded()).toEqual([]);
});

test("keeps unrelated drop-ins, and does not reject if systemctl fails", async () => {
  await overrides.hold("web.service");
  writeFileSync(join(dir, "system/web.service.d/mine.conf"), "");
  await overrides.release("web.service");
  expect(existsSync(join(dir, "system/web.service.d/mine.conf"))).toBe(true);
  rmSync(join(dir, "systemctl"));
  await overrides.hold("web.service");
  await overrides.release("web.service");
});

function addDropIn(name: string, text: string): string {
  mkdirSync(join(dir, "system/web.service.d"), { recursive: true });
  writeFileSync(join(dir, "system/web.service.d", name), text);
  return join(dir, "system/web.service.d", name);
}

test("overrides the Restart= of `systemctl edit`, and reports a drop-in that wins", async () => {
  const problems = (): readonly string[] => readUnitProblems(join(dir, "run"));
  addDropIn("override.conf", "Restart=always\n");
  await overrides.hold("web.service");
  expect(problems()).toEqual([]);
  const later = addDropIn("zzzzz.conf", "Restart=on-failure\n");
  execFileSync(join(dir, "systemctl"), ["daemon-reload"]);
  utimesSync(dir, 1, 1);
  await overrides.hold("web.service");
  expect(problems()).toEqual([expect.stringContaining(`Remove Restart=on-failure from ${later},`)]);
  await overrides.release("web.service");
  expect(problems()).toEqual([]);
});

test("replaces the drop-in of an earlier release at executor startup", async () => {
  addDropIn("50-quorate.conf", "Restart=no\n");
  await overrides.adopt(new Set(["web.service"]));
  expect(readdirSync(join(dir, "loaded/web.service.d"))).toEqual(["zzzz-quorate.conf"]);
});

test("a socket leaves the drop-in of its service alone if that is a resource too", async () => {
  await overrides.hold("web.service");
  await overrides.hold("web.socket");
  await overrides.release("web.socket");
  expect(textOf("web.service")).toMatch(/^Restart=no$/m);
});
