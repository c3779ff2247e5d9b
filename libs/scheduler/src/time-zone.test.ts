import { parseCib, timeZoneErrors, timeZoneWarnings } from "@quorate/cib";
import type { Cib } from "@quorate/cib";
import { expect, test } from "vitest";
import { primitive, sketchCib } from "../conformance/sketch-cib.ts";
import { schedule } from "./schedule.ts";

/** Returns a CIB whose only resource may run while the date expression holds. */
function cibWith(zone: string, date: string): Cib {
  const rule = `<rule id="r" score="1"><date_expression id="d" ${date}</date_expression></rule>`;
  const parsed = parseCib(
    sketchCib({
      options: `stonith-enabled=false symmetric-cluster=false ${zone && `time-zone=${zone}`}`,
      resources: [primitive("a")],
      constraints: [`<rsc_location id="l" rsc="a">${rule}</rsc_location>`],
      nodes: { n1: "" },
    }),
  );
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.error));
  return parsed.value.cib;
}

const spec = (fields: string): string => `operation="date_spec"><date_spec id="s" ${fields}/>`;
const after = (start: string): string => `operation="gt" start="${start}">`;
const starts = (cib: Cib, at: string): boolean => schedule(cib, Date.parse(at)).actions.length > 0;

test.each([
  ["", 'hours="9"', "2026-01-05T09:30Z", true],
  ["Asia/Tokyo", 'hours="9"', "2026-01-05T09:30Z", false],
  ["Asia/Tokyo", 'hours="9"', "2026-01-05T00:30Z", true],
  ["Asia/Tokyo", 'weekdays="1"', "2026-01-04T15:00Z", true],
  ["Asia/Kathmandu", 'hours="9"', "2026-01-05T03:14Z", false],
  ["Asia/Kathmandu", 'hours="9"', "2026-01-05T03:15Z", true],
  ["America/New_York", 'hours="9"', "2026-01-05T14:30Z", true],
  ["America/New_York", 'hours="9"', "2026-07-05T14:30Z", false],
  ["America/New_York", 'hours="9"', "2026-07-05T13:30Z", true],
])("in zone '%s', %s at %s: %s", (zone, fields, at, want) => {
  expect(starts(cibWith(zone, spec(fields)), at)).toBe(want);
});

test.each([
  ["2026-02-01 12:00:00", "2026-02-01T11:00:00Z"],
  ["2026-07-01T12:00:00", "2026-07-01T10:00:00Z"],
  ["2026-03-29 02:30:00", "2026-03-29T01:30:00Z"],
  ["2026-03-29 12:00:00", "2026-03-29T10:00:00Z"],
  ["2026-10-25 02:30:00", "2026-10-25T00:30:00Z"],
  ["2026-07-01 12:00:00Z", "2026-07-01T12:00:00Z"],
  ["2026-07-01 12:00:00 -01:00", "2026-07-01T13:00:00Z"],
  ["2026-07-01", "2026-07-01T00:00:00Z"],
])("in Berlin, %s is %s", (start, want) => {
  const { graph } = schedule(cibWith("Europe/Berlin", after(start)), Date.UTC(2026, 0, 1));
  expect(graph.recheckAtMs).toBe(Date.parse(want) + 1_000);
});

test("an unknown zone is an error", () => {
  const errorsOf = (zone: string) => timeZoneErrors(cibWith(zone, spec("")).root);
  expect(errorsOf("Asia/Tokio")[0]?.message).toContain("expected a zone such as");
  expect(errorsOf("Asia/Tokyo")).toEqual([]);
});

test.each([
  ["", spec('hours="9"'), "Asia/Tokyo", 1],
  ["", after("2026-07-01 12:00:00"), "Asia/Tokyo", 1],
  ["", after("2026-07-01 12:00:00Z"), "Asia/Tokyo", 0],
  ["", after("2026-07-01 12:00:00 +09:00"), "Asia/Tokyo", 0],
  ["", spec('hours="9"'), null, 0],
  ["UTC", spec('hours="9"'), "Asia/Tokyo", 0],
])("zone '%s' and %s on a machine in %s: %i warnings", (zone, date, machine, count) => {
  expect(timeZoneWarnings(cibWith(zone, date).root, () => machine)).toHaveLength(count);
});
