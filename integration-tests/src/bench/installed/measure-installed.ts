/** Runs main.ts on machines with this checkout's package, and turns its samples into figures. */
import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { cleanUpAfter } from "../../clean-up.ts";
import { makeGroupOfRun } from "../../systemd/machines/control-group.ts";
import type { Value } from "../cluster-metric-definitions.ts";
import { installPackage } from "../failover/packages.ts";
import { runBenchmarkProgram } from "../run-in-namespaces.ts";
import type { InstalledSample } from "./main.ts";
import type { Layout } from "./web-cluster.ts";

export async function measureInstalled(layout: Layout): Promise<readonly InstalledSample[]> {
  const runDir = mkdtempSync(join(tmpdir(), "quorate-bench-"));
  const cleanUp = cleanUpAfter(runDir);
  try {
    if (!makeGroupOfRun(basename(runDir))) throw new Error("this row needs a writable cgroup2");
    installPackage(runDir, null);
    return await runBenchmarkProgram<InstalledSample>("installed/main.ts", [layout]);
  } finally {
    await cleanUp();
  }
}

export function costValues(
  column: Exclude<Layout, "pacemaker">,
  samples: readonly InstalledSample[],
): readonly Value[] {
  return samples.flatMap(({ load, percent, megabytes, anonymousMegabytes }): Value[] =>
    load === "idle"
      ? [
          { figure: `${column}Cpu`, value: percent },
          { figure: `${column}Memory`, value: megabytes },
        ]
      : [
          { figure: `${column}ClientCpu`, value: percent },
          { figure: `${column}ClientMemory`, value: megabytes },
          { figure: `${column}Anonymous`, value: anonymousMegabytes },
        ],
  );
}
