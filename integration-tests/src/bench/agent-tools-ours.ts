/**
 * Measures the cost of monitoring virtual machines on a running cluster. agent-tools.ts starts this
 * program in private namespaces. Debian's unmodified VirtualDomain agent calls `crm_resource` three
 * times per monitor; `virsh` is faked.
 *
 * Usage: `node agent-tools-ours.ts --rounds N --machines N --ocf ROOT`. Prints one JSON line per
 * measurement. Measurements alternate between our `crm_resource` and a stub that only prints the
 * expected value.
 */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { readToolOptions, whole } from "../../../scripts/parse-dev-script-options.ts";
import { installation } from "@quorate/fixtures/installation";
import { startTestCluster } from "../testbed/test-cluster.ts";
import { processorSeconds } from "./process-cpu.ts";

/** The CPU time per monitor in one round. */
export interface MonitorCost {
  readonly tools: "ours" | "none";
  /** CPU time of the agent, the tools and their child processes. */
  readonly agentMs: number;
  /** CPU time of the cluster's services on all nodes, minus their idle usage. */
  readonly servicesMs: number;
}

const WARM_UP_MS = 20_000;
const WATCHED_MS = 5_000;
const CPUS = 2;
const MEMORY_MB = 2_048;

const VIRSH = `#!/bin/sh
case "$*" in
  *domstate*) echo running;;
  *dominfo*) echo "CPU(s): ${CPUS}"; echo "Max memory: ${MEMORY_MB * 1_024} KiB";;
  *dumpxml*) echo "<emulator>/usr/bin/qemu-system-x86_64</emulator>";;
  *uri*) echo qemu:///system;;
esac
`;
/** A stub for `crm_resource` that prints the value that the agent expects. */
const NO_TOOL = `#!/bin/sh
case "$*" in *cpu) echo ${CPUS};; *) echo ${MEMORY_MB};; esac
`;

const values = readToolOptions({
  rounds: { type: "string", default: "5" },
  machines: { type: "string", default: "20" },
  ocf: { type: "string", default: "/usr/lib/ocf" },
});
const rounds = whole("--rounds", values.rounds, 1);
const machines = whole("--machines", values.machines, 1);
const cluster = await startTestCluster({ nodes: 3, groups: 1, logLevel: "info" });
try {
  cluster.owners.stop();
  const folder = join(cluster.layout.dir, "virtual");
  prepare(folder);
  const create = ["cib", "create", "--section", "resources", "--xml-text"];
  for (let at = 1; at <= machines; at++) {
    const { code, stderr } = await cluster.cli("node1", ...create, machineXml(at));
    if (code !== 0) throw new Error(stderr);
  }
  await sleep(WARM_UP_MS);
  for (let round = 0; round < rounds; round++) {
    for (const tools of ["ours", "none"] as const) {
      process.stdout.write(`${JSON.stringify(await measure(folder, tools))}\n`);
    }
  }
} finally {
  await cluster.close();
}
process.exit(0);

function prepare(folder: string): void {
  for (const name of ["bin", "none", "state"]) mkdirSync(join(folder, name), { recursive: true });
  writeFileSync(join(folder, "bin", "virsh"), VIRSH, { mode: 0o755 });
  writeFileSync(join(folder, "none", "crm_resource"), NO_TOOL, { mode: 0o755 });
  for (let at = 1; at <= machines; at++) {
    writeFileSync(join(folder, `vm${at}.xml`), `<domain>\n<name>vm${at}</name>\n</domain>\n`);
  }
}

/** Returns a Dummy resource with the name and utilization of the virtual machine. */
function machineXml(at: number): string {
  const pairs = Object.entries({ cpu: CPUS, host_memory: MEMORY_MB, hv_memory: MEMORY_MB });
  const nvpairs = pairs.map(
    ([name, value]) => `<nvpair id="vm${at}-${name}" name="${name}" value="${value}"/>`,
  );
  const utilization = `<utilization id="vm${at}-u">${nvpairs.join("")}</utilization>`;
  return `<primitive id="vm${at}" class="ocf" provider="heartbeat" type="Dummy">${utilization}</primitive>`;
}

async function measure(folder: string, tools: MonitorCost["tools"]): Promise<MonitorCost> {
  const word = installation.program("node");
  const restStart = processorSeconds(word);
  await sleep(WATCHED_MS);
  const restShare = (processorSeconds(word) - restStart) / (WATCHED_MS / 1_000);
  const before = processorSeconds(word);
  const startedMs = performance.now();
  const { code, stdout, stderr } = await cluster.machine("node1").run(script(folder, tools));
  if (code !== 0) throw new Error(`the monitors failed: ${stderr}`);
  const seconds = (performance.now() - startedMs) / 1_000;
  const services = processorSeconds(word) - before - restShare * seconds;
  const [user = Number.NaN, system = Number.NaN] = stdout.trim().split(" ").map(Number);
  const each = (total: number): number => (1_000 * total) / machines;
  return { tools, agentMs: each(user + system), servicesMs: each(services) };
}

/**
 * Writes a script that runs each virtual machine's monitor once, in an agent's environment, and
 * prints the CPU time used. Returns the command that runs the script.
 */
function script(folder: string, tools: MonitorCost["tools"]): string {
  const run = join(cluster.machine("node1").place.dir, "run");
  const first = tools === "ours" ? join(installation.root, "deploy/ocf/tools") : `${folder}/none`;
  const environment = {
    PATH: `${folder}/bin:${first}:/usr/sbin:/usr/bin:/sbin:/bin`,
    OCF_ROOT: values.ocf,
    OCF_RESKEY_CRM_meta_interval: "10000",
    HA_RSCTMP: `${folder}/state`,
    QUORATE_ATTRIBUTES: `${run}/attributes.sock`,
    QUORATE_SOCKET: `unix:${run}/policy-engine.sock`,
    QUORATE_NODE: process.execPath,
    QUORATE_CLI: installation.program("quorate"),
  };
  const words = Object.entries(environment).map(([name, value]) => `${name}='${value}'`);
  const own = `OCF_RESOURCE_INSTANCE=vm$at OCF_RESKEY_config='${folder}'/vm$at.xml`;
  const agent = `${values.ocf}/resource.d/heartbeat/VirtualDomain monitor`;
  const one = `env ${words.join(" ")} ${own} ${agent} || { cat said >&3; exit 1; }`;
  const text = `cd '${folder}'
exec 3>&2
TIMEFORMAT='%U %S'
{ time { for at in $(seq ${machines}); do ${one}; done; } >said 2>&1; } 2>&1
`;
  writeFileSync(join(folder, "round"), text);
  return `bash '${folder}/round'`;
}
