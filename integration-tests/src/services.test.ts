/**
 * Runs each service as a separate process. Tests the effect of killing a single service, and which
 * commands an executor accepts.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { EventPosition } from "@quorate/client";
import { decodeExecutorReply, decodeExecutorRequest, encodeExecutorRequest } from "@quorate/wire";
import { afterAll, afterEach, beforeAll, beforeEach, expect, onTestFinished, test } from "vitest";
import { connectAsService } from "./testbed/connect-as-service.ts";
import type { ProgramName } from "./testbed/machine.ts";
import { type Server, serversOf } from "./testbed/double-active-resource-detector.ts";
import {
  STEP_TIMEOUT_MS,
  type TestCluster,
  measured,
  startTestCluster,
} from "./testbed/test-cluster.ts";

/** A wait that exceeds the dead time, after which a node without heartbeats counts as lost. */
const DEAD_MS = 1_000;
/** The timeout after which a node that does not answer commands counts as lost. */
const COMMAND_DEAD_MS = 5_000;

let cluster: TestCluster;
/** The event position before any process was killed. */
let beforeKills: EventPosition;
beforeAll(async () => {
  cluster = await startTestCluster({
    nodes: 3,
    groups: 2,
    programs: "services",
    serverMonitorSeconds: 1,
  });
  beforeKills = cluster.events.mark();
});
afterAll(() => cluster?.close());
beforeEach(async () => {
  await cluster.settled();
});
afterEach(() => expect([...cluster.owners.conflicts(), ...cluster.events.problems()]).toEqual([]));

const servers = (): Server[] => serversOf(cluster).sort((a, b) => a.group - b.group);

/** Expects no lost or fenced node, no stopped resource, and the same server processes. */
function expectUntouched(mark: EventPosition, before: readonly Server[]): void {
  const harm = cluster.events
    .find({ after: mark })
    .filter(
      ({ type }) =>
        type === "node.lost" ||
        type.startsWith("fencing.") ||
        ["resource.stopped", "resource.failed"].includes(type),
    );
  expect(harm.map(({ message }) => message)).toEqual([]);
  expect(servers()).toEqual(before);
}

async function killAndRestart(node: string, program: ProgramName): Promise<void> {
  await cluster.machine(node).killProgram(program);
  cluster.machine(node).startProgram(program);
}

test.each<ProgramName>(["notifier", "fencing-gateway", "executor", "policy-engine", "membership"])(
  "kill -9 of %s stops no resource and does not get its node fenced",
  async (program) => {
    const before = servers();
    const mark = cluster.events.mark();
    await killAndRestart("node2", program);
    await sleep(DEAD_MS);
    await cluster.until(
      "node2 to know the cluster",
      async () => (await cluster.status("node2")).haveQuorum,
      STEP_TIMEOUT_MS,
    );
    await cluster.settled();
    expectUntouched(mark, before);
  },
);

test("a membership process that hangs for 3 s does not get its node fenced", async () => {
  const before = servers();
  const mark = cluster.events.mark();
  cluster.machine("node2").signalProgram("membership", "SIGSTOP");
  await sleep(3_000);
  cluster.machine("node2").signalProgram("membership", "SIGCONT");
  await sleep(DEAD_MS);
  await cluster.settled();
  expectUntouched(mark, before);
});

test("all services of a node restart at once, as for an upgrade, and no resource is affected", async () => {
  const before = servers();
  const mark = cluster.events.mark();
  const machine = cluster.machine("node2");
  const programs: readonly ProgramName[] = [
    "membership",
    "executor",
    "fencing-gateway",
    "policy-engine",
    "notifier",
  ];
  await Promise.all(programs.map((program) => machine.stopProgram(program)));
  for (const program of programs) machine.startProgram(program);
  await cluster.until(
    "node2 to know the cluster",
    async () => (await cluster.status("node2")).haveQuorum,
    STEP_TIMEOUT_MS,
  );
  await cluster.settled();
  expectUntouched(mark, before);
});

test("services that restart with a misspelt key keep the last good configuration, and status warns", async () => {
  const before = servers();
  const mark = cluster.events.mark();
  const machine = cluster.machine("node2");
  const file = join(machine.place.dir, "quorate.yaml");
  const text = readFileSync(file, "utf8");
  const programs: readonly ProgramName[] = [
    "membership",
    "executor",
    "fencing-gateway",
    "policy-engine",
    "notifier",
  ];
  const restartWith = async (content: string): Promise<void> => {
    writeFileSync(file, content);
    await Promise.all(programs.map((program) => machine.stopProgram(program)));
    for (const program of programs) machine.startProgram(program);
    await cluster.until(
      "node2 to know the cluster",
      async () => (await cluster.status("node2")).haveQuorum,
      STEP_TIMEOUT_MS,
    );
  };
  const warnings = async (): Promise<string> => (await cluster.status("node2")).warnings.join("\n");
  await restartWith(text.replace('"level"', '"levl"'));
  const known =
    /CONFIGURATION of node2 CANNOT BE USED: executor, fencing-gateway, membership, .*levl: unknown key; did you mean "level"\?/;
  await cluster.until(
    "all services to name the key",
    async () => known.test(await warnings()),
    STEP_TIMEOUT_MS,
  );
  await sleep(DEAD_MS);
  await restartWith(text);
  await cluster.until(
    "the warning to end",
    async () => !(await warnings()).includes("CONFIGURATION"),
    STEP_TIMEOUT_MS,
  );
  await cluster.settled();
  expectUntouched(mark, before);
});

test("SIGHUP reloads the configuration without affecting any resource or node", async () => {
  const before = servers();
  const mark = cluster.events.mark();
  const machine = cluster.machine("node2");
  const file = join(machine.place.dir, "quorate.yaml");
  const config = JSON.parse(readFileSync(file, "utf8")) as { membership: object };
  const changed = { ...config, membership: { ...config.membership, deadTimeMs: 700 } };
  writeFileSync(file, JSON.stringify(changed));
  for (const program of [
    "membership",
    "executor",
    "fencing-gateway",
    "policy-engine",
    "notifier",
  ] as const)
    machine.signalProgram(program, "SIGHUP");
  const log = join(machine.place.dir, "log", "membership.log");
  await cluster.until(
    "membership to take it",
    async () => readFileSync(log, "utf8").includes("applied: membership.deadTimeMs"),
    STEP_TIMEOUT_MS,
  );
  await sleep(DEAD_MS);
  await cluster.settled();
  expectUntouched(mark, before);
});

test("kill -9 of the DC's policy-engine stops no resource and fences no node, and a DC is elected", async () => {
  const before = servers();
  const { dc } = await cluster.status();
  const mark = cluster.events.mark();
  const killedMs = Date.now();
  await killAndRestart(dc!, "policy-engine");
  await cluster.until(
    "a DC",
    async () => {
      const seen = await Promise.all(
        [...cluster.machines.keys()].map(async (node) => (await cluster.status(node)).dc),
      );
      return seen[0] !== null && seen.every((name) => name === seen[0]);
    },
    STEP_TIMEOUT_MS,
  );
  measured("from the death of the DC's policy-engine to a DC that all know", Date.now() - killedMs);
  await cluster.settled();
  expectUntouched(mark, before);
});

test("the restarts have no delayed effect, and a restarted executor keeps monitoring", async () => {
  const before = servers();
  const mark = cluster.events.mark();
  await sleep(COMMAND_DEAD_MS + 1_000);
  expectUntouched(beforeKills, before);
  const server = before.find(({ node }) => node === "node2")!;
  process.kill(server.pid, "SIGKILL");
  await cluster.until(
    "the failure to be noticed",
    async () =>
      cluster.events.find({ type: "resource.failed", node: "node2", after: mark }).length > 0,
    STEP_TIMEOUT_MS,
  );
  await cluster.settled();
});

test("a node that loses its nats-server is degraded, not dead", async () => {
  const before = servers();
  const mark = cluster.events.mark();
  const linksOf = async (): Promise<string> =>
    (await cluster.status("node1")).nodes
      .find(({ name }) => name === "node2")!
      .links.map(({ name, up }) => `${name} ${up ? "up" : "down"}`)
      .join(", ");
  expect(await linksOf()).toBe("udp:lan up, nats up");
  await cluster.machine("node2").killProgram("nats-server");
  const seen = new Set<string>();
  const until = performance.now() + 4_000;
  while (performance.now() < until) {
    seen.add(await linksOf());
    await sleep(20);
  }
  process.stdout.write(
    `                links of node2 meanwhile, as node1 sees them: ${[...seen].join("; ")}\n`,
  );
  expect(
    [...seen].filter((links) => !links.includes("udp:lan up")),
    "the other link never fails",
  ).toEqual([]);
  expectUntouched(mark, before);
  // The node still receives commands, through the nats-servers of the other nodes
  expect(await cluster.cli("node2", "node", "standby", "node2")).toMatchObject({ code: 0 });
  await cluster.until(
    "server1 to leave node2",
    async () => !["node2", null].includes(await cluster.nodeOf(1)),
    STEP_TIMEOUT_MS,
  );
  expect(await cluster.cli("node2", "node", "online", "node2")).toMatchObject({ code: 0 });
  // The other nodes report the problem too
  const reported = (node: string): Promise<boolean> =>
    cluster
      .status(node)
      .then(({ warnings }) =>
        warnings.some((text) =>
          /^node2: its nats-server .* does not answer\. Run `systemctl restart/.test(text),
        ),
      );
  await cluster.until(
    "the others to know",
    async () => (await reported("node1")) && (await reported("node3")),
    STEP_TIMEOUT_MS,
  );
  const nagios = await cluster.cli("node3", "crm", "crm_mon", "-s");
  expect(nagios).toMatchObject({
    code: 1,
    stdout: expect.stringMatching(/^CLUSTER WARN: node2: its nats-server /),
  });
  cluster.machine("node2").startProgram("nats-server");
  await cluster.until(
    "both links to be up",
    async () => (await linksOf()) === "udp:lan up, nats up",
    STEP_TIMEOUT_MS,
  );
  const changes = (): string[] =>
    cluster.events
      .find({ node: "node2", after: mark })
      .flatMap(({ type, data }) =>
        type.startsWith("cluster.") && data["problem"] === "bus" ? [type] : [],
      );
  await cluster.until(
    "the end of the problem to be told",
    async () => changes().length === 2,
    STEP_TIMEOUT_MS,
  );
  expect(changes()).toEqual(["cluster.problem", "cluster.problem-ended"]);
  expect(await cluster.cli("node3", "crm", "crm_mon", "-s")).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(/^CLUSTER OK: 3 nodes online/),
  });
  await cluster.settled();
  expect(
    cluster.events
      .find({ after: mark })
      .filter(({ type }) => type === "node.lost" || type.startsWith("fencing.")),
  ).toEqual([]);
});

test("a command that was delayed past a view change is refused and not run", async () => {
  const bus = await connectAsService(cluster, "policy-engine");
  try {
    const { node, payload } = await captureStart();
    // Move the group away again. Then force a membership change, so that the DC takes control of
    // the executors under a newer membership view.
    expect(await cluster.cli(node, "node", "standby", node)).toMatchObject({ code: 0 });
    await cluster.until(
      `server1 to leave ${node}`,
      async () => ![node, null].includes(await cluster.nodeOf(1)),
      STEP_TIMEOUT_MS,
    );
    expect(await cluster.cli(node, "node", "online", node)).toMatchObject({ code: 0 });
    const mark = cluster.events.mark();
    const victim = [...cluster.machines.keys()].find((name) => name !== node)!;
    await cluster.crash(victim);
    await cluster.until(
      `${victim} to be fenced`,
      async () =>
        cluster.events.find({ type: "fencing.succeeded", node: victim, after: mark }).length > 0,
      STEP_TIMEOUT_MS,
    );
    await cluster.powerOn(victim);
    await cluster.settled();

    const ask = async (request: Uint8Array): Promise<ReturnType<typeof decodeExecutorReply>> =>
      decodeExecutorReply(await bus.request(`quorate.test.executor.${node}`, request, 5_000));
    const late = decodeExecutorRequest(payload);
    if (late.kind !== "execute") throw new Error("not a command");
    const refused = await ask(payload);
    expect(refused).toMatchObject({ kind: "refused", reason: "stale-authority" });
    if (refused.kind !== "refused") return;
    const { authority, session, expected } = refused;
    expect(
      await ask(encodeExecutorRequest({ ...late, authority, session: "0123456789abcdef" })),
    ).toMatchObject({ kind: "refused", reason: "wrong-session" });
    expect(
      await ask(encodeExecutorRequest({ ...late, authority, session, sequence: expected + 1 })),
    ).toMatchObject({ kind: "refused", reason: "out-of-order" });
    expect(
      await ask(
        encodeExecutorRequest({
          ...late,
          authority: { ...authority, view: authority.view + 1 },
          session,
          sequence: 1,
        }),
      ),
    ).toMatchObject({ kind: "refused", reason: "not-claimed" });
    await sleep(2_000);
    expect(await cluster.nodeOf(1)).not.toBe(node);
    expect(
      cluster.machine(node).holdings().addresses,
      "the address was not brought up there",
    ).not.toContain(cluster.layout.virtualAddresses[1]);
    // The executor must accept the same request if it carries the DC's current authority (Raft term
    // and membership view). Send the request as a probe, because an unexpected probe is harmless.
    const probe = {
      ...late,
      authority,
      session,
      sequence: expected,
      operation: { ...late.operation, task: "monitor", targetRc: 7 },
    };
    expect(await ask(encodeExecutorRequest(probe))).toEqual({
      kind: "accepted",
      sequence: expected,
    });
  } finally {
    await bus.close();
  }
});

/**
 * Moves the group server1, and captures from the bus the DC's command to start the group's address.
 */
async function captureStart(): Promise<{ node: string; payload: Uint8Array }> {
  const bus = await connectAsService(cluster, "executor");
  onTestFinished(() => bus.close());
  const captured: { node: string; payload: Uint8Array }[] = [];
  const subscriptions = [...cluster.machines.keys()].map((node) =>
    bus.subscribe(
      `quorate.test.executor.${node}`,
      (payload) => void captured.push({ node, payload }),
    ),
  );
  await bus.flush();
  const from = (await cluster.nodeOf(1))!;
  expect(await cluster.cli(from, "node", "standby", from)).toMatchObject({ code: 0 });
  await cluster.until(
    `server1 to leave ${from}`,
    async () => ![from, null].includes(await cluster.nodeOf(1)),
    STEP_TIMEOUT_MS,
  );
  for (const subscription of subscriptions) subscription.unsubscribe();
  expect(await cluster.cli(from, "node", "online", from)).toMatchObject({ code: 0 });
  const start = captured.find(({ payload }) => {
    const request = decodeExecutorRequest(payload);
    return (
      request.kind === "execute" &&
      request.operation.task === "start" &&
      request.operation.resource === "server1_address"
    );
  });
  if (start === undefined) throw new Error("the command was not overheard");
  return start;
}

test("a live node cannot be confirmed as off, on any node or with an alarm", async () => {
  const { dc } = await cluster.status();
  const node = [...cluster.machines.keys()].find((name) => name !== dc)!;
  const mark = cluster.events.mark();
  const reported = (type: string) => cluster.events.find({ type, node, after: mark }).length > 0;
  cluster.pdu.setFault(cluster.outletOf(node), "refuse");
  cluster.machine(node).signalProgram("executor", "SIGSTOP");
  await cluster.until("a failed fencing", async () => reported("fencing.failed"), STEP_TIMEOUT_MS);
  for (const asked of cluster.machines.keys()) {
    const confirm = ["fence", "confirm", node, "--yes-i-have-checked-that-it-is-off"];
    expect(await cluster.cli(asked, ...confirm), `on ${asked}`).toMatchObject({ code: 107 });
  }
  const alarm = ["alarm", "--type", "fencing.succeeded", "--node", node, "--message", "off"];
  expect(await cluster.cli(dc!, ...alarm)).toMatchObject({ code: 64 });
  expect([reported("fencing.confirmed"), reported("fencing.succeeded")]).toEqual([false, false]);
  cluster.pdu.setFault(cluster.outletOf(node), "none");
  await cluster.until("the fencing", async () => reported("fencing.succeeded"), STEP_TIMEOUT_MS);
  await cluster.powerOn(node);
  await cluster.settled();
});
