import { expect, test, vi } from "vitest";
import { createMemoryCheck } from "./release-memory.ts";

test("memory is released after it has grown, and only while the thread is idle", () => {
  const thread = { busyMs: 0, sizeMb: 30, releases: 0 };
  const check = createMemoryCheck({
    busyMs: () => thread.busyMs,
    sizeBytes: () => thread.sizeMb * 1_048_576,
    release() {
      thread.releases += 1;
      thread.sizeMb = 20;
      return true;
    },
  });
  const releasesAfter = ({ busyMs = 10, grownMb = 0 }) => {
    thread.busyMs += busyMs;
    thread.sizeMb += grownMb;
    check();
    return thread.releases;
  };
  expect(releasesAfter({})).toBe(1);
  expect(releasesAfter({}), "a second pass").toBe(2);
  expect(releasesAfter({ grownMb: 1 })).toBe(2);
  expect(releasesAfter({ grownMb: 30, busyMs: 2_000 })).toBe(2);
  expect(releasesAfter({})).toBe(3);
});

test("a release that was refused is tried again", () => {
  const release = vi.fn(() => false);
  const check = createMemoryCheck({ busyMs: () => 0, sizeBytes: () => 1e8, release });
  for (let count = 0; count < 5; count++) check();
  expect(release).toHaveBeenCalledTimes(5);
});
