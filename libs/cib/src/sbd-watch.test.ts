import { expect, test } from "vitest";
import { sbdReadsNeeded, sbdWritesNeeded } from "./sbd-watch.ts";
import { noticeText, parseNotice } from "./watchdog-attribute.ts";

const A = "aaaaaaaa-0000-4000-8000-000000000000";
const B = "bbbbbbbb-0000-4000-8000-000000000000";

test("a notice names the SBD mailboxes that its node watches", () => {
  const text = `20000ms/boot sbd=12000ms/3/${A}:0/${B}:254`;
  const mailboxes = [
    { uuid: A, slot: 0 },
    { uuid: B, slot: 254 },
  ];
  const sbd = { resetsWithinMs: 12_000, deviceCount: 3, mailboxes };
  expect(parseNotice(text)).toEqual({ resetsWithinMs: 20_000, bootId: "boot", sbd });
  expect(noticeText(parseNotice(text)!)).toBe(text);
  expect(parseNotice("20000ms/boot")).toStrictEqual({ resetsWithinMs: 20_000, bootId: "boot" });
});

test.each(["", "12000ms/0", "12000ms/4", `12000ms/1/${A}:0/${B}:0`, `12000ms/2/${A}:0/${A}:1`])(
  "a notice with the malformed SBD part '%s' promises nothing",
  (sbd) => expect(parseNotice(`20000ms/boot sbd=${sbd}`)).toBeNull(),
);

test("the devices that hold a message overlap the devices that keep a node alive", () => {
  expect([1, 2, 3].map(sbdWritesNeeded)).toEqual([1, 2, 2]);
  expect([1, 2, 3].map(sbdReadsNeeded)).toEqual([1, 1, 2]);
});
