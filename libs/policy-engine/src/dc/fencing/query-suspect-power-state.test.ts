import { parseCib } from "@quorate/cib";
import type { FenceReply, FenceRequest } from "@quorate/fencing-gateway";
import { expect, test } from "vitest";
import { createReplica } from "@quorate/replica";
import { PowerChecks } from "./query-suspect-power-state.ts";
import { RecentChecks } from "./recent-checks.ts";

const NODES = ["n1", "n2", "n3"];
const device = (id: string, type = "fence_x"): string =>
  `<primitive id="${id}" class="stonith" type="${type}"><instance_attributes id="${id}-i"><nvpair id="${id}-h" name="pcmk_host_list" value="n1 n2 n3"/></instance_attributes></primitive>`;
const level = (index: number, devices: string): string =>
  `<fencing-level id="l${index}" target="n3" index="${index}" devices="${devices}"/>`;

/** A DC on n1 that suspects n3. */
function bench({ devices = device("pdu"), levels = "", options = "" } = {}) {
  const topology = levels === "" ? "" : `<fencing-topology>${levels}</fencing-topology>`;
  const parsed = parseCib(
    `<cib admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config><cluster_property_set id="o">${options}</cluster_property_set></crm_config><nodes/><resources>${devices}</resources><constraints/>${topology}</configuration><status/></cib>`,
  );
  if (!parsed.ok) throw new Error("the document is invalid");
  const replica = createReplica(NODES, parsed.value.cib);
  const checks = new PowerChecks({
    node: "n1",
    name: "dc",
    replica,
    recentChecks: new RecentChecks(),
  });
  return {
    due: (
      nowMs: number,
      { episode = 1, leftMs = 600_000, inUse = [] as string[] } = {},
    ): FenceRequest[] => {
      const context = {
        suspects: [{ node: "n3", episode, silentMs: 600, leftMs }],
        authority: { term: 1, view: 1 },
        members: ["n1", "n2"],
        devicesInUse: new Set(inUse),
      };
      const effects = checks.advance(context, { nowMs, wallMs: 0 });
      return effects.flatMap((effect) => (effect.kind === "fenceRequest" ? effect.request : []));
    },
    answer: (request: FenceRequest, powered: boolean | null, nowMs = 0, outcome = "succeeded") => {
      const {
        fenceId,
        devices: [{ id } = { id: null }],
      } = request;
      const reply = { fenceId, outcome, powered, device: id } as FenceReply;
      return checks.onReply(reply, { nowMs, wallMs: 0 })?.devices ?? null;
    },
  };
}

test.each([
  { name: "off", outcome: "succeeded", powered: false, want: "pdu" },
  { name: "on", outcome: "succeeded", powered: true, want: null },
  { name: "no status", outcome: "succeeded", powered: null, want: null },
  { name: "an unknown result", outcome: "unknown", powered: false, want: null },
])("only a definite 'off' ends the wait: $name", ({ outcome, powered, want }) => {
  const { due, answer } = bench();
  expect(answer(due(0)[0]!, powered, 0, outcome)).toBe(want);
});

test("a node with two supplies is off when both are, or when another level says so", () => {
  const layout = {
    devices: ["left", "right", "bmc"].map((id) => device(id)).join(""),
    levels: level(1, "left,right") + level(2, "bmc"),
  };
  const first = bench(layout);
  const [left, right] = first.due(0);
  expect([first.answer(left!, false), first.answer(right!, false)]).toEqual([null, "left, right"]);
  const second = bench(layout);
  expect(second.answer(second.due(0)[2]!, false)).toBe("bmc");
});

test("checks become less frequent while a node stays silent", () => {
  const { due, answer } = bench();
  const times: number[] = [];
  for (let nowMs = 0; nowMs < 40_000; nowMs += 50) {
    for (const request of due(nowMs)) {
      times.push(nowMs / 1_000);
      answer(request, true, nowMs);
    }
  }
  expect(times).toEqual([0, 1, 3, 7, 15, 25, 35]);
});

test("a node that keeps falling silent is checked twelve times a minute at most", () => {
  const { due, answer } = bench();
  let count = 0;
  for (let episode = 0; episode < 60; episode += 1) {
    for (const request of due(episode * 1_000, { episode })) {
      count += 1;
      answer(request, true, episode * 1_000);
    }
  }
  expect(count).toBe(12);
});

test("a reply that belongs to an earlier silence is ignored", () => {
  const { due, answer } = bench();
  const [old] = due(0);
  due(5_000, { episode: 2 });
  expect(answer(old!, false)).toBeNull();
});

test("a check ends before the wait does", () => {
  expect(bench().due(0, { leftMs: 2_400 })).toMatchObject([{ timeoutMs: 2_400, isAdvisory: true }]);
  expect(bench().due(0, { leftMs: 100 })).toEqual([]);
});

test("a device in use for fencing is not checked, and a running check is cancelled once", () => {
  expect(bench().due(0, { inUse: ["pdu"] })).toEqual([]);
  const { due } = bench();
  due(0);
  expect(due(10, { inUse: ["pdu"] })).toMatchObject([{ devices: [], isAdvisory: true }]);
  expect(due(20, { inUse: ["pdu"] })).toEqual([]);
});

test("no check runs if fencing is disabled or the device cannot report the node's power", () => {
  const options = '<nvpair id="s" name="stonith-enabled" value="false"/>';
  expect(bench({ options }).due(0)).toEqual([]);
  expect(bench({ devices: device("ssh", "external/ssh") }).due(0)).toEqual([]);
});

test("a check that yielded to a fencing is retried after a short pause", () => {
  const { due, answer } = bench();
  answer(due(0)[0]!, null, 0, "refused");
  expect([due(100).length, due(300).length]).toEqual([0, 1]);
});
