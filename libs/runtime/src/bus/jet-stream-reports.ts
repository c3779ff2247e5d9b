/** Asks the nats-servers for their view of JetStream's Raft group. Source: NATS monitoring, JSZ. */
import type { JetStreamReport } from "@quorate/setup";
import { z } from "zod";
import type { QuorateConfig } from "../config/config-schema.ts";
import { connectSystemAccount } from "./system-account.ts";

const SUBJECT = "$SYS.REQ.SERVER.PING.JSZ";
const ANSWER_MS = 1_000;
const NS_PER_MS = 1_000_000;

/** `active` is the time in nanoseconds since the peer's last Raft message, or 0 if it sent none. */
const PEER = z.object({ name: z.string(), active: z.number() });
const GROUP = z.object({
  leader: z.string().optional(),
  cluster_size: z.number(),
  replicas: z.array(PEER).default([]),
});
const SERVER = z.object({ name: z.string(), ver: z.string() });
const ANSWER = z.object({
  server: SERVER,
  data: z.object({ disabled: z.boolean().default(false), meta_cluster: GROUP.optional() }),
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
    for await (const answer of await connection.requestMany(SUBJECT, "{}", wait)) {
      const { server, data } = ANSWER.parse(answer.json());
      if (!data.disabled) reports.push(reportOf(server, data.meta_cluster));
    }
    return reports;
  } finally {
    await connection.close();
  }
}

function reportOf(
  { name: server, ver: version }: z.infer<typeof SERVER>,
  group: z.infer<typeof GROUP> | undefined,
): JetStreamReport {
  // A server without a cluster leads itself
  if (group === undefined) return { server, version, leader: server, groupSize: 1, followers: [] };
  const followers = group.replicas
    .filter(({ active }) => active > 0)
    .map(({ name, active }) => ({ server: name, silentMs: active / NS_PER_MS }));
  return {
    server,
    version,
    leader: group.leader || null,
    groupSize: group.cluster_size,
    followers,
  };
}
