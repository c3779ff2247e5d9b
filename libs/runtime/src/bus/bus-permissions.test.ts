/** Tests the publish and subscribe permissions in a cluster with `secure: true`. */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connect as connectTls } from "node:tls";
import { type NatsConnection, connect } from "@nats-io/transport-node";
import { type ClusterNetwork, SUBJECT_WILDCARD, busSubjects, eventStreamName } from "@quorate/core";
import { NATS_ROLES } from "@quorate/setup";
import { afterAll, beforeAll, expect, test } from "vitest";
import { freePorts } from "@quorate/fixtures/free-ports";
import {
  type NatsServerHandle,
  findNatsServer,
  runNatsServer,
} from "@quorate/fixtures/nats-server";
import { natsLogin } from "../keys/derived-keys.ts";
import { tlsFilesOf } from "../keys/tls-files.ts";
import { busConfigOf, writeBusFiles } from "./write-nats-server-config.ts";

const KEY = "the key of this cluster";
const FOREIGN = "the key of another cluster";
const CLUSTER = "web";
const dir = mkdtempSync(join(tmpdir(), "quorate-rights-"));
const paths = (node: string) => ({ data: join(dir, node) });
const servers: NatsServerHandle[] = [];
let network: ClusterNetwork;

async function start(node: string, key: string, others: ClusterNetwork): Promise<void> {
  const ring = { key, former: null };
  const files = { paths: paths(node), cluster: CLUSTER, node, network: others, ring };
  await writeBusFiles({ ...files, now: new Date() });
  const { data: cwd } = files.paths;
  const binary = await findNatsServer(join(import.meta.dirname, "../../../../.cache"));
  const file = busConfigOf(files.paths);
  servers.push(await runNatsServer({ binary, file, dir, cwd, name: node, listen: node }));
}

beforeAll(async () => {
  const [nats, routes, control] = (await freePorts(3)) as [number, number, number];
  const nodes = ["n1", "n2"].map((name, at) => ({
    name,
    address: `127.0.0.${at + 1}`,
    witness: false,
  }));
  network = { nodes, links: [], ports: { nats, routes, control } };
  await Promise.all(nodes.map(({ name }) => start(name, KEY, network)));
});
afterAll(async () => {
  await Promise.all(servers.map((server) => server.stop()));
  rmSync(dir, { recursive: true, force: true });
});

interface Login {
  readonly role: string;
  readonly key?: string;
  readonly address?: string;
  readonly trusts?: string;
}

function logIn({
  role,
  key = KEY,
  address = "127.0.0.1",
  trusts = "n1",
}: Login): Promise<NatsConnection> {
  const { user, password: pass } = natsLogin(key, role);
  const tls = { caFile: tlsFilesOf(paths(trusts)).caFile, host: address };
  const servers = `tls://${address}:${network.ports.nats}`;
  return connect({ servers, user, pass, tls, reconnect: false, inboxPrefix: `_INBOX.${role}` });
}

/** One subject of each kind, including the JetStream API. */
function subjects(): string[] {
  const to = busSubjects(CLUSTER);
  const stream = eventStreamName(CLUSTER);
  const ours = [
    to.beat,
    to.raft("n1"),
    to.keys("n1"),
    to.executor("n1"),
    to.clients("n1"),
    to.policy("n1"),
    to.fencing("n1"),
  ];
  const api = ["STREAM.INFO", "STREAM.MSG.GET", "STREAM.PURGE", "STREAM.DELETE", "CONSUMER.CREATE"];
  return [
    ...ours,
    to.events("node.lost"),
    ...api.map((call) => `$JS.API.${call}.${stream}`),
    ...api.map((call) => `EVENTS.API.${call}.${stream}`),
    ...NATS_ROLES.map((role) => `_INBOX.${role}.x`),
    "quorate.other.beat",
    "quorate.other.executor.n1",
    SUBJECT_WILDCARD,
    "$SYS.REQ.SERVER.PING",
    "$SYS.REQ.SERVER.PING.JSZ",
    "$JS.API.SERVER.REMOVE",
  ];
}

/**
 * Tests the connection's permissions on each subject. In the result, "p" means it may publish and
 * "s" means it may subscribe.
 */
async function rightsOf(connection: NatsConnection): Promise<string[]> {
  const refused: string[] = [];
  const watched = (async () => {
    for await (const status of connection.status()) {
      if (status.type === "error") refused.push(status.error.message);
    }
  })();
  for (const subject of subjects()) {
    if (subject !== SUBJECT_WILDCARD) connection.publish(subject, "{}");
    connection.subscribe(subject, { callback: () => undefined });
  }
  await connection.flush();
  await connection.close();
  await watched;
  const may = (verb: string, subject: string): boolean =>
    !refused.some((message) => message.includes(`${verb} to "${subject}"`));
  return subjects().map((subject) => {
    const publishes = subject !== SUBJECT_WILDCARD && may("Publish", subject);
    return `${publishes ? "p" : "-"}${may("Subscription", subject) ? "s" : "-"}`;
  });
}

test("each service has only the permissions it needs; an observer can only read events", async () => {
  const columns: string[][] = [];
  for (const role of NATS_ROLES) {
    columns.push([role, ...(await rightsOf(await logIn({ role })))]);
  }
  const names = ["", ...subjects()];
  const width = Math.max(...names.map(({ length }) => length));
  const lines = names.map((name, at) => {
    const cells = columns.map((column) => column[at]!.padEnd(column[0]!.length));
    return [name.padEnd(width), ...cells].join("  ").trimEnd();
  });
  expect(`\n${lines.join("\n")}\n`).toMatchInlineSnapshot(`
    "
                                                   membership  policy-engine  executor  fencing-gateway  notifier  observer  jetstream
    quorate.web.beat                               ps          p-             --        --               --        --        --
    quorate.web.raft.n1                            --          ps             --        --               --        --        --
    quorate.web.raft.n1.keys                       --          ps             --        --               --        --        --
    quorate.web.executor.n1                        --          p-             -s        --               --        --        --
    quorate.web.executor.n1.clients                --          p-             ps        --               --        --        --
    quorate.web.policy.n1                          --          -s             p-        --               --        --        --
    quorate.web.fencing.n1                         --          p-             --        -s               --        --        --
    quorate.web.events.node.lost                   --          --             --        --               p-        -s        --
    $JS.API.STREAM.INFO.QUORATE_EVENTS_web         --          --             --        --               p-        --        --
    $JS.API.STREAM.MSG.GET.QUORATE_EVENTS_web      --          --             --        --               p-        --        --
    $JS.API.STREAM.PURGE.QUORATE_EVENTS_web        --          --             --        --               --        --        --
    $JS.API.STREAM.DELETE.QUORATE_EVENTS_web       --          --             --        --               p-        --        --
    $JS.API.CONSUMER.CREATE.QUORATE_EVENTS_web     --          --             --        --               --        --        --
    EVENTS.API.STREAM.INFO.QUORATE_EVENTS_web      --          --             --        --               --        p-        --
    EVENTS.API.STREAM.MSG.GET.QUORATE_EVENTS_web   --          --             --        --               --        p-        --
    EVENTS.API.STREAM.PURGE.QUORATE_EVENTS_web     --          --             --        --               --        --        --
    EVENTS.API.STREAM.DELETE.QUORATE_EVENTS_web    --          --             --        --               --        --        --
    EVENTS.API.CONSUMER.CREATE.QUORATE_EVENTS_web  --          --             --        --               --        --        --
    _INBOX.membership.x                            ps          --             --        --               --        --        --
    _INBOX.policy-engine.x                         --          ps             p-        p-               --        --        --
    _INBOX.executor.x                              --          --             ps        --               --        --        --
    _INBOX.fencing-gateway.x                       --          --             --        ps               --        --        --
    _INBOX.notifier.x                              --          --             --        --               ps        --        --
    _INBOX.observer.x                              --          --             --        --               --        -s        --
    _INBOX.jetstream.x                             --          --             --        --               --        --        ps
    quorate.other.beat                             --          --             --        --               --        --        --
    quorate.other.executor.n1                      --          --             --        --               --        --        --
    >                                              --          --             --        --               --        --        --
    $SYS.REQ.SERVER.PING                           --          --             --        --               --        --        --
    $SYS.REQ.SERVER.PING.JSZ                       --          --             --        --               --        --        p-
    $JS.API.SERVER.REMOVE                          --          --             --        --               --        --        p-
    "
  `);
});

test("clients and servers reject unknown users and nodes of another cluster", async () => {
  const others = {
    ...network,
    nodes: [{ name: "x1", address: "127.0.0.3", witness: false }, ...network.nodes],
  };
  await start("x1", FOREIGN, others);
  const outcome = (login: Login): Promise<string> =>
    logIn(login).then(
      async (connection) => {
        await connection.close();
        return "accepted";
      },
      ({ message }: Error) => /authorization|certificate/i.exec(message)?.[0] ?? message,
    );
  expect({
    own: await outcome({ role: "executor" }),
    unknown: await outcome({ role: "operator" }),
    foreignKey: await outcome({ role: "executor", key: FOREIGN }),
    foreignServer: await outcome({ role: "executor", address: "127.0.0.3" }),
    foreignAuthority: await outcome({ role: "executor", trusts: "x1" }),
  }).toEqual({
    own: "accepted",
    unknown: "Authorization",
    foreignKey: "Authorization",
    foreignServer: "certificate",
    foreignAuthority: "certificate",
  });

  // The server from outside the cluster knows all our addresses and the cluster name, but must get
  // no messages.
  const received: string[] = [];
  const subscribeAs = async (login: Omit<Login, "role">): Promise<NatsConnection> => {
    const connection = await logIn({ ...login, role: "membership" });
    const callback = (): void => void received.push(login.address ?? "");
    connection.subscribe(busSubjects(CLUSTER).beat, { callback });
    await connection.flush();
    return connection;
  };
  const ours = await subscribeAs({ address: "127.0.0.2" });
  const foreign = await subscribeAs({ address: "127.0.0.3", key: FOREIGN, trusts: "x1" });
  const speaker = await logIn({ role: "membership" });
  await expect
    .poll(() => {
      speaker.publish(busSubjects(CLUSTER).beat, "beat");
      return received.length;
    })
    .toBeGreaterThan(20);
  expect(new Set(received)).toEqual(new Set(["127.0.0.2"]));
  await Promise.all([ours, foreign, speaker].map((connection) => connection.close()));
});

test("a password without a node certificate cannot open a route", async () => {
  const address = "127.0.0.1";
  const own = readFileSync(tlsFilesOf(paths("n1")).certFile);
  const ca = readFileSync(tlsFilesOf(paths("n1")).caFile);
  const { user, password: pass } = natsLogin(KEY, "policy-engine");
  const login = JSON.stringify({ user, pass, name: "x", verbose: false, cluster: CLUSTER });
  const answer = (certificate: object): Promise<boolean> => {
    return new Promise((resolve) => {
      const route = connectTls({ port: network.ports.routes, host: address, ca, ...certificate });
      route.write(`CONNECT ${login}\r\nPING\r\n`);
      route.on("data", (data) => {
        resolve(data.toString().includes("PONG") || data.toString().startsWith("INFO"));
        route.destroy();
      });
      route.on("error", () => resolve(false));
      route.on("close", () => resolve(false));
    });
  };
  expect([await answer({}), await answer({ cert: own, key: own })]).toEqual([false, true]);
});
