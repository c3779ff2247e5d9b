/**
 * Measures adding many small resources at once. `runProgram` starts this program in its
 * own namespaces: `node many-resources.ts --resources N`. Three nodes probe and then start all the
 * resources. Prints one JSON line.
 */
import { readToolOptions, whole } from "../../../scripts/parse-dev-script-options.ts";
import { installation } from "@quorate/fixtures/installation";
import { startTestCluster } from "../testbed/test-cluster.ts";
import { processorSeconds } from "./process-cpu.ts";

/** Times are measured from the configuration change. */
export interface ManyStarted {
  readonly resources: number;
  readonly halfMs: number;
  readonly allMs: number;
  /** CPU time of our services on all nodes, excluding agents. */
  readonly servicesS: number;
}

const NODES = 3;
const STEP_TIMEOUT_MS = 300_000;
/** The wait before measuring, long enough for each policy-engine to finish its JIT warm-up. */
const WARM_UP_MS = 20_000;

const values = readToolOptions({ resources: { type: "string", default: "500" } });
const resources = whole("--resources", values.resources, 1);

const cluster = await startTestCluster({
  nodes: NODES,
  groups: 1,
  logLevel: "info",
});
try {
  // Stop the testbed's check for resources that run on two nodes, because the check uses more CPU
  // than the cluster does
  cluster.owners.stop();
  await new Promise((resolve) => setTimeout(resolve, WARM_UP_MS));
  process.stdout.write(`${JSON.stringify(await startMany())}\n`);
} finally {
  await cluster.close();
}
process.exit(0);

async function startMany(): Promise<ManyStarted> {
  const word = installation.program("node");
  const after = cluster.events.mark();
  const secondsBefore = processorSeconds(word);
  const addedMs = Date.now();
  const xml = `<resources>${Array.from({ length: resources }, (_, at) => primitive(at)).join("")}</resources>`;
  const change = { kind: "modify", section: "resources", xml, allowCreate: true } as const;
  await cluster.client("node1").cibApply(change, "benchmark");
  const started = (): readonly number[] =>
    cluster.events
      .find({ type: "resource.started", resource: "dummy*", after })
      .map(({ atMs }) => atMs - addedMs);
  await cluster.until(
    `${resources} resources to run`,
    () => Promise.resolve(started().length >= resources),
    STEP_TIMEOUT_MS,
  );
  const servicesS = processorSeconds(word) - secondsBefore;
  const times = started().toSorted((a, b) => a - b);
  return { resources, halfMs: times[resources >> 1]!, allMs: times.at(-1)!, servicesS };
}

function primitive(at: number): string {
  return `<primitive id="dummy${at}" class="ocf" provider="heartbeat" type="Dummy"/>`;
}
