/**
 * One event after the other in a cluster with the given CIB, as a program: `node decide-again.ts
 * FILE NOW_MS ROUNDS`. In each round one result of a monitor is new, and the policy-engine's
 * scheduler thread is asked what to do. Prints one line of JSON: how many actions it found, CPU of
 * each round in ms (all threads, from the question to the answer), and the peak memory of the
 * process.
 */
import { readFileSync } from "node:fs";
import { type Cib, type XmlElement, parseCib, updateStatus } from "@quorate/cib";
import { silentLogger } from "@quorate/runtime";
import { createSchedulerDesk } from "@quorate/service-policy-engine";

const TIMEOUT_MS = 60_000;
const REHEARSALS = 60;

const [file = "", nowText = "0", rounds = "0"] = process.argv.slice(2);
const loaded = parseCib(readFileSync(file, "utf8"));
if (!loaded.ok) throw new Error(loaded.error.issues.map(({ message }) => message).join("\n"));
let cib: Cib = loaded.value.cib;

let onAnswer: (actions: number) => void = () => {};
const desk = createSchedulerDesk({
  log: silentLogger,
  timeoutMs: TIMEOUT_MS,
  post: (input) => {
    if (input.kind !== "scheduled") throw new Error("the scheduler failed");
    onAnswer(input.decision.graph.actions.length);
  },
});
// As every policy-engine does after its start, until the scheduler's thread has had enough of it
for (let run = 0; run < REHEARSALS; run++) desk.rehearse(cib, Number(nowText));
const cpuMs: number[] = [];
let actions = 0;
for (let round = 0; round < Number(rounds); round++) {
  cib = withNewResult(cib, round);
  const before = process.cpuUsage();
  actions = await new Promise<number>((resolve) => {
    onAnswer = resolve;
    desk.ask(round, cib, Number(nowText));
  });
  const { user, system } = process.cpuUsage(before);
  cpuMs.push((user + system) / 1_000);
}
await desk.close();
process.stdout.write(
  `${JSON.stringify({ actions, cpuMs, peakKb: process.resourceUsage().maxRSS })}\n`,
);

/** The same CIB with a new entry in one history: everything else is shared. */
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
