/** Tests `quorate notify` against a fake policy-engine with canned responses. */
import type { DeadLetterStatus, QuorateClient, RecipientStatus } from "@quorate/client";
import type { CliEnvironment } from "@quorate/cli";
import { expect, test } from "vitest";
import { runCli } from "../../run-cli.ts";

const NOW_MS = new Date(2026, 11, 22, 14, 0).getTime();
const MINUTE_MS = 60_000;
const all = { match: ["*"], severityMin: "info", nodes: [], resources: [] } as const;

const well: RecipientStatus = {
  name: "tickets",
  sink: "tickets",
  kind: "webhook",
  gets: all,
  state: "ok",
  sinceMs: null,
  reason: "",
  waiting: 0,
  deadLetters: 0,
  silences: [],
  later: [],
};
const ada: RecipientStatus = {
  ...well,
  name: "ops/ada@example.org",
  sink: "ops",
  kind: "email",
  gets: { match: ["node.*", "fencing.*"], severityMin: "warning", nodes: ["node1"], resources: [] },
  state: "failing",
  sinceMs: NOW_MS - 5 * MINUTE_MS,
  reason: "452 Mailbox full",
  waiting: 12,
  deadLetters: 1,
};
const copy = { ...well, name: "jetstream", sink: "jetstream", kind: "jetstream" };

const letter = (id: number, recipient: string): DeadLetterStatus => ({
  id,
  recipient,
  reason: "554 no",
  atMs: NOW_MS,
  event: {
    index: id - 1,
    ordinal: 0,
    type: "node.lost",
    severity: "error",
    atMs: NOW_MS,
    node: "node2",
    resource: null,
    message: "node2 is lost",
    data: {},
  },
});

/** Runs the command, and returns its output, its exit code and the requests it sent. */
async function run(...args: string[]): Promise<{ text: string; exit: number; asked: unknown[] }> {
  let text = "";
  const asked: unknown[] = [];
  const client: Partial<QuorateClient> = {
    listRecipients: async () => [
      ada,
      { ...ada, name: "ops/bob@example.org", state: "ok" },
      well,
      copy,
    ],
    async testRecipient(request) {
      asked.push(request);
      const delivered = request.recipient !== "tickets";
      return { delivered, elapsedMs: 12, reason: delivered ? "" : "answered with 500" };
    },
    listDeadLetters: async () => [letter(41, "ops/ada@example.org"), letter(52, "tickets")],
    takeDeadLetters: async (request) => void asked.push(request),
    async silenceRecipients(request) {
      asked.push(request);
      return NOW_MS + request.forMs;
    },
    endSilences: async (request) => void asked.push(request),
    close: () => {},
  };
  const environment: Partial<CliEnvironment> = {
    env: {},
    cwd: "/",
    user: "root@n1",
    write: (part) => void (text += part),
    writeError: (part) => void (text += part),
    wallMs: () => NOW_MS,
    connect: async () => client as QuorateClient,
  };
  const exit = await runCli(["notify", ...args], environment as CliEnvironment, "1.2.3");
  return { text, exit, asked };
}

test("list shows each recipient's filter and delivery state", async () => {
  const { text } = await run("list");
  expect(text.split("\n").slice(0, 3)).toEqual([
    "ops/ada@example.org  email      FAILING since 13:55, 12 waiting, 1 undelivered",
    "  gets node.*, fencing.* (warning or higher) about node1",
    "  452 Mailbox full",
  ]);
  expect(text).toContain("tickets              webhook    ok\n  gets all events\n");
  const json = JSON.parse((await run("list", "--output-as", "json")).text) as unknown[];
  expect(json[0]).toEqual(ada);
});

test("test accepts a recipient, a sink or no name, and exits with 0 only if all succeed", async () => {
  const one = await run("test", "jetstream");
  expect([one.text, one.exit]).toEqual(["jetstream  delivered after 12 ms\n", 0]);
  expect((await run("test", "ops")).asked).toHaveLength(2);
  const every = await run("test");
  expect([every.exit, every.asked.length]).toEqual([1, 3]);
  expect(every.text).toContain("tickets              NOT delivered: answered with 500\n");
  const unknown = await run("test", "opps");
  expect([unknown.exit, unknown.asked]).toEqual([105, []]);
  expect(unknown.text).toContain(
    "there is no recipient opps. Known recipients: ops/ada@example.org, ",
  );
});

test.each([
  { args: ["41"], ids: [41] },
  { args: ["--all"], ids: [41, 52] },
  { args: ["--recipient", "ops"], ids: [41] },
  { args: ["52", "--drop"], ids: [52], forget: true },
])("retry $args selects $ids", async ({ args, ids, forget = false }) => {
  expect((await run("retry", ...args)).asked).toEqual([{ ids, forget, by: "root@n1" }]);
});

test.each([
  { args: ["retry"], want: /select dead letters by ids/, exit: 64 },
  { args: ["retry", "41", "--all"], want: /only one of these/, exit: 64 },
  { args: ["retry", "41", "42"], want: /no dead letter 42\. Nothing was done/, exit: 105 },
  {
    args: ["silence", "ops"],
    want: /needs a duration and a reason: add --for 2h --reason TEXT/,
    exit: 64,
  },
  {
    args: ["silence", "--for", "2h", "--reason", "x"],
    want: /give either recipient names or --all/,
    exit: 64,
  },
  {
    args: ["silence", "ops", "--for", "soon", "--reason", "x"],
    want: /such as 30min, 2h/,
    exit: 64,
  },
])("rejects $args with usage advice", async ({ args, want, exit }) => {
  const refused = await run(...args);
  expect([refused.exit, refused.asked]).toEqual([exit, []]);
  expect(refused.text).toMatch(want);
});

test("silence accepts event filters, --all and --end", async () => {
  const why = ["--for", "2h", "--reason", "new switch"];
  const some = await run("silence", "tickets", ...why, "--node", "node1", "--type", "node.*");
  expect(some.text).toMatch(/^tickets: silenced until 16:00\. .*silence --end tickets/);
  const events = { match: ["node.*"], severityMin: "info", nodes: ["node1"], resources: [] };
  const request = { forMs: 120 * MINUTE_MS, reason: "new switch", by: "root@n1" };
  expect(some.asked).toEqual([{ ...request, recipients: ["tickets"], events }]);
  const [people] = (await run("silence", "--all", ...why)).asked;
  expect(people).toMatchObject({ recipients: ["ops", "tickets"] });
  expect((await run("silence", "--end", "ops")).asked).toEqual([
    { recipients: ["ops"], by: "root@n1" },
  ]);
  expect((await run("silence", "--end", "--all")).asked).toEqual([
    { recipients: [], by: "root@n1" },
  ]);
});
