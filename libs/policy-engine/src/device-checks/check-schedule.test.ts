import { parseCib } from "@quorate/cib";
import { expect, test } from "vitest";
import { type Command, type Replica, applyCommand, createReplica } from "@quorate/replica";
import { DeviceCheckSchedule, lastDeviceCheck } from "./check-schedule.ts";
import { deviceCheckWarnings } from "./check-warnings.ts";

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
  if (!parsed.ok) throw new Error("the document is valid");
  return parsed.value.cib;
}

/** A DC that is asked every second what is due; every question is answered at once. */
class Harness {
  readonly replica: Replica;
  readonly asked: string[] = [];
  readonly written: Command[] = [];
  /** Devices that do not answer. */
  readonly broken = new Set<string>();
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

  /** Another node leads from now on. */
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
      const result = { node, device: step.device.id, gateway, isProven, detail };
      for (const change of this.#watch.onResult(this.replica, result, time)) {
        const command = { ...change, requestId: `r${this.written.length}` };
        this.written.push(command);
        const { error } = applyCommand(this.replica, this.replica.applied + 1, command);
        expect(error).toBeNull();
      }
    }
  }

  warnings(atMs = this.nowMs): readonly string[] {
    return deviceCheckWarnings(this.replica, { intervalMs: INTERVAL, wallMs: WALL + atMs });
  }
}

test("every node is proven soon after the election, then once in an interval, spread out", () => {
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

test("a new DC proves everything again, and writes nothing that is known", () => {
  const harness = new Harness();
  harness.run(MINUTE);
  expect(harness.written).toHaveLength(3);
  harness.elect();
  harness.run(MINUTE);
  expect(harness.asked).toHaveLength(6);
  expect(harness.written).toHaveLength(3);
});

test("changed devices are proven soon; another change of the configuration asks nobody", () => {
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

test("one event when the way fails twice in a row, one when it works again", () => {
  const harness = new Harness(device("one", "a") + device("two", "b") + device("three", "c"));
  harness.run(MINUTE / 2);
  harness.broken.add("two");
  harness.run(INTERVAL);
  expect(harness.events).toEqual(["fencing.unproven b"]);
  harness.run(INTERVAL);
  expect(harness.events, "however often it was tried").toEqual(["fencing.unproven b"]);
  expect(harness.warnings()).toEqual([
    expect.stringMatching(
      /^b CANNOT BE FENCED for \d+ min now: two by a: no answer\. If it is lost/,
    ),
  ]);
  harness.broken.clear();
  harness.run(10 * MINUTE);
  expect(harness.events).toEqual(["fencing.unproven b", "fencing.proven b"]);
  expect(harness.warnings()).toEqual([]);
});

test("one answer that did not come is no news", () => {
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

test("nobody asks a device while a node is being fenced", () => {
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

test("plug-ins that cannot say whether a machine has power are left alone", () => {
  const harness = new Harness(device("ipmi", "a b c", "external/ssh"));
  harness.run(INTERVAL);
  expect(harness.asked).toEqual([]);
  expect(harness.warnings(10 * INTERVAL)).toEqual([]);
});

test("a proof that is not renewed counts no more", () => {
  const harness = new Harness();
  harness.run(MINUTE);
  expect(harness.warnings(2 * INTERVAL)).toEqual([]);
  expect(harness.warnings(4 * INTERVAL)).toEqual([
    "The way to fence a was last proven 4 h ago: `quorate fence rehearse` proves it now",
    expect.stringMatching(/^The way to fence b /),
    expect.stringMatching(/^The way to fence c /),
  ]);
  expect(new Harness().warnings(4 * INTERVAL)[0]).toMatch(/^The way to fence a was never proven/);
});

test("a failure that a manual rehearsal recorded is checked again within a minute", () => {
  const harness = new Harness();
  harness.run(MINUTE);
  const failed = { node: "c", name: "fencing-proof", value: "failed=5 no answer" };
  const command = { kind: "attribute", atMs: 1, requestId: "manual", ...failed } as const;
  applyCommand(harness.replica, harness.replica.applied + 1, command);
  harness.run(MINUTE);
  expect(harness.events).toEqual(["fencing.proven c"]);
});
