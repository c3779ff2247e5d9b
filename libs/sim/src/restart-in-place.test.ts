/** One of two nodes whose peer cannot be fenced keeps its resources, and restarts failed ones. */
import { Restartable } from "@quorate/policy-engine";
import { activeOn, transientAttribute } from "@quorate/replica";
import { describe, expect, test } from "vitest";
import { tryDirectedMutation } from "./directed/directed-mutation.ts";
import { RESTART_MUTATIONS, permitEverything } from "./directed/restart-mutations.ts";
import { RESTART_MS, moveTo, splitAfterMove, stepUntil } from "./directed/restart-scenarios.ts";
import { isIn, start } from "./directed/two-node-scenarios.ts";
import { during, replace } from "./faults/patch-methods.ts";
import { RECOVERY_MS, groupsOn } from "./faults/two-node-script.ts";
import type { WorldOptions } from "./world.ts";

const GROUP = ["g0-fs", "g0-ip"];

const withDefault =
  (name: string, value: string) =>
  (cib: string): string =>
    cib.replace('id="d1">', `$&<nvpair id="d-${name}" name="${name}" value="${value}"/>`);
const onFail =
  (value: string) =>
  (cib: string): string =>
    cib.replace('id="g0-fs-monitor"', `$& on-fail="${value}"`);

/** Starts two nodes that count failures, and records the stops and starts of g0 on n1. */
function cluster(options: Partial<WorldOptions> = {}) {
  const { stage, n1, n2 } = start({ monitoredDevices: true, ...options });
  const steps: string[] = [];
  const { checker } = stage.world;
  const spawned = checker.spawned.bind(checker);
  checker.spawned = (node, request) => {
    const { task, resource } = request.operation;
    if (node === n1 && task !== "monitor" && GROUP.includes(resource))
      steps.push(`${task} ${resource}`);
    spawned(node, request);
  };
  return {
    stage,
    n1,
    n2,
    steps,
    running: (): string[] => GROUP.filter((resource) => n1.active.has(resource)),
    failCount: (resource: string): string | null =>
      transientAttribute(n1.engine!.replica.cib, "n1", `fail-count-${resource}#monitor_2000`),
    fail: (resource: string): void => {
      n1.kill(resource);
      stage.run(RESTART_MS);
    },
  };
}

/** The same, after n2 has died together with its fence device. */
function alone(edit: (cib: string) => string = (cib) => cib, failureTimeout = "0") {
  const timeout = `"failure-timeout" value="${failureTimeout}"`;
  const all = cluster({
    edit: (cib) => edit(cib.replace('"failure-timeout" value="10s"', timeout)),
  });
  all.stage.world.power.fail("pdu", "login");
  all.n2.powerOff();
  all.stage.await("the fencing does not fail", RECOVERY_MS, isIn(all.n1, "fence-failed"));
  return all;
}

describe("a peer that cannot be fenced", () => {
  const disableDevice = (cib: string): string =>
    cib.replace(
      '<clone id="fencing">',
      '$&<meta_attributes id="m"><nvpair id="m1" name="target-role" value="Stopped"/>' +
        "</meta_attributes>",
    );
  const disableFencing = (cib: string): string =>
    cib.replace('"stonith-enabled" value="true"', '"stonith-enabled" value="false"');

  test.each([
    { name: "its device is disabled", options: { edit: disableDevice } },
    { name: "fencing is disabled", options: { edit: disableFencing } },
    { name: "it has only a watchdog", options: { watchdogs: true, fenceDevice: false } },
  ])("$name: the group keeps running, and is restarted when it fails", ({ options }) => {
    const { stage, n1, n2, steps, running, fail } = cluster(options);
    n2.powerOff();
    stage.run(15_000);
    expect([n1.engine!.twoNodes!.phase, steps]).toEqual(["cannot-fence", []]);
    fail("g0-fs");
    expect([running(), steps]).toEqual([GROUP, ["stop g0-fs", "start g0-fs"]]);
  });

  test("it came back without its SBD disk: the same", () => {
    const { stage, n1, n2, steps, running, fail } = cluster({ sbd: true, monitoredDevices: false });
    n2.powerOff();
    stage.await("n1 does not continue alone", RECOVERY_MS, isIn(n1, "sole-voter"));
    stage.disks.setFault("n2", stage.disks.paths, "errors");
    n2.powerOn();
    stage.await("n2 does not vote", RECOVERY_MS, isIn(n1, "ready"));
    n2.powerOff();
    stage.run(15_000);
    expect([n1.engine!.twoNodes!.phase, steps]).toEqual(["cannot-fence", []]);
    fail("g0-fs");
    expect(running()).toEqual(GROUP);
  });
});

describe("a restart in place", () => {
  test("follows the order of the group, and is monitored afterwards", () => {
    const { steps, running, fail } = alone();
    fail("g0-ip");
    expect(steps.splice(0)).toEqual(["stop g0-fs", "stop g0-ip", "start g0-ip", "start g0-fs"]);
    fail("g0-fs");
    expect([running(), steps]).toEqual([GROUP, ["stop g0-fs", "start g0-fs"]]);
  });

  test.each([
    { name: "on-fail=stop", edit: onFail("stop"), want: ["stop g0-fs"] },
    { name: "on-fail=block", edit: onFail("block"), want: [] },
    { name: "on-fail=ignore", edit: onFail("ignore"), want: [] },
    { name: "on-fail=fence", edit: onFail("fence"), want: [] },
    { name: "on-fail=standby", edit: onFail("standby"), want: ["stop g0-fs", "stop g0-ip"] },
  ])("does not happen with $name", ({ edit, want }) => {
    const { stage, steps, fail } = alone(edit);
    fail("g0-fs");
    stage.run(12_000);
    expect(steps).toEqual(want);
  });

  test("ends at the migration-threshold, also after a restart of the policy-engine", () => {
    const { stage, n1, running, fail } = alone(withDefault("migration-threshold", "2"));
    fail("g0-ip");
    expect(running()).toEqual(GROUP);
    n1.services.kill("policy-engine");
    n1.services.start("policy-engine");
    fail("g0-ip");
    stage.run(12_000);
    expect(running()).toEqual([]);
  });

  test.each([
    { name: "migration-threshold", edit: withDefault("migration-threshold", "1") },
    { name: "on-fail=stop", edit: onFail("stop") },
  ])("that $name has prevented happens after the failure-timeout", ({ edit }) => {
    const { stage, running, fail } = alone(edit, "9s");
    for (let round = 0; round < 2; round += 1) {
      fail("g0-fs");
      expect(running()).not.toContain("g0-fs");
      stage.run(12_000);
      expect(running()).toEqual(GROUP);
    }
  });

  test("does not happen once the DC has ordered a move", () => {
    const { stage, n1, n2, steps, running, fail } = cluster();
    stage.world.power.fail("pdu", "login");
    moveTo(stage, n2);
    const isDecided = (): boolean =>
      stage.dc.engine!.replica.decisions.get("g0-fs")?.at(-1)?.reason.to === "n2";
    // The decision is committed, but its first stop is refused
    n1.services.kill("executor");
    stepUntil(stage, isDecided);
    stage.cutOff(n1);
    stage.run(1_500);
    n1.services.start("executor");
    fail("g0-fs");
    expect([running(), steps]).toEqual([["g0-ip"], []]);
  });

  test("is not repeated after a failed start", () => {
    const { stage, steps, fail } = alone();
    stage.world.agentFaults = 1_000;
    fail("g0-fs");
    stage.world.agentFaults = 0;
    stage.run(12_000);
    expect(steps.filter((step) => step.startsWith("start"))).toEqual(["start g0-fs"]);
  });

  test("starts nothing after a failed stop", () => {
    const { stage, steps, fail } = alone();
    stage.world.stopsFail = true;
    fail("g0-fs");
    stage.world.stopsFail = false;
    stage.run(12_000);
    expect(steps).toEqual(["stop g0-fs"]);
  });

  test("waits longer each time for a resource that keeps failing", () => {
    const { stage, n1, steps } = alone();
    for (let ms = 0; ms < 60_000; ms += 500) {
      n1.kill("g0-fs");
      stage.run(500);
    }
    // After 0, 1, 2, 4, 8 and 16 s
    expect(steps.filter((step) => step === "start g0-fs")).toHaveLength(6);
  });

  test.each(["policy-engine", "executor"] as const)(
    "is completed after the %s has restarted between stop and start",
    (daemon) => {
      const { stage, n1, steps, running } = alone();
      n1.kill("g0-ip");
      // Hold back the first start until the daemon has been killed
      const undo = replace(Restartable, "has", (original) => {
        return function (this: Restartable, resource) {
          return steps.length < 2 && original.call(this, resource);
        };
      });
      during(undo, () => stage.run(RESTART_MS));
      expect(running()).toEqual([]);
      n1.services.kill(daemon);
      n1.services.start(daemon);
      stage.run(12_000);
      expect(steps).toEqual(["stop g0-fs", "stop g0-ip", "start g0-ip", "start g0-fs"]);
    },
  );

  test("tells the agent of a start that there is no quorum", () => {
    const { stage, fail } = alone();
    const { checker } = stage.world;
    const spawned = checker.spawned.bind(checker);
    const told: string[] = [];
    checker.spawned = (node, request) => {
      const { task, meta } = request.operation;
      if (meta["without_quorum"] === "true") told.push(task);
      spawned(node, request);
    };
    fail("g0-fs");
    expect(told).toEqual(["start"]);
  });

  test("stops nothing if the executor ignores the requests of a restart", () => {
    const { n1, steps, fail } = alone();
    const { loop } = n1.services.executor!;
    const request = loop.request.bind(loop);
    loop.request = (asked, ...rest) => {
      if (asked.kind !== "restartLocal" && asked.kind !== "repeatResults") request(asked, ...rest);
    };
    fail("g0-ip");
    expect(steps).toEqual([]);
  });
});

describe("when quorum returns", () => {
  test.each(["the peer boots", "the peer is confirmed off", "the device works"])(
    "because %s, the failures are counted and nothing is restarted again",
    (how) => {
      const { stage, n1, n2, steps, running, fail, failCount } = alone();
      fail("g0-fs");
      fail("g0-fs");
      steps.length = 0;
      if (how === "the peer is confirmed off")
        stage.send(n1, (about) => ({ kind: "fenceConfirmed", target: "n2", by: "root", ...about }));
      else stage.world.power.healAll();
      if (how === "the peer boots") n2.powerOn();
      stage.await("no failure is counted", 2 * RECOVERY_MS, () => failCount("g0-fs") !== null);
      stage.run(RESTART_MS);
      expect([failCount("g0-fs"), running(), steps]).toEqual(["2", GROUP, []]);
      expect(activeOn(n1.engine!.replica, "g0-fs")).toEqual(["n1"]);
      fail("g0-fs");
      stage.run(RESTART_MS);
      // The failures without quorum count towards the three after which the group moves
      const hosts = [n1, n2].map(({ active }) => GROUP.filter((resource) => active.has(resource)));
      const wanted = how === "the peer boots" ? [[], GROUP] : [GROUP, []];
      expect([failCount("g0-fs"), hosts]).toEqual(["3", wanted]);
    },
  );

  test("a resource that on-fail=stop has stopped stays stopped", () => {
    const { stage, n1, steps, fail, failCount } = alone(onFail("stop"));
    fail("g0-fs");
    stage.send(n1, (about) => ({ kind: "fenceConfirmed", target: "n2", by: "root", ...about }));
    stage.run(RESTART_MS);
    expect([failCount("g0-fs"), steps]).toEqual(["1", ["stop g0-fs"]]);
    expect(activeOn(n1.engine!.replica, "g0-fs")).toEqual([]);
  });

  test.each([1, 2, 3, 4])("during step %i of a restart, a move leaves one copy", (step) => {
    const { stage, n1, n2, steps, running } = cluster({ watchdogs: true, fenceDevice: false });
    stage.cutOff(n1);
    stage.run(2_000);
    n1.slowAgents = 1_000;
    n1.kill("g0-ip");
    stepUntil(stage, () => steps.length === step);
    stage.world.network.heal();
    stage.await("there is no DC", RECOVERY_MS, () => [n1, n2].every((n) => isIn(n, "ready")()));
    moveTo(stage, n2);
    stage.await("the group does not move", RECOVERY_MS, () => groupsOn(n2) === 1);
    expect(running()).toEqual([]);
  });
});

test.each(RESTART_MUTATIONS)("$name: its scenario fails only with the mutation", (mutation) => {
  const violation = expect.stringMatching(mutation.want);
  expect(tryDirectedMutation(mutation)).toEqual({ isFound: true, violation });
});

test.each([
  { name: "policy-engine", patch: permitEverything },
  { name: "executor", patch: () => replace(Restartable, "has", () => () => true) },
])("the $name alone keeps a moved resource from being restarted", ({ patch }) => {
  expect(() => during(patch(), splitAfterMove)).not.toThrow();
});

// The checkers of invariants 2 to 4 judge every step
test.each([1, 2, 3, 4])(
  "failures, moves and daemon restarts on a flapping link, seed %i",
  (seed) => {
    const edit = (cib: string): string =>
      cib.replace(/("stonith-enabled" value=)"true"/, '$1"false"');
    const { stage, n1, n2 } = start({ seed, edit });
    const { prng, network } = stage.world;
    const anyNode = (): typeof n1 => (prng.below(2) === 0 ? n1 : n2);
    const fail = (): void => [n1, n2].forEach((node) => node.kill(GROUP[prng.below(2)]!));
    const restart = (daemon: "policy-engine" | "executor") => (): void => {
      const { services } = anyNode();
      services.kill(daemon);
      services.start(daemon);
    };
    const faults = [fail, fail, restart("policy-engine"), restart("executor")];
    for (const node of [n1, n2]) node.slowAgents = 200;
    for (let round = 0; round < 6; round += 1) {
      if (stage.nodes.some(({ engine }) => engine?.raftStatus.role === "leader"))
        moveTo(stage, anyNode());
      stage.run(prng.below(300));
      stage.cutOff(n1);
      for (let count = 0; count < 3; count += 1) {
        faults[prng.below(faults.length)]!();
        stage.run(prng.below(3_000));
      }
      network.heal();
      stage.run(prng.below(4_000));
    }
    stage.run(RESTART_MS);
    stage.await("the group runs nowhere", 3 * RECOVERY_MS, () => groupsOn(n1) + groupsOn(n2) === 1);
  },
);
