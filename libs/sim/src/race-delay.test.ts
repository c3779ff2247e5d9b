/** The race delay of two nodes follows the measured time of the winner's `off` (ADR 0029). */
import { Prng } from "@quorate/core";
import { describe, expect, test } from "vitest";
import { isIn, start } from "./directed/two-node-scenarios.ts";
import { withLongFenceTimeout } from "./faults/two-node-races.ts";
import { TwoNodeScript } from "./faults/two-node-script.ts";
import { devicePlan } from "./world/fence-device-wiring.ts";

/** n1 runs the only group, so n2 yields. */
function cluster({ seed = 1, slowness = () => 0, layout = "one", pauseToleranceMs = 2_000 } = {}) {
  const edit = (cib) => withLongFenceTimeout(cib).replace('value="20s"', 'value="60s"');
  const initialNodes = layout === "each" ? ["n1", "n2"] : ["n1"];
  const plan = devicePlan({ layout, action: "off", initialNodes, prng: new Prng(seed) });
  const { stage, n1, n2 } = start({ seed, edit, plan, pauseToleranceMs });
  const { world } = stage;
  world.power.slowness = slowness;
  const rejoin = () => {
    world.network.heal();
    stage.await("the fencing does not end", 30_000, () => !n1.disk.isFencing("n2"));
    stage.run(1_000);
    n2.powerOn();
    new TwoNodeScript(world).awaitReady();
  };
  const awaitPeerFailover = () => stage.await("n1 is not alone", 60_000, isIn(n1, "sole-voter"));
  return {
    stage,
    n1,
    n2,
    fenceByHand() {
      world.expectFencing("n2");
      stage.setAttribute(n2, "terminate", "true");
      stage.await("n2 is not switched off", 30_000, () => !n2.powered);
      awaitPeerFailover();
      rejoin();
    },
    split(before = () => {}) {
      const { bootId } = n1;
      before();
      stage.cutOff(n1);
      awaitPeerFailover();
      stage.forbid("n1 is switched off too", 3_000, () => !n1.powered || n1.bootId !== bootId);
      rejoin();
    },
    cutPowerOfStandby() {
      world.power.unplug("n2");
      n2.powerOff();
      awaitPeerFailover();
      rejoin();
    },
    /** Returns the seconds beyond `pause-tolerance` until n2 begins to fence the crashed n1. */
    secondsUntilFencing() {
      const fromMs = world.queue.nowMs + world.pauseToleranceMs + 200;
      n1.crash();
      stage.await("n2 does not fence", 90_000, () => n2.disk.isFencing("n1"));
      return Math.round((world.queue.nowMs - fromMs) / 500) / 2;
    },
  };
}

const offTakes = (ms) => (request) => (request.action === "off" && request.isOn ? ms : 0);

test.each([
  { name: "no fencing", before: [], want: 10 },
  { name: "a fencing by hand", before: ["fenceByHand"], want: 1.5 },
  { name: "a split", before: ["split"], want: 1.5 },
  { name: "a fencing of a machine that was off", before: ["cutPowerOfStandby"], want: 10 },
  { name: "an off of 2 s", before: ["fenceByHand"], slowness: offTakes(2_000), want: 4.5 },
  { name: "an off of 8 s", before: ["fenceByHand"], slowness: offTakes(8_000), want: 13.5 },
  {
    name: "an off of 2 s, and three of a machine that was off",
    before: ["split", "cutPowerOfStandby", "cutPowerOfStandby", "cutPowerOfStandby"],
    slowness: offTakes(2_000),
    want: 4.5,
  },
  {
    name: "a split with a slow device",
    before: ["split"],
    slowness: () => 700,
    pauseToleranceMs: 2_500,
    want: 3.5,
  },
  { name: "a fencing through two power supplies", before: ["split"], layout: "pair", want: 1.5 },
  { name: "a fencing with an untimed second level", before: ["split"], layout: "levels", want: 10 },
])("after $name, the standby waits $want s", ({ before, want, ...options }) => {
  const pair = cluster(options);
  for (const step of before) pair[step]();
  expect(pair.secondsUntilFencing()).toBe(want);
});

test.each([
  { parameter: "ip", want: 10 },
  { parameter: "password", want: 1.5 },
])("after a change of the device's $parameter, the standby waits $want s", (row) => {
  const pair = cluster();
  pair.fenceByHand();
  const xml = `<instance_attributes id="new"><nvpair id="n" name="${row.parameter}" value="x"/></instance_attributes>`;
  const operation = { kind: "create", section: "resources", xml, parentId: "pdu" };
  pair.stage.send(pair.n1, (about) => ({ kind: "cib", by: "root", operation, ...about }));
  pair.stage.run(3_000);
  expect(pair.secondsUntilFencing()).toBe(row.want);
});

test("a device that has become slow gets more time than it needed when it was timed", () => {
  const pair = cluster();
  pair.fenceByHand();
  pair.stage.world.power.slowness = ({ action, target }) =>
    action === "off" && target === "n2" ? 4_000 : 1_500;
  pair.split();
});

test.each([
  { name: "fails in one direction first", steps: [["n1>n2", 4_000]] },
  {
    name: "returns briefly in one direction",
    steps: [
      ["n1>n2 n2>n1", 3_500],
      ["n1>n2", 150],
    ],
  },
])("the primary survives a link that $name", ({ steps }) => {
  const pair = cluster({ slowness: offTakes(1_000), pauseToleranceMs: 10_000 });
  const { cut } = pair.stage.world.network;
  pair.split();
  pair.split(() => {
    for (const [directions, lastsMs] of steps) {
      cut.clear();
      for (const direction of directions.split(" ")) cut.add(direction);
      pair.stage.run(lastsMs);
    }
  });
  expect(pair.stage.world.power.commands.filter(({ target }) => target === "n1")).toEqual([]);
});

test("a node without a carrier spends no time on a dead device in the second round", () => {
  const { stage, n1, n2 } = cluster({ layout: "levels" });
  const { power, queue, pauseToleranceMs } = stage.world;
  n1.engine.setCarrierSource({ hasLostCarrier: true });
  power.destroy(power.plan.devices[0].id);
  const deadlineMs = queue.nowMs + pauseToleranceMs;
  n2.crash();
  stage.await("n1 is not alone", 150_000, isIn(n1, "sole-voter"));
  expect(Math.floor((queue.nowMs - deadlineMs) / 5_000) * 5).toBe(40);
});

test("a pause of one node does not shorten the tolerance for the other", () => {
  const { stage, n1, n2 } = cluster({ pauseToleranceMs: 10_000 });
  const pause = { stopsClock: false, buffered: 2_000, readsFirst: true };
  stage.run(1_000);
  n1.pause({ ...pause, lastsMs: 3_000 });
  stage.run(3_000.1);
  n2.pause({ ...pause, lastsMs: 9_700 });
  stage.run(13_000);
  expect(stage.world.power.commands).toEqual([]);
});

test("a machine that loses its power late in the wait is not timed", () => {
  const pair = cluster({ slowness: offTakes(4_000), pauseToleranceMs: 10_000 });
  pair.stage.cutOff(pair.n1);
  pair.stage.run(8_500);
  pair.cutPowerOfStandby();
  expect(pair.secondsUntilFencing()).toBe(10);
});

describe.each([
  { name: "a quick device", slowness: () => 0 },
  { name: "a slow device", slowness: () => 1_000 },
  { name: "a slow BMC on the standby", slowness: ({ target }) => (target === "n2" ? 3_000 : 0) },
  { name: "a slow BMC on the primary", slowness: ({ target }) => (target === "n1" ? 3_000 : 0) },
  { name: "a quick status and a slow off", slowness: offTakes(5_000) },
  { name: "an off that outlasts the default delay", slowness: offTakes(11_000) },
])("with $name", ({ slowness }) => {
  test("only the primary survives three splits", () => {
    const prng = new Prng(1);
    const varying = (request) => (slowness(request) * (80 + prng.below(40))) / 100;
    const pair = cluster({ slowness: varying, layout: "each" });
    pair.fenceByHand();
    for (let round = 0; round < 3; round += 1) pair.split();
    expect(pair.stage.world.power.commands.filter(({ target }) => target === "n1")).toEqual([]);
  });
});
