/** The fence race of two nodes, of which one or both have no carrier to their clients. */
import { expect, test } from "vitest";
import { clone, pairs, prefer, primitive } from "./directed/scripted-cib.ts";
import { ScriptedSite, type ScriptedSiteOptions } from "./directed/scripted-site.ts";

const TOLERANCE_MS = 10_000;
const OFF_MS = 4_000;

/** n2 has more at stake. `cut` lists the nodes that lose their carrier when the link is split. */
function pair(dc: string, cut: string, options: Partial<ScriptedSiteOptions> = {}) {
  const site = new ScriptedSite({
    nodes: 2,
    resources: primitive("vip", { priority: 10 }) + clone("proxy"),
    constraints: prefer("vip", "n2", 500),
    world: { watches: true },
    ...options,
  });
  site.need("vip", () => site.on("vip")[0] === "n2");
  site.lead(site.node(dc));
  site.run(22_000);
  site.world.power.slowness = ({ action }) => (action === "off" ? OFF_MS : 200);
  const setCarriers = (lost: string): void => {
    for (const { name, engine } of site.nodes)
      engine?.setCarrierSource({ hasLostCarrier: lost.includes(name) });
  };
  setCarriers(cut);
  site.split(site.node("n2"));
  const deadlineMs = site.now + TOLERANCE_MS;
  /** Returns the target of each `off`, and the seconds from the deadline, rounded down to five. */
  const offs = (): string => {
    site.need("an off", () => site.offs.length > 0, 200_000, 500);
    site.run(2 * OFF_MS);
    return site.world.power.commands
      .filter(({ action }) => action === "off")
      .map(({ target, atMs }) => `${target} at ${5 * Math.floor((atMs - deadlineMs) / 5_000)}`)
      .join();
  };
  const bootIds = site.nodes.map(({ bootId }) => bootId);
  /** Returns the nodes that still run when the first `off` and any simultaneous one have ended. */
  const survivors = (): string[] => {
    const running = () => site.nodes.filter((one, at) => one.powered && one.bootId === bootIds[at]);
    site.need("an off", () => running().length < 2, 200_000, 500);
    site.run(3 * OFF_MS);
    return running().map(({ name }) => name);
  };
  return { site, setCarriers, offs, survivors };
}

/** Gives each node a PDU beside its BMC: as a second level, or as an alternative. */
function withPdus(kind: string, timeout: string): Partial<ScriptedSiteOptions> {
  const names = ["n1", "n2"];
  const kinds = ["bmc", "bmc-pdu"];
  const circuits = kinds.map((one) => names.map((name) => `${one}-${name}`));
  const devices = circuits.flatMap((ids) =>
    ids.map((id, at) => ({ id, feeds: [names[at]!], unreachedFrom: new Set<string>() })),
  );
  const pdus = names.map((name) => {
    const id = `bmc-pdu-${name}`;
    const parameters = pairs("instance_attributes", `${id}-p`, {
      pcmk_host_list: name,
      quorate_effect: "ends-boot",
      quorate_confirmation: "status",
    });
    return `<primitive id="${id}" class="stonith" type="fence_simulated">${parameters}</primitive>`;
  });
  const levels = devices.map(
    ({ id, feeds }, at) =>
      `<fencing-level id="${id}-l" target="${feeds[0]}" index="${at + 1}" devices="${id}"/>`,
  );
  return {
    resources: primitive("vip") + pdus.join(""),
    topology: kind === "level" ? `<fencing-topology>${levels.join("")}</fencing-topology>` : "",
    properties: { "stonith-timeout": timeout },
    world: { watches: true, plan: { layout: "each", action: "reboot", devices, circuits } },
  };
}

/** Lets the first device of n2 answer until it gets an `off`. */
function hangOnOff({ world: { power } }: ScriptedSite): void {
  let first: string | undefined;
  power.onCommand = ({ device, target }) => {
    if (target === "n2") power.fail((first ??= device), "unreachable");
  };
}

test.each(
  [
    { cut: "", want: "n1 at 0" },
    { cut: "n1", want: "n1 at 0" },
    { cut: "n2", want: "n2 at 10" },
    { cut: "n1 n2", want: "n1 at 40" },
  ].flatMap((row) => ["n1", "n2"].map((dc) => ({ ...row, dc }))),
)("without a carrier on [$cut] and DC $dc, the off is for $want s", ({ dc, cut, want }) => {
  expect(pair(dc, cut).offs()).toBe(want);
});

test("a carrier outranks priority-fencing-delay", () => {
  const properties = { "priority-fencing-delay": "25s" };
  expect(pair("n1", "n2", { properties }).offs()).toBe("n2 at 25");
});

test.each([
  { cut: "n1", want: "n1 at 20" },
  { cut: "n2", want: "n2 at 10" },
  { cut: "n1 n2", want: "n2 at 50" },
])("a DC that cannot know its role keeps clear of its peer: [$cut]", ({ cut, want }) => {
  const { site, offs } = pair("n2", cut);
  site.node("n2").kill("vip");
  expect(offs()).toBe(want);
});

test("the wait is decided once, and the status says why it is long", () => {
  const { site, setCarriers, offs } = pair("n1", "n2");
  site.node("n1").crash();
  site.run(3_000);
  setCarriers("");
  site.run(20_000);
  expect(site.node("n2").engine!.twoNodes?.message).toMatch(
    /^n1 does not respond, and will be fenced in 2\d.* \(n2 had no carrier to its clients/,
  );
  expect(offs()).toBe("n1 at 40");
});

test("a carrier that is lost after the deadline changes nothing", () => {
  const { site, setCarriers, offs } = pair("n1", "");
  site.node("n2").crash();
  site.run(TOLERANCE_MS + 3_000);
  setCarriers("n1");
  expect(offs()).toBe("n2 at 10");
});

test("a peer that is reported off is not waited for", () => {
  const { site, offs } = pair("n1", "n2");
  site.world.power.unplug("n1");
  site.node("n1").powerOff();
  expect(offs()).toBe("n1 at -10");
});

// The failure moves the turn of n1 across that of n2 in the second round
test.each(
  ["n2", "n1 n2"].flatMap((cut) =>
    ["bmc-n2", "bmc-n1 bmc-n2"].flatMap((devices) =>
      [20, 28, 36, 52].map((seconds) => ({ cut, devices, seconds })),
    ),
  ),
)("one node survives: no carrier on $cut, and $devices down for $seconds s", (row) => {
  const { site, survivors } = pair("n1", row.cut);
  const { power } = site.world;
  power.slowness = ({ action }) => (action === "off" ? 2 * OFF_MS : 200);
  for (const device of row.devices.split(" ")) power.fail(device, "login");
  site.run(1_000 * row.seconds);
  power.healAll();
  expect(survivors()).toHaveLength(1);
});

// With 15 s, n1 would reach the second device just when n2 fences in the second round
test.each(
  ["level", "alternative"].flatMap((kind) => [
    { kind, timeout: "5s", want: "n1" },
    { kind, timeout: "15s", want: "n2" },
  ]),
)("$want survives if a device of n2 hangs for $timeout before the next $kind", (row) => {
  const { site, survivors } = pair("n1", "n2", withPdus(row.kind, row.timeout));
  hangOnOff(site);
  expect(survivors()).toEqual([row.want]);
});

test.each(["15s", "30s"])("a dead peer is fenced although its BMC hangs for %s", (timeout) => {
  const { site } = pair("n1", "", withPdus("level", timeout));
  hangOnOff(site);
  site.node("n2").crash();
  expect(site.within(120_000, () => site.on("vip").includes("n1"), 500)).toBe(true);
});

// Each fault moves the deadline of n1 by about the time between its turn and that of n2
test.each([28, 30])("one node survives if a policy-engine restarts after %i s", (seconds) => {
  const { site, survivors } = pair("n1", "n2", { properties: { "pause-tolerance": "30s" } });
  site.run(1_000 * seconds);
  site.node("n1").services.kill("policy-engine");
  site.run(500);
  site.node("n1").services.start("policy-engine");
  expect(survivors()).toHaveLength(1);
});

test.each([28, 31])("one node survives if n1 pauses for %i s of its wait", (seconds) => {
  const { site, survivors } = pair("n1", "n2");
  site.run(5_000);
  const lastsMs = 1_000 * seconds;
  site.node("n1").pause({ lastsMs, stopsClock: false, buffered: 2_000, readsFirst: true });
  expect(survivors()).toHaveLength(1);
});
