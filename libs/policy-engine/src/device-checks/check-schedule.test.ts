import { makeElement, parseCib } from "@quorate/cib";
import { overdueCheckFindings, targetFinding, uncheckedPermissionFindings } from "@quorate/health";
import { expect, test } from "vitest";
import {
  type Command,
  type Replica,
  applyCommand,
  changeNodeState,
  createReplica,
  withHistory,
} from "@quorate/replica";
import { DeviceCheckSchedule, lastDeviceCheck } from "./check-schedule.ts";
import { fenceTargets } from "../problems/cluster-findings.ts";

const MINUTE = 60_000;
const INTERVAL = 60 * MINUTE;
const WALL = 1_000_000_000_000;

const device = (id: string, hosts: string, agent = "fence_x"): string =>
  `<primitive id="${id}" class="stonith" type="${agent}"><instance_attributes id="${id}-i">
    <nvpair id="${id}-h" name="pcmk_host_list" value="${hosts}"/>
    </instance_attributes></primitive>`;

function cibOf(resources: string): Replica["cib"] {
  const states = ["a", "b", "c"].map(
    (node) => `<node_state id="${node}" uname="${node}" in_ccm="true"/>`,
  );
  const parsed =
    parseCib(`<cib admin_epoch="0" epoch="0" num_updates="0"><configuration><crm_config/>
    <nodes/><resources>${resources}</resources><constraints/></configuration>
    <status>${states.join("")}</status></cib>`);
  if (!parsed.ok) throw new Error("the test CIB is invalid");
  return parsed.value.cib;
}

/** A DC that polls the schedule every second. Every check is answered at once. */
class Harness {
  readonly replica: Replica;
  readonly asked: string[] = [];
  readonly written: Command[] = [];
  /** Devices that do not answer. */
  readonly broken = new Set<string>();
  /** Added to every result. */
  marks: { readonly isStatusOnly?: true } = {};
  nowMs = 0;
  #watch = new DeviceCheckSchedule({ intervalMs: INTERVAL });

  constructor(resources = device("pdu", "a b c")) {
    const names = ["a", "b", "c"];
    this.replica = createReplica(names, cibOf(resources));
    const members = names.map((node) => ({ node, bootId: `${node}1` }));
    this.replica.view = { id: 1, dc: "a", members, atMs: WALL };
  }

  get events(): string[] {
    return this.written.flatMap((one) => (one.kind === "alarm" ? `${one.type} ${one.node}` : []));
  }

  /** Simulates a change of DC. */
  elect(): void {
    this.#watch = new DeviceCheckSchedule({ intervalMs: INTERVAL });
  }

  run(forMs: number): void {
    for (const endMs = this.nowMs + forMs; this.nowMs < endMs; this.nowMs += 1_000) {
      const time = { nowMs: this.nowMs, wallMs: WALL + this.nowMs };
      const step = this.#watch.next(this.replica, time);
      if (step === null) continue;
      const { target: node, gateway } = step;
      const isProven = !this.broken.has(step.device.id);
      this.asked.push(`${node} ${step.device.id} at ${this.nowMs / 1_000}`);
      const detail = isProven ? "power on" : "no answer";
      const result = { node, device: step.device.id, gateway, isProven, detail, ...this.marks };
      for (const change of this.#watch.onResult(this.replica, result, time)) {
        const command = { ...change, requestId: `r${this.written.length}` };
        this.written.push(command);
        const { error } = applyCommand(this.replica, this.replica.applied + 1, command);
        expect(error).toBeNull();
      }
    }
  }

  warnings(atMs = this.nowMs): readonly string[] {
    const [{ replica }, wallMs] = [this, WALL + atMs];
    const targets = fenceTargets(replica, WALL);
    return [
      ...targets.flatMap((one) => targetFinding(one, replica, wallMs) ?? []),
      ...overdueCheckFindings(targets, replica, { intervalMs: INTERVAL, wallMs }),
    ].map(({ detail, text }) => detail ?? text);
  }
}

test("every node is checked soon after the election, then once per interval, staggered", () => {
  const harness = new Harness();
  harness.run(MINUTE);
  expect(harness.asked).toEqual(["a pdu at 10", "b pdu at 12", "c pdu at 14"]);
  expect(lastDeviceCheck(harness.replica, "b")).toEqual({
    provenAtMs: WALL + 12_000,
    failedSinceMs: null,
    detail: "",
  });
  harness.run(2 * INTERVAL - MINUTE);
  expect(harness.asked.slice(3).map((line) => line.split(" ")[0])).toEqual([
    "a",
    "b",
    "c",
    "a",
    "b",
  ]);
  expect(harness.events).toEqual([]);
  expect(harness.warnings()).toEqual([]);
});

test("a new version of a device's secret repeats the checks, and another secret does not", () => {
  const password = '<nvpair id="pw" name="password" value="secret:pdu"/>';
  const harness = new Harness(device("pdu", "a b c").replace("<nvpair", `${password}$&`));
  harness.run(MINUTE);
  harness.replica.documents.set("secret:other", { version: 50, text: "{}" });
  harness.run(MINUTE);
  harness.replica.documents.set("secret:pdu", { version: 51, text: "{}" });
  harness.run(MINUTE);
  expect(harness.asked.slice(3)).toEqual(["a pdu at 130", "b pdu at 132", "c pdu at 134"]);
});

test.each([
  { featureLevel: 9, drilled: [], want: [] },
  { featureLevel: 10, drilled: [], want: ["a, b, c"] },
  { featureLevel: 10, drilled: ["a", "c"], want: ["b"] },
])(
  "an unchecked permission to switch at level $featureLevel, drilled $drilled: $want",
  ({ featureLevel, drilled, want }) => {
    const harness = new Harness();
    harness.replica.featureLevel = featureLevel;
    harness.marks = { isStatusOnly: true };
    harness.run(MINUTE);
    expect(lastDeviceCheck(harness.replica, "b")?.provenAtMs).toBe(WALL + 12_000);
    const found = [...uncheckedPermissionFindings(fenceTargets(harness.replica, WALL), drilled)];
    expect(found.map(({ text }) => /devices of (.*) answer/.exec(text)?.[1])).toEqual(want);
  },
);

test("a new DC checks all nodes again, but does not rewrite fresh results", () => {
  const harness = new Harness();
  harness.run(MINUTE);
  expect(harness.written).toHaveLength(3);
  harness.elect();
  harness.run(MINUTE);
  expect(harness.asked).toHaveLength(6);
  expect(harness.written).toHaveLength(3);
});

test("a change of devices triggers checks, and other configuration changes do not", () => {
  const harness = new Harness();
  harness.run(MINUTE);
  harness.replica.cib = {
    ...harness.replica.cib,
    root: cibOf(`<!-- moved -->\n${device("pdu", "a b c")}`).root,
  };
  harness.run(MINUTE);
  expect(harness.asked).toHaveLength(3);
  harness.replica.cib = { ...harness.replica.cib, root: cibOf(device("new", "a b c")).root };
  harness.run(MINUTE);
  expect(harness.asked.slice(3).map((line) => line.split(" at ")[0])).toEqual([
    "a new",
    "b new",
    "c new",
  ]);
});

test("two failures in a row raise one event, and recovery raises another", () => {
  const harness = new Harness(device("one", "a") + device("two", "b") + device("three", "c"));
  harness.run(MINUTE / 2);
  harness.broken.add("two");
  harness.run(INTERVAL);
  expect(harness.events).toEqual(["fencing.unproven b"]);
  harness.run(INTERVAL);
  expect(harness.events, "however often it was tried").toEqual(["fencing.unproven b"]);
  expect(harness.warnings()).toEqual([
    expect.stringMatching(
      /^b CANNOT BE FENCED for \d+ min now: two via a: no answer\. If it is lost/,
    ),
  ]);
  harness.broken.clear();
  harness.run(10 * MINUTE);
  expect(harness.events).toEqual(["fencing.unproven b", "fencing.proven b"]);
  expect(harness.warnings()).toEqual([]);
});

test("a single failed check raises no event", () => {
  const harness = new Harness();
  harness.broken.add("pdu");
  harness.run(15_000);
  expect(harness.asked).toHaveLength(3);
  harness.broken.clear();
  harness.run(MINUTE);
  expect(harness.events).toEqual([]);
  expect(lastDeviceCheck(harness.replica, "a")).toMatchObject({ failedSinceMs: null });
});

test("one of two devices is enough, as it is for the fencing", () => {
  const harness = new Harness(device("one", "a b c") + device("two", "a b c"));
  harness.broken.add("one");
  harness.run(INTERVAL);
  expect(harness.events).toEqual([]);
  expect(harness.warnings()).toEqual([]);
});

test("no device is checked while a node is being fenced", () => {
  const harness = new Harness();
  const { replica } = harness;
  const head = { atMs: WALL, fenceId: "f", action: "off", gateway: "a", reason: "lost" } as const;
  const started = {
    ...head,
    kind: "fenceStarted",
    target: "c",
    bootId: null,
    devices: ["pdu"],
  } as const;
  applyCommand(replica, 1, started);
  harness.run(MINUTE);
  expect(harness.asked).toEqual([]);
  const ended = { kind: "fenceEnded", atMs: WALL, fenceId: "f", outcome: "failed" } as const;
  applyCommand(replica, 2, { ...ended, device: null, detail: "" });
  harness.run(MINUTE);
  expect(harness.asked).not.toEqual([]);
});

test("plug-ins that cannot report the power status are not checked", () => {
  const harness = new Harness(device("ipmi", "a b c", "external/ssh"));
  harness.run(INTERVAL);
  expect(harness.asked).toEqual([]);
  expect(harness.warnings(10 * INTERVAL)).toEqual([]);
});

test("an outdated check result causes a warning", () => {
  const harness = new Harness();
  harness.run(MINUTE);
  expect(harness.warnings(2 * INTERVAL)).toEqual([]);
  expect(harness.warnings(4 * INTERVAL)).toEqual([
    "The fence devices of a were last checked 4 h ago. To check them now, run `quorate fence rehearse`",
    expect.stringMatching(/^The fence devices of b /),
    expect.stringMatching(/^The fence devices of c /),
  ]);
  expect(new Harness().warnings(4 * INTERVAL)[0]).toMatch(
    /^The fence devices of a have never been checked/,
  );
});

test("a failure that a manual fence test recorded is checked again within a minute", () => {
  const harness = new Harness();
  harness.run(MINUTE);
  const failed = { node: "c", name: "fencing-proof", value: "failed=5 no answer" };
  const command = { kind: "attribute", atMs: 1, requestId: "manual", ...failed } as const;
  applyCommand(harness.replica, harness.replica.applied + 1, command);
  harness.run(MINUTE);
  expect(harness.events).toEqual(["fencing.proven c"]);
});

test.each([
  { name: "ends if the device works again", broken: [], events: [], kinds: [] },
  {
    name: "is announced if the check fails",
    broken: ["pdu"],
    events: ["fencing.unproven a", "fencing.unproven c"],
    kinds: ["a", "c"],
  },
])("a failed start shows at once, brings the check forward, and $name", (expected) => {
  const dc = new Harness();
  const unfenceable = (): string[] =>
    fenceTargets(dc.replica, WALL + dc.nowMs).flatMap(
      (one) => targetFinding(one, dc.replica, WALL + dc.nowMs)?.node ?? [],
    );
  dc.run(5 * MINUTE);
  const time = String((WALL + dc.nowMs) / 1_000);
  const start = { operation: "start", "rc-code": "1", "call-id": "1", "last-rc-change": time };
  const history = makeElement("lrm_resource", { id: "pdu", class: "stonith" }, [
    makeElement("lrm_rsc_op", start),
  ]);
  dc.replica.cib = changeNodeState(dc.replica.cib, "b", (state) => withHistory(state, [history]));
  expect(unfenceable()).toEqual(["a", "c"]);
  for (const id of expected.broken) dc.broken.add(id);
  dc.run(MINUTE);
  expect([dc.events, unfenceable()]).toEqual([expected.events, expected.kinds]);
});
