import { mkdtempSync, renameSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setImmediate as nextTurn } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { watchGuestDisks } from "./guest-disk-events.ts";

test("a new disk is an event, and another change of the status is not", async () => {
  const root = mkdtempSync(join(tmpdir(), "quorate-status-"));
  const end = new AbortController();
  onTestFinished(() => {
    end.abort();
    rmSync(root, { recursive: true });
  });
  const [status, link] = [join(root, "alder.xml"), join(root, "vm.status")];
  const write = (state: string, file: string): void => {
    const disk = `<disk type='file'>\n<source file='${file}'/></disk>`;
    writeFileSync(`${status}.new`, `<domstatus state='${state}'>${disk}</domstatus>`);
    renameSync(`${status}.new`, status);
  };
  write("running", "/base");
  symlinkSync(status, link);
  const events: string[] = [];
  const subscriber = { onEvent: (event: string) => void events.push(event), signal: end.signal };
  watchGuestDisks(link, subscriber, { warn: () => {} });
  write("paused", "/base");
  // The second turn follows a poll for the kernel's events
  await nextTurn();
  await nextTurn();
  expect(events).toEqual([]);
  write("running", "/overlay");
  await expect.poll(() => events).toHaveLength(1);
});
