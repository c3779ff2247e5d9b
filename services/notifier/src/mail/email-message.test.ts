import type { ClusterEvent } from "@quorate/core";
import { expect, test } from "vitest";
import { composeEmail } from "./email-message.ts";

const LOST: ClusterEvent = {
  index: 812,
  ordinal: 1,
  type: "node.lost",
  severity: "critical",
  atMs: Date.UTC(2007, 10, 23, 12, 0, 1, 250),
  node: "node2",
  resource: null,
  message: "node2 is lost:\nsilent for 612 ms",
  data: { view: "812", silentMs: "612", links: "nats\nudp:lan" },
};

test("composes the subject, headers and text", () => {
  const mail = composeEmail(LOST, { cluster: "pvfs2-ha", from: "Quorate <quorate@example.org>" });
  expect(mail.subject).toBe("[quorate pvfs2-ha] critical node2 is lost: silent for 612 ms");
  expect(mail.messageId).toBe("<quorate.pvfs2-ha.812.1@example.org>");
  expect(mail.priority).toBe("high");
  expect(mail.headers).toMatchObject({
    "List-Id": "Events of the cluster pvfs2-ha <pvfs2-ha.quorate.example.org>",
    "Auto-Submitted": "auto-generated",
    "X-Quorate-Id": "812.1",
  });
  expect(mail.text).toBe(`node2 is lost:
silent for 612 ms

Next step: Check with \`quorate status -1\` that node2 was fenced and its resources run elsewhere.

Cluster:  pvfs2-ha
Event:    node.lost
Severity: critical
Time:     2007-11-23T12:00:01.250Z
Node:     node2
links:    nats
          udp:lan
silentMs: 612
view:     812
Event id: 812.1

This mail may arrive more than once. Duplicates have the same event id.
`);
});

test("threads the mails of one failover", () => {
  const options = { cluster: "web", from: "quorate@example.org" };
  const founding = "mjf3k2a9";
  const first = composeEmail({ ...LOST, incident: "812.1", founding }, options);
  const next = { ...LOST, index: 820, type: "fencing.succeeded", incident: "812.1", founding };
  expect(first).not.toHaveProperty("inReplyTo");
  expect(composeEmail(next, options)).toMatchObject({
    messageId: "<quorate.web.820.1-mjf3k2a9@example.org>",
    inReplyTo: first.messageId,
    references: first.messageId,
  });
});

test("truncates a long message in the subject only", () => {
  const mail = composeEmail(
    { ...LOST, severity: "info", message: "x".repeat(500) },
    { cluster: "c", from: "nobody" },
  );
  expect(mail.subject).toHaveLength(180);
  expect(mail.text).toContain("x".repeat(500));
  expect(mail.messageId).toBe("<quorate.c.812.1@localhost>");
  expect(mail.priority).toBe("normal");
});

test("does not let a field name inject a line", () => {
  const mail = composeEmail(
    { ...LOST, data: { "x\nNode: node9": "1" } },
    { cluster: "c", from: "nobody" },
  );
  expect(mail.text).not.toContain("\nNode: node9");
});

test("the body has an agent's long error once", () => {
  const exitReason =
    "ERROR: nginx: [emerg] bind() to 0.0.0.0:80 failed (98: Address already in use) ... (see `quorate resource log web`)";
  const event = { ...LOST, message: `start of web failed: ${exitReason}`, data: { exitReason } };
  const { text } = composeEmail(event, { cluster: "c", from: "quorate@example.org" });
  expect(text.match(/bind\(\)/g)).toHaveLength(1);
});
