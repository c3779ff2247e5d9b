/** Tests `quorate notify add` and `remove` with each role, against a real policy-engine. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { SINKS_DOCUMENT } from "@quorate/core";
import { afterAll, beforeAll, expect, test } from "vitest";
import {
  PLANTED,
  type RoleCluster,
  startRoleCluster,
} from "@quorate/fixtures/access-control-cluster";

/** No notifier runs, so nothing is ever sent to this address. */
const HOOK = { name: "hook", kind: "webhook", url: `http://127.0.0.1:9/${PLANTED}-path` };

let cluster: RoleCluster;
beforeAll(async () => {
  cluster = await startRoleCluster();
}, 60_000);
afterAll(() => cluster.stop());

function file(name: string, content: string | object): string {
  const path = join(cluster.folder, name);
  writeFileSync(path, typeof content === "string" ? content : JSON.stringify(content, null, 1));
  return path;
}

const stored = async (): Promise<string> =>
  (await cluster.client("root").getDocument(SINKS_DOCUMENT))?.text ?? "";

test("only an administrator adds a recipient, and only an administrator sees its secrets", async () => {
  const input = file("hook.yaml", { ...HOOK, secretFile: file("key", `${PLANTED}-key\n`) });
  for (const user of ["observer", "operator"] as const)
    expect((await cluster.run(user, "notify", "add", input)).code).not.toBe(0);
  expect(await stored()).toBe("");
  expect(await cluster.run("administrator", "notify", "add", input)).toMatchObject({ code: 0 });
  expect(await stored()).toContain(`"${PLANTED}-key"`);
  expect(await cluster.run("root", "notify", "add", input)).toMatchObject({ code: 108 });
  expect(await cluster.run("root", "notify", "add", input, "--replace")).toMatchObject({ code: 0 });

  const seen = await cluster.client("observer").getDocument(SINKS_DOCUMENT);
  expect(seen?.text).toContain('"hook"');
  const { text: events } = await cluster.run("root", "events");
  expect(events).toContain("recipient hook: added (webhook)");
  expect(seen?.text + events + cluster.log()).not.toContain(PLANTED);
  expect((await cluster.run("operator", "notify", "remove", "hook")).code).not.toBe(0);
});

test("an observer's backup lacks the recipients, and restoring it keeps them", async () => {
  const [before, backup] = [await stored(), join(cluster.folder, "observer.xml")];
  expect((await cluster.run("observer", "backup", backup)).text).toContain("without the recip");
  const [, encoded = ""] = /quorate-recipients (\S+)\?>/.exec(readFileSync(backup, "utf8")) ?? [];
  expect(Buffer.from(encoded, "base64").toString()).not.toContain(PLANTED);
  const { code, text } = await cluster.run("root", "restore", backup);
  expect([code, await stored()]).toEqual([0, before]);
  expect(text).toContain("Skipped the recipients hook");
});

test.each([
  ["node.down", /no event node.down.*node.lost/s],
  ["nod.lost", /did you mean node.lost/],
])("a filter for the unknown event %s is refused, unless it exists already", async (type, want) => {
  const input = file("typo.yaml", { ...HOOK, name: "typo", match: [type, "storage.disk-full"] });
  const add = (...options: string[]) => cluster.run("root", "notify", "add", input, ...options);
  expect(await add()).toMatchObject({ code: 65, text: expect.stringMatching(want) });
  expect(await add("--force")).toMatchObject({
    code: 0,
    text: expect.not.stringContaining("storage"),
  });
  expect(await add("--replace")).toMatchObject({ code: 0, text: expect.stringMatching(want) });
  await cluster.run("root", "notify", "remove", "typo");
});

test.each([
  { kind: "mail", want: /kind: expected one of email, .*webhook; did you mean email\?/s },
  { kind: "slack", want: /for slack, write `kind: webhook` and `form: slack`/ },
  { kind: undefined, want: /kind: is missing; expected one of email, / },
])("the kind $kind is refused with the valid ones", async ({ kind, want }) => {
  const result = await cluster.run("root", "notify", "add", file("kind.yaml", { ...HOOK, kind }));
  expect(result).toMatchObject({ code: 65, text: expect.stringMatching(want) });
});

test("suggests a valid filter for a chat that has none", async () => {
  async function add(more: object): Promise<string> {
    const input = file("chat.yaml", { ...HOOK, name: "chat", form: "slack", ...more });
    const { code, text } = await cluster.run("root", "notify", "add", input);
    expect(code).toBe(0);
    await cluster.run("root", "notify", "remove", "chat");
    return text;
  }
  const text = await add({});
  expect(text).toContain("chat gets every event");
  const match: unknown = JSON.parse(/match: (\[.*\])/s.exec(text)![1]!);
  for (const more of [{ match }, { severity: "warning" }, { form: "cloudevents" }])
    expect(await add(more)).not.toMatch(/every event|warning/);
});

const MAIL = { kind: "email", from: "a@example.org", to: ["b@example.org"] };

test.each([
  { key: "kind", settings: { kind: "program", command: ["/bin/true"] } },
  { key: "kind", settings: { kind: "module", file: "/tmp/sink.mjs" } },
  { key: "form", settings: { ...HOOK, form: "/tmp/form.json" } },
  { key: "allowLinkLocal", settings: { ...HOOK, allowLinkLocal: true } },
  { key: "address", settings: { kind: "syslog", address: "/tmp/other.sock" } },
  { key: "smtp.caFile", settings: { ...MAIL, smtp: { host: "localhost", caFile: "/tmp/ca" } } },
  { key: "urll", settings: { ...HOOK, urll: HOOK.url } },
])("the command and the node both refuse $key of $settings.kind", async ({ key, settings }) => {
  const named = { ...settings, name: "bad" };
  const { code, text } = await cluster.run("root", "notify", "add", file("bad.yaml", named));
  expect([code, text]).toEqual([65, expect.stringMatching(`bad.yaml:\\d+: ${key}: `)]);
  expect(text).not.toContain(PLANTED);
  await expect(put([{ settings: named, secrets: {} }])).rejects.toThrow(`"bad": ${key}: `);
});

test("the node refuses a secret file whose contents the caller has not supplied", async () => {
  const settings = { ...HOOK, tokenFile: file("on-the-node", "text") };
  await expect(put([{ settings, secrets: {} }])).rejects.toThrow("tokenFile: expected a secret");
});

test("a whole quorate.yaml gives all of its sinks that can be shared", async () => {
  const sinks = [
    { name: "run", kind: "program", command: ["/bin/true"] },
    { name: "log", kind: "syslog" },
  ];
  const input = file("quorate.yaml", { cluster: "web", notifier: { sinks } });
  const { text } = await cluster.run("root", "notify", "add", input);
  expect(text).toMatch(/Skipped: .* program is allowed only in quorate.yaml\nAdded log for all/);
  expect(await cluster.run("root", "notify", "remove", "log", "run")).toMatchObject({ code: 105 });
  expect(await cluster.run("root", "notify", "remove", "log", "hook")).toMatchObject({ code: 0 });
  expect(await stored()).toBe("[]");
});

async function put(sinks: readonly object[]): Promise<unknown> {
  const client = cluster.client("administrator");
  const expected = (await client.getDocument(SINKS_DOCUMENT))?.version ?? 0;
  const text = JSON.stringify(sinks);
  return client.putDocument({ name: SINKS_DOCUMENT, expected, text, by: "test" });
}
