import { parseCib, parseXml, serializeXml } from "@quorate/cib";
import { expect, test } from "vitest";
import { Draft } from "./draft.ts";
import { deletionOf, deletionStep } from "./ordered-deletion.ts";
import { promotionScores } from "./promotion-scores.ts";

const { cib } = parseCib(`<cib admin_epoch="0" epoch="1" num_updates="0"><configuration>
  <crm_config/><nodes/><resources><clone id="db-clone">
    <meta_attributes id="m"><nvpair id="p" name="promotable" value="true"/></meta_attributes>
    <primitive id="db" class="ocf" provider="test" type="Db"><operations>
      <op id="a" name="monitor" interval="15s" role="Promoted"/>
      <op id="b" name="monitor" interval="1h" role="Promoted"/>
      <op id="c" name="monitor" interval="2h" enabled="false"/>
    </operations></primitive>
  </clone></resources><constraints/></configuration><status/></cib>`).value;

const facts = {
  state: () => ({
    resources: [{ configId: "db", runningOn: [], disabled: false }],
    nodes: [{ name: "n1", attributes: { "master-db": "5" } }],
  }),
};

test("a caller who sees no history still disables before a deletion", () => {
  const work = { version: cib.version, resources: [], isIdle: true };
  const step = deletionStep(new Map([["db", []]]), { cib, facts, work, hasDisabled: false });
  expect(step.kind).toBe("disable");
});

test("a caller who sees no history cannot delete an unmanaged unique clone", () => {
  const after = parseXml(serializeXml(cib.root).replaceAll(/<\/?clone[^>]*>/g, "")).value;
  const instance = { configId: "db", runningOn: [], agent: {}, anonymous: false, managed: false };
  const state = () => ({ resources: [instance], nodes: [] });
  expect(() => deletionOf(cib.root, after, { state })).toThrow("db may run unmanaged");
});

test("a rare or disabled monitor does not lengthen the wait for promotion scores", () => {
  expect(promotionScores(new Draft(cib.root), "db", facts).monitorIntervalMsMax).toBe(15_000);
});
