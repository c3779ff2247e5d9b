/**
 * `npm run bench -- agent-tools [--rounds N]`: measures the cost of calling Pacemaker's tools from
 * a monitor, for twenty virtual machines that Debian's VirtualDomain monitors every 10 seconds. A
 * run with a stub tool gives the cost of the agent itself. Needs root.
 */
import { readToolOptions, usage, whole } from "../../../scripts/parse-dev-script-options.ts";
import { installation } from "@quorate/fixtures/installation";
import { findResourceAgents } from "../testbed/resource-agents.ts";
import type { MonitorCost } from "./agent-tools-ours.ts";
import { launch, runProgram } from "./launcher.ts";
import { printReport } from "./output.ts";
import { median, table } from "./table.ts";

const MACHINES = 20;
/** The monitor interval that the agent recommends. */
const INTERVAL_MS = 10_000;

const values = readToolOptions({ rounds: { type: "string", default: "5" } });
const rounds = whole("--rounds", values.rounds, 1);
const ocf = await findResourceAgents(installation.cacheDir);
if (ocf === null) usage("this benchmark needs the package resource-agents");
const costs = await launch(["namespace"], () =>
  runProgram<MonitorCost>("agent-tools-ours.ts", { rounds, machines: MACHINES, ocf }),
);

const of = (tools: MonitorCost["tools"], part: "agentMs" | "servicesMs"): number =>
  median(costs.filter((cost) => cost.tools === tools).map((cost) => cost[part]));
const own = of("none", "agentMs");
const called = of("ours", "agentMs") - own;
const served = of("ours", "servicesMs") - of("none", "servicesMs");
const share = (ms: number): string => `${((100 * MACHINES * ms) / INTERVAL_MS).toFixed(1)} %`;
const row = (title: string, ms: number): string[] => [title, `${ms.toFixed(1)} ms`, share(ms)];
printReport(
  `${MACHINES} virtual machines, a monitor each every ${INTERVAL_MS / 1_000} s,
3 calls of crm_resource in it. Medians of ${rounds} rounds.`,
  table([
    ["", "a monitor", "of a core"],
    row("the agent itself", own),
    row("the tools that it starts", called),
    row("the cluster's answers", served),
  ]),
);
