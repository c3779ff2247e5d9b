/** Reads the CPU and memory usage of the local services from /proc at scrape time. */
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { type QuorateConfig, socketAnswers, witnessesOf } from "@quorate/runtime";
import { type MetricFamily, counter, gauge } from "./metric-family.ts";

/** The only services that run on a witness. */
const VOTING = ["membership", "policy-engine"];
const WORKING = ["executor", "fencing-gateway", "notifier"];
/** The unit of CPU times in /proc/PID/stat on all supported platforms. */
const TICKS_PER_SECOND = 100;
const PAGE_BYTES = 4_096;

interface Usage {
  readonly cpuSeconds: number;
  readonly residentBytes: number;
}

export async function serviceMetrics(
  config: Pick<QuorateConfig, "node" | "nodes" | "paths">,
): Promise<readonly MetricFamily[]> {
  const { node, paths } = config;
  const expected = witnessesOf(config).includes(node) ? VOTING : [...VOTING, ...WORKING];
  const services = await Promise.all(
    expected.map(async (service) => {
      const up = await socketAnswers(join(paths.run, `${service}.sock`));
      const pid = up ? await readOr(join(paths.data, `${service}.lock`), "") : "";
      return { service, up, pid: pid.trim() };
    }),
  );
  const processes = new Map<string, string>();
  for (const { service, pid } of services) {
    // The quorate-node program runs all services in one process, which is labelled "node"
    if (pid !== "") processes.set(pid, processes.has(pid) ? "node" : service);
  }
  const used = await Promise.all(
    [...processes].map(async ([pid, service]) => ({ service, usage: await usageOf(pid) })),
  );
  const rows = (pick: (usage: Usage) => number) =>
    used.flatMap(({ service, usage }) =>
      usage === null ? [] : [[{ service }, pick(usage)] as const],
    );
  return [
    gauge(
      "quorate_service_up",
      "Whether the service answers",
      services.map(({ service, up }) => [{ service }, up]),
    ),
    counter(
      "quorate_service_cpu_seconds_total",
      "Processor time of the process",
      rows(({ cpuSeconds }) => cpuSeconds),
    ),
    gauge(
      "quorate_service_resident_memory_bytes",
      "Resident memory of the process",
      rows(({ residentBytes }) => residentBytes),
    ),
  ];
}

async function usageOf(pid: string): Promise<Usage | null> {
  const text = await readOr(`/proc/${pid}/stat`, "");
  // The command name is in parentheses and may contain any character
  const fields = text.slice(text.lastIndexOf(")") + 2).split(" ");
  const [user, system, pages] = [fields[11], fields[12], fields[21]].map(Number);
  if (user === undefined || system === undefined || !(pages! > 0)) return null;
  return { cpuSeconds: (user + system) / TICKS_PER_SECOND, residentBytes: pages! * PAGE_BYTES };
}

async function readOr(file: string, fallback: string): Promise<string> {
  try {
    return await readFile(file, "utf8");
  } catch {
    return fallback; // the process has just exited, or never ran on this node
  }
}
