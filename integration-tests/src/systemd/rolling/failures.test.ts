/** A rolling reboot halts at the first failure, and runs only hooks that root has installed. */
import { describe, expect, test } from "vitest";
import { LIMIT_MS, shareCluster } from "../disturbances/shared-cluster.ts";
import type { SystemdMachine } from "../machines/machine.ts";
import { HAS_MACHINES } from "../machines/systemd-machines.ts";
import { effectsSince, untilRun } from "./observe-run.ts";

const REBOOT = "quorate rolling reboot --settle 1s";
const HOOKS = "/etc/quorate/hooks";
const [USAGE, FORBIDDEN, UNSAFE] = [64, 4, 107];

describe.runIf(HAS_MACHINES)("three machines", { timeout: LIMIT_MS }, () => {
  const shared = shareCluster({ machines: 3 });
  const all = (): readonly SystemdMachine[] => [...shared().machines.values()];
  const onAll = (command: string) => Promise.all(all().map((one) => one.must(command)));
  const boots = (): number => all().reduce((sum, machine) => sum + machine.boots(), 0);
  const dc = async (): Promise<SystemdMachine> => shared().machine((await shared().status()).dc!);
  const install = (name: string, script: string) =>
    onAll(`mkdir -p ${HOOKS}/health.d; printf '#!/bin/sh\n%s\n' '${script}' > ${HOOKS}/${name}
      chmod 755 ${HOOKS}/${name}`);
  const inStandby = async (): Promise<readonly string[]> =>
    (await shared().status()).nodes.flatMap(({ name, standby }) => (standby ? name : []));

  test("an operator can name an installed hook, and no other program", async () => {
    const node = await dc();
    await node.must(`set -e; useradd alice; useradd bob
      quorate user add alice --role operator; quorate user add bob --role observer`);
    await install("theirs", "touch /tmp/ran");
    await onAll(
      `chown nobody ${HOOKS}/theirs; cp ${HOOKS}/theirs /tmp/own; ln -s /tmp/own ${HOOKS}/link`,
    );
    const as = (user: string, hook: string) =>
      node.run(`runuser -u ${user} -- ${REBOOT} --detach --hook '${hook}'`);
    for (const hook of ["/tmp/own", "../../../tmp/own", "apt; touch /tmp/ran", "apt.needed"])
      expect((await as("alice", hook)).code).toBe(USAGE);
    for (const hook of ["theirs", "link"]) {
      const refused = { code: UNSAFE, stderr: expect.stringContaining("must belong to root") };
      expect(await as("alice", hook)).toMatchObject(refused);
    }
    expect((await as("alice", "missing")).stderr).toContain("there is no hook missing");
    expect((await as("bob", "apt")).code).toBe(FORBIDDEN);
    expect((await node.run("runuser -u alice -- quorate drill --yes")).code).toBe(FORBIDDEN);
    await onAll("test ! -e /tmp/ran");
    expect(await shared().client(node.name).getRun()).toBeNull();
  });

  test("a health hook holds the run, a failed hook halts it, and abort ends the drain", async () => {
    const node = await dc();
    await install("health.d/replica", "test ! -e /run/lagging || { echo 12 MB behind; exit 1; }");
    await install("broken", "echo no space left; exit 3");
    await node.must("touch /run/lagging");
    await node.must(`runuser -u alice -- ${REBOOT} --detach --hook broken`);
    const held = `waiting for the health hook replica on ${node.name}: 12 MB behind`;
    const { turn } = await untilRun(shared(), (run) => run.turn?.activity === held);
    expect(await inStandby()).toEqual([]);
    await node.must("rm /run/lagging");

    const followed = await node.run("quorate rolling status --follow");
    expect(followed.code).toBe(1);
    expect(followed.stdout).toContain(
      `the hook broken on ${turn!.node} exited with 3: no space left`,
    );
    const status = async (): Promise<string> => (await node.run("quorate status -1")).stdout;
    await expect.poll(status, { timeout: 60_000 }).toContain(`${turn!.node} stays drained`);
    expect(await inStandby()).toEqual([turn!.node]);
    await node.must("quorate rolling abort");
    await expect.poll(inStandby).toEqual([]);
    expect(boots()).toBe(3);
  });

  test("a hook that hangs is stopped, although the policy-engine restarts meanwhile", async () => {
    await install("slow", "echo began >> /run/slow; sleep 600");
    await (await dc()).must(`${REBOOT} --detach --hook slow --hook-timeout 60s`);
    const { turn } = await untilRun(shared(), ({ turn: one }) => one?.step === "hook");
    const node = shared().machine(turn!.node);
    await node.must(
      "until test -e /run/slow; do sleep 0.2; done; systemctl restart quorate-policy-engine",
    );
    // systemd has killed everything in the control group of the policy-engine
    expect(await node.must("cat /proc/$(pgrep -xf 'sleep 600')/cgroup")).not.toContain("quorate");
    expect((await untilRun(shared())).reason).toContain(
      `slow on ${node.name} was stopped after 60 s`,
    );
    expect(await node.must("cat /run/slow; pgrep -xf 'sleep 600' || true")).toBe("began\n");
    await node.must("quorate rolling abort");
    expect(boots()).toBe(3);
  });

  test("a node that does not return halts the run, which resumes once it is back", async () => {
    const node = await dc();
    const mark = shared().events.mark();
    await node.must(`${REBOOT} --detach --timeout 45s`);
    await expect.poll(boots, { timeout: 180_000, interval: 50 }).toBe(4);
    const lost = all().find((machine) => machine.boots() === 2)!;
    await lost.powerCut();
    expect((await untilRun(shared())).reason).toBe(`waited 45 s for ${lost.name} to come back`);
    expect([boots(), all().filter((one) => !one.isOn())]).toEqual([4, [lost]]);

    await lost.powerOn();
    const isBack = async () =>
      (await shared().status(node.name)).nodes.every(({ online, pending }) => online && !pending);
    await expect.poll(isBack, { timeout: 180_000 }).toBe(true);
    await node.must("quorate rolling resume --detach && quorate rolling pause");
    // The next turn may begin before the pause arrives, and is then held before its drain
    const paused = await untilRun(shared(), ({ turn }) => turn?.node !== lost.name);
    expect(paused.nodes.filter(({ outcome }) => outcome === "done")).toMatchObject([
      { node: lost.name },
    ]);
    await node.must("quorate rolling abort");
    expect([boots(), shared().power.commands]).toEqual([5, []]);
    const { alerts } = effectsSince(shared(), mark);
    expect(alerts.filter((text) => !text.includes("has halted"))).toEqual([]);
  });
});
