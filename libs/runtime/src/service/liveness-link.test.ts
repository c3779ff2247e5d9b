import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { openSignalFiles } from "./liveness-files.ts";
import { LivenessLink } from "./liveness-link.ts";

const BUSY = { diskWaitMs: 0, isIdle: false };

function start() {
  const run = mkdtempSync("/dev/shm/quorate-liveness-");
  const log = { info: vi.fn<() => void>() };
  const membership = openSignalFiles({ run, log, creates: true })!;
  const link = new LivenessLink({ service: "executor", run, log });
  onTestFinished(() => {
    link.close();
    membership.close();
    rmSync(run, { recursive: true });
  });
  const usesMessages = () => [link.signal(BUSY), link.signal(BUSY)][1] !== null;
  return { run, log, membership, link, usesMessages, file: join(run, "executor.alive") };
}

test("records are used only between an offer and the end of its stream", () => {
  const { membership, link, usesMessages } = start();
  expect(usesMessages()).toBe(true);
  expect(membership.poll("executor")).toBeNull();
  link.onOffer(membership.id);
  expect(link.signal(BUSY)).toEqual({ ...BUSY, usesRecords: true });
  expect(usesMessages()).toBe(false);
  expect(membership.poll("executor")).toMatchObject(BUSY);
  expect(link.pollMembership()).toBeNull();
  membership.signal("membership");
  expect(link.pollMembership()).not.toBeNull();
  link.close();
  expect(usesMessages()).toBe(true);
});

test("a change of idleness, and the start and end of a disk stall, are also messages", () => {
  const { membership, link } = start();
  link.onOffer(membership.id);
  const states = [{}, {}, { isIdle: true }, {}, { diskWaitMs: 500 }, { diskWaitMs: 900 }, {}];
  const sent = states.map((state) => link.signal({ ...BUSY, ...state }) !== null);
  expect(sent).toEqual([true, false, true, true, true, false, true]);
});

test.each([
  { name: "deleted", damage: (file: string) => rmSync(file) },
  { name: "emptied", damage: (file: string) => writeFileSync(file, "") },
  { name: "overwritten", damage: (file: string) => writeFileSync(file, "x".repeat(99)) },
])("a file that is $name while in use is no signal, and carries the next one", ({ damage }) => {
  const { membership, link, file } = start();
  link.onOffer(membership.id);
  damage(file);
  expect(membership.poll("executor")).toBeNull();
  link.signal(BUSY);
  expect(membership.poll("executor")).toMatchObject(BUSY);
});

test.each([
  { name: "missing", replace: () => {} },
  { name: "another file", replace: (file: string) => writeFileSync(file, "") },
  { name: "a symbolic link", replace: (file: string) => symlinkSync("other", file) },
])("an offer is declined if a file is $name", ({ replace }) => {
  const { run, log, membership, link, usesMessages, file } = start();
  writeFileSync(join(run, "other"), "kept");
  rmSync(file);
  replace(file);
  link.onOffer(membership.id);
  expect(usesMessages()).toBe(true);
  expect(link.signal(BUSY)!.usesRecords).toBe(false);
  expect(log.info).toHaveBeenCalledOnce();
  expect(readFileSync(join(run, "other"), "utf8")).toBe("kept");
});

test("no other file system than tmpfs is used", () => {
  const { log } = start();
  expect(openSignalFiles({ run: "/proc", log, creates: false })).toBeNull();
  expect(log.info).toHaveBeenCalledWith({ why: "/proc is not on a tmpfs" }, expect.any(String));
});
