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

const dummy = (id: string): string =>
  `<primitive id="${id}" class="ocf" provider="heartbeat" type="Dummy"/>`;
const NODE_MAX =
  '<meta_attributes id="m"><nvpair id="n" name="clone-node-max" value="2"/></meta_attributes>';

test.each([
  ["blocked-instance", dummy("a"), 'kind="Mandatory"', []],
  ["interleaved-node-max", NODE_MAX + dummy("a"), "", ["blocked-instance"]],
  ["cloned-group", `<group id="g">${dummy("a")}</group>`, "", ["blocked-instance"]],
  ["optional-order", dummy("a"), 'kind="Optional"', ["blocked-instance"]],
  ["optional-order", dummy("a"), 'score="0"', ["blocked-instance"]],
])("an ordered clone can differ by %s", (id, cloned, kind, others) => {
  const resources = `<clone id="c">${cloned}</clone><group id="h">${dummy("b")}</group>`;
  const order = `<rsc_order id="o" first="c" then="h" ${kind}/>`;
  const xml = serializeCib(emptyCib())
    .replace("<resources/>", `<resources>${resources}</resources>`)
    .replace("<constraints/>", `<constraints>${order}</constraints>`);
  const always = differencesConcerning(emptyCib());
  const added = differencesConcerning(parseCib(xml).value.cib).filter(
    (one) => !always.includes(one),
  );
  expect(new Set(added.map((one) => one.id))).toEqual(
    new Set(["users-first", "unmanaged-user", "former-order", id, ...others]),
  );
});
