/**
 * Repeats two routine events under CPU load: a cold start of all nodes in which one node boots
 * late, and a restart of one node's services for an upgrade. No node may be fenced. Run this test
 * with `npm run endurance -- --rounds 20`; quorum.test.ts and services.test.ts test each case once.
 */
import { spawn } from "node:child_process";
import { setTimeout as sleep } from "node:timers/promises";
import type { ProgramName } from "./testbed/machine.ts";
import { type TestCluster, startTestCluster } from "./testbed/test-cluster.ts";
import { setting, testWorkload } from "./workloads/runner.ts";

const ROUNDS = setting("ENDURANCE_ROUNDS", 0);
const ROUND_MS = 5 * 60_000;
const LATE_MS_MAX = 20_000;
const UNITS: readonly ProgramName[] = [
  "membership",
  "executor",
  "fencing-gateway",
  "policy-engine",
  "notifier",
];

let cluster: TestCluster;

testWorkload({
  name: "endurance",
  command: `npm run endurance -- --rounds ${ROUNDS}`,
  steps: [
    { act: startCold, harm: /^(node\.lost$|fencing\.)/ },
    { act: restartServices, harm: /^(node\.lost$|fencing\.|resource\.stopped$)/ },
  ].flatMap((kind) => Array.from({ length: ROUNDS }, (_, round) => ({ ...kind, round }))),
  async start({ say, violate, defer }) {
    const busy = spawn(process.execPath, ["-e", "for (;;);"], { stdio: "ignore" });
    defer(() => void busy.kill("SIGKILL"));
    cluster = await startTestCluster({ nodes: 5, groups: 4, programs: "services" });
    defer(() => cluster.close());
    const { events, machines, owners } = cluster;
    return {
      async perform({ act, harm, round }) {
        const after = events.mark();
        say(await act([...machines.keys()][round % machines.size]!, round));
        for (const { type, message } of events.find({ after }))
          if (harm.test(type)) violate(message);
        const problems = [...owners.conflicts(), ...events.problems()];
        problems.forEach(violate);
        return problems.length === 0;
      },
    };
  },
});

async function startCold(late: string, round: number): Promise<string> {
  const lateMs = 1_000 + ((round * 7_919) % (LATE_MS_MAX - 1_000));
  const all = [...cluster.machines.keys()];
  await cluster.crash(...all);
  await cluster.powerOn(...all.filter((name) => name !== late));
  await sleep(lateMs);
  await cluster.powerOn(late);
  await cluster.settled(all);
  return `${late} started ${lateMs} ms late; all groups run`;
}

async function restartServices(name: string): Promise<string> {
  const machine = cluster.machine(name);
  await Promise.all(UNITS.map((unit) => machine.stopProgram(unit)));
  for (const unit of UNITS) machine.startProgram(unit);
  await cluster.until(`${name} to vote again`, () => votes(name), ROUND_MS);
  await sleep(6_000); // longer than the timeout for an unresponsive executor
  await cluster.settled();
  return `the services of ${name} are restarted`;
}

/** True if the node is reachable on all links, has quorum and sees all votes. */
async function votes(name: string): Promise<boolean> {
  const other = [...cluster.machines.keys()].find((node) => node !== name)!;
  const seen = (await cluster.status(other)).nodes.find((node) => node.name === name);
  const own = await cluster.status(name);
  return (
    own.haveQuorum &&
    own.votes.present === cluster.machines.size &&
    (seen?.links.every(({ up }) => up) ?? false)
  );
}
