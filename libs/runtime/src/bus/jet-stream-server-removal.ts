/**
 * Removes the nats-servers of departed nodes from JetStream. Until a departed server is removed, it
 * still counts towards JetStream's majority; after the removal, its replicas move to other servers.
 * Removal needs a login to the NATS system account, which clusters with `secure: true` have.
 */
import { createHash } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import type { NatsConnection } from "@nats-io/transport-node";
import { QuorateError } from "@quorate/core";
import { z } from "zod";
import type { QuorateConfig } from "../config/config-schema.ts";
import { connectSystemAccount } from "./system-account.ts";

export interface ForgetServersOptions {
  /** URLs of nats-servers. */
  readonly servers: readonly string[];
  readonly paths: Pick<QuorateConfig["paths"], "data" | "keyFile">;
  /** The cluster's node names, which are also the names of their servers. */
  readonly nodes: readonly string[];
  /**
   * How long a server must have been unreachable before it is removed. A server seen more recently
   * may belong to a node that is about to join.
   */
  readonly silentMsMin?: number;
}

export interface ForgottenServers {
  readonly forgotten: readonly string[];
  /**
   * Servers that belong to no node but that this call did not remove. The caller should check again
   * later.
   */
  readonly others: readonly string[];
}

const SILENT_MS_MIN = 30_000;
const ANSWER_MS = 3_000;
/** Servers that do not answer within this time are ignored when checking replication. */
const ALL_ANSWER_MS = 500;
/**
 * The timeout for waiting until the streams are replicated. Replication never finishes if no
 * remaining server can take a replica.
 */
const COPY_MS_MAX = 10_000;
const POLL_MS = 200;
const TIMES_SEEN = 3;
const NS_PER_MS = 1_000_000;
const ID_LENGTH = 8;
const ID_DIGITS = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";

/**
 * A JetStream peer. `active` is the time in nanoseconds since the JetStream leader last saw the
 * peer. For an offline peer, 0 means that the leader has never seen that peer.
 */
const MEMBER = z.object({
  name: z.string(),
  peer: z.string(),
  active: z.number(),
  offline: z.boolean().default(false),
});
const MEMBERS = z.object({
  data: z.object({
    meta_cluster: z.object({
      leader: z.string(),
      peer: z.string(),
      replicas: z.array(MEMBER).default([]),
    }),
  }),
});
const REMOVED = z.object({ error: z.object({ description: z.string() }).optional() });

/** One server's report of its stream replicas. */
const COPIES = z.object({
  data: z.object({
    account_details: z
      .array(
        z.object({
          stream_detail: z
            .array(
              z.object({
                name: z.string(),
                cluster: z
                  .object({ replicas: z.array(MEMBER).default([]) })
                  .default({ replicas: [] }),
                state: z.object({ first_seq: z.number(), last_seq: z.number() }),
              }),
            )
            .default([]),
        }),
      )
      .default([]),
  }),
});

type Member = z.infer<typeof MEMBER>;

/**
 * Removes from JetStream all servers whose node has left the cluster.
 * @throws Error if no server accepts the login, or if a majority of servers is down.
 */
export async function forgetServers(options: ForgetServersOptions): Promise<ForgottenServers> {
  const { servers, paths, nodes, silentMsMin = SILENT_MS_MIN } = options;
  const connection = await connectSystemAccount(servers, paths);
  const isGone = ({ active, offline }: Member): boolean =>
    active >= silentMsMin * NS_PER_MS || (offline && active === 0);
  try {
    const orphans = await findOrphanServers(connection, nodes);
    const gone = orphans.filter(isGone);
    let left: readonly Member[] = gone;
    for (const member of gone) {
      await remove(connection, member);
      left = left.slice(1);
      if (!(await awaitCopies(connection, left))) break; // the next call removes the rest
    }
    const forgotten = gone.slice(0, gone.length - left.length);
    const others = orphans.filter((member) => !forgotten.includes(member));
    return { forgotten: forgotten.map(nameOf), others: others.map(nameOf) };
  } finally {
    await connection.close();
  }
}

async function findOrphanServers(
  connection: NatsConnection,
  nodes: readonly string[],
): Promise<readonly Member[]> {
  const answer = await ask(connection, "$SYS.REQ.SERVER.PING.JSZ", { leader_only: true });
  const { leader, peer: leaderId, replicas } = MEMBERS.parse(answer).data.meta_cluster;
  if (leaderId !== idOf(leader)) {
    const flaw = `${leader} has the id ${leaderId}, expected ${idOf(leader)}`;
    throw new QuorateError(
      "QUORATE_WIRE_INVALID",
      `cannot identify the JetStream servers: ${flaw}`,
    );
  }
  const known = nodes.map(idOf);
  return replicas.filter(({ name, peer }) => !known.includes(peer) && !nodes.includes(name));
}

/**
 * Derives the peer id from a server name as nats-server does, to recognize servers that the
 * JetStream leader has never seen.
 */
function idOf(server: string): string {
  const bytes = createHash("sha256").update(server).digest().subarray(0, ID_LENGTH);
  return [...bytes].map((byte) => ID_DIGITS[byte % ID_DIGITS.length]).join("");
}

function nameOf({ name, peer }: Member): string {
  return idOf(name) === peer ? name : peer;
}

async function remove(connection: NatsConnection, member: Member): Promise<void> {
  const who = { peer: "", peer_id: member.peer };
  const { error } = REMOVED.parse(await ask(connection, "$JS.API.SERVER.REMOVE", who));
  if (error === undefined) return;
  const what = `JetStream did not remove ${nameOf(member)}: ${error.description}`;
  throw new QuorateError("QUORATE_NOT_FOUND", what);
}

/**
 * Waits until the streams are fully replicated, and returns false on timeout. The wait is needed
 * between removals: the replica that replaces a removed server starts empty, and two empty replicas
 * could form a majority that lacks the events.
 */
async function awaitCopies(connection: NatsConnection, lost: readonly Member[]): Promise<boolean> {
  const untilMs = performance.now() + COPY_MS_MAX;
  // Require several successes in a row, because JetStream does not immediately choose a server for
  // the replacement replica.
  for (let times = 0; performance.now() < untilMs; await sleep(POLL_MS)) {
    times = (await areCopied(connection, lost)) ? times + 1 : 0;
    if (times === TIMES_SEEN) return true;
  }
  return false;
}

/**
 * True if the streams are fully replicated. `lost` lists the servers that JetStream still counts,
 * but whose replicas are gone.
 */
async function areCopied(connection: NatsConnection, lost: readonly Member[]): Promise<boolean> {
  const payload = JSON.stringify({ accounts: true, streams: true });
  const options = { strategy: "timer", maxWait: ALL_ANSWER_MS } as const;
  const subject = "$SYS.REQ.SERVER.PING.JSZ";
  const copies = new Map<string, { readonly replicaCount: number; readonly range: string }[]>();
  for await (const answer of await connection.requestMany(subject, payload, options)) {
    const { data } = COPIES.parse(answer.json());
    for (const { name, cluster, state } of data.account_details.flatMap(
      (one) => one.stream_detail,
    )) {
      const isThere = ({ peer }: Member): boolean => !lost.some((one) => one.peer === peer);
      const replicaCount = 1 + cluster.replicas.filter(isThere).length;
      const range = `${state.first_seq} ${state.last_seq}`;
      copies.set(name, [...(copies.get(name) ?? []), { replicaCount, range }]);
    }
  }
  return [...copies.values()].every((found) => {
    const replicaCount = Math.max(...found.map((copy) => copy.replicaCount));
    const isSame = found.every(({ range }) => range === found[0]?.range);
    return replicaCount > 1 && found.length >= replicaCount && isSame;
  });
}

async function ask(connection: NatsConnection, subject: string, body: object): Promise<unknown> {
  return (await connection.request(subject, JSON.stringify(body), { timeout: ANSWER_MS })).json();
}
