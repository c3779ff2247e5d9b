/**
 * Takes over a cluster of the real Pacemaker, and gives it back: first as in
 * docs/from-pacemaker.md, word for word, then with an interruption in every step.
 */
import { copyFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import {
  type PageReader,
  STEP_MS,
  WAIT_MS,
  makePageReader,
  sectionsOf,
} from "../docs-page-runner.ts";
import { pacemakerSettled } from "../machines/pacemaker.ts";
import { HAS_MACHINES, type SystemdMachines } from "../machines/systemd-machines.ts";
import { FENCE_PASSWORD, NODES, startPacemakerCluster } from "./pacemaker-cluster.ts";
import { startStrictClients } from "./strict-clients.ts";

const SECTIONS = sectionsOf("docs/from-pacemaker.md").filter(({ steps }) => steps.length > 0);
/** Each step, with the call in it that does not reach one of the three nodes. */
const TAKEOVER_CUTS = [
  ["hold-pacemaker", "pacemakerCib"],
  ["save-pacemaker", "state"],
  ["write-files", "writeQuorateFiles"],
  ["stop-pacemaker", "stopPacemaker"],
  ["start-quorate", "startQuorate"],
  ["copy-to-quorate", "state"],
  ["release-quorate", "state"],
] as const;
const UNDO_CUTS = [
  ["hold-quorate", "quorateCib"],
  ["save-quorate", "pacemakerPlan"],
  ["stop-quorate", "stopQuorate"],
  ["restore-files", "retireQuorateFiles"],
  ["start-pacemaker", "startOldStack"],
  ["copy-to-pacemaker", "state"],
  ["release-pacemaker", "writeJournal"],
] as const;
const JOURNAL = "/var/lib/quorate-takeover/journal.json";
/** Prints what a restart of any resource would change. */
const IDENTITIES = `pgrep -f '^nginx: '; pgrep -o -x redis-server; findmnt -no ID /var/www/html
stat -c '%n %w' /run/{.,resource-agents,quorate/agents}/Dummy-*.state 2>/dev/null |
  sed 's,.*/,,' | sort -u`;
/** Prints how the machine is set up, apart from the CIB. */
const SET_UP = `for unit in pacemaker corosync pcsd nats-server quorate.target quorate-executor; do
  echo $unit $(systemctl is-enabled $unit) $(systemctl is-active $unit)
done
apt-mark showauto pacemaker-resource-agents
ls /etc/quorate/quorate.yaml /usr/sbin/*.pacemaker; true`;
const POLL = { timeout: WAIT_MS, interval: 1_000 };

let rack: SystemdMachines;
let reader: PageReader;
let originalSetUp: readonly string[];

describe.runIf(HAS_MACHINES)("coming from Pacemaker", { timeout: STEP_MS }, () => {
  beforeAll(async () => {
    rack = await startPacemakerCluster();
    reader = makePageReader(rack.machines);
    const script = "interrupting-ssh.sh";
    copyFileSync(
      join(import.meta.dirname, script),
      join(rack.machine("node1").root, "root", script),
    );
    originalSetUp = await onEach(SET_UP);
  }, STEP_MS);
  afterAll(() => rack?.close());

  test("the check changes nothing, and finds a fence device that does not answer", async () => {
    const before = await configuration();
    await rack.power.failDuring(async () => {
      const check = await run("quorate takeover check --replay 0 --json");
      const { isReady, rows } = JSON.parse(check.stdout);
      const errors = rows.filter(({ level }) => level === "error");
      expect([check.code, isReady]).toEqual([1, false]);
      expect(errors.map(({ check: name, node }) => `${name} ${node}`)).toEqual(
        NODES.map((node) => `fencing ${node}`),
      );
      expect(await run("quorate takeover")).toMatchObject({
        code: 107,
        stderr: expect.stringContaining("Nothing was changed"),
      });
    });
    expect(await configuration()).toBe(before);
    expect(await onEach(SET_UP)).toEqual(originalSetUp);
    expect(await onEach(`test -e ${JOURNAL}; echo $?`)).toEqual(["1\n", "1\n", "1\n"]);
  });

  test.each(SECTIONS)("the page: $title", async ({ steps }) => {
    const follow = async (): Promise<void> => {
      for (const step of steps) {
        if (step.kind === "crash") await rack.machine(step.node).powerCut();
        else if (step.kind === "boot") await rack.machine(step.node).powerOn();
        else if (step.kind === "command") await reader.run(step.on, step.command, step.want);
        else throw new Error(`the page has no step of the kind ${step.kind}`);
      }
    };
    await (steps.some(({ kind }) => kind === "crash") ? follow() : undisturbed(follow));
  });

  test("the undo has restored the machines, and only the failover has fenced one", async () => {
    await expectPacemakerAsBefore();
    expect(rack.power.commands.map(({ node, command }) => `${node} ${command}`)).toEqual([
      "node2 off",
    ]);
  });

  test.each(TAKEOVER_CUTS)("a takeover that is killed in %s is undone", (step, call) =>
    undisturbed(async () => {
      const before = [await configuration(), await attributes("cibadmin")];
      await interrupt("quorate takeover", step, call);
      if (step === "release-quorate") await expectRefusalWithoutUplink();
      await must("quorate takeover undo");
      expect([await configuration(), await attributes("cibadmin")]).toEqual(before);
      await expectPacemakerAsBefore();
    }),
  );

  test("after a return to Pacemaker by hand, the takeover does not continue", () =>
    undisturbed(async () => {
      await interrupt("quorate takeover", "start-quorate", "state");
      await onEach("systemctl unmask pacemaker corosync");
      expect((await run("quorate takeover")).stderr).toContain("the saved CIB may be outdated");
      await onEach("systemctl start pacemaker");
      expect((await run("quorate takeover")).stderr).toContain("was not undone");
      await expect.poll(async () => (await run("crmadmin -D -q")).code, POLL).toBe(0);
      await must("quorate takeover undo");
      await expectPacemakerAsBefore();
    }));

  test("a takeover that is killed in every step continues to its end", () =>
    undisturbed(async () => {
      const before = await attributes("cibadmin");
      for (const [step, call] of TAKEOVER_CUTS) await interrupt("quorate takeover", step, call);
      expect(JSON.parse(await must("quorate takeover --json"))).toEqual({
        manager: "quorate",
        steps: ["release-quorate"],
      });
      await must("quorate crm crm_resource --wait --timeout 240s");
      expect(await attributes("quorate crm cibadmin")).toEqual(before);
      expect(await isQuorateInMaintenance()).toBe(false);
      for (const setUp of await onEach(SET_UP)) {
        expect(setUp).toMatch(/^pacemaker masked \w+\ncorosync masked \w+\npcsd masked /);
        expect(setUp).not.toMatch(/masked active|pacemaker-resource-agents/);
      }
      expect(await onEach(`stat -c %a ${JOURNAL}`)).toEqual(["600\n", "600\n", "600\n"]);
    }));

  test("an undo refuses a configuration that Pacemaker could not run", async () => {
    await must(
      "quorate configure primitive pdu stonith:apc-pdu-snmp " +
        "params ipaddr=10.77.0.9 community=x pcmk_host_list=spare meta target-role=Stopped",
    );
    expect(await run("quorate takeover undo")).toMatchObject({
      code: 107,
      stderr: expect.stringContaining("pdu uses apc-pdu-snmp, which only Quorate has"),
    });
    expect(await isQuorateInMaintenance()).toBe(false);
    await must("quorate configure delete pdu");
  });

  test("an undo that is killed in every step hands back later changes and the tools", () =>
    undisturbed(async () => {
      await onEach("test -L /usr/sbin/cibadmin");
      await must("quorate property set batch-limit=17 maintenance-mode=true");
      await must("quorate crm crm_attribute --node node1 --lifetime reboot --name rack --update 7");
      const before = await attributes("quorate crm cibadmin");
      for (const [step, call] of UNDO_CUTS) await interrupt("quorate takeover undo", step, call);
      await must("quorate takeover undo");
      expect(await attributes("cibadmin")).toEqual(before);
      expect(await configuration()).toMatch(/name="batch-limit" value="17"/);
      expect(await configuration()).toMatch(/name="maintenance-mode" value="true"/);
      await expect.poll(() => onEach(SET_UP), POLL).toEqual(originalSetUp);
    }));

  test("a cluster that was in maintenance mode stays in it", () =>
    undisturbed(async () => {
      expect(await must("quorate takeover")).toContain("stays in it");
      expect(await isQuorateInMaintenance()).toBe(true);
      await must("quorate property set maintenance-mode=false");
      await must("quorate crm crm_resource --wait --timeout 240s");
    }));

  test("monitors run again after maintenance mode", async () => {
    for (const value of ["true", "false"]) {
      await must(`quorate property set maintenance-mode=${value}`);
      await must("quorate crm crm_resource --wait --timeout 240s");
    }
    const state = "/run/quorate/agents/Dummy-marker.state";
    await rack.machine("node3").must(`rm ${state}`);
    await expect
      .poll(() => onEach(`test -e ${state}; echo $?`), POLL)
      .toEqual(["1\n", "1\n", "0\n"]);
  });

  test("config verify reports an agent that has been removed", async () => {
    const agents = "/usr/lib/ocf/resource.d/pacemaker";
    const verify = `mount -t tmpfs none ${agents} && quorate config verify --strict`;
    expect(await run(`unshare --mount sh -c '${verify}'`)).toMatchObject({
      code: 78,
      stderr: expect.stringContaining("apt install pacemaker-resource-agents"),
    });
  });

  test("beside a Pacemaker that is started again, the executor starts nothing", async () => {
    const switched = rack.power.commands.length;
    await must("systemctl unmask pacemaker corosync && systemctl start pacemaker");
    const status = (): Promise<string> => must("quorate status");
    await expect.poll(status, POLL).toContain("Pacemaker is running");
    await must(`quorate configure primitive late ocf:heartbeat:Dummy meta target-role=Stopped
quorate configure location late-first late 1000: node1
quorate resource enable late`);
    await expect.poll(status, POLL).toMatch(/late\s.*Started node[23]/);
    expect(await status()).toMatch(/late.* on node1 [^]*Pacemaker is running on this node/);
    expect((await run("ls /run/quorate/agents/Dummy-late.state")).code).not.toBe(0);
    expect(rack.power.commands).toHaveLength(switched);
  });
});

/** Expects that during `work` no resource restarts, no request fails and no power is switched. */
async function undisturbed(work: () => Promise<void>): Promise<void> {
  const before = [await onEach(`${IDENTITIES}; true`), rack.power.commands.length];
  expect(String(before[0])).toMatch(/^\d+\n[^]*Dummy-marker/m);
  const stopClients = startStrictClients();
  const [worked] = await Promise.allSettled([work()]);
  const { failures, requests } = await stopClients();
  if (worked.status === "rejected") throw worked.reason;
  expect(failures).toEqual([]);
  expect(requests).toBeGreaterThan(0);
  expect([await onEach(`${IDENTITIES}; true`), rack.power.commands.length]).toEqual(before);
}

async function interrupt(command: string, step: string, call: string): Promise<void> {
  const ended = await run(`${command} --ssh '/root/interrupting-ssh.sh ${step} ${call}'; exit $?`);
  expect(ended.code, ended.stdout + ended.stderr).toBe(137);
  // The last call of an undo is the one that records its end
  const steps = call === "writeJournal" ? [step, null] : [step];
  expect(steps).toContain(JSON.parse(await must(`cat ${JOURNAL}`)).step);
}

/** Without its attribute, `marker` would be stopped: Quorate must not begin to manage resources. */
async function expectRefusalWithoutUplink(): Promise<void> {
  const uplink = "quorate crm crm_attribute --node node3 --lifetime reboot --name uplink";
  await must(`${uplink} --delete`);
  expect(await run("quorate takeover")).toMatchObject({
    code: 107,
    stderr: expect.stringContaining("it would stop marker on node3"),
  });
  expect(await isQuorateInMaintenance()).toBe(true);
  await must(`${uplink} --update fibre`);
}

async function expectPacemakerAsBefore(): Promise<void> {
  await pacemakerSettled(rack);
  expect(await must("crm_mon -1")).not.toMatch(/maintenance|unmanaged|Failed|Stopped|OFFLINE/i);
  await expect.poll(() => onEach(SET_UP), POLL).toEqual(originalSetUp);
}

async function isQuorateInMaintenance(): Promise<boolean> {
  return JSON.parse(await must("quorate status --output-as json")).options.maintenanceMode;
}

function configuration(): Promise<string> {
  return must("cibadmin --query --scope configuration");
}

/** Returns the promotion scores and the test's own transient attributes, sorted. */
async function attributes(cibadmin: string): Promise<readonly string[]> {
  const states = (await must(`${cibadmin} --query --scope status`)).split("<node_state ").slice(1);
  const found = states.flatMap((state) =>
    [...state.matchAll(/name="(master-redis|uplink|rack)" value="(\w+)"/g)].map(
      ([, name, value]) => `${/uname="(\w+)"/.exec(state)?.[1]} ${name}=${value}`,
    ),
  );
  expect(found.length).toBeGreaterThan(NODES.length);
  return found.toSorted();
}

async function run(command: string): Promise<{ code: number; stdout: string; stderr: string }> {
  const ended = await rack.machine("node1").run(command, STEP_MS);
  if (command.startsWith("quorate takeover")) {
    expect(ended.stdout + ended.stderr).not.toContain(FENCE_PASSWORD);
  }
  return ended;
}

async function must(command: string): Promise<string> {
  const { code, stdout, stderr } = await run(command);
  expect(code, `${command}\n${stdout}${stderr}`).toBe(0);
  return stdout;
}

function onEach(command: string): Promise<readonly string[]> {
  return Promise.all(NODES.map((node) => rack.machine(node).must(command)));
}
