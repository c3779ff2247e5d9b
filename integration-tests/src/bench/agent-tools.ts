/**
 * `npm run bench -- agent-tools [--rounds N]`: measures the cost of calling Pacemaker's tools from
 * a monitor, for twenty virtual machines that Debian's VirtualDomain monitors every 10 seconds. A
 * run with a stub tool gives the cost of the agent itself. Needs root.
 */
import { availableParallelism, cpus } from "node:os";
import { findNatsServer } from "@quorate/fixtures/nats-server";
import { readToolOptions, usage, whole } from "../../../scripts/parse-dev-script-options.ts";
import { bundlePrograms, installation } from "@quorate/fixtures/installation";
import { findResourceAgents } from "../testbed/resource-agents.ts";
import type { MonitorCost } from "./agent-tools-ours.ts";
import { median } from "./median.ts";
import { runBenchmarkProgram } from "./run-in-namespaces.ts";

const MACHINES = 20;
/** The monitor interval that the agent recommends. */
const INTERVAL_MS = 10_000;

const values = readToolOptions({ rounds: { type: "string", default: "5" } });
const rounds = whole("--rounds", values.rounds, 1);
if (process.getuid?.() !== 0) usage("this benchmark needs root, because its nodes are namespaces");
await findNatsServer(installation.cacheDir);
const ocf = await findResourceAgents(installation.cacheDir);
if (ocf === null) usage("this benchmark needs the package resource-agents");
bundlePrograms();
const options = { rounds: String(rounds), machines: String(MACHINES), ocf };
const words = Object.entries(options).flatMap(([name, value]) => [`--${name}`, value]);
const costs = await runBenchmarkProgram<MonitorCost>("agent-tools-ours.ts", words);

const of = (tools: MonitorCost["tools"], part: "agentMs" | "servicesMs"): number =>
  median(costs.filter((cost) => cost.tools === tools).map((cost) => cost[part]));
const own = of("none", "agentMs");
const called = of("ours", "agentMs") - own;
const served = of("ours", "servicesMs") - of("none", "servicesMs");
const share = (ms: number): string => `${((100 * MACHINES * ms) / INTERVAL_MS).toFixed(1)} %`;
const model = cpus()[0]?.model.trim() ?? "unknown processor";
process.stdout.write(`
${MACHINES} virtual machines, a monitor each every ${INTERVAL_MS / 1_000} s, 3 calls of crm_resource in it.
Medians of ${rounds} rounds. ${availableParallelism()} cores, ${model}.

                              a monitor   of a core
the agent itself              ${own.toFixed(1).padStart(6)} ms   ${share(own)}
the tools that it starts      ${called.toFixed(1).padStart(6)} ms   ${share(called)}
the cluster's answers         ${served.toFixed(1).padStart(6)} ms   ${share(served)}
`);
