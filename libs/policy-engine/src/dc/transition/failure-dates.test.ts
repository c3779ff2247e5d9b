import { parseCib } from "@quorate/cib";
import { expect, test } from "vitest";
import { FailureDates } from "./failure-dates.ts";

const NOW = 1_700_000_000;

/** `web` has failed on n1, and `db` has not. All dates are `date`. */
function cibWith(date) {
  const history = (id) =>
    `<lrm_resource id="${id}" class="ocf" provider="x" type="y"><lrm_rsc_op id="${id}_last_0" last-rc-change="${date}"/></lrm_resource>`;
  const failure = `<nvpair id="f" name="last-failure-web#start_0" value="${date}"/>`;
  const state = `<node_state id="1" uname="n1"><lrm id="1"><lrm_resources>${history("web")}${history("db")}</lrm_resources></lrm><transient_attributes id="1"><instance_attributes id="s">${failure}</instance_attributes></transient_attributes></node_state>`;
  return parseCib(
    `<cib admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/><nodes><node id="1" uname="n1"/></nodes><resources/><constraints/></configuration><status>${state}</status></cib>`,
  ).value.cib;
}

/** The dates of web's operation, db's operation and web's failure, in seconds after NOW. */
const datesOf = (cib) =>
  JSON.stringify(cib.root)
    .match(/\b\d{10}\b/g)
    .map((date) => date - NOW);
const at = (seconds, ahead = 0) => ({
  nowMs: seconds * 1000,
  wallMs: (NOW + seconds + ahead) * 1000,
});

test("a failure in the future keeps the date at which it was first noticed", () => {
  const dates = new FailureDates();
  const cib = cibWith(NOW + 60);
  for (const seconds of [2, 30, 58, 90])
    expect(datesOf(dates.corrected(cib, ["n1"], at(seconds)))).toEqual([2, 60, 2]);
});

test.each([-3600, 0, 5])("a failure %i s from now keeps its date", (seconds) => {
  const cib = cibWith(NOW + seconds);
  expect(new FailureDates().corrected(cib, ["n1"], at(0))).toBe(cib);
});

test("a clock that is set back matters only while there are failures", () => {
  const dates = new FailureDates();
  const cib = cibWith(NOW + 3600);
  dates.corrected(cib, [], at(0, 3600));
  expect(dates.isClockSetBack(at(1))).toBe(false);
  dates.corrected(cib, ["n1"], at(0, 3600));
  expect([at(1, 3600), at(1)].map((time) => dates.isClockSetBack(time))).toEqual([false, true]);
  dates.corrected(cib, ["n1"], at(1));
  expect(dates.isClockSetBack(at(2))).toBe(false);
});
