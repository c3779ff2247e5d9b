/** After a write that reports success, the value has its effect, or the output says why not. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Cib, parseCib } from "@quorate/cib";
import { fakeCliEnvironment } from "@quorate/fixtures/cli-environment";
import { readState, schedule, workingStateOf } from "@quorate/scheduler";
import { afterAll, expect, test } from "vitest";
import { runCli } from "../run-cli.ts";

const SEEDS = Number(process.env["QUORATE_TEST_SEEDS"] ?? 8);
const NOW_MS = Date.UTC(2030, 0, 1);
const WRITTEN = "777";
const folder = mkdtempSync(join(tmpdir(), "quorate-writes-"));
const file = join(folder, "cib.xml");
afterAll(() => rmSync(folder, { recursive: true }));

const metaOf = (name: string) => (cib: Cib) =>
  workingStateOf(schedule(cib, NOW_MS, "none"))
    .byId.get("web")!
    .meta.get(name);

const PLACES = [
  {
    effective: (cib: Cib) => String(schedule(cib, NOW_MS, "none").graph.batchLimit),
    lines: [
      "property set batch-limit=777",
      "configure property batch-limit=777",
      "configure property other: batch-limit=777",
      "crm crm_attribute -n batch-limit -v 777",
      "pcs property set batch-limit=777",
    ],
  },
  {
    effective: metaOf("migration-threshold"),
    lines: [
      "configure rsc_defaults migration-threshold=777",
      "configure rsc_defaults defaults-0: migration-threshold=777",
      "crm crm_attribute -t rsc_defaults -n migration-threshold -v 777",
      "pcs resource defaults update migration-threshold=777",
    ],
  },
  {
    effective: (cib: Cib) => readState(cib, NOW_MS).nodes[0]!.attributes["rack"],
    lines: [
      "configure node ash attributes rack=777",
      "crm crm_attribute -N ash -n rack -v 777",
      "pcs node attribute ash rack=777",
    ],
  },
  {
    effective: metaOf("priority"),
    lines: [
      "resource set-meta web priority 777",
      "crm crm_resource -r web --meta -p priority -v 777",
      "pcs resource meta web priority=777",
    ],
  },
];

/** Each owner gets up to three sets, with scores, rules, and sets that another owner shares. */
function drawCib(seed: number): string {
  let state = seed * 7_919;
  const below = (limit: number): number => (state = (state * 48_271) % 2_147_483_647) % limit;
  const sets = (tag: string, prefix: string, name: string): string =>
    Array.from({ length: 1 + below(3) }, (_, at) => {
      const id = at === 0 && prefix === "options" ? "cib-bootstrap-options" : `${prefix}-${at}`;
      const score = below(3) === 0 ? ` score="${below(3)}"` : "";
      const always = `<date_expression id="${id}-d" operation="gt" start="2000-01-01"/>`;
      const rule = at > 0 && below(4) === 0 ? `<rule id="${id}-r" score="0">${always}</rule>` : "";
      const pair = below(4) === 0 ? "" : `<nvpair id="${id}-p" name="${name}" value="${at + 1}"/>`;
      return `<${tag} id="${id}"${score}>${rule}${pair}</${tag}>`;
    }).join("");
  const primitive = (id: string, inner: string): string =>
    `<primitive id="${id}" class="ocf" provider="test" type="Service">${inner}</primitive>`;
  const shared = (id: string): string =>
    below(2) === 0 ? `<meta_attributes id-ref="${id}"/>` : "";
  return `<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0"><configuration>
    <crm_config>${sets("cluster_property_set", "options", "batch-limit")}</crm_config>
    <nodes><node id="1" uname="ash">${sets("instance_attributes", "ash", "rack")}</node></nodes>
    <resources>
      ${primitive("web", sets("meta_attributes", "web", "priority") + shared("db-0"))}
      ${primitive("db", sets("meta_attributes", "db", "priority") + shared("web-0"))}
    </resources><constraints/>
    <rsc_defaults>${sets("meta_attributes", "defaults", "migration-threshold")}</rsc_defaults>
  </configuration><status/></cib>`;
}

test.each(Array.from({ length: SEEDS }, (_, at) => at + 1))("seed %i", async (seed) => {
  const results = [];
  for (const { effective, lines } of PLACES)
    for (const line of lines) {
      writeFileSync(file, drawCib(seed));
      let text = "";
      const write = (part: string): void => void (text += part);
      const env = {
        CIB_file: file,
        QUORATE_SOCKET: `unix:${join(folder, "none.sock")}`,
        QUORATE_CONFIG: join(folder, "none.yaml"),
      };
      const environment = fakeCliEnvironment({
        env,
        agentDirectories: [],
        write,
        writeError: write,
      });
      const code = await runCli(line.split(" "), environment, "0.0.0");
      const hasEffect = effective(parseCib(readFileSync(file, "utf8")).value.cib) === WRITTEN;
      results.push({
        line,
        code,
        hasEffect,
        isTold: /has no effect/.test(text.replaceAll(/\s+/g, " ")),
        text,
      });
    }
  expect(
    results.filter(({ code, hasEffect, isTold }) => code === 0 && hasEffect === isTold),
  ).toEqual([]);
  // With several sets, pcs asks for the id of one
  expect(results.filter(({ code, text }) => code !== 0 && !text.includes("has the sets"))).toEqual(
    [],
  );
});
