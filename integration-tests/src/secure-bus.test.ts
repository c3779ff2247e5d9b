/** Rotates the cluster key of a running cluster with `secure: true`. */
import { readFileSync } from "node:fs";
import { createConnection } from "node:net";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { eventStreamName } from "@quorate/core";
import { natsLogin, tlsFilesOf } from "@quorate/runtime";
import { type NatsConnection, connect } from "@nats-io/transport-node";
import { afterAll, afterEach, beforeAll, expect, test } from "vitest";
import { PVFS2_PORT } from "./testbed/agents.ts";
import { NATS_PORT } from "./testbed/cluster-addresses-and-paths.ts";
import { STEP_TIMEOUT_MS, type TestCluster, startTestCluster } from "./testbed/test-cluster.ts";

let cluster: TestCluster;
beforeAll(async () => {
  const programs = "services";
  // A long dead time, so that a busy machine does not fail this test by losing a node
  const deadTimeMs = 10_000;
  cluster = await startTestCluster({ nodes: 3, groups: 1, programs, deadTimeMs });
});
afterAll(() => cluster?.close());
afterEach(() => expect([...cluster.owners.conflicts(), ...cluster.events.problems()]).toEqual([]));

const nodes = (): string[] => [...cluster.machines.keys()];

function read(node: string, file: string): string {
  return readFileSync(join(cluster.machine(node).place.dir, file), "utf8").trim();
}

/** Connects as an external client that was given the observer's password. */
function observe(node: string, key: string): Promise<NatsConnection> {
  return logIn(node, key, "observer");
}

function logIn(node: string, key: string, role: string): Promise<NatsConnection> {
  const { address, dir } = cluster.machine(node).place;
  const { user, password: pass } = natsLogin(key, role);
  const tls = { caFile: tlsFilesOf({ data: join(dir, "data") }).caFile, host: address };
  const servers = `tls://${address}:${NATS_PORT}`;
  return connect({ servers, user, pass, tls, reconnect: false, inboxPrefix: `_INBOX.${role}` });
}

/** Keeps connecting to the group's server. The returned function stops and lists the failures. */
function startPollingClient(): () => Promise<readonly string[]> {
  const [host] = cluster.layout.virtualAddresses;
  const failures: string[] = [];
  let isStopped = false;
  const visit = (): Promise<void> =>
    new Promise((resolve) => {
      const socket = createConnection({ host: host!, port: PVFS2_PORT, timeout: 5_000 });
      socket.once("connect", () => socket.destroy());
      socket.once("timeout", () => socket.destroy(new Error("no answer")));
      socket.once("error", ({ message }) => failures.push(message));
      socket.once("close", () => resolve());
    });
  const visits = (async () => {
    while (!isStopped) {
      await visit();
      await sleep(20);
    }
  })();
  return async () => {
    isStopped = true;
    await visits;
    return failures;
  };
}

test(
  "`keys rotate` replaces the CA and the passwords without any outage",
  async () => {
    const mark = cluster.events.mark();
    const oldKey = read("node1", "cluster.key");
    const oldAuthorities = nodes().map((node) => read(node, "data/tls/ca.pem"));
    const stopVisitor = startPollingClient();

    // On a busy machine the command may time out and ask to be repeated
    const rotate = async (): Promise<boolean> =>
      (await cluster.cli("node1", "keys", "rotate")).code === 0;
    await cluster.until("all nodes to have the new key", rotate, STEP_TIMEOUT_MS);
    const key = read("node1", "cluster.key");
    expect(key).not.toBe(oldKey);
    const outcome = (node: string): Promise<string> =>
      observe(node, oldKey).then(
        async (connection) => {
          await connection.close();
          return "accepted";
        },
        (error: Error) => error.name,
      );
    const outcomes = await Promise.all(nodes().map(outcome));
    expect(outcomes, "the former passwords are invalid when the command succeeds").toEqual(
      nodes().map(() => "AuthorizationError"),
    );
    nodes().forEach((node, at) => {
      const authorities = read(node, "data/tls/ca.pem");
      expect(authorities.match(/BEGIN CERTIFICATE/g)).toHaveLength(1);
      expect(authorities).not.toBe(oldAuthorities[at]);
    });

    // Move the group, to show that the services communicate with the new credentials
    const home = (await cluster.nodeOf(0))!;
    expect(await stopVisitor()).toEqual([]);
    expect(await cluster.cli(home, "node", "standby", home)).toMatchObject({ code: 0 });
    const moved = async (): Promise<boolean> => ![home, null].includes(await cluster.nodeOf(0));
    await cluster.until("the group to move", moved, STEP_TIMEOUT_MS);
    expect(await cluster.cli(home, "node", "online", home)).toMatchObject({ code: 0 });
    await cluster.settled();
    const losses = cluster.events
      .find({ after: mark })
      .filter(({ type }) => /^(?:node\.(?:lost|left)|fencing\.|resource\.failed)/.test(type));
    expect(losses.map(({ message }) => message)).toEqual([]);
  },
  4 * STEP_TIMEOUT_MS,
);

test("an observer can read stored events", async () => {
  const observer = await observe("node2", read("node1", "cluster.key"));
  const stream = eventStreamName(cluster.layout.cluster);
  const ask = async (call: string, question: object): Promise<unknown> =>
    (await observer.request(`EVENTS.API.${call}.${stream}`, JSON.stringify(question))).json();
  const info = await ask("STREAM.INFO", {});
  expect(info).toMatchObject({ config: { name: stream } });
  const first = await ask("STREAM.MSG.GET", { next_by_subj: "quorate.test.events.>", seq: 1 });
  expect(first).toMatchObject({ message: { subject: expect.stringMatching(/^quorate\.test\./) } });
  await observer.close();
});

test(
  "JetStream drops a node that was removed",
  async () => {
    const system = await logIn("node1", read("node1", "cluster.key"), "jetstream");
    const size = async (): Promise<unknown> => {
      const question = JSON.stringify({ leader_only: true });
      const answer = await system.request("$SYS.REQ.SERVER.PING.JSZ", question);
      const { data } = answer.json<{ data: { meta_cluster: { cluster_size: number } } }>();
      return data.meta_cluster.cluster_size;
    };
    expect(await size()).toBe(3);
    expect(await cluster.cli("node1", "fence", "node3", "--off")).toMatchObject({ code: 0 });
    expect(await cluster.cli("node1", "node", "remove", "node3")).toMatchObject({ code: 0 });
    const isForgotten = async (): Promise<boolean> => (await size().catch(() => 3)) === 2;
    await cluster.until("JetStream to forget node3", isForgotten, 2 * STEP_TIMEOUT_MS);
    await system.close();
  },
  4 * STEP_TIMEOUT_MS,
);
