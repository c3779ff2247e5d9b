/**
 * Checks that docs/reference/events.md matches the event catalogue, and that its examples are
 * complete.
 */
import { EVENT_FAMILIES, eventKinds } from "@quorate/core";
import { expect, test } from "vitest";
import { PAGE, eventsPage } from "./events-page.ts";
import { readText } from "./project-files.ts";

test("docs/reference/events.md matches the output of `npm run docs`", () => {
  expect(readText(PAGE)).toBe(eventsPage());
});

test.each(eventKinds())("the example of %s has every fact", (type, { facts, example }) => {
  expect(Object.keys(example.data)).toEqual(Object.keys(facts));
  expect([...EVENT_FAMILIES, "cluster", "policy"]).toContain(type.split(".")[0]);
  expect(example.message.length).toBeGreaterThan(10);
});
