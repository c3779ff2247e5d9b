/**
 * Measures repeated scheduler runs on one CIB: `node decide-again.ts FILE NOW_MS ROUNDS`. Each
 * round changes one monitor result and queries the policy-engine's scheduler thread. Prints one
 * JSON line with the number of actions, the CPU time of each round in ms (all threads, from request
 * to reply), and the peak memory of the process.
 */
import { readFileSync } from "node:fs";
import { type Cib, type XmlElement, parseCib, updateStatus } from "@quorate/cib";
import { silentLogger } from "@quorate/runtime";
import { createSchedulerClient } from "@quorate/service-policy-engine";

const TIMEOUT_MS = 60_000;
const WARM_UP_RUNS = 60;

const [file = "", nowText = "0", rounds = "0"] = process.argv.slice(2);
const loaded = parseCib(readFileSync(file, "utf8"));
if (!loaded.ok) throw new Error(loaded.error.issues.map(({ message }) => message).join("\n"));
let cib: Cib = loaded.value.cib;

let onAnswer: (actions: number) => void = () => {};
const scheduler = createSchedulerClient({
  log: silentLogger,
  timeoutMs: TIMEOUT_MS,
  post: (input) => {
    if (input.kind !== "scheduled") throw new Error("the scheduler failed");
    onAnswer(input.decision.graph.actions.length);
  },
});
// Warm up the JIT, as every policy-engine does after it starts
for (let run = 0; run < WARM_UP_RUNS; run++) scheduler.warmUp(cib, Number(nowText));
const cpuMs: number[] = [];
let actions = 0;
for (let round = 0; round < Number(rounds); round++) {
  cib = withNewResult(cib, round);
  const before = process.cpuUsage();
  actions = await new Promise<number>((resolve) => {
    onAnswer = resolve;
    scheduler.ask(round, cib, Number(nowText));
  });
  const { user, system } = process.cpuUsage(before);
  cpuMs.push((user + system) / 1_000);
}
await scheduler.close();
process.stdout.write(
  `${JSON.stringify({ actions, cpuMs, peakKb: process.resourceUsage().maxRSS })}\n`,
);

/** Returns the CIB with one history entry changed. All other elements are shared with `before`. */
function withNewResult(before: Cib, round: number): Cib {
  return updateStatus(before, (status) => {
    const at = round % status.children.length;
    return {
      ...status,
      children: status.children.with(at, changeFirst(status.children[at]!, round)),
    };
  });
}

function changeFirst(element: XmlElement, round: number): XmlElement {
  const inner = element.children.at(
    element.name === "lrm_resources" ? round % Math.max(1, element.children.length) : 0,
  );
  if (inner === undefined)
    return { ...element, attributes: { ...element.attributes, "exec-time": String(round) } };
  const at = element.children.indexOf(inner);
  return { ...element, children: element.children.with(at, changeFirst(inner, round)) };
}
