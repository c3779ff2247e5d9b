/** `cluster-main.ts --plan JSON`: measures one cluster, and prints each sample as a JSON line. */
import { setTimeout as sleep } from "node:timers/promises";
import { readToolOptions } from "../../../../scripts/parse-dev-script-options.ts";
import type { SystemdMachine } from "../../systemd/machines/machine.ts";
import { until } from "../../testbed/until.ts";
import { startPacemakerSite, startQuorateSite } from "./managers.ts";
import { logEntrySizes, newestTerm, watchMemory } from "./node-usage.ts";
import type { Figure, Measured, Plan, Sample } from "./plan.ts";
import { confineToOneCore, runningOn, startRack } from "./rack.ts";
import { type Target, targetsOn } from "./targets.ts";

const EDITS = 3;
const POLL_MS = 100;
/** Lets a manager notice a change before it is asked whether it is idle. */
const REST_MS = 1_000;

const plan = JSON.parse(readToolOptions({ plan: { type: "string" } }).plan ?? "") as Plan;
const { system, commit, targets: size, rows, limitMs, isEased } = plan;
const isQuorate = system !== "pacemaker";
const rack = await startRack();
const { machines, devices } = rack;
const manager = await (isQuorate ? startQuorateSite(rack) : startPacemakerSite(rack));
const names = machines.map(({ name }) => name);
const targets = targetsOn(names, size);
/** The machines that the benchmark itself has switched off. */
const cut = new Set<SystemdMachine>();
let dc = await settle();
if (plan.isOnOneCore) confineToOneCore();

if (rows.includes("playbook")) await measurePlaybook();
else await (isEased ? measureEased() : measure());
process.exit(0);

async function measure(): Promise<void> {
  const peakMemory = rows.includes("growth") ? watchMemory(dc) : null;
  if (await measureLoad()) {
    if (rows.includes("edit")) await measureEdits();
    if (rows.includes("apply")) await measureApply();
    // The exit code 1 says that some node was too slow with its own checks
    if (rows.includes("growth") || rows.includes("readiness"))
      await repeat("readinessMs", () => timeCommand("quorate readiness || [ $? = 1 ]"));
    if (peakMemory !== null) report("dcMegabytes", { value: peakMemory() });
    if (rows.includes("growth") || rows.includes("dc"))
      await repeat("dcFailoverMs", () => failBack().then(() => failOver(dc)));
    if (rows.includes("failover"))
      await repeat("failoverMs", () => failBack().then(() => failOver(follower())));
  }
  if (rows.includes("cold")) await repeat("coldMs", coldStart);
}

/** Returns true if all targets run, and the cluster is whole and idle. */
async function measureLoad(): Promise<boolean> {
  const termBefore = isQuorate ? await newestTerm(machines) : null;
  try {
    const loaded = await load(targets);
    report("loadMs", loaded);
    if (loaded.unfinished !== undefined || fenced().length > 0) return false;
    dc = await settle();
    return true;
  } finally {
    if (termBefore !== null)
      report("elections", { value: (await newestTerm(machines)) - termBefore });
  }
}

/** Ends early if the limit has ended a measurement. */
async function repeat(figure: Figure, measureOnce: () => Promise<Measured>): Promise<void> {
  for (let round = 0; round < plan.repeats; round += 1) {
    if (round > 0) dc = await settle();
    const measured = await measureOnce();
    report(figure, measured);
    if (measured.unfinished !== undefined) return;
  }
}

/** Powers the last victim on, and waits until its targets have returned to it. */
async function failBack(): Promise<void> {
  if (cut.size === 0) return;
  await devices.restorePower();
  const hasItsTargets = (machine: SystemdMachine): boolean =>
    runningOn(machine).length === targets.filter(({ home }) => home === machine.name).length;
  const wait = { timeoutMs: limitMs, pollMs: REST_MS };
  await until("the targets to return", async () => machines.every(hasItsTargets), wait);
  cut.clear();
  dc = await settle();
}

async function measureEased(): Promise<void> {
  if (rows.includes("failover")) {
    const victim = follower();
    const { unfinished } = await load(targets.filter(({ home }) => home === victim.name));
    if (unfinished !== undefined) throw new Error(`the victim's targets: ${unfinished}`);
    dc = await settle();
    report("failoverMs", await failOver(victim));
  }
  if (!rows.includes("edit")) return;
  await settle();
  await dc.must(`set -e
crm_attribute --name enable-startup-probes --update false
crm_attribute --type rsc_defaults --name is-managed --update false
${manager.loadCommand(dc, targets)}`);
  await settle();
  await measureEdits();
}

function load(some: readonly Target[]): Promise<Measured> {
  const command = manager.loadCommand(dc, some);
  return timeUntilRunning(some.length, () => dc.must(command));
}

async function measurePlaybook(): Promise<void> {
  manager.loadCommand(dc, targets);
  await dc.must("quorate configure show | cat - site.crm >/run/all.crm");
  const apply = (): Promise<unknown> => dc.must("quorate apply /run/all.crm", limitMs);
  report("firstApplyMs", await timeUntilRunning(size, apply));
  await settle();
  for (let round = 0; round < EDITS; round += 1)
    report("sameApplyMs", await timeCommand("quorate apply /run/all.crm | grep 'No changes'"));
}

/** The file changes one target, so that both commands also predict. */
async function measureApply(): Promise<void> {
  await dc.must("quorate configure show | sed '0,/dm-uuid/s//other/' >all.crm", limitMs);
  const showAndTry =
    "quorate configure show >/dev/null && quorate configure --dry-run load push all.crm";
  for (let round = 0; round < EDITS; round += 1) {
    report("checkMs", await timeCommand("quorate apply --check all.crm; [ $? = 2 ]"));
    report("showAndTryMs", await timeCommand(showAndTry));
  }
}

/** Leaves every target enabled. */
async function measureEdits(): Promise<void> {
  const edited = targets.slice(-EDITS).map(({ id }) => id);
  for (const id of edited) await measureEdit("updateMs", `update ${id} device=/dev/mapper/${id}`);
  for (const id of edited) await measureEdit("disableMs", `disable ${id}`);
  if (isEased) return;
  if (rack.running().length !== size - EDITS) throw new Error("the disabled targets still run");
  for (const id of edited) await dc.must(`${manager.tool} resource enable ${id}`);
  dc = await settle();
}

/** The log's growth includes the entries of the restart or stop that follows the edit. */
async function measureEdit(figure: Figure, words: string): Promise<void> {
  const before = isQuorate ? await logEntrySizes(dc, rack.dir) : null;
  report(figure, await timeCommand(`${manager.tool} resource ${words}`));
  await settle();
  if (before === null) return;
  const added = [...(await logEntrySizes(dc, rack.dir))].filter(([key]) => !before.has(key));
  report("logBytes", { value: added.reduce((sum, [, bytes]) => sum + bytes, 0) });
}

function failOver(victim: SystemdMachine): Promise<Measured> {
  cut.add(victim);
  return timeUntilRunning(rack.running().length, () => devices.outlet(victim.name).powerCut());
}

async function coldStart(): Promise<Measured> {
  await Promise.all(machines.map((machine) => machine.powerCut()));
  cut.clear();
  return timeUntilRunning(size, () => devices.restorePower());
}

async function timeCommand(command: string): Promise<Measured> {
  const startedMs = performance.now();
  await dc.must(command, limitMs);
  return { value: performance.now() - startedMs };
}

/** Measures from the beginning of `cause` until `count` targets run, each on one node. */
async function timeUntilRunning(count: number, cause: () => Promise<unknown>): Promise<Measured> {
  const startedMs = performance.now();
  await cause();
  for (;;) {
    const running = rack.running();
    const value = performance.now() - startedMs;
    if (running.length === count && new Set(running).size === count) return { value };
    if (isQuorate && fenced().length > 0) throw new Error(`${fenced().join(", ")} was fenced`);
    if (value > limitMs) {
      const harm = fenced().length === 0 ? "" : `, and it had fenced ${fenced().join(", ")}`;
      return { value: limitMs, unfinished: `${running.length} of ${count} targets ran${harm}` };
    }
    await sleep(POLL_MS);
  }
}

function fenced(): readonly string[] {
  return machines.filter((one) => !one.isOn() && !cut.has(one)).map(({ name }) => name);
}

function follower(): SystemdMachine {
  return machines.findLast((one) => one !== dc)!;
}

/** Returns the DC once it is idle. */
async function settle(): Promise<SystemdMachine> {
  await sleep(REST_MS);
  const wait = { timeoutMs: limitMs, pollMs: REST_MS, retryOnError: true };
  return until(`${system} to be idle`, () => manager.idleDc(), wait);
}

function report(figure: Figure, measured: Measured): void {
  const sample: Sample = { system, commit, targets: size, isEased, figure, ...measured };
  process.stdout.write(`${JSON.stringify(sample)}\n`);
}
