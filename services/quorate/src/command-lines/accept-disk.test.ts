import { fakeCliEnvironment } from "@quorate/fixtures/cli-environment";
import { expect, test } from "vitest";
import { runCli } from "../run-cli.ts";

const DISKS = ["meta", "data"].map((resource) => {
  return { resource, uuid: `new-${resource}`, recordedUuid: "old" };
});
const ALL = ["data new-data", "meta new-meta"];

/** `answer` is typed on a terminal. Without it, a script runs the command. */
async function run(words: string, { answer = "", disks = DISKS } = {}) {
  const accepted: string[] = [];
  let text = "";
  const write = (more: string): void => void (text += more);
  const client = {
    planDiskAcceptance: async () => ({ disks, servers: [], guests: [], lines: ["the findings"] }),
    getDocument: async () => null,
    acceptDisk: async ({ resource, uuid }) => void accepted.push(`${resource} ${uuid}`),
    close() {},
  };
  const environment = fakeCliEnvironment({
    env: { QUORATE_SOCKET: "unix:/none" },
    write,
    writeError: write,
    connect: async () => client,
    isTyped: answer !== "",
    askLine: async (question) => (write(question), answer),
  });
  const code = await runCli(`resource accept-disk ${words}`.split(" "), environment, "0.0.0");
  return { code, text, accepted };
}

test.each([
  ["db", "", 0, ALL, "Accepted, and cleared the failures of meta, data"],
  ["db", "y", 0, ALL, "Accept this? [y/N] Accepted"],
  ["db", "n", 64, [], "Accept this? [y/N] "],
  ["db --force", "n", 0, ALL, "Accepted"],
  ["db --dry-run", "y", 0, [], "Dry run: nothing was changed"],
])("accept-disk %s with the answer '%s'", async (words, answer, code, accepted, end) => {
  const text = expect.stringContaining(`the findings\n${end}`);
  expect(await run(words, { answer })).toEqual({ code, accepted, text });
});

test("it does not ask if there is nothing to accept", async () => {
  const text = "the findings\nThere is nothing to accept\n";
  expect(await run("db", { answer: "n", disks: [] })).toEqual({ code: 0, accepted: [], text });
});

test.each(["", " --dry-run"])("the JSON of accept-disk%s lists the disks", async (option) => {
  const { text, accepted } = await run(`db --output-as json${option}`);
  expect(JSON.parse(text)).toMatchObject({ disks: DISKS, servers: [] });
  expect(accepted).toEqual(option === "" ? ALL : []);
});
