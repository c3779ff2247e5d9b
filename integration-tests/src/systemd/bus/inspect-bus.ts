/** Inspects the bus of an encrypted cluster from outside, with the logins of its services. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type NatsConnection, connect, createInbox } from "@nats-io/transport-node";
import { DEFAULT_PORTS, busSubjects, eventStreamName } from "@quorate/core";
import type { SystemdMachine } from "../machines/machine.ts";

const CLUSTER = "web";
const ANSWER_MS = 5_000;
const NO_RESPONDERS = 503;
/** No service can decode this, so it has no effect. */
const PROBE = Uint8Array.of(0xff);

export interface ArchivedEvent {
  readonly id: string;
  readonly type: string;
  readonly data: { readonly severity: string; readonly message: string };
}

interface StreamInfo {
  readonly state: { readonly first_seq: number; readonly last_seq: number };
  readonly cluster: {
    readonly leader?: string;
    readonly replicas?: readonly { readonly current: boolean }[];
  };
}

/** Returns the subjects of the nodes' services for which the server of `via` has no subscriber. */
export async function lostSubscriptions(
  via: SystemdMachine,
  nodes: readonly string[],
): Promise<readonly string[]> {
  const subjects = busSubjects(CLUSTER);
  const kinds = ["raft", "keys", "preflight", "query", "executor", "fencing"] as const;
  const fromEngine = nodes.flatMap((node) => kinds.map((kind) => subjects[kind](node)));
  const fromExecutor = nodes.map((node) => subjects.policy(node));
  return [
    ...(await withoutSubscriber(via, "policy-engine", fromEngine)),
    ...(await withoutSubscriber(via, "executor", fromExecutor)),
  ];
}

export function serverVersion(via: SystemdMachine): Promise<string> {
  return asService(via, "notifier", async ({ info }) => info?.version ?? "");
}

/** Counts the replicas of the event stream that are up to date. */
export async function currentReplicas(via: SystemdMachine): Promise<number> {
  return countCurrent(await streamClusterInfo(via));
}

export function countCurrent({ leader, replicas = [] }: StreamInfo["cluster"]): number {
  return leader === undefined ? 0 : 1 + replicas.filter(({ current }) => current).length;
}

export function streamClusterInfo(via: SystemdMachine): Promise<StreamInfo["cluster"]> {
  return asService(via, "notifier", async (connection) => {
    return (await askStream<StreamInfo>(connection, "INFO")).cluster;
  });
}

export function archivedEvents(via: SystemdMachine): Promise<readonly ArchivedEvent[]> {
  return asService(via, "notifier", async (connection) => {
    const { state } = await askStream<StreamInfo>(connection, "INFO");
    const events: ArchivedEvent[] = [];
    for (let seq = Math.max(1, state.first_seq); seq <= state.last_seq; seq += 1) {
      const { message } = await askStream<{ message: { data: string } }>(connection, "MSG.GET", {
        seq,
      });
      events.push(JSON.parse(Buffer.from(message.data, "base64").toString()) as ArchivedEvent);
    }
    return events;
  });
}

/** True if the machine's server restored a stream before it first joined a JetStream cluster. */
export async function hasJoinedWithStream(machine: SystemdMachine): Promise<boolean> {
  const log = await machine.must("journalctl --unit quorate-nats-server");
  const joined = log.indexOf("Starting JetStream cluster");
  if (joined < 0) throw new Error("nats-server has not started in a cluster");
  return log.slice(0, joined).includes("Starting restore for stream");
}

function withoutSubscriber(
  via: SystemdMachine,
  service: string,
  subjects: readonly string[],
): Promise<readonly string[]> {
  return asService(via, service, async (connection) => {
    const lost: string[] = [];
    for (const subject of subjects) {
      const reply = createInbox(`_INBOX.${service}`);
      connection.subscribe(reply, {
        callback(error, message) {
          if (error !== null || message.headers?.code === NO_RESPONDERS) lost.push(subject);
        },
      });
      connection.publish(subject, PROBE, { reply });
    }
    // The server reports a missing subscriber before it answers the next command
    await connection.flush();
    return lost;
  });
}

async function askStream<T>(
  connection: NatsConnection,
  call: string,
  body: object = {},
): Promise<T> {
  const subject = `$JS.API.STREAM.${call}.${eventStreamName(CLUSTER)}`;
  const reply = await connection.request(subject, JSON.stringify(body), { timeout: ANSWER_MS });
  if ("error" in reply.json<object>()) throw new Error(`${subject}: ${reply.string()}`);
  return reply.json<T>();
}

async function asService<T>(
  { root, address }: SystemdMachine,
  service: string,
  work: (connection: NatsConnection) => Promise<T>,
): Promise<T> {
  const read = (file: string): string => readFileSync(join(root, "var/lib/quorate", file), "utf8");
  const login = new RegExp(`user: "(${service}-\\w+)", password: "(\\w+)"`);
  const [, user = "", pass = ""] = login.exec(read("nats-server.conf")) ?? [];
  const connection = await connect({
    servers: `${address}:${DEFAULT_PORTS.nats}`,
    user,
    pass,
    tls: { ca: read("tls/ca.pem") },
    inboxPrefix: `_INBOX.${service}`,
    reconnect: false,
  });
  return work(connection).finally(() => connection.close());
}
