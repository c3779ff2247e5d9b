/**
 * Tests that every command that `quorate why` suggests is accepted verbatim and has the promised
 * effect.
 */
import { type Cib, applyOperation, parseCib, serializeCib } from "@quorate/cib";
import type { QuorateClient } from "@quorate/client";
import type { CliEnvironment } from "@quorate/cli";
import { explainResource } from "@quorate/scheduler";
import { expect, test } from "vitest";
import { fakeClusterStatus } from "@quorate/fixtures/cluster-status";
import { fakeCliEnvironment } from "@quorate/fixtures/cli-environment";
import { runCli } from "../run-cli.ts";

const NOW_MS = Date.UTC(2026, 0, 1);

interface Given {
  readonly name: string;
  readonly resource?: string;
  readonly node?: string;
  readonly resources?: string;
  readonly options?: string;
  readonly constraints?: string;
  readonly n1?: string;
  /** The id of the resource that runs on n2. */
  readonly running?: string;
  readonly want: string;
}

const pairs = (prefix: string, text: string): string =>
  text
    .split(" ")
    .filter((item) => item !== "")
    .map(
      (item, at) =>
        `<nvpair id="${prefix}${at}" name="${item.split("=")[0]}" value="${item.split("=")[1]}"/>`,
    )
    .join("");
const meta = (id: string, text: string): string =>
  `<meta_attributes id="${id}-m">${pairs(`${id}-m`, text)}</meta_attributes>`;
const primitive = (id: string, text = ""): string =>
  `<primitive id="${id}" class="ocf" provider="test" type="Dummy">${meta(id, text)}</primitive>`;

function load({
  resources = primitive("a"),
  options = "",
  constraints = "",
  n1 = "",
  running = "",
}: Given): Cib {
  const history =
    running === ""
      ? ""
      : `<lrm id="n2"><lrm_resources><lrm_resource id="${running}" class="ocf" provider="test" type="Dummy"><lrm_rsc_op id="${running}_last_0" operation="start" operation_key="${running}_start_0" interval="0" call-id="2" rc-code="0" op-status="0" transition-key="1:1:0:x"/></lrm_resource></lrm_resources></lrm>`;
  const up = 'in_ccm="true" crmd="online" join="member" expected="member"';
  const loaded =
    parseCib(`<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1"><configuration>
    <crm_config><cluster_property_set id="o">${pairs("o", `stonith-enabled=false ${options}`)}</cluster_property_set></crm_config>
    <nodes><node id="1" uname="n1"><instance_attributes id="n1-a">${pairs("n1-a", n1)}</instance_attributes></node><node id="2" uname="n2"/></nodes>
    <resources>${resources}</resources><constraints>${constraints}</constraints></configuration>
    <status><node_state id="1" uname="n1" ${up}/><node_state id="2" uname="n2" ${up}>${history}</node_state></status></cib>`);
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.error.issues));
  return loaded.value.cib;
}

/** Runs one command line against the CIB and returns the changed CIB. */
async function carryOut(command: string, start: Cib): Promise<Cib> {
  let cib = start;
  let errors = "";
  const client: Partial<QuorateClient> = {
    cibQuery: async () => ({
      xml: serializeCib(cib),
      version: cib.version,
      dc: "n1",
      haveQuorum: true,
    }),
    cibApply: async (operation) => {
      const changed = applyOperation(cib, operation);
      if (!changed.ok) throw new Error(JSON.stringify(changed.error.issues));
      cib = changed.value;
      return { version: cib.version };
    },
    status: async () => fakeClusterStatus(),
    close: () => {},
  };
  const environment: Partial<CliEnvironment> = {
    env: {},
    cwd: "/",
    user: "root@n1",
    write: () => {},
    wallMs: () => NOW_MS,
    writeError: (text) => void (errors += text),
    connect: async () => client as QuorateClient,
  };
  const [program, ...args] = [...command.matchAll(/'([^']*)'|(\S+)/g)].map(
    ([, quoted, plain]) => quoted ?? plain ?? "",
  );
  expect(program).toBe("quorate");
  expect([await runCli(args, fakeCliEnvironment(environment), "1.2.3"), errors]).toStrictEqual([
    0,
    "",
  ]);
  return cib;
}

const PREFERS_N2 = '<rsc_location id="m" rsc="a" node="n2" score="9"/>';

test.each<Given>([
  {
    name: "enable",
    resources: primitive("a", "target-role=Stopped"),
    want: "quorate resource enable a",
  },
  {
    name: "manage",
    resources: primitive("a", "is-managed=false"),
    want: "quorate resource set-meta a is-managed true",
  },
  { name: "out of standby", n1: "standby=on", node: "n1", want: "quorate node online n1" },
  {
    name: "out of maintenance",
    n1: "maintenance=true",
    node: "n1",
    want: "quorate node maintenance n1 --off",
  },
  {
    name: "an option of the cluster",
    options: "maintenance-mode=true",
    want: "quorate property set maintenance-mode=false",
  },
  {
    name: "a ban left by a move",
    constraints: '<rsc_location id="cli-ban-a-on-n1" rsc="a" node="n1" score="-INFINITY"/>',
    node: "n1",
    want: "quorate resource clear a",
  },
  {
    name: "a preference",
    constraints: `${PREFERS_N2}<rsc_location id="l" rsc="a" node="n1" score="5"/>`,
    node: "n1",
    want: "quorate constraint update l score=10",
  },
  {
    name: "a preference with another attribute and a twin",
    constraints: `${PREFERS_N2}<rsc_location id="l" rsc="a" node="n1" score="5" resource-discovery="always"/><rsc_location id="t" rsc="a" node="n1" score="1"/>`,
    node: "n1",
    want: "quorate constraint update l score=9",
  },
  {
    name: "a preference by rule",
    node: "n1",
    want: "quorate constraint update l score=10",
    constraints: `${PREFERS_N2}<rsc_location id="l" rsc="a"><rule id="r" score="5"><expression id="e" attribute="#uname" operation="eq" value="n1"/></rule></rsc_location>`,
  },
  {
    name: "a constraint",
    constraints: '<rsc_location id="l" rsc="a" node="n1" score="-INFINITY"/>',
    node: "n1",
    want: "quorate constraint delete l",
  },
  {
    name: "a move",
    options: "symmetric-cluster=false",
    node: "n1",
    want: "quorate resource move a n1 --keep",
  },
  {
    name: "clone-max",
    resource: "k",
    node: "n1",
    constraints: PREFERS_N2.replace('"a"', '"k"'),
    resources: `<clone id="k">${meta("k", "clone-max=1")}${primitive("a")}</clone>`,
    want: "quorate resource set-meta k clone-max 2",
  },
  {
    name: "promotion",
    resource: "k",
    node: "n2",
    running: "a",
    resources: `<clone id="k">${meta("k", "promotable=true")}${primitive("a")}</clone>`,
    want: "quorate resource move k n2 --keep --promoted",
  },
])("$name", async (given) => {
  const question = { resource: given.resource ?? "a", node: given.node ?? null };
  const cib = load(given);
  const explained = explainResource(cib, NOW_MS, question);
  const command = explained.ok
    ? (explained.value.change?.found[0]?.command ?? "")
    : explained.error;
  expect(command).toBe(given.want);
  const after = explainResource(await carryOut(command, cib), NOW_MS, question);
  expect(after.ok && after.value.answer).toBe("coming");
});
