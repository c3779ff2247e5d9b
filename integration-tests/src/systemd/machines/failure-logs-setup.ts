/** Runs before every test file, so that no failure on systemd machines is left without its logs. */
import { afterEach, beforeEach } from "vitest";
import { beginTest, saveLogsOfFailedTest } from "./failure-logs.ts";

beforeEach(({ task }) => {
  beginTest({ name: task.name, hasFailed: () => task.result?.state === "fail" });
});
afterEach(saveLogsOfFailedTest);
