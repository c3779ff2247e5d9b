import { parseCib } from "@quorate/cib";
import { schedule } from "@quorate/scheduler";
import { expect, test } from "vitest";
import { type FailoverBudget, failoverBudget } from "./failover-budget.ts";

const SETTINGS = { deadTimeMs: 600, beatIntervalMs: 100, electionMs: 2_000 };

const primitive = (id: string, timeout: string): string =>
  `<primitive id="${id}" class="ocf" provider="test" type="Dummy"><operations>
    <op id="${id}-s" name="start" interval="0" timeout="${timeout}"/></operations></primitive>`;

function device(id: string, parameters: string): string {
  const pairs = `pcmk_host_list=a,b ${parameters}`
    .trim()
    .split(" ")
    .map((pair, at) => {
      const [name = "", value = ""] = pair.split("=");
      return `<nvpair id="${id}${at}" name="${name}" value="${value}"/>`;
    });
  return `<primitive id="${id}" class="stonith" type="fence_x">
    <instance_attributes id="${id}-i">${pairs.join("")}</instance_attributes></primitive>`;
}

interface Given {
  readonly resources?: string;
  readonly constraints?: string;
  readonly options?: string;
  readonly topology?: string;
  readonly isTwoNode?: boolean;
}

function budget(given: Given): FailoverBudget {
  const { resources = "", constraints = "", options = "", topology = "" } = given;
  const [name, value] = (options === "" ? "stonith-timeout=60s" : options).split("=");
  const up = `in_ccm="true" crmd="online" join="member" expected="member"`;
  const parsed = parseCib(`<cib admin_epoch="0" epoch="1" num_updates="0" have-quorum="1">
    <configuration><crm_config><cluster_property_set id="o">
      <nvpair id="o1" name="${name}" value="${value}"/></cluster_property_set></crm_config>
    <nodes><node id="a" uname="a"/><node id="b" uname="b"/></nodes>
    <resources>${resources}</resources><constraints>${constraints}</constraints>${topology}
    </configuration><status><node_state id="a" uname="a" ${up}/><node_state id="b" uname="b" ${up}/>
    </status></cib>`);
  if (!parsed.ok) throw new Error(parsed.error.issues.map(({ message }) => message).join("\n"));
  const { cib } = parsed.value;
  const { graph } = schedule(cib, 0);
  const mode = given.isTwoNode === true ? { twoNodes: { raceDelayMs: 10_000 } } : {};
  const settings = { ...SETTINGS, raceDelays: given.raceDelays };
  return failoverBudget({ cib, nodes: ["a", "b"], graph, settings, ...mode });
}

const PDU = device("pdu", "");
const GROUP = `<group id="g">${primitive("ip", "20s")}${primitive("fs", "60s")}</group>`;

const linesOf = ({ groups }: FailoverBudget): string[] =>
  groups.map(({ id, starts, maxMs }) => {
    const steps = starts.map((step) => `${step.resource} ${step.maxMs}`).join(", ");
    return `${id} ${maxMs}: ${steps}`;
  });

test("a group's budget is detection, fencing and its starts in sequence", () => {
  expect(linesOf(budget({ resources: PDU + GROUP + primitive("single", "7s") }))).toEqual([
    `g ${2_700 + 80_000 + 80_000}: ip 20000, fs 60000`,
    `single ${2_700 + 80_000 + 7_000}: single 7000`,
  ]);
});

test("parallel starts count as the longest of them", () => {
  const meta = `<meta_attributes id="m"><nvpair id="m1" name="ordered" value="false"/></meta_attributes>`;
  const resources = PDU + GROUP.replace(`<group id="g">`, `<group id="g">${meta}`);
  expect(linesOf(budget({ resources }))).toEqual(["g 142700: fs 60000"]);
});

test("a group's dependencies count, except for clones that already run", () => {
  const constraints = `<rsc_order id="q" first="first" then="g"/><rsc_order id="p" first="c" then="g"/>`;
  const clone = `<clone id="c">${primitive("everywhere", "500s")}</clone>`;
  const resources = PDU + clone + primitive("first", "5s") + GROUP;
  expect(linesOf(budget({ resources, constraints }))[1]).toBe(
    "g 167700: first 5000, ip 20000, fs 60000",
  );
});

test("disabled fencing adds no time, and a missing device means no failover", () => {
  expect(linesOf(budget({ resources: GROUP, options: "stonith-enabled=false" }))).toEqual([
    "g 82700: ip 20000, fs 60000",
  ]);
  expect(linesOf(budget({ resources: GROUP }))).toEqual(["g null: "]);
});

test("each device has its own timeout, and the total is their sum", () => {
  const quick = device("quick", "pcmk_off_timeout=2s pcmk_status_timeout=1s");
  const slow = device("slow", "pcmk_reboot_timeout=120s pcmk_delay_max=5s");
  const level = (index: number, devices: string): string =>
    `<fencing-level id="l${index}" target="a" index="${index}" devices="${devices}"/>`;
  const topology = `<fencing-topology>${level(1, "quick")}${level(2, "slow")}</fencing-topology>`;
  const { fencing } = budget({ resources: quick + slow, topology });
  // 2 s for the power command, up to 10 s until the device's status confirms the command, and 1 s
  // for the last status query
  const quickMs = 13_000;
  const slowMs = 5_000 + 120_000 + 40_000;
  const maxMs = quickMs + slowMs;
  expect(fencing).toEqual([
    {
      node: "a",
      steps: [
        { devices: ["quick"], level: 1, maxMs: quickMs },
        { devices: ["slow"], level: 2, maxMs: slowMs },
      ],
      maxMs,
    },
    { node: "b", steps: [{ devices: ["quick", "slow"], level: 1, maxMs }], maxMs },
  ]);
});

test.each([
  {
    parameters: "power_timeout=40 power_wait=30",
    want: /may take 70 s because of its power_wait and power_timeout, but is killed after 60 s, .* set pcmk_reboot_timeout to more than 70 s$/,
  },
  {
    parameters: "power_timeout=40 pcmk_reboot_timeout=30s",
    want: /may take 40 s because of its power_timeout, but is killed after 30 s, .* raise pcmk_reboot_timeout to/,
  },
])("warns if an agent may outlast its command timeout: $parameters", (given) => {
  const { warnings } = budget({ resources: device("d", given.parameters) });
  expect(warnings).toEqual([{ about: "d", message: expect.stringMatching(given.want) }]);
});

test("gives no warning for consistent timeouts", () => {
  const parameters = "pcmk_off_timeout=20s pcmk_delay_max=5s power_timeout=15";
  expect(budget({ resources: device("d", parameters) }).warnings).toEqual([]);
});

test("a node that keeps its power is waited for as long as pause-tolerance says", () => {
  expect(budget({ options: "pause-tolerance=30s" })).toMatchObject({
    pauseToleranceMs: 30_000,
    noticeMs: 30_000 + 3 * SETTINGS.beatIntervalMs,
  });
});

test.each([
  { name: "the default", given: { resources: GROUP + PDU }, want: 20_000 },
  {
    name: "priority-fencing-delay",
    given: { resources: GROUP + PDU, options: "priority-fencing-delay=25s" },
    want: 50_000,
  },
  {
    name: "the longer delay after a slow off",
    given: { resources: GROUP + PDU, raceDelays: [{ maxMs: 10_000 }, { maxMs: 17_000 }] },
    want: 34_000,
  },
  {
    name: "priority-fencing-delay, and the delay of the peer's device",
    given: {
      resources: GROUP + device("pdu", "pcmk_delay_max=5s"),
      options: "priority-fencing-delay=25s",
    },
    want: 55_000,
  },
  {
    name: "none if the device has a random delay",
    given: { resources: GROUP + device("pdu", "pcmk_delay_max=5s") },
    want: 0,
  },
])("two nodes: the total includes both race delays: $name", ({ given, want }) => {
  const [usual, two] = [budget(given), budget({ ...given, isTwoNode: true })];
  expect([usual.raceDelayMs, two.raceDelayMs]).toEqual([undefined, want]);
  expect(two.groups[0]?.maxMs).toBe(usual.groups[0]!.maxMs! + want + two.deviceWaitMs!);
});

test.each([
  { parameters: "pcmk_host_list=a,b", options: "", want: 40_000 },
  { parameters: "pcmk_host_list=a,b", options: "stonith-timeout=5s", want: 10_000 },
  { parameters: "pcmk_host_list=a,b pcmk_status_timeout=45s", options: "", want: 90_000 },
])("two nodes wait for two answers of the device: $want ms", ({ parameters, options, want }) => {
  const given = { resources: GROUP + device("pdu", parameters), options };
  const waits = [budget(given), budget({ ...given, isTwoNode: true })];
  expect(waits.map(({ deviceWaitMs }) => deviceWaitMs)).toEqual([undefined, want]);
});

test.each([
  { resources: GROUP + PDU, options: "stonith-enabled=false" },
  { resources: GROUP + PDU.replace("fence_x", "fence_brocade") },
])("two nodes never fail over unless a device cuts the power: %#", (given) => {
  expect(budget(given).groups[0]?.maxMs).toBeGreaterThan(0);
  expect(budget({ ...given, isTwoNode: true }).groups[0]?.maxMs).toBeNull();
});

test.each([
  { resources: PDU, want: 70_000 + 80_000 + 30_000 },
  { resources: PDU, isTwoNode: true, want: 3 * 70_000 + 80_000 + 30_000 },
  { resources: device("bmc", "pcmk_off_timeout=120s"), want: 120_000 + 160_000 + 30_000 },
  { resources: PDU.replace("fence_x", "fence_brocade"), want: undefined },
  { resources: PDU, options: "stonith-enabled=false", want: undefined },
])("a stale status adds its lag, a failed attempt and a pause: %#", ({ want, ...given }) => {
  expect(budget(given).afterRebootMs).toBe(want);
});
