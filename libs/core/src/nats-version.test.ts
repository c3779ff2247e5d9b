import { expect, test } from "vitest";
import { isOutdatedNatsServer } from "./nats-version.ts";

test.each(["1.20.30", "2.9.10", "2.9.25", "2.10.7", "2.10.11"])("%s is outdated", (version) =>
  expect(isOutdatedNatsServer(version)).toBe(true),
);

test.each(["2.10.12", "2.10.100", "2.11.0-RC.1", "3.0.0", ""])("%j is not outdated", (version) =>
  expect(isOutdatedNatsServer(version)).toBe(false),
);
