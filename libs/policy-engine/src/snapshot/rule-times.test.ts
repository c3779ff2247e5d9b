import { type Cib, parseCib } from "@quorate/cib";
import { expect, test } from "vitest";
import { SchedulerTrigger } from "../dc/transition/scheduler-trigger.ts";

function cibWith(fields: string): Cib {
  const parsed =
    parseCib(`<cib admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config>
    <cluster_property_set id="o"><nvpair id="z" name="time-zone" value="Asia/Tokyo"/>
    </cluster_property_set></crm_config><nodes/>
    <resources><primitive id="a" class="ocf" provider="x" type="y"/></resources>
    <constraints><rsc_location id="l" rsc="a"><rule id="r" score="1">
    <date_expression id="d" operation="date_spec"><date_spec id="s" ${fields}/></date_expression>
    </rule></rsc_location></constraints></configuration><status/></cib>`);
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.error));
  return parsed.value.cib;
}

test.each([
  { fields: 'hours="9-17"', dueMs: 900_000 },
  { fields: 'minutes="0-9"', dueMs: 60_000 },
])("a rule with $fields is evaluated again at $dueMs ms", ({ fields, dueMs }) => {
  const schedulerTrigger = new SchedulerTrigger({
    session: "s",
    emit: () => {},
    nextToken: () => 1,
  });
  schedulerTrigger.ask({ cib: cibWith(fields), transition: 1 }, { nowMs: 0, wallMs: 7_000 });
  const graph = { actions: [], batchLimit: 0, recheckAtMs: null };
  schedulerTrigger.onDecision(1, { graph, assignments: [], actions: [], warnings: [] });
  schedulerTrigger.tick({ nowMs: 1, wallMs: dueMs - 1 });
  expect(schedulerTrigger.reason).toBeNull();
  schedulerTrigger.tick({ nowMs: 2, wallMs: dueMs });
  expect(schedulerTrigger.reason).toBe("a time-based rule is due");
});
