/** Tests the queries with which pcs and crmsh learn about agents, options and rules. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseMetaData } from "@quorate/ocf";
import { afterAll, beforeAll, expect, test } from "vitest";
import { fakeCliEnvironment } from "@quorate/fixtures/cli-environment";
import { OPTION_LISTS } from "./options/option-lists.ts";
import { runCrm } from "./run-crm.ts";

const METADATA = `<resource-agent name="x"><actions><action name="validate-all"/></actions></resource-agent>`;
const AGENT = `#!/bin/sh
[ "$1" = meta-data ] && echo '${METADATA}' && exit
[ "$OCF_RESKEY_size" = 3 ] || { echo "size <3> is needed" >&2; exit 6; }
`;
const FENCE_AGENT = `#!/bin/sh
cat > "$0.input"
if grep -qx action=metadata "$0.input"; then echo '${METADATA}'; else grep -qx ip=a "$0.input"; fi
`;

const directory = mkdtempSync(join(tmpdir(), "quorate-queries-"));
beforeAll(() => {
  for (const provider of ["shop", "farm"])
    mkdirSync(join(directory, "ocf", provider), { recursive: true });
  for (const agent of ["shop/Till", "shop/Shelf", "farm/Shelf"]) {
    writeFileSync(join(directory, "ocf", agent), AGENT, { mode: 0o755 });
  }
  writeFileSync(join(directory, "fence_toy"), FENCE_AGENT, { mode: 0o755 });
  const config = `cluster: c\nnode: n1\nnodes: [{ name: n1, address: 127.0.0.1 }]
nats: { servers: ["nats://127.0.0.1:4222"] }\npaths: { fenceAgents: [${directory}] }\n`;
  writeFileSync(join(directory, "quorate.yaml"), config);
});
afterAll(() => rmSync(directory, { recursive: true }));

/** Returns the exit code and the output. */
async function run(line: string, input = ""): Promise<string> {
  let out = "";
  const environment = fakeCliEnvironment({
    env: { QUORATE_CONFIG: join(directory, "quorate.yaml") },
    agentDirectories: [join(directory, "ocf")],
    write: (text) => void (out += text),
    readInput: async () => input,
  });
  return `${await runCrm(line.split(" "), environment, { version: "1" })} ${out}`;
}

const VALIDATE = "crm_resource --validate --class ocf --provider shop --agent";

test.each([
  ["crm_resource --list-ocf-providers", "0 farm\nshop\n"],
  ["crm_resource --list-ocf-alternatives Till", "0 shop\n"],
  ["crm_resource --list-ocf-alternatives Barn", "105 "],
  ["crm_resource --list-agents ocf", "0 Shelf\nTill\n"],
  ["crm_resource --list-agents ocf:farm", "0 Shelf\n"],
  ["crm_resource --list-agents upstart", "64 "],
  ["crm_resource --show-metadata ocf:shop:Till", `0 ${METADATA}\n`],
  ["crm_resource --show-metadata ocf:shop:Barn", "105 "],
  ["crm_resource --show-metadata ocf:..:fence_toy", "105 "],
  ["crm_resource --show-metadata Till", "105 "],
  [`${VALIDATE} Till --option size=3`, "0 Operation validate (ocf:shop:Till) returned 0 (ok)\n"],
  [`${VALIDATE} Barn`, "105 "],
  [`${VALIDATE} Till --option size`, "64 "],
  ["stonith_admin -K -a fence_toy -o ip=b", "1 Validation of fence_toy failed\n"],
  ["stonith_admin -K -a fence_toy -o ip=a\naction=off", "64 "],
  ["stonith_admin -K -a apc-pdu-snmp -o ipaddr=a", "0 Validation of apc-pdu-snmp succeeded\n"],
  ["crm_attribute --list-options=primitive", "64 "],
])("%j", async (line, want) => expect(await run(line)).toBe(want));

test("--validate passes on the agent's exit code and complaint", async () => {
  expect(await run(`${VALIDATE} Till --output-as xml`)).toMatch(
    /^6 <pacemaker-result[^]*<output source="stderr">size &lt;3&gt; is needed\n<\/output>/,
  );
});

test("a parameter cannot make a fence agent switch anything", async () => {
  expect(await run("stonith_admin -K -a fence_toy -o ip=a -o action=off")).toMatch(/^0 /);
  expect(readFileSync(join(directory, "fence_toy.input"), "utf8")).toBe(
    "ip=a\nport=node\naction=validate-all\n",
  );
});

test.each([
  ["stonith:apc-pdu-snmp", "community"],
  ["pacemaker-fenced", "pcmk_host_map"],
])("generates the meta-data of %s", async (spec, parameter) => {
  const parsed = parseMetaData((await run(`crm_resource --show-metadata ${spec}`)).slice(2));
  expect(parsed.ok && parsed.value.parameters.map(({ name }) => name)).toContain(parameter);
});

test("every option is described", () => {
  const all = Object.values(OPTION_LISTS).flatMap((list) => list().parameters);
  expect(all.filter(({ about }) => about === "").map(({ name }) => name)).toEqual([]);
});

test("lists the cluster options with their types and defaults", async () => {
  const result = await run("crm_attribute --list-options=cluster --all --output-as=xml");
  const parsed = parseMetaData(/<resource-agent[^]*<\/resource-agent>/.exec(result)?.[0] ?? "");
  const options = parsed.ok ? parsed.value.parameters : [];
  expect(Object.fromEntries(options.map((one) => [one.name, one]))).toMatchObject({
    "stonith-timeout": { type: "duration", default: "60s" },
    "node-health-red": { type: "integer", default: "-INFINITY" },
    "no-quorum-policy": { type: "select", options: expect.arrayContaining(["freeze"]) },
  });
});

// The exit codes are those of Pacemaker 3.0's crm_rule for the same rules
test.each([
  [`<date_expression id="d" operation="lt" end="2020-01-01"/>`, 110],
  [`<date_expression id="d" operation="gt" start="2040-01-01"/>`, 111],
  [`<date_expression id="d" operation="gt" start="2010-01-01"/>`, 0],
  [
    `<date_expression id="d" operation="in_range" start="2001-01-01"><duration years="1"/></date_expression>`,
    110,
  ],
  [
    `<date_expression id="d" operation="date_spec"><date_spec years="2001"/></date_expression>`,
    110,
  ],
  [
    `<date_expression id="d" operation="date_spec"><date_spec years="2041"/></date_expression>`,
    111,
  ],
  [`<date_expression id="d" operation="date_spec"><date_spec hours="1-2"/></date_expression>`, 3],
  [`<expression id="d" attribute="x" operation="defined"/>`, 3],
])("crm_rule: %s gives %i", async (expression, exit) => {
  const cib = `<cib><rule id="r">${expression}</rule></cib>`;
  expect(await run("crm_rule -c -r r -d 2026-06-01 -X -", cib)).toMatch(`${exit} Rule r `);
});
