import { parseCib, serializeCib } from "@quorate/cib";
import type { FollowOptions, QuorateClient } from "@quorate/client";
import { expect, onTestFinished, test } from "vitest";
import { fakeCliEnvironment } from "@quorate/fixtures/cli-environment";
import { BUSY_NODE } from "@quorate/fixtures/busy-node";
import { fakeClusterStatus } from "@quorate/fixtures/cluster-status";
import { runCli } from "../../run-cli.ts";

const dummy = (id: string): string =>
  `<primitive id="${id}" class="ocf" provider="test" type="Dummy"/>`;

const CIB = `<cib admin_epoch="0" epoch="1" num_updates="0" validate-with="pacemaker-3.9">
  <configuration><crm_config/>
    <nodes><node id="1" uname="n1"/><node id="2" uname="n2"/><node id="3" uname="n3"/></nodes>
    <resources><group id="web">${dummy("ip")}${dummy("daemon")}</group>${dummy("single")}
      <primitive id="pdu" class="stonith" type="fence_x"><instance_attributes id="i">
        <nvpair id="i1" name="pcmk_host_list" value="n1 n2"/>
        <nvpair id="i2" name="pcmk_delay_max" value="2min"/>
        <nvpair id="i3" name="power_timeout" value="90"/></instance_attributes></primitive>
    </resources><constraints/></configuration><status/></cib>`;

const completed = (elapsedMs: string) =>
  ({
    index: 7,
    ordinal: 0,
    type: "group.failover-completed",
    severity: "warning",
    atMs: 5,
    node: "n2",
    resource: "web",
    message: "",
    data: { from: "n1", to: "n2", elapsedMs },
  }) as const;

const USUAL_TIMERS = { deadTimeMs: 600, beatIntervalMs: 100, electionMs: 2_000 };
/** The failure detection timers that the fake node reports. */
let timers = USUAL_TIMERS;

/** A cluster that has failed over twice. */
const client: Pick<QuorateClient, "status" | "cibQuery" | "followEvents" | "close"> = {
  ...BUSY_NODE,
  status: async () => fakeClusterStatus({ timers }),
  async cibQuery() {
    const parsed = parseCib(CIB);
    if (!parsed.ok) throw new Error("the document is valid");
    const { cib } = parsed.value;
    return { xml: serializeCib(cib), version: cib.version, dc: "n1", haveQuorum: true };
  },
  followEvents(options: FollowOptions) {
    for (const elapsedMs of ["4000", "876"]) options.onEvent(completed(elapsedMs));
    return { close() {}, ended: Promise.resolve() };
  },
  close() {},
};

/** The text that the command reads from standard input. */
let document = CIB;

async function run(
  ...args: readonly string[]
): Promise<{ exit: number; out: string; errors: string }> {
  const said = { out: "", errors: "" };
  const environment = fakeCliEnvironment({
    readInput: async () => document,
    write: (text: string) => void (said.out += text),
    writeError: (text: string) => void (said.errors += text),
    connect: async () => client as QuorateClient,
  });
  return { exit: await runCli(["budget", ...args], environment, "1.2.3"), ...said };
}

test("prints each step's time and any timeout conflicts for a file", async () => {
  const { exit, out, errors } = await run("--file", "-");
  expect([exit, errors]).toStrictEqual([0, ""]);
  expect(out).toMatchInlineSnapshot(`
    "Worst-case failover time with this configuration

    Until a node is declared lost  2.7s
    Until it is fenced, if the first attempt succeeds:
      n1                           3m20s by pdu
      n2                           3m20s by pdu
      n3                           never: no fence device can fence it
    If it has just been rebooted   5m0s more, also for each total
      its fence device may still show the "off" of that reboot

    web                            4m2s in total
      start ip                     20s
      start daemon                 20s

    single                         3m42s in total
      start single                 20s

    Conflicting timeouts:
      *** fence device pdu may take 90 s because of its power_timeout, but is killed after 60 s, which leaves the result unknown. Reduce power_timeout, or set pcmk_reboot_timeout to more than 90 s
    "
  `);
});

test("shows one group with its last measured failover for a running cluster", async () => {
  const { out } = await run("web");
  expect(out).toMatch(/^ {2}last failover: 876ms after n1 was declared lost, /m);
  expect(out).not.toContain("single");
  const { out: json } = await run("web", "--output-as", "json");
  expect(JSON.parse(json)).toMatchObject({
    noticeMs: 2_700,
    groups: [
      { id: "web", maxMs: 242_700, last: { from: "n1", to: "n2", elapsedMs: 876, atMs: 5 } },
    ],
  });
});

test("finds node names in location constraints if the CIB lists no nodes", async () => {
  const rule = `<rsc_location id="l" rsc="web"><rule id="r" score="100">
    <expression id="e" attribute="#uname" operation="eq" value="n7"/></rule></rsc_location>`;
  document = CIB.replace(/<nodes>.*<\/nodes>/, "<nodes/>")
    .replace(/<nvpair id="i1".*\n/, "")
    .replace("<constraints/>", `<constraints>${rule}</constraints>`);
  const { out } = await run("--file", "-").finally(() => (document = CIB));
  expect(out).toMatch(/^ {2}n7 +4m0s by pdu$/m);
  expect(out).toMatch(/^web +4m42s in total$/m);
});

test("rejects a group member, which does not fail over by itself", async () => {
  expect(await run("ip")).toMatchObject({
    exit: 105,
    errors: expect.stringMatching(/no group or standalone resource ip: group members fail over/),
  });
});

test("uses the timers of the queried node", async () => {
  timers = { deadTimeMs: 5_000, beatIntervalMs: 500, electionMs: 4_000 };
  onTestFinished(() => void (timers = USUAL_TIMERS));
  const { out, errors } = await run("web", "--output-as", "json");
  expect([JSON.parse(out).noticeMs, errors]).toEqual([9_500, ""]);
});
