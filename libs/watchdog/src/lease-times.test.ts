import {
  configuredWait,
  leastWaitMs,
  noticeOf,
  noticeText,
  parseNotice,
  parseXml,
  watchdogWait,
} from "@quorate/cib";
import { expect, test } from "vitest";
import { resetsWithinMs } from "./lease-times.ts";

/** Returns a CIB in which node1 has published `notice`, its watchdog's promise to reset. */
function document(option: string | null, notice: string | null): Parameters<typeof noticeOf>[0] {
  const pair = (name: string, value: string): string =>
    `<nvpair id="${name}" name="${name}" value="${value}"/>`;
  const options = option === null ? "" : pair("stonith-watchdog-timeout", option);
  const noticePair = notice === null ? "" : pair("quorate-watchdog", notice);
  const parsed = parseXml(`<cib><configuration><crm_config>
    <cluster_property_set id="o">${options}</cluster_property_set></crm_config></configuration>
    <status><node_state id="1" uname="node1"><transient_attributes id="1">
    <instance_attributes id="s">${noticePair}</instance_attributes></transient_attributes></node_state>
    </status></cib>`);
  if (!parsed.ok) throw new Error("not XML");
  return parsed.value;
}

test("a machine resets within the lease plus three timeouts, and the DC waits longer", () => {
  expect(resetsWithinMs({ leaseMs: 10_000, timeoutMs: 5_000 })).toBe(25_000);
  expect(leastWaitMs({ resetsWithinMs: 25_000 })).toBe(26_250);
});

test("a notice round-trips, and malformed text is rejected", () => {
  const notice = { bootId: "0f-1e", resetsWithinMs: 20_000 };
  expect(parseNotice(noticeText(notice))).toEqual(notice);
  for (const text of [null, "", "true", "0ms/b1", "-5ms/b1", "20000ms/", "20000ms/b 1", "1e3ms/b"])
    expect(parseNotice(text)).toBeNull();
});

test.each([
  { option: null, want: 0 },
  { option: "0", want: 0 },
  { option: "25", want: 25_000 },
  { option: "25s", want: 25_000 },
  { option: "-1", want: "as needed" },
  { option: "soon", want: 0 },
])("stonith-watchdog-timeout=$option", ({ option, want }) =>
  expect(configuredWait(document(option, null))).toBe(want),
);

test.each([
  { option: "30s", notice: "20000ms/b1", want: 30_000 },
  { option: "-1", notice: "20000ms/b1", want: 21_200 },
  { option: "21200ms", notice: "20000ms/b1", want: 21_200 },
  { option: "21199ms", notice: "20000ms/b1", want: 21_200 },
  { option: "0", notice: "20000ms/b1", want: /is 0/ },
  { option: "30s", notice: null, want: /has not announced a watchdog since it last booted/ },
  {
    option: "30s",
    notice: "20000ms/b0",
    want: /has not announced a watchdog since it last booted/,
  },
])("with $option, after $notice: $want", ({ option, notice, want }) => {
  const wait = watchdogWait(document(option, notice), { node: "node1", bootId: "b1" });
  if (typeof want === "number") expect(wait).toEqual({ ok: true, waitMs: want });
  else expect(wait.ok ? "" : wait.why).toMatch(want);
});

test("the watchdog is not relied on for an unknown boot or node", () => {
  expect(watchdogWait(document("-1", "20000ms/b1"), { node: "node1", bootId: null }).ok).toBe(
    false,
  );
  expect(watchdogWait(document("-1", "20000ms/b1"), { node: "node2", bootId: "b1" }).ok).toBe(
    false,
  );
});
