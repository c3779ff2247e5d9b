/** `npm run bench -- domains`: times the readiness of 16 nodes and 1,000 resources. */
import { parseCib } from "@quorate/cib";
import { evaluateReadiness } from "@quorate/policy-engine";
import { withoutNegativeProbes } from "@quorate/scheduler";
import { LARGE_CIB_NOW_MS, largeCib } from "./large-cib.ts";
import { printReport } from "./output.ts";
import { spreadText, table } from "./table.ts";

const RUNS = 5;
const DOMAINS = 8;
const NAMES = Array.from({ length: 16 }, (_, at) => `node${String(at + 1).padStart(3, "0")}`);
const INPUT = {
  nowMs: LARGE_CIB_NOW_MS,
  settings: { deadTimeMs: 600, beatIntervalMs: 100, electionMs: 2_000 },
  votes: { voters: NAMES, present: NAMES, mayContinueAlone: false, twoNodeGaps: [] },
};
const PLAIN = largeCib({ nodes: NAMES.length, resources: 1_000, scenario: "steady" }).replace(
  /(<primitive id="fence"[^>]*)\/>/,
  `$1>${setXml("instance", "hosts", "pcmk_host_list", NAMES.join(" "))}` +
    `${setXml("meta", "place", "failure-domains", "none")}</primitive>`,
);
const LABELLED = PLAIN.replaceAll(/(<node id="(\d+)"[^>]*)\/>/g, (_, head: string, id: string) => {
  const rack = `rack-${Number(id) % DOMAINS}`;
  return `${head}>${setXml("instance", `place-${id}`, "failure-domains", rack)}</node>`;
});

function setXml(kind: string, id: string, name: string, value: string): string {
  const pair = `<nvpair id="${id}-pair" name="${name}" value="${value}"/>`;
  return `<${kind}_attributes id="${id}">${pair}</${kind}_attributes>`;
}

function measure(xml: string): { readonly wall: number; readonly cpu: number } {
  const parsed = parseCib(xml);
  if (!parsed.ok) throw new Error("the benchmark's CIB is invalid");
  const cib = withoutNegativeProbes(parsed.value.cib);
  const [startMs, startCpu] = [performance.now(), process.cpuUsage()];
  const { verdict } = evaluateReadiness({ ...INPUT, cib });
  if (verdict !== "yes") throw new Error(`unexpected readiness: ${verdict}`);
  const { user, system } = process.cpuUsage(startCpu);
  return { wall: (performance.now() - startMs) / 1_000, cpu: (user + system) / 1e6 };
}

measure(LABELLED);
const rows = Object.entries({ 0: PLAIN, [DOMAINS]: LABELLED }).map(([count, xml]) => {
  const runs = Array.from({ length: RUNS }, () => measure(xml));
  const [wall, cpu] = [runs.map((run) => run.wall), runs.map((run) => run.cpu)];
  return [`${count} domains`, spreadText(wall, 2), spreadText(cpu, 2)];
});
printReport(table([[`median of ${RUNS} runs (range)`, "seconds", "CPU seconds"], ...rows]));
