/** Asks the nats-servers for their view of JetStream. Source: NATS monitoring, JSZ. */
import type { JetStreamReport, StreamReplica } from "@quorate/setup";
import { z } from "zod";
import type { QuorateConfig } from "../config/config-schema.ts";
import { connectSystemAccount } from "./system-account.ts";

const SUBJECT = "$SYS.REQ.SERVER.PING.JSZ";
const QUESTION = JSON.stringify({ accounts: true, streams: true });
const ANSWER_MS = 1_000;
const NS_PER_MS = 1_000_000;

/** `active` is the time in nanoseconds since the peer's last Raft message, or 0 if it sent none. */
const PEER = z.object({ name: z.string(), active: z.number() });
const GROUP = z.object({ leader: z.string().optional(), replicas: z.array(PEER).default([]) });
const STREAM = z.object({
  name: z.string(),
  cluster: GROUP.default({ replicas: [] }),
  state: z.object({
    messages: z.number(),
    bytes: z.number(),
    first_seq: z.number(),
    first_ts: z.string(),
    last_seq: z.number(),
    last_ts: z.string(),
  }),
});
const ANSWER = z.object({
  server: z.object({ name: z.string(), ver: z.string() }),
  data: z.object({
    now: z.string(),
    disabled: z.boolean().default(false),
    meta_cluster: GROUP.extend({ cluster_size: z.number() }).optional(),
    account_details: z.array(z.object({ stream_detail: z.array(STREAM).default([]) })).default([]),
  }),
});

/**
 * Returns a report for each server that runs JetStream and answers through `server` in time.
 * @throws Error if `server` does not accept the login, or an answer has an unknown form.
 */
export async function askJetStreamServers(options: {
  readonly server: string;
  readonly paths: Pick<QuorateConfig["paths"], "data" | "keyFile">;
}): Promise<readonly JetStreamReport[]> {
  const connection = await connectSystemAccount([options.server], options.paths);
  try {
    const reports: JetStreamReport[] = [];
    const wait = { strategy: "timer", maxWait: ANSWER_MS } as const;
    for await (const answer of await connection.requestMany(SUBJECT, QUESTION, wait)) {
      const parsed = ANSWER.parse(answer.json());
      if (!parsed.data.disabled) reports.push(reportOf(parsed));
    }
    return reports;
  } finally {
    await connection.close();
  }
}

function reportOf({ server: { name, ver }, data }: z.infer<typeof ANSWER>): JetStreamReport {
  // A server without a cluster leads itself
  const group = data.meta_cluster ?? { leader: name, cluster_size: 1, replicas: [] };
  const streams = data.account_details.flatMap((account) => account.stream_detail);
  return {
    server: name,
    version: ver,
    leader: group.leader || null,
    groupSize: group.cluster_size,
    followers: followersOf(group),
    peers: group.replicas.map((peer) => peer.name),
    replicas: streams.map((stream) => replicaOf(stream, Date.parse(data.now))),
  };
}

function replicaOf({ name, cluster, state }: z.infer<typeof STREAM>, nowMs: number): StreamReplica {
  return {
    stream: name,
    leader: cluster.leader || null,
    followers: followersOf(cluster),
    messages: state.messages,
    bytes: state.bytes,
    first: { sequence: state.first_seq, ageMs: nowMs - Date.parse(state.first_ts) },
    last: { sequence: state.last_seq, ageMs: nowMs - Date.parse(state.last_ts) },
    lastStoredAtMs: Date.parse(state.last_ts),
  };
}

function followersOf({ replicas }: z.infer<typeof GROUP>): JetStreamReport["followers"] {
  return replicas
    .filter(({ active }) => active > 0)
    .map(({ name, active }) => ({ server: name, silentMs: active / NS_PER_MS }));
}
