/** Tests built-in and custom webhook forms (body templates) against a local server. */
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { ClusterEvent } from "@quorate/core";
import type { DeliveryOutcome } from "@quorate/notifier";
import { silentLogger } from "@quorate/runtime";
import type { WebhookSinkConfig } from "@quorate/setup";
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from "vitest";
import { type WebhookSink, startWebhookSink } from "@quorate/fixtures/webhook-sink";
import { ProgramRunner } from "../programs/program-runner.ts";
import { recipientsOf } from "../recipients/sink-kinds.ts";
import { type WebhookOptions, createWebhookSink } from "./webhook-sink.ts";

const TOKEN = "R0UT1NGKEY";
let directory: string;
let hook: WebhookSink;
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), "quorate-forms-"));
  await writeFile(join(directory, "token"), `${TOKEN}\n`);
});
afterAll(() => rm(directory, { recursive: true }));
beforeEach(async () => void (hook = await startWebhookSink()));
afterEach(() => hook.close());

const AT_MS = Date.UTC(2027, 0, 4, 2, 30, 26, 492);
const FAILOVER: ClusterEvent = {
  index: 812,
  ordinal: 1,
  founding: "mjf3k2a9",
  type: "group.failover-completed",
  severity: "warning",
  atMs: AT_MS,
  node: "node1",
  resource: "web",
  message: "web runs on node1 again, 492 ms after node2 was declared lost",
  data: { from: "node2", to: "node1", cause: "node2 is lost: silent for 648 ms" },
};
const JOINED: ClusterEvent = {
  ...FAILOVER,
  type: "node.joined",
  severity: "info",
  node: "node2",
  resource: null,
  message: "node2 joined and is ready to run resources",
  data: {},
};
const LOST: ClusterEvent = {
  ...JOINED,
  type: "node.lost",
  severity: "error",
  message: "node2 is lost: silent for 648 ms",
  data: { reason: "silent for 648 ms", bootId: "b1" },
};

interface Given extends Partial<WebhookSinkConfig> {
  readonly event?: ClusterEvent;
  readonly isRefused?: WebhookOptions["isRefused"];
}

async function deliver({ event = FAILOVER, isRefused, ...more }: Given): Promise<DeliveryOutcome> {
  const given = { name: "hook", kind: "webhook", match: ["*"], url: hook.url, secretFile: null };
  const sink = createWebhookSink({
    config: { ...given, ...more } as WebhookSinkConfig,
    cluster: "web",
    timeoutMs: 60_000,
    wallMs: () => AT_MS,
    env: {},
    ...(isRefused && { isRefused }),
  });
  const outcome = await sink.deliver({ event, id: "812.1-mjf3k2a9" });
  await sink.close?.();
  return outcome;
}

async function sent(given: Given): Promise<unknown> {
  expect(await deliver(given)).toEqual({ kind: "delivered" });
  return hook.events().at(-1)?.event;
}

test("cloudevents-binary: attributes are headers, and the data is the body", async () => {
  const event = { ...FAILOVER, node: 'nœud "1"' };
  const body = await sent({ form: "cloudevents-binary", event });
  expect(body).toMatchObject({ message: FAILOVER.message, facts: { from: "node2" } });
  expect(hook.events()[0]?.headers).toMatchObject({
    "ce-specversion": "1.0",
    "ce-id": "812.1-mjf3k2a9",
    "ce-type": "org.quorate.group.failover-completed",
    "ce-subject": "n%C5%93ud%20%221%22/web",
    "content-type": "application/json",
  });
});

test.each(["slack", "teams", "mattermost"])(
  "%s: matches its snapshot in testdata",
  async (form) => {
    const body = `${JSON.stringify(await sent({ form }), null, 2)}\n`;
    await expect(body).toMatchFileSnapshot(`testdata/${form}.json`);
    expect(hook.events()[0]?.headers["content-type"]).toBe("application/json; charset=utf-8");
    const everywhere = { ...JOINED, node: null };
    const joined = JSON.stringify(await sent({ form, event: everywhere }));
    expect(joined, "omits the cause if the event has none").not.toContain("Cause");
  },
);

test("slack: escapes mentions and links", async () => {
  const event = { ...FAILOVER, message: "<!channel> & <https://example.org|here>" };
  const body = JSON.stringify(await sent({ form: "slack", event }));
  expect(body).toContain("&lt;!channel&gt; &amp; &lt;https://example.org|here&gt;");
});

test("mattermost: escapes markup and mentions", async () => {
  const event = { ...FAILOVER, message: "@all *.log of ops@example.org" };
  expect(await sent({ form: "mattermost", event })).toMatchObject({
    attachments: [{ text: "@\u200Ball \\*.log of ops@example.org" }],
  });
});

/** The bodies of all requests for one event. */
async function allSent<Body>(given: Given): Promise<readonly Body[]> {
  const before = hook.events().length;
  await sent(given);
  return hook
    .events()
    .slice(before)
    .map(({ event }) => event as Body);
}

test("pagerduty: one alert from the loss of a node until it is back", async () => {
  const given = { form: "pagerduty", tokenFile: join(directory, "token") };
  expect(await sent({ ...given, event: LOST })).toEqual({
    routing_key: TOKEN,
    dedup_key: "web/node.lost/node2",
    event_action: "trigger",
    client: "Quorate",
    payload: {
      summary: LOST.message,
      source: "node2",
      severity: "error",
      timestamp: "2027-01-04T02:30:26.492Z",
      group: "web",
      class: "node.lost",
      custom_details: LOST.data,
    },
  });
  const actions = async (event: ClusterEvent): Promise<readonly string[]> => {
    const bodies = await allSent<Record<string, string>>({ ...given, event });
    return bodies.map((body) => `${body["event_action"]} ${body["dedup_key"]}`);
  };
  expect(await actions({ ...LOST, type: "fencing.failed", severity: "critical" })).toEqual([
    "trigger web/fencing.failed/node2",
  ]);
  expect(await actions(JOINED)).toEqual([
    "resolve web/node.lost/node2",
    "resolve web/fencing.failed/node2",
    "resolve web/cluster.problem/node2//cannot-commit",
  ]);
  expect(await actions(FAILOVER), "a late end of the failover reopens nothing").toEqual([]);
  expect(await actions({ ...JOINED, type: "cib.changed" }), "a change is no alert").toEqual([]);
  const ended = { ...JOINED, type: "cluster.problem-ended", data: { problem: "disk" } };
  expect(await actions(ended)).toEqual(["resolve web/cluster.problem/node2//disk"]);
});

type Alerts = readonly { readonly labels: object; readonly endsAt: string }[];

test("alertmanager: resolves an alert with the labels that opened it", async () => {
  const [began] = (await allSent<Alerts>({ form: "alertmanager", event: LOST })).flat();
  const event = { ...JOINED, atMs: Date.UTC(2020, 0, 1) };
  const [ended] = (await allSent<Alerts>({ form: "alertmanager", event })).flat();
  expect(began).toEqual({
    labels: {
      alertname: "node.lost",
      severity: "error",
      cluster: "web",
      node: "node2",
      trouble: "web/node.lost/node2",
    },
    annotations: {
      summary: LOST.message,
      description: "reason: silent for 648 ms\nbootId: b1",
      event: "812.1-mjf3k2a9",
    },
    startsAt: "2027-01-04T02:30:26.492Z",
    endsAt: "2027-02-03T02:30:26.492Z",
  });
  expect(ended?.labels).toEqual(began?.labels);
  expect(ended?.endsAt).toBe("2020-01-01T00:00:00.000Z");
});

test("alertmanager: never sends an end time in the future, even if the DC's clock is ahead", async () => {
  const event = { ...JOINED, atMs: Date.now() + 3_600_000 };
  const alerts = (await allSent<Alerts>({ form: "alertmanager", event })).flat();
  expect(alerts.map(({ endsAt }) => Date.parse(endsAt) <= Date.now())).toEqual([true, true, true]);
});

test("fails the delivery of a resolving event if a request fails", async () => {
  hook.setFault({ kind: "status", status: 503, says: "" });
  expect(await deliver({ form: "alertmanager", event: JOINED })).toMatchObject({ kind: "failed" });
});

test("a custom form: values cannot change the JSON structure or expand placeholders", async () => {
  const form = join(directory, "own.json");
  const body = { says: "{{message}} ({{facts.from}})", at: "{{unixTime}}", empty: "{{incident}}" };
  await writeFile(form, JSON.stringify({ body }));
  const event = { ...FAILOVER, message: '", "admin": true, "x": "{{token}}' };
  const tokenFile = join(directory, "token");
  expect(await sent({ form, event, tokenFile })).toEqual({
    says: '", "admin": true, "x": "{{token}} (node2)',
    at: "1799029826",
  });
});

test.each([
  { name: "invalid JSON", text: "{", says: /own\.json: is not valid JSON: .*line 1/ },
  {
    name: "an unknown placeholder",
    text: '{"body": "{{mesage}}"}',
    says: /unknown placeholder \{\{mesage\}\}; did you mean/,
  },
  { name: "an unknown key", text: '{"body": 1, "marcup": 2}', says: /marcup/ },
  { name: "a token but no tokenFile", text: '{"body": "{{token}}"}', says: /tokenFile/ },
  {
    name: "alert placeholders but no alert tracking",
    text: '{"body": "{{trouble.key}}"}',
    says: /only/,
  },
])("a form with $name sends nothing and reports the error", async ({ text, says }) => {
  const form = join(directory, "own.json");
  await writeFile(form, text);
  const reason = expect.stringMatching(says);
  expect(await deliver({ form })).toEqual({ kind: "misconfigured", reason });
  expect(hook.requests()).toBe(0);
});

test("reads custom headers from files", async () => {
  await sent({ headers: { Authorization: join(directory, "token") } });
  expect(hook.events()[0]?.headers["authorization"]).toBe(TOKEN);
});

test.each([
  { status: 400, says: "invalid_payload", want: "refused" },
  { status: 403, says: "action_prohibited", want: "misconfigured" },
  { status: 404, says: "channel_not_found", want: "misconfigured" },
  { status: 410, says: "channel_is_archived", want: "gone" },
  { status: 429, says: "rate_limited", want: "failed" },
  { status: 500, says: "rollup_error", want: "failed" },
])("Slack's $status $says: $want", async ({ status, says, want }) => {
  hook.setFault({ kind: "status", status, says });
  const reason = `answered with ${status}: ${says}`;
  expect(await deliver({ form: "slack" })).toMatchObject({ kind: want, reason });
});

test("omits an HTML error page and redacts an echoed token", async () => {
  const given = { event: LOST, form: "pagerduty", tokenFile: join(directory, "token") };
  hook.setFault({ kind: "status", status: 400, says: `invalid key ${TOKEN}` });
  expect(await deliver(given)).toMatchObject({
    reason: "answered with 400: invalid key [redacted]",
  });
  hook.setFault({ kind: "status", status: 502, says: "<html>Bad gateway</html>" });
  expect(await deliver(given)).toMatchObject({ reason: "answered with 502" });
});

test.each([
  { name: "an IP address", host: "127.0.0.1" },
  { name: "a host name", host: "localhost" },
])("sends nothing to a forbidden address given as $name", async ({ host }) => {
  const url = hook.url.replace("127.0.0.1", host);
  const isRefused = (address: string): boolean => ["127.0.0.1", "::1"].includes(address);
  const reason = expect.stringContaining("allowLinkLocal");
  expect(await deliver({ url, isRefused })).toEqual({ kind: "misconfigured", reason });
  expect(hook.requests()).toBe(0);
  expect(await deliver({ url, isRefused: () => false })).toEqual({ kind: "delivered" });
});

test("subscribes services that track alerts to resolving events", async () => {
  const programs = { node: "a", runs: new ProgramRunner(silentLogger), environment: () => ({}) };
  const context = { cluster: "web", timeoutMs: 1_000, wallMs: () => 0, programs };
  const given = { name: "hook", kind: "webhook", match: ["*"], url: hook.url, secretFile: null };
  const wantsEnds = ["pagerduty", "slack"].map(async (form) => {
    const [recipient] = await recipientsOf({ ...given, form } as WebhookSinkConfig, context);
    return recipient?.route.wantsEnds;
  });
  expect(await Promise.all(wantsEnds)).toEqual([true, false]);
});
