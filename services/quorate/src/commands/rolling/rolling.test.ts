/** Tests the progress display and the exit codes of `quorate rolling`. */
import { QuorateError } from "@quorate/core";
import { fakeCliEnvironment } from "@quorate/fixtures/cli-environment";
import { expect, test } from "vitest";
import { runCli } from "../../run-cli.ts";

const PENDING = { node: "n1", outcome: "pending", detail: "" };
const STARTED = {
  id: 1,
  revision: 1,
  kind: "reboot",
  by: "root",
  startedAtMs: 0,
  endedAtMs: null,
  options: { hook: "", timeoutMs: 60_000 },
  state: "running",
  reason: "",
  nodes: [PENDING],
  turn: null,
  work: null,
};
const DRAINING = {
  ...STARTED,
  revision: 2,
  turn: { node: "n1", isDrained: true, activity: "moving its resources away" },
};

/** Runs the command. Successive reads of the run get `answers`; the last is repeated. */
async function rolling(words: string, answers: readonly object[], more: object = {}) {
  let [output, reads] = ["", 0];
  const client = {
    startRun: async () => STARTED,
    async getRun() {
      const answer = answers[Math.min(reads++, answers.length - 1)];
      if (answer instanceof Error) throw answer;
      return answer;
    },
    close() {},
    ...more,
  };
  const write = (text: string): void => void (output += text);
  const environment = fakeCliEnvironment({ write, writeError: write, connect: async () => client });
  const args = ["--connect", "unix:/none", "rolling", ...words.split(" ")];
  const code = await runCli(args, environment, "test");
  return { code, output: output.replaceAll(/^\d\d:\d\d:\d\d /gm, "") };
}

test("the progress continues through a lost connection and an outdated answer", async () => {
  const nodes = [{ node: "n1", outcome: "done", detail: "rebooted" }];
  const completed = { ...STARTED, revision: 3, state: "completed", endedAtMs: 12_000, nodes };
  const lost = new QuorateError("QUORATE_DISCONNECTED", "gone");
  const { code, output } = await rolling("reboot", [DRAINING, lost, STARTED, completed]);
  expect([code, ...output.trimEnd().split("\n").slice(2)]).toEqual([
    0,
    "n1: moving its resources away",
    "n1: done (rebooted)",
    "The rolling reboot is complete (12s)",
  ]);
});

test.each(["reboot", "status", "status --follow"])("%s exits with 1 at a halt", async (words) => {
  const halted = { ...DRAINING, state: "halted", reason: "the hook failed" };
  const { code, output } = await rolling(words, [halted]);
  expect(code).toBe(1);
  expect(output).toContain("HALTED: the hook failed");
  expect(output).toContain("put n1 back into service: quorate rolling abort");
});

test("a dry run with an obstacle starts nothing, and exits as the run would", async () => {
  const planRun = async () => ({ turns: [], obstacles: ["n2 did not answer"] });
  const { code, output } = await rolling("reboot --dry-run", [], { planRun, startRun: null });
  expect([code, output]).toEqual([107, expect.stringContaining("n2 did not answer")]);
});

test.each(["--settle soon", "--timeout -5", "--hook="])("%s is a usage error", async (option) => {
  expect((await rolling(`reboot ${option}`, [], { startRun: null })).code).toBe(64);
});
