/**
 * Tests `quorate-prefer-tag`. Nodes n2 and n3 have the tag ssd; without a preference, n1 is chosen.
 */
import { parseCib } from "@quorate/cib";
import { expect, test } from "vitest";
import { schedule } from "../schedule.ts";

const meta = (id: string, value: string): string =>
  `<meta_attributes id="${id}-m"><nvpair id="${id}-p" name="quorate-prefer-tag" value="${value}"/></meta_attributes>`;
const primitive = (id: string, inner = ""): string =>
  `<primitive id="${id}" class="ocf" provider="test" type="Dummy">${inner}</primitive>`;

function decide(resources: string, { defaults = "", constraints = "" } = {}) {
  const nodes = ["n1", "n2", "n3"];
  const states = nodes.map(
    (name, at) =>
      `<node_state id="${at + 1}" uname="${name}" in_ccm="true" crmd="online" join="member" expected="member"/>`,
  );
  const parsed =
    parseCib(`<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1"><configuration>
    <crm_config><cluster_property_set id="o"><nvpair id="o1" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
    <nodes>${nodes.map((name, at) => `<node id="${at + 1}" uname="${name}"/>`).join("")}</nodes>
    <resources>${resources}</resources><constraints>${constraints}</constraints><rsc_defaults>${defaults}</rsc_defaults>
    <tags><tag id="ssd"><obj_ref id="n2"/><obj_ref id="n3"/></tag></tags>
    </configuration><status>${states.join("")}</status></cib>`);
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.error.issues));
  return schedule(parsed.value.cib, Date.UTC(2026, 0, 1)).assignments;
}

const onN1 = (score: number): string => `<rsc_location id="l" rsc="a" node="n1" score="${score}"/>`;

test.each([
  { name: "nothing is preferred", resources: primitive("a"), want: "n1" },
  { name: "a primitive", resources: primitive("a", meta("a", "ssd")), want: "n2" },
  {
    name: "a group",
    resources: `<group id="g">${meta("g", "ssd")}${primitive("a")}</group>`,
    want: "n2",
  },
  {
    name: "a member",
    resources: `<group id="g">${primitive("a", meta("a", "ssd"))}</group>`,
    want: "n2",
  },
  {
    name: "a clone",
    resources: `<clone id="c"><meta_attributes id="c-m"><nvpair id="c1" name="clone-max" value="1"/>
      <nvpair id="c2" name="quorate-prefer-tag" value="ssd"/></meta_attributes>${primitive("a")}</clone>`,
    want: "n2",
  },
  {
    name: "all, by rsc_defaults",
    resources: primitive("a"),
    defaults: meta("d", "ssd"),
    want: "n2",
  },
  {
    name: "an empty value overrides rsc_defaults",
    resources: primitive("a", meta("a", "")),
    defaults: meta("d", "ssd"),
    want: "n1",
  },
  { name: "a tag to avoid", resources: primitive("a", meta("a", "ssd:-INFINITY")), want: "n1" },
  { name: "no such tag", resources: primitive("a", meta("a", "sdd")), want: "n1" },
  {
    name: "a constraint of more than 100 wins",
    resources: primitive("a", meta("a", "ssd")),
    constraints: onN1(101),
    want: "n1",
  },
  {
    name: "an explicit score",
    resources: primitive("a", meta("a", "ssd:102")),
    constraints: onN1(101),
    want: "n2",
  },
])("$name", ({ resources, want, ...others }) => {
  expect(decide(resources, others)[0]?.to).toBe(want);
});

test("counts the preference once per group, and reports it as the reason", () => {
  const members = primitive("a") + primitive("b");
  const [first] = decide(`<group id="g">${meta("g", "ssd")}${members}</group>`, {
    constraints: `<rsc_location id="l" rsc="g" node="n3" score="1"/>`,
  });
  expect(first).toMatchObject({ resource: "a", to: "n3" });
  expect(first?.candidates[0]?.score).toBe(101);
  const [alone] = decide(primitive("a", meta("a", "ssd")), {
    constraints: `<rsc_location id="l" rsc="a" node="n3" score="-INFINITY"/>`,
  });
  expect(alone?.reason).toBe(
    "n2 has the highest score, 100: a prefers nodes with tag ssd (quorate-prefer-tag)",
  );
});
