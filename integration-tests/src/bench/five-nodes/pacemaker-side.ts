/**
 * Measures Pacemaker for the rows in which Quorate runs on namespace machines. The systemd machines
 * boot outside the measured times. They share only one disk, so each group mounts a tmpfs.
 */
import { globSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { readToolOptions } from "../../../../scripts/parse-dev-script-options.ts";
import { areOnline, idleDc } from "../../systemd/machines/pacemaker.ts";
import { until } from "../../testbed/until.ts";
import { bootMachines } from "../failover/fence-devices.ts";
import { startPacemaker } from "../failover/pacemaker-manager.ts";
import { say } from "../output.ts";
import { median } from "../table.ts";
import { type Plan, SIZE, TOLERANCE_MS, print } from "./samples.ts";
import { type ClusterUnderTest, type Placement, WAIT, lastStart, runTrials } from "./trials.ts";

export interface PeerPlan extends Partial<Plan> {
  readonly size?: { readonly nodes: number; readonly groups: number };
  /** The number of CIB changes, and of Dummy resources that are added at once. */
  readonly changes?: number;
  readonly dummies?: number;
}

const REST_MS = 1_000;
const DUMMIES_MS_MAX = 240_000;

const values = readToolOptions({ plan: { type: "string", default: "" } });
const plan = JSON.parse(values.plan) as PeerPlan;
const { size = SIZE, failovers = 0, colds = 0, changes = 0, dummies = 0 } = plan;
const groups = Array.from({ length: size.groups }, (_, group) => group);
const { rack, machines, devices } = await bootMachines(size.nodes);
const site = { toleranceMs: TOLERANCE_MS, resources: groups.flatMap(definitionsOf) };
const manager = await startPacemaker(machines, site);
await onAll("systemctl disable --quiet corosync pacemaker");
for (const group of groups) {
  const places = `node${group + 1}=100 node${size.nodes}=50`;
  await machines[0]!.must(`pcs constraint location server${group} prefers ${places}`);
}
for (const device of devices.select("quick")) await manager.addDevice(device);

if (changes > 0) await change();
for (let cold = 0; cold < colds; cold++) await coldStart();
await runTrials(underTest(), failovers);
if (dummies > 0) await startDummies();
process.exit(0);

function definitionsOf(group: number): readonly string[] {
  const id = `server${group}`;
  return [
    `${id}_address ocf:heartbeat:IPaddr2 ip=10.77.0.${101 + group} cidr_netmask=24`,
    `${id}_fs ocf:heartbeat:Filesystem device=${id} directory=/mnt/${id} fstype=tmpfs`,
    `${id}_daemon ocf:pacemaker:Dummy`,
  ].map((resource) => `${resource} op monitor interval=10s --group ${id}`);
}

function underTest(): ClusterUnderTest {
  return {
    restMs: REST_MS,
    settle,
    watch(victim, moved) {
      const sinceMs = Date.now();
      return async () => {
        const lastMs = lastStart(moved, (id) => startsOf(id)[0]?.atMs ?? null);
        // Reading the journals any earlier would slow the failover down
        if (lastMs === null) return { noticedMs: null, confirmedMs: null, lastMs };
        const steps = await manager.steps(victim, sinceMs);
        return { noticedMs: steps.nodeLostMs, confirmedMs: steps.fencingConfirmedMs, lastMs };
      };
    },
    powerOff: (node) => devices.outlet(node).powerCut(),
    powerOn: () => devices.restorePower().then(() => onAll("systemctl start pacemaker")),
  };
}

/** The times include the start of `cibadmin`, which runs on a node that is not the DC. */
async function change(): Promise<void> {
  const { dc } = await settle();
  const pair = "<nvpair id='load' name='load' value='$at'/>";
  const xml = `<cluster_property_set id='cib-bootstrap-options'>${pair}</cluster_property_set>`;
  const follower = machines.find(({ name }) => name !== dc)!;
  const microseconds = await follower.must(`for at in $(seq ${changes}); do
  began=\${EPOCHREALTIME/.}
  cibadmin --modify --scope crm_config --xml-text "${xml}" >/dev/null || exit
  echo $((\${EPOCHREALTIME/.} - began))
done`);
  print({ kind: "change", tookMs: median(microseconds.trim().split("\n").map(Number)) / 1_000 });
}

async function coldStart(): Promise<void> {
  await settle();
  await Promise.all(machines.map((machine) => machine.powerCut()));
  await devices.restorePower();
  await onAll("systemctl is-system-running --wait; true");
  const startedMs = Date.now();
  await onAll("systemctl start pacemaker");
  await until("all groups to run", () => startsOf("server*").length === size.groups, WAIT);
  print({ kind: "cold", runningMs: Date.now() - startedMs });
}

/** Restores the load throttle, without which Pacemaker has fenced a healthy node in this case. */
async function startDummies(): Promise<void> {
  const dc = rack.machine((await settle()).dc);
  const agent = 'class="ocf" provider="pacemaker" type="Dummy"';
  const all = Array.from({ length: dummies }, (_, at) => `<primitive id="dummy${at}" ${agent}/>`);
  writeFileSync(join(dc.root, "root/dummies.xml"), `<resources>${all.join("")}</resources>`);
  await dc.must("crm_attribute --name load-threshold --update 80%");
  const addedMs = Date.now();
  await dc.must("cibadmin --modify --scope resources --xml-file dummies.xml");
  while (startsOf("dummy*").length < dummies && Date.now() < addedMs + DUMMIES_MS_MAX)
    await sleep(REST_MS);
  const times = startsOf("dummy*").map(({ atMs }) => atMs - addedMs);
  if (times.length === dummies) print({ kind: "dummies", tookMs: Math.max(...times) });
  else say(`Pacemaker ran ${times.length} of ${dummies} resources after ${DUMMIES_MS_MAX} ms`);
}

function settle(): Promise<Placement> {
  const placement = async (): Promise<Placement | null> => {
    const powered = machines.filter((machine) => machine.isOn());
    const dc = (await areOnline(powered)) ? await idleDc(powered[0]!) : null;
    const nodes = groups.flatMap((group) => startsOf(`server${group}_daemon`)[0]?.node ?? []);
    return dc !== null && nodes.length === size.groups ? { dc, nodes } : null;
  };
  return until("Pacemaker to be idle", placement, { ...WAIT, pollMs: REST_MS, retryOnError: true });
}

/** Finds the running Dummy resources that match `pattern`, by the files that their starts made. */
function startsOf(pattern: string): readonly { node: string; atMs: number }[] {
  return machines
    .filter((machine) => machine.isOn())
    .flatMap(({ name: node, root }) =>
      globSync(join(root, `run/Dummy-${pattern}.state`)).map((file) => ({
        node,
        atMs: statSync(file).mtimeMs,
      })),
    );
}

async function onAll(command: string): Promise<void> {
  await Promise.all(machines.map((machine) => machine.must(command)));
}
