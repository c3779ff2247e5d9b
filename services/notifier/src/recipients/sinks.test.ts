/** Tests the mail and webhook sinks against real SMTP and HTTP servers. */
import { execFileSync } from "node:child_process";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type ClusterEvent, eventId } from "@quorate/core";
import type { DeliveryOutcome, EventSink } from "@quorate/notifier";
import type { EmailSinkConfig } from "@quorate/setup";
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from "vitest";
import { type MailSink, startMailSink } from "@quorate/fixtures/mail-sink";
import { type WebhookSink, startWebhookSink } from "@quorate/fixtures/webhook-sink";
import { emailRecipients } from "../mail/email-sink.ts";
import type { SmtpLimits } from "../mail/smtp-timeouts.ts";
import { createWebhookSink } from "../web/webhook-sink.ts";

const EVENT: ClusterEvent = {
  index: 7,
  ordinal: 0,
  type: "fencing.succeeded",
  severity: "warning",
  atMs: 0,
  node: "node2",
  resource: null,
  message: "node2 was switched off — übrigens",
  data: { device: "pdu" },
};
const SECRET = "webhook-secret";
let directory: string;
let mail: MailSink;
let hook: WebhookSink;

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), "quorate-sinks-"));
  await writeFile(join(directory, "secret"), `${SECRET}\n`);
  await writeFile(join(directory, "password"), "letmein\n");
});
afterAll(() => rm(directory, { recursive: true }));
beforeEach(async () => {
  mail = await startMailSink();
  hook = await startWebhookSink({ secret: SECRET });
});
afterEach(async () => {
  await mail.close();
  await hook.close();
});

interface GivenEmail {
  host?: string;
  port?: number;
  to?: string[];
  passwordFile?: string | null;
  timeoutMs?: number;
  limits?: SmtpLimits;
  more?: Partial<EmailSinkConfig["smtp"]>;
}

/** Creates one sink per address. */
function emails(given: GivenEmail = {}): EventSink[] {
  const smtp = {
    host: given.host ?? "127.0.0.1",
    port: given.port ?? mail.port,
    secure: false,
    user: "quorate",
    passwordFile: given.passwordFile ?? null,
    ...given.more,
  };
  const config = {
    name: "ops",
    kind: "email",
    match: ["*"],
    smtp,
    from: "Quorate <quorate@example.org>",
    to: given.to ?? ["ops@example.org"],
  } as const;
  return emailRecipients(
    config,
    { cluster: "test", timeoutMs: given.timeoutMs ?? 60_000 },
    given.limits,
  ).map(({ sink }) => sink);
}

function email(given: GivenEmail = {}): EventSink {
  return emails(given)[0]!;
}

function webhook(
  given: { url?: string; secretFile?: string | null; timeoutMs?: number } = {},
): EventSink {
  const secretFile = given.secretFile === undefined ? join(directory, "secret") : given.secretFile;
  return createWebhookSink({
    config: { name: "hook", kind: "webhook", match: ["*"], url: given.url ?? hook.url, secretFile },
    cluster: "test",
    timeoutMs: given.timeoutMs ?? 60_000,
    wallMs: () => 1_700_000_000_999,
  });
}

const DELIVERED: DeliveryOutcome = { kind: "delivered" };

function deliverTo(sink: EventSink, event: ClusterEvent = EVENT): Promise<DeliveryOutcome> {
  return sink.deliver({ event, id: eventId(event) });
}

test("mail: delivers the subject, headers and all data fields, including non-ASCII text", async () => {
  expect(await deliverTo(email())).toEqual(DELIVERED);
  const [got] = mail.mails();
  expect(got).toMatchObject({ from: "quorate@example.org", to: ["ops@example.org"] });
  expect(got?.headers).toMatchObject({
    subject: "[quorate test] warning node2 was switched off — übrigens",
    "message-id": "<quorate.test.7.0@example.org>",
    "x-quorate-event": "fencing.succeeded",
    "auto-submitted": "auto-generated",
  });
  expect(got?.text).toContain("node2 was switched off — übrigens");
  expect(got?.text).toMatch(/device: +pdu/);
});

test("mail: authenticates, and does not reveal a wrong password", async () => {
  await mail.close();
  mail = await startMailSink({ password: "letmein" });
  expect(await deliverTo(email({ passwordFile: join(directory, "password") }))).toEqual(DELIVERED);
  const wrong = await deliverTo(email({ passwordFile: join(directory, "secret") }));
  expect(wrong).toMatchObject({ kind: "misconfigured" });
  expect(JSON.stringify(wrong)).not.toContain(SECRET);
});

test("mail: redacts credentials that the server echoes", async () => {
  await mail.close();
  mail = await startMailSink({ password: "letmein" });
  mail.setFault({ kind: "repeats" });
  const refused = await deliverTo(email({ passwordFile: join(directory, "secret") }));
  expect(refused).toMatchObject({
    kind: "misconfigured",
    reason: expect.stringContaining(
      "[redacted] with [redacted] (AUTH PLAIN [redacted]) is wrong: [redacted]",
    ),
  });
});

test("mail: refuses to send a password without TLS, but sends mail that needs no login", async () => {
  await mail.close();
  mail = await startMailSink({ password: "letmein" });
  const host = "::ffff:127.0.0.1"; // a loopback address that the sink treats as remote
  const refused = await deliverTo(email({ host, passwordFile: join(directory, "password") }));
  expect(refused).toMatchObject({
    kind: "misconfigured",
    reason: expect.stringMatching(/offers no working TLS/),
  });
  expect(mail.passwords()).toEqual([]);
  await mail.close();
  mail = await startMailSink();
  expect(await deliverTo(email({ host }))).toEqual(DELIVERED);
});

test("mail: accepts a self-signed certificate only if no password is sent", async () => {
  const [key, cert] = [join(directory, "key.pem"), join(directory, "cert.pem")];
  const made = [
    "-newkey",
    "ec",
    "-pkeyopt",
    "ec_paramgen_curve:prime256v1",
    "-nodes",
    "-subj",
    "/CN=mail",
  ];
  execFileSync("openssl", ["req", "-x509", ...made, "-keyout", key, "-out", cert], {
    stdio: "ignore",
  });
  const certificate = { key: await readFile(key, "utf8"), cert: await readFile(cert, "utf8") };
  await mail.close();
  mail = await startMailSink({ certificate });
  const host = "::ffff:127.0.0.1"; // a loopback address that the sink treats as remote
  expect(await deliverTo(email({ host }))).toEqual(DELIVERED);
  await mail.close();
  mail = await startMailSink({ certificate, password: "letmein" });
  const refused = await deliverTo(email({ host, passwordFile: join(directory, "password") }));
  expect(refused).toMatchObject({ kind: "failed", reason: expect.stringContaining("self-signed") });
  expect(mail.passwords()).toEqual([]);
});

test("mail: falls back to plain text after a failed STARTTLS only if TLS is optional", async () => {
  await mail.close();
  mail = await startMailSink({ certificate: { key: "", cert: "" } });
  mail.setFault({ kind: "noTls" });
  expect(await deliverTo(email())).toEqual(DELIVERED);
  const required = await deliverTo(email({ more: { tls: "required" } }));
  expect(required).toMatchObject({
    kind: "misconfigured",
    reason: expect.stringContaining("TLS is required"),
  });
  const withPassword = await deliverTo(
    email({ host: "::ffff:127.0.0.1", passwordFile: join(directory, "password") }),
  );
  expect(withPassword).toMatchObject({
    kind: "misconfigured",
    reason: expect.stringContaining("454"),
  });
  expect([mail.mails().length, mail.passwords().length]).toEqual([1, 0]);
});

test("mail: sends the configured EHLO name, or else a valid default", async () => {
  await deliverTo(email({ more: { name: "node1.example.org" } }));
  await deliverTo(email());
  const [given, own] = mail.greetings();
  expect(given).toBe("node1.example.org");
  expect(own).toMatch(/^(\[127\.0\.0\.1\]|[^.\s]+\..+)$/);
});

test.each([
  { name: "a server that is busy", fault: { kind: "busy" }, want: { kind: "failed" } },
  {
    name: "a mailbox that does not exist",
    fault: { kind: "reject" },
    want: { kind: "misconfigured" },
  },
  {
    name: "a server that hangs",
    fault: { kind: "hang" },
    limits: { answerMs: 150, acceptMs: 60_000 },
    want: { kind: "failed", reason: "no answer within 0.15 s" },
  },
] as const)("mail: $name", async ({ fault, want, ...given }) => {
  mail.setFault(fault);
  expect(await deliverTo(email(given))).toMatchObject(want);
  expect(mail.mails()).toEqual([]);
});

test.each([
  { name: "greets late", fault: { kind: "late", afterMs: 600 } },
  { name: "is slow to confirm", fault: { kind: "slow", afterMs: 600 } },
] as const)("mail: a server that $name gets the mail once", async ({ fault }) => {
  mail.setFault(fault);
  expect(await deliverTo(email({ timeoutMs: 300 }))).toEqual(DELIVERED);
  expect(mail.mails()).toHaveLength(1);
});

test("mail: times out if the server never confirms the mail", async () => {
  mail.setFault({ kind: "slow", afterMs: 600_000 });
  const outcome = await deliverTo(email({ limits: { answerMs: 60_000, acceptMs: 200 } }));
  expect(outcome).toEqual({ kind: "failed", reason: "no answer within 0.2 s" });
});

test("mail: fails if no server is listening or the password file is unreadable", async () => {
  expect(await deliverTo(email({ port: 1 }))).toMatchObject({ kind: "failed" });
  expect(await deliverTo(email({ passwordFile: join(directory, "none") }))).toMatchObject({
    kind: "failed",
    reason: expect.stringContaining("no such file"),
  });
});

test("mail: sends one mail to several addresses and reports an outcome for each", async () => {
  const to = ["a@example.org", "Ops <Ops@Example.org>, devops@example.org", "dev.Ops@example.org"];
  const sinks = emails({ to });
  mail.setFault({ kind: "reject", recipients: ["Ops@example.org"], code: 452 });
  const outcomes = await Promise.all(sinks.map((sink) => deliverTo(sink)));
  expect(outcomes).toEqual([
    DELIVERED,
    { kind: "failed", reason: expect.stringContaining("452"), isAnswer: true },
    DELIVERED,
    DELIVERED,
  ]);
  mail.setFault({ kind: "none" });
  expect(await deliverTo(sinks[1]!)).toEqual(DELIVERED);
  expect(mail.mails().map((got) => got.to)).toEqual([
    ["a@example.org", "devops@example.org", "dev.Ops@example.org"],
    ["Ops@example.org"],
  ]);
  const named = new Set(mail.mails().map(({ headers }) => headers["to"]));
  expect([...named], "both are the same mail").toHaveLength(1);
});

test.each([
  { to: ["ops@example.org", "a@example.org  b@example.org"] },
  { to: ["ops@example.org, a@@example.org"] },
])("mail: reports an invalid address in $to, and delivers to the others", async ({ to }) => {
  const sinks = emails({ to });
  expect(await Promise.all(sinks.map((sink) => deliverTo(sink)))).toEqual([
    DELIVERED,
    { kind: "misconfigured", reason: "the mail address is invalid" },
  ]);
});

test("mail: sends separate mails to addresses that are at different events", async () => {
  const [ada, bob] = emails({ to: ["ada@example.org", "bob@example.org"] }) as [
    EventSink,
    EventSink,
  ];
  expect(await Promise.all([deliverTo(ada), deliverTo(bob, { ...EVENT, index: 8 })])).toEqual([
    DELIVERED,
    DELIVERED,
  ]);
  expect(new Map(mail.mails().map(({ to, headers }) => [to[0], headers["x-quorate-id"]]))).toEqual(
    new Map([
      ["ada@example.org", "7.0"],
      ["bob@example.org", "8.0"],
    ]),
  );
});

test("webhook: does not reveal the secrets of a failing URL", async () => {
  const wrong = [
    "http://127.0.0.1:99999/hooks/t0ken-of-many-letters",
    "http://ops:t0ken-of-many-letters@127.0.0.1:1/",
  ];
  for (const url of wrong) {
    const outcome = await deliverTo(webhook({ url }));
    expect(outcome).toMatchObject({ kind: "failed" });
    expect(JSON.stringify(outcome)).not.toMatch(/t0ken|letters/);
  }
});

test("a webhook gets a signed CloudEvent", async () => {
  expect(await deliverTo(webhook())).toEqual(DELIVERED);
  const [got] = hook.events();
  expect(got).toMatchObject({
    verified: true,
    event: {
      specversion: "1.0",
      id: "7.0",
      source: "/quorate/test",
      type: "org.quorate.fencing.succeeded",
      subject: "node2",
    },
  });
  expect(got?.headers).toMatchObject({
    "content-type": "application/cloudevents+json; charset=utf-8",
    "quorate-timestamp": "1700000000",
  });
});

test.each([
  {
    name: "a missing signature is a misconfiguration",
    given: { secretFile: null },
    want: { kind: "misconfigured", reason: "answered with 401" },
  },
  {
    name: "server error",
    fault: { kind: "status", status: 500 },
    want: { kind: "failed", reason: "answered with 500" },
  },
  { name: "too many requests", fault: { kind: "status", status: 429 }, want: { kind: "failed" } },
  {
    name: "too many requests for an hour",
    fault: { kind: "status", status: 429, retryAfter: "3600" },
    want: { kind: "failed", retryAfterMs: 3_600_000 },
  },
  { name: "gone", fault: { kind: "status", status: 410 }, want: { kind: "gone" } },
  {
    name: "hangs",
    fault: { kind: "hang" },
    given: { timeoutMs: 120 },
    want: { kind: "failed", reason: "no answer within 120 ms" },
  },
  {
    name: "nobody listens",
    given: { url: "http://127.0.0.1:1/?token=abc" },
    want: { kind: "failed" },
  },
] as const)("webhook: $name", async ({ want, ...rest }) => {
  if ("fault" in rest) hook.setFault(rest.fault);
  const outcome = await deliverTo(webhook("given" in rest ? rest.given : {}));
  expect(outcome).toMatchObject(want);
  expect(JSON.stringify(outcome)).not.toContain("token");
  expect(hook.events()).toEqual([]);
});

test("webhook: does not follow redirects, which would send a signed event to an unconfigured URL", async () => {
  const elsewhere = await startWebhookSink();
  hook.setFault({ kind: "status", status: 307, location: elsewhere.url });
  expect(await deliverTo(webhook())).toMatchObject({ kind: "misconfigured" });
  expect(elsewhere.events()).toEqual([]);
  await elsewhere.close();
});

test("webhook: sends URL credentials as a header and never reveals them", async () => {
  const url = hook.url.replace("//", "//ops:p%40ss@");
  expect(await deliverTo(webhook({ url }))).toEqual(DELIVERED);
  const login = Buffer.from("ops:p@ss").toString("base64");
  expect(hook.events()[0]?.headers["authorization"]).toBe(`Basic ${login}`);
  await hook.close();
  expect(JSON.stringify(await deliverTo(webhook({ url })))).not.toMatch(/p@ss|p%40ss/);
});
