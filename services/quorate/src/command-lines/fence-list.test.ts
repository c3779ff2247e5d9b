/** Tests `quorate fence list` and `fence node`, also with nodes that are named like them. */
import type { QuorateClient } from "@quorate/client";
import { expect, test } from "vitest";
import { fakeCliEnvironment } from "@quorate/fixtures/cli-environment";
import { runCli } from "../run-cli.ts";

const DEVICES = `
  <primitive id="pdu" class="stonith" type="apc-pdu-snmp"><instance_attributes id="i">
    <nvpair id="i1" name="pcmk_host_map" value="n1:1;n2:2"/>
    <nvpair id="i2" name="community" value="hunter2"/></instance_attributes></primitive>
  <primitive id="spare" class="stonith" type="fence_ipmilan"><meta_attributes id="m">
    <nvpair id="m1" name="target-role" value="Stopped"/></meta_attributes></primitive>`;

interface Given {
  readonly third?: string;
  readonly devices?: string;
  /** The user's answer at the prompt; null for the end of input. Absent: no terminal. */
  readonly answer?: string | null;
}

async function run(line: string, { third = "n3", devices = DEVICES, answer }: Given = {}) {
  const nodes = ["n1", "n2", third].map((name, at) => `<node id="${at}" uname="${name}"/>`);
  const up = 'in_ccm="true" crmd="online" join="member" expected="member"';
  const states = nodes.map((node) => node.replace("<node ", `<node_state ${up} `));
  const xml = `<cib admin_epoch="0" epoch="1" num_updates="0" have-quorum="1"
    validate-with="pacemaker-3.9">
    <configuration><crm_config/><nodes>${nodes.join("")}</nodes><resources>${devices}</resources>
    <constraints/></configuration><status>${states.join("")}</status></cib>`;
  const result = { out: "", fenced: [] as string[], asked: [] as string[] };
  const client = {
    cibQuery: async () => ({ xml }),
    cibCheck: async () => {},
    async fenceNode({ node, action }: { node: string; action: string }) {
      result.fenced.push(`${action} ${node}`);
      return { outcome: "succeeded", detail: "", action };
    },
    close() {},
  };
  const write = (text: string): void => void (result.out += text);
  const environment = fakeCliEnvironment({
    write,
    writeError: write,
    isTyped: answer !== undefined,
    async askLine(question) {
      result.asked.push(question);
      return answer ?? null;
    },
    connect: async () => client as unknown as QuorateClient,
  });
  const exit = await runCli(line.split(" "), environment, "1");
  return { ...result, exit };
}

test("fence list shows the devices, and fences nothing", async () => {
  expect(await run("fence list")).toEqual({
    exit: 0,
    out: "pdu    apc-pdu-snmp   for n1, n2\nspare  fence_ipmilan  disabled\n",
    fenced: [],
    asked: [],
  });
  expect((await run("fence list", { devices: "" })).out).toContain("`quorate fence create`");
});

test("fence list prints JSON without parameters", async () => {
  expect(JSON.parse((await run("fence list --output-as json")).out)).toEqual({
    isEnabled: true,
    devices: [
      { id: "pdu", agent: "apc-pdu-snmp", isEnabled: true, nodes: ["n1", "n2"], isLookedUp: false },
      { id: "spare", agent: "fence_ipmilan", isEnabled: false, nodes: [], isLookedUp: false },
    ],
  });
});

test.each([
  { line: "fence node n2", fenced: ["reboot n2"] },
  { line: "fence node n2 --off", fenced: ["off n2"] },
  { line: "fence --off node n2", fenced: ["off n2"] },
  { line: "fence n2 --off", fenced: ["off n2"] },
  { line: "fence node list", third: "list", fenced: ["reboot list"] },
  { line: "fence node n2", third: "node", fenced: ["reboot n2"] },
  { line: "fence list --help", third: "list", fenced: [] },
  { line: "fence plan n2", third: "plan", fenced: [] },
])("$line does not ask (third node: $third)", async ({ line, third = "n3", fenced }) => {
  expect(await run(line, { third, answer: "yes" })).toMatchObject({ exit: 0, fenced, asked: [] });
});

test.each([
  { line: "fence node n2 --dry-run", third: "n3" },
  { line: "fence n2 --dry-run", third: "n3" },
  { line: "fence plan --dry-run", third: "plan" },
])("$line previews, and neither asks nor fences", async ({ line, third }) => {
  const devices = DEVICES.replace("n2:2", "n2:2;plan:3");
  const result = await run(line, { third, devices, answer: "yes" });
  expect(result).toMatchObject({ exit: 0, fenced: [], asked: [] });
});

test.each(["fence node", "fence list --off", "fence node n1 n2", "fence node n1 --off --reboot"])(
  "%s is a usage error",
  async (line) => expect(await run(line)).toMatchObject({ exit: 64, fenced: [] }),
);

test.each(["list", "node", "plan"])("a script fences a node called %s as before", async (third) => {
  expect(await run(`fence ${third}`, { third })).toMatchObject({ fenced: [`reboot ${third}`] });
  const json = await run(`--connect unix:/x fence --output-as json ${third} --off`, { third });
  expect(json).toMatchObject({ exit: 0, fenced: [`off ${third}`], asked: [] });
  expect(JSON.parse(json.out).said).toEqual([`${third} was fenced`]);
});

test.each(["list", "node", "plan"])("a terminal is asked about a node called %s", async (third) => {
  expect(await run(`fence ${third}`, { third, answer: "yes" })).toMatchObject({
    fenced: [`reboot ${third}`],
    asked: [expect.stringContaining(`Reboot node ${third} now?`)],
  });
  for (const answer of ["", "no", "yes?", null])
    expect((await run(`fence ${third}`, { third, answer })).fenced).toEqual([]);
});

test("declining to fence a node called list shows the devices", async () => {
  expect((await run("fence list", { third: "list", answer: "" })).out).toContain("apc-pdu-snmp");
});
