import type { ClusterEvent } from "@quorate/core";
import { expect, test } from "vitest";
import { composeHtml } from "./email-html.ts";

const LOST: ClusterEvent = {
  index: 812,
  ordinal: 1,
  type: "node.lost",
  severity: "critical",
  atMs: Date.UTC(2027, 0, 4, 2, 30, 26, 492),
  node: "node2",
  resource: null,
  message: 'node2 is <b>lost</b> & "silent"',
  data: { links: "nats\n<script>alert(1)</script>" },
};

test("escapes HTML in the message and the data fields", () => {
  const html = composeHtml(LOST, "a<i>b", "Come again");
  expect(html).toContain("CRITICAL in a&lt;i&gt;b</div>");
  expect(html).toContain("node2 is &lt;b&gt;lost&lt;/b&gt; &amp; &quot;silent&quot;</p>");
  expect(html).toContain("nats<br>&lt;script&gt;alert(1)&lt;/script&gt;</td>");
  expect(html).not.toMatch(/<(?:script|b|i|img|a)\b/);
  expect(Math.max(...html.split("\n").map((line) => line.length))).toBeLessThan(900);
});

test("lists data fields readably, in catalogue order and without repeating the message", () => {
  const message = "web runs on node1 again, 21 s after node2 was declared lost";
  const data = { to: "node1", startMs: "377", again: message, elapsedMs: "21400", from: "node2" };
  const place = { node: "node1", resource: "web", type: "group.failover-completed" };
  const event = { ...LOST, ...place, message, data: { ...data, tookHands: "2" } };
  const cells = [...composeHtml(event, "web", "").matchAll(/<td[^>]*>([^<]*)<\/td>/g)];
  expect(cells.map(([, text]) => text).join("|")).toBe(
    "Resource|web|Node|node1|From|node2|To|node1|Elapsed|21 s|Start|377 ms|Took hands|2|" +
      "Time|2027-01-04 02:30:26 UTC",
  );
});
