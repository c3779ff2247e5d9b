import { parseCib } from "@quorate/cib";
import { expect, test } from "vitest";
import { weigh } from "../acceptance.ts";
import { configurationFindings } from "./configuration.ts";

const set = (name: string, value: string, rule = ""): string =>
  `<meta_attributes id="m">${rule}<nvpair id="p" name="${name}" value="${value}"/></meta_attributes>`;
const rule = (expression: string): string => `<rule id="r" score="0">${expression}</rule>`;

function findings({ own = "", defaults = "" }) {
  const { value } = parseCib(`<cib admin_epoch="0" epoch="0" num_updates="0"
    validate-with="pacemaker-3.9"><configuration><crm_config/><nodes/>
    <resources><primitive id="db" class="ocf" provider="t" type="T">${own}</primitive></resources>
    <constraints/><rsc_defaults>${defaults}</rsc_defaults></configuration><status/></cib>`);
  return [...configurationFindings(value.cib)];
}

test.each([
  { own: set("is-managed", "false") },
  { defaults: set("is-managed", "no") },
  { defaults: set("maintenance", "true") },
  { defaults: set("maintenance", "true", rule('<rsc_expression id="e" class="ocf"/>')) },
])("counts as maintenance, and is a warning after four hours: %o", (given) => {
  const [found] = findings(given);
  expect(found?.kind).toBe("maintenance");
  const after = (hours: number) =>
    weigh({ ...found, sinceMs: 0 }, { documents: new Map() }, hours * 3_600_000).severity;
  expect([after(3), after(5)]).toEqual(["info", "warning"]);
});

test.each([
  { own: set("is-managed", "true") },
  {
    defaults: set(
      "maintenance",
      "true",
      rule('<date_expression id="e" operation="lt" end="2020-01-01"/>'),
    ),
  },
])("is no maintenance that could be forgotten: %o", (given) => {
  expect(findings(given)).toEqual([]);
});
