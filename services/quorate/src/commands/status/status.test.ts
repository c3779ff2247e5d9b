import { createCli } from "@quorate/cli";
import { fakeCliEnvironment } from "@quorate/fixtures/cli-environment";
import { fakeClusterStatus } from "@quorate/fixtures/cluster-status";
import { Command } from "commander";
import { expect, test } from "vitest";
import { addStatusCommand } from "./status.ts";

test.each([
  ["status", 101, "terminal", "summary"],
  ["status", 100, "terminal", "list"],
  ["status --full", 101, "terminal", "list"],
  ["status -r", 101, "terminal", "list"],
  ["status -1", 101, "terminal", "list"],
  ["status", 101, "pipe", "list"],
  ["status --watch", 101, "pipe", "list"],
  ["status --summary", 1, "pipe", "summary"],
  ["status --summary", 1, "terminal", "summary"],
  ["status --summary --output-as json", 101, "terminal", "list"],
])("%s with %i resources on a %s shows the %s", async (line, length, output, want) => {
  const running = { kind: "primitive", agent: null, nodes: ["a"], pendingTask: null };
  const resources = Array.from({ length }, (_, at) => ({ id: `ost${at + 1}`, ...running }));
  let text = "";
  let interrupt = (): void => {};
  const environment = fakeCliEnvironment({
    env: { QUORATE_SOCKET: "unix:/unused" },
    isTerminal: output === "terminal",
    terminalRows: () => 200,
    connect: async () => ({
      status: async () => fakeClusterStatus({ resources }),
      cibQuery: async () => ({ xml: "<constraints/>" }),
      followEvents: () => ({ close() {} }),
    }),
    write(part) {
      text += part;
      interrupt();
    },
    onInterrupt(handler) {
      interrupt = handler;
      return () => {};
    },
  });
  const program = new Command();
  addStatusCommand(
    program,
    createCli(environment, () => undefined),
  );
  await program.parseAsync(line.split(" "), { from: "user" });
  expect(text).toContain(want === "list" ? `ost${length}` : `Running: ${length} of ${length}`);
});
