import { emptyCib, parseCib, serializeCib } from "@quorate/cib";
import { expect, test } from "vitest";
import { differencesConcerning } from "./pacemaker-differences.ts";

test("a difference is listed only for a configuration that it can concern", () => {
  const device = '<resources><primitive id="d" class="stonith" type="fence_ipmilan"/></resources>';
  const fenced = parseCib(serializeCib(emptyCib()).replace("<resources/>", device)).value.cib;
  const ids = (cib) => differencesConcerning(cib).map(({ id }) => id);
  expect(ids(emptyCib())).toContain("no-waiting");
  expect(ids(emptyCib())).not.toContain("verified-reboot");
  expect(ids(fenced)).toContain("verified-reboot");
});
