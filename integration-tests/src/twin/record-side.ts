/** Records scenarios under one cluster manager. main.ts runs this program in private namespaces. */
import { readFileSync } from "node:fs";
import { reasonOf } from "@quorate/core";
import { MANAGERS, type Side } from "./cluster-managers.ts";
import { batchesOf, play } from "./play.ts";
import { fingerprintOf, writeRecording } from "./recording.ts";
import type { Scenario } from "./scenario.ts";
import { TwinCluster } from "./twin-cluster.ts";

export interface SideOptions {
  readonly side: Side;
  readonly scenarios: readonly Scenario[];
  /** The directory for the recordings. */
  readonly dir: string;
}

async function recordSide({ side, scenarios, dir }: SideOptions): Promise<void> {
  const print = (text: string): void => void process.stdout.write(`${side.padEnd(9)} ${text}\n`);
  let cluster = await TwinCluster.start(MANAGERS[side]);
  const manager = await cluster.version();
  let done = 0;
  for (const batch of batchesOf(scenarios)) {
    const beganAtMs = performance.now();
    const recorded = await play(cluster, batch);
    for (const [at, scenario] of batch.entries()) {
      const recording = { manager, fingerprint: fingerprintOf(scenario), steps: recorded[at]! };
      writeRecording(dir, scenario, recording);
    }
    done += batch.length;
    try {
      if (done < scenarios.length) await cluster.reset();
    } catch (error) {
      print(`starting a new cluster: ${reasonOf(error)}`);
      await cluster.close();
      cluster = await TwinCluster.start(MANAGERS[side]);
    }
    const others = batch.length > 1 ? ` and ${batch.length - 1} more` : "";
    const seconds = Math.round((performance.now() - beganAtMs) / 1_000);
    print(`${done}/${scenarios.length} ${batch[0]!.name}${others} (${seconds} s)`);
  }
  await cluster.close();
}

if (import.meta.main) {
  await recordSide(JSON.parse(readFileSync(process.argv[2] ?? "", "utf8")) as SideOptions);
}
