/** Tests what the readings of the plugs of the node `c` make of its fencing plan. */
import { parseCib } from "@quorate/cib";
import { FEATURE_LEVEL, LOWEST_LEVEL } from "@quorate/core";
import { fenceDevices, fencePlan, nodeOutlets } from "@quorate/fencing-gateway";
import {
  type Command,
  type Replica,
  applyCommand,
  createReplica,
  restoreReplica,
  stateOf,
} from "@quorate/replica";
import { expect, test } from "vitest";
import { attemptQuery } from "../fence-state/fence-planning.ts";
import { inTrustedOrder } from "../fence-state/level-order.ts";
import { StaleOffTimer } from "../liveness/stale-off-timer.ts";
import { clusterFindings } from "../problems/cluster-findings.ts";
import { type OffPlugs, PlugRecorder } from "./plug-recorder.ts";
import { statusRequest } from "./status-request.ts";

const LAG_MS = 70_000;

interface Setup {
  /** The plug of `c` on each device. */
  readonly plugs: Readonly<Record<string, string>>;
  readonly levels?: readonly string[];
  /** A further parameter of every device. */
  readonly nvpair?: readonly [name: string, value: string];
}

const TWO_SUPPLIES = { plugs: { left: "1", right: "1", bmc: "1" }, levels: ["left,right", "bmc"] };

function cibOf({ plugs, levels = [], nvpair }: Setup): Replica["cib"] {
  const extra = (id: string): string =>
    nvpair === undefined ? "" : `<nvpair id="${id}-x" name="${nvpair[0]}" value="${nvpair[1]}"/>`;
  const agents: Record<string, string> = { san: "fence_brocade", dump: "fence_kdump" };
  const devices = Object.entries(plugs).map(
    ([id, plug]) => `<primitive id="${id}" class="stonith" type="${agents[id] ?? "fence_apc"}">
      <instance_attributes id="${id}-i">
      <nvpair id="${id}-h" name="pcmk_host_map" value="c:${plug}"/>
      <nvpair id="${id}-a" name="ip" value="${id.replace("new-", "")}"/>${extra(id)}
      </instance_attributes></primitive>`,
  );
  const topology = levels.map(
    (ids, at) => `<fencing-level id="l${at}" target="c" index="${at + 1}" devices="${ids}"/>`,
  );
  const parsed = parseCib(`<cib admin_epoch="0" epoch="1" num_updates="0"><configuration>
    <crm_config/><nodes/><resources>${devices.join("")}</resources><constraints/>
    <fencing-topology>${topology.join("")}</fencing-topology></configuration><status/></cib>`);
  if (!parsed.ok) throw new Error("the document is invalid");
  return parsed.value.cib;
}

class Site {
  readonly replica: Replica;
  /** The boot with which `c` answers, or null if it has no power. */
  running: string | null = null;
  entries = 0;
  readonly #lag: StaleOffTimer;
  readonly #recorder: PlugRecorder;
  #nowMs = 0;

  constructor(setup: Setup, featureLevel = FEATURE_LEVEL) {
    this.replica = { ...createReplica(["a", "b", "c"], cibOf(setup)), featureLevel };
    this.#lag = new StaleOffTimer(this.replica);
    this.#recorder = new PlugRecorder({
      name: "a",
      replica: this.replica,
      lag: this.#lag,
      nowMs: () => this.#nowMs,
      askBoot: (from, id) => {
        if (this.running !== null) this.#recorder.onBootAnswer({ from, id, bootId: this.running });
      },
      submit: (command) => this.commit(command),
    });
    this.join("first");
  }

  /** The levels of a fencing in their order. `|` separates alternatives. */
  get plan(): string {
    const plan = inTrustedOrder(this.replica, "c", fencePlan(attemptQuery(this.replica, "c")));
    const parts = plan.map((level) => level.map((part) => part.map(({ id }) => id).join("|")));
    return parts.map((level) => level.join()).join(" ");
  }

  /** The devices whose "off" would confirm no fencing now. */
  get stale(): string {
    const devices = fenceDevices(this.replica.cib.root);
    const request = statusRequest({ target: "c", device: devices[0]!, gateway: "a" }, "f");
    const { staleOffMs = {} } = this.#lag.addTo({ ...request, devices }, this.#nowMs);
    return Object.keys(staleOffMs).join();
  }

  get conditions(): readonly string[] {
    const found = clusterFindings(this.replica, 0).filter(({ kind }) => kind === "miswired");
    return found.map(({ severity, summary }) => `${severity}: ${summary}`);
  }

  join(bootId: string): void {
    const { nodes } = this.replica;
    nodes.set("c", { ...nodes.get("c")!, condition: "member", bootId });
    this.replica.applied += 1;
    this.running = bootId;
    this.#lag.tick(this.#nowMs);
  }

  reboot(device: string, outcome: "succeeded" | "failed" = "succeeded"): void {
    const bootId = this.replica.nodes.get("c")!.bootId;
    const about = { target: "c", gateway: "b", devices: [device], reason: "lost", bootId };
    this.commit({ kind: "fenceStarted", atMs: 0, fenceId: "f", action: "reboot", ...about });
    const result = { outcome, device, detail: "" };
    this.commit({ kind: "fenceEnded", atMs: 0, fenceId: "f", ...result });
    this.join("second");
  }

  commit(command: Command): void {
    this.entries += 1;
    applyCommand(this.replica, this.replica.applied + 1, command);
  }

  /** Reads one round, such as `left+ right- pdu/1-`. The number selects an outlet of the plug. */
  read(statuses: string): void {
    const round: OffPlugs = new Map();
    for (const status of statuses.split(" ")) {
      const [id, outlet] = status.slice(0, -1).split("/");
      const whole = fenceDevices(this.replica.cib.root).find((one) => one.id === id)!;
      const device = outlet === undefined ? whole : nodeOutlets(whole, "c")[Number(outlet)]!.device;
      this.#recorder.onRequest(statusRequest({ target: "c", device, gateway: "a" }, status), round);
      const answer = { device: whole.id, powered: status.endsWith("+"), detail: "", targets: [] };
      this.#recorder.onReply({ fenceId: status, outcome: "succeeded", ...answer, elapsedMs: 0 });
    }
    this.run(2_000);
  }

  run(lastsMs: number): void {
    for (const endMs = this.#nowMs + lastsMs; this.#nowMs < endMs;) {
      this.#nowMs += 500;
      this.#recorder.tick({ nowMs: this.#nowMs, wallMs: this.#nowMs });
    }
  }
}

function afterLag(setup: Setup): Site {
  const site = new Site(setup);
  site.run(LAG_MS);
  return site;
}

test.each([
  { name: "one supply off", rounds: ["left- right+"], want: "left,right bmc" },
  { name: "the supplies off in turn", rounds: ["left-", "right-"], want: "bmc left,right" },
  { name: "both supplies off", rounds: ["left- right-"], want: "bmc" },
  { name: "both off, and then on", rounds: ["left- right-", "left+ right+"], want: "bmc" },
  { name: "the only plug of a level off", rounds: ["bmc-"], want: "left,right" },
])('after all plugs have shown "on": $name', ({ rounds, want }) => {
  const site = afterLag(TWO_SUPPLIES);
  site.read("left+ right+ bmc+");
  for (const round of rounds) site.read(round);
  expect(site.plan).toBe(want);
});

test('a plug that has never shown "on" disproves its level, until it is cleared', () => {
  const site = afterLag(TWO_SUPPLIES);
  site.read("left+ right- bmc+");
  site.read("right+");
  expect([site.plan, site.conditions]).toEqual([
    "bmc",
    ['warning: right (plug 1) showed "off" while c was running, and may not fence it'],
  ]);
  const change = { kind: "clear", nodes: ["c"] } as const;
  site.commit({ kind: "drill", atMs: 0, requestId: "r", by: "root", change });
  expect([site.plan, site.conditions]).toEqual(["left,right bmc", []]);
});

test("an unused outlet does not hide behind the other outlet of its plug", () => {
  const site = new Site({ plugs: { pdu: "2,3" } });
  site.read("pdu+");
  expect(site.stale).toBe("pdu");
  site.read("pdu/0+ pdu/1-");
  expect([site.plan, site.conditions]).toEqual([
    "",
    [expect.stringMatching(/^critical: pdu \(plug 3\) showed "off"/)],
  ]);
});

test("a disproof outlasts a snapshot and a new device id, and ends with the mapping", () => {
  const site = afterLag({ plugs: { pdu: "2", bmc: "1" } });
  site.read("pdu-");
  const stored = JSON.stringify(stateOf(site.replica));
  site.replica.plugs = new Map();
  restoreReplica(site.replica, JSON.parse(stored));
  site.replica.cib = cibOf({ plugs: { "new-pdu": "2", bmc: "1" } });
  expect(site.plan).toBe("bmc");
  site.replica.cib = cibOf({ plugs: { pdu: "3", bmc: "1" } });
  site.read("pdu+");
  expect([site.plan, site.replica.plugs.get("c")!.length]).toEqual(["pdu|bmc", 1]);
});

test.each([null, "second"])('"off" disproves nothing if the node then answers as %s', (running) => {
  const site = afterLag({ plugs: { pdu: "2" } });
  site.running = running;
  site.read("pdu-");
  site.run(LAG_MS);
  expect([site.plan, site.entries]).toEqual(["pdu", 0]);
});

test('a disproof within the lag outlasts the lag, and ends with an "on"', () => {
  const site = new Site({ plugs: { pdu: "2", bmc: "1" } });
  site.read("pdu-");
  site.run(LAG_MS);
  expect([site.plan, site.stale]).toEqual(["bmc|pdu", "pdu,bmc"]);
  site.read("pdu+");
  expect([site.plan, site.stale, site.conditions]).toEqual(["pdu|bmc", "bmc", []]);
});

test("a disproved level is not tried if its reboot cannot be verified", () => {
  const site = new Site({ plugs: { pdu: "2" }, nvpair: ["pcmk_reboot_action", "cycle"] });
  site.read("pdu-");
  expect(site.plan).toBe("");
  site.read("pdu+");
  expect(site.plan).toBe("pdu");
});

test('a reboot that has brought a new boot makes its "on" count', () => {
  const site = new Site(TWO_SUPPLIES);
  site.reboot("left,right");
  site.read("left+ right+");
  site.run(LAG_MS);
  site.read("left- right+");
  expect([site.plan, site.conditions]).toEqual(["left,right bmc", []]);
});

test("a slow device is not disproved for good by its first reboot", () => {
  const site = new Site({ plugs: { bmc: "1" } });
  site.reboot("bmc");
  site.read("bmc-");
  site.read("bmc+");
  expect([site.plan, site.conditions]).toEqual(["bmc", []]);
});

test('a plug whose only "on" may be that of a failed reboot is reported', () => {
  const site = new Site({ plugs: { pdu: "2", bmc: "1" } });
  const unproven = () =>
    clusterFindings(site.replica, 0).filter(({ kind }) => kind === "plug-unproven");
  site.reboot("pdu", "failed");
  site.read("pdu+ bmc+");
  site.run(LAG_MS);
  expect([site.stale, unproven()]).toMatchObject([
    "pdu",
    [{ severity: "warning", summary: expect.stringMatching(/^pdu \(plug 2\) may not feed c/) }],
  ]);
});

test('the "on" of a failed reboot does not end a disproof', () => {
  const site = new Site({ plugs: { pdu: "2", bmc: "1" } });
  site.read("pdu-");
  site.reboot("pdu", "failed");
  site.read("pdu+");
  site.run(LAG_MS);
  site.read("pdu+");
  expect(site.plan).toBe("bmc");
});

test.each([
  { before: "bmc+", after: ["pdu+", "pdu+"], want: "bmc|pdu" },
  { before: "bmc+", after: ["pdu-", "pdu+"], want: "bmc" },
  { before: "pdu+", after: ["pdu-", "pdu+"], want: "pdu|bmc" },
])(
  'the "on" of a failed reboot proves nothing: $before, then $after',
  ({ before, after, want }) => {
    const site = new Site({ plugs: { pdu: "2", bmc: "1" } });
    site.read(before);
    site.reboot("pdu", "failed");
    for (const round of [...after, "bmc+"]) {
      site.read(round);
      site.run(LAG_MS);
    }
    expect(site.plan).toBe(want);
  },
);

test('after a boot, "on" is current only on the device that has shown the last boot as off', () => {
  const site = new Site({ plugs: { pdu: "2", bmc: "1" } });
  expect(site.stale).toBe("pdu,bmc");
  site.read("pdu+ bmc+");
  expect(site.stale).toBe("");
  site.reboot("pdu");
  site.read("pdu+ bmc+");
  expect(site.stale).toBe("bmc");
  site.run(LAG_MS);
  expect(site.stale).toBe("");
});

test("devices that show no power are exempt, and keep their places", () => {
  const plugs = { dump: "1", pdu: "2", san: "1", bmc: "1" };
  const site = new Site({ plugs, levels: Object.keys(plugs) });
  site.read("dump- san- bmc+");
  expect([site.plan, site.stale]).toEqual(["dump bmc san pdu", "pdu"]);
});

test.each([
  { level: FEATURE_LEVEL, bootId: "first", want: "pdu" },
  { level: FEATURE_LEVEL, bootId: null, want: "" },
  { level: LOWEST_LEVEL, bootId: "first", want: "" },
])("an unread plug after the lag: level $level, boot $bootId", ({ level, bootId, want }) => {
  const site = new Site({ plugs: { pdu: "2" } }, level);
  const { nodes } = site.replica;
  nodes.set("c", { ...nodes.get("c")!, bootId });
  site.run(LAG_MS);
  expect(site.stale).toBe(want);
});

test("a reading that changes nothing is not written", () => {
  const site = afterLag(TWO_SUPPLIES);
  site.read("left+ right+ bmc+");
  site.read("left-");
  const { entries } = site;
  site.read("left- right+ bmc+");
  expect(site.entries).toBe(entries);
});

test('at the previous feature level nothing is written, and "off" waits for the lag', () => {
  const site = new Site({ plugs: { pdu: "2" } }, LOWEST_LEVEL);
  site.read("pdu+");
  expect([site.entries, site.stale]).toEqual([0, "pdu"]);
});
