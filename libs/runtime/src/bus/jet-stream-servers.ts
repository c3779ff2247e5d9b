/**
 * The servers that JetStream counts for its majority. One that is gone for good counts until
 * somebody says so; then its copies move to others. Only the system account may say it, in which
 * clusters with `secure: true` have a user.
 */
import { createHash } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import type { NatsConnection } from "@nats-io/transport-node";
import { QuorateError } from "@quorate/core";
import { z } from "zod";
import type { QuorateConfig } from "../config/config-schema.ts";
import { natsLogin, validKeysOf } from "../keys/derived-keys.ts";
import { readKeyRing } from "../keys/key-ring.ts";
import { tlsFilesOf } from "../keys/tls-files.ts";
import { openFirst } from "./bus-link.ts";

export interface ForgetServersOptions {
  /** URLs of nats-servers. */
  readonly servers: readonly string[];
  readonly paths: Pick<QuorateConfig["paths"], "data" | "keyFile">;
  /** The nodes of the cluster: their servers have the same names. */
  readonly nodes: readonly string[];
  /** A server that was heard since then may belong to a node that is about to join. */
  readonly silentMsMin?: number;
}

export interface ForgottenServers {
  readonly forgotten: readonly string[];
  /** Of no node either, but heard of late: look again. */
  readonly others: readonly string[];
}

const LOGIN = "jetstream";
const SILENT_MS_MIN = 30_000;
const ANSWER_MS = 3_000;
/** Servers that do not answer within it have no say in whether copies are whole. */
const ALL_ANSWER_MS = 500;
/** There may be no server left that could take a copy. */
const COPY_MS_MAX = 10_000;
const LOOK_MS = 200;
const TIMES_SEEN = 3;
const NS_PER_MS = 1_000_000;
const ID_LENGTH = 8;
const ID_DIGITS = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";

/** `active`: nanoseconds since their leader heard it; 0 and offline: it never did. */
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

/** What one server has of the streams. */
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
 * Makes JetStream forget all servers whose node has left the cluster.
 * @throws Error when no server lets us in, or most of them are not there.
 */
export async function forgetServers(options: ForgetServersOptions): Promise<ForgottenServers> {
  const { servers, paths, nodes, silentMsMin = SILENT_MS_MIN } = options;
  const logins = validKeysOf(await readKeyRing(paths)).map((key) => natsLogin(key, LOGIN));
  const tls = { caFile: tlsFilesOf(paths).caFile };
  const { connection } = await openFirst(servers, {
    name: LOGIN,
    logins: () => logins,
    inbox: LOGIN,
    tls,
  });
  const isGone = ({ active, offline }: Member): boolean =>
    active >= silentMsMin * NS_PER_MS || (offline && active === 0);
  try {
    const strangers = await findStrangers(connection, nodes);
    const gone = strangers.filter(isGone);
    let left: readonly Member[] = gone;
    for (const member of gone) {
      await remove(connection, member);
      left = left.slice(1);
      if (!(await awaitCopies(connection, left))) break; // the rest at the next look
    }
    const forgotten = gone.slice(0, gone.length - left.length);
    const others = strangers.filter((member) => !forgotten.includes(member));
    return { forgotten: forgotten.map(nameOf), others: others.map(nameOf) };
  } finally {
    await connection.close();
  }
}

async function findStrangers(
  connection: NatsConnection,
  nodes: readonly string[],
): Promise<readonly Member[]> {
  const answer = await ask(connection, "$SYS.REQ.SERVER.PING.JSZ", { leader_only: true });
  const { leader, peer: leaderId, replicas } = MEMBERS.parse(answer).data.meta_cluster;
  if (leaderId !== idOf(leader)) {
    const flaw = `${leader} has the id ${leaderId}, and not ${idOf(leader)}`;
    throw new QuorateError("QUORATE_WIRE_INVALID", `servers of JetStream cannot be told: ${flaw}`);
  }
  const known = nodes.map(idOf);
  return replicas.filter(({ name, peer }) => !known.includes(peer) && !nodes.includes(name));
}

/** As every nats-server works it out, so that one is known that was never heard. */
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
  const what = `JetStream keeps ${nameOf(member)}: ${error.description}`;
  throw new QuorateError("QUORATE_NOT_FOUND", what);
}

/**
 * Another server takes the place of a removed one, and begins empty. Two of them at once would be a
 * majority without the events. False: the copies are not known to be whole.
 */
async function awaitCopies(connection: NatsConnection, lost: readonly Member[]): Promise<boolean> {
  const untilMs = performance.now() + COPY_MS_MAX;
  // The next server is not chosen at once
  for (let times = 0; performance.now() < untilMs; await sleep(LOOK_MS)) {
    times = (await areCopied(connection, lost)) ? times + 1 : 0;
    if (times === TIMES_SEEN) return true;
  }
  return false;
}

/** `lost`: servers that are still counted, and have no copy any more. */
async function areCopied(connection: NatsConnection, lost: readonly Member[]): Promise<boolean> {
  const payload = JSON.stringify({ accounts: true, streams: true });
  const options = { strategy: "timer", maxWait: ALL_ANSWER_MS } as const;
  const subject = "$SYS.REQ.SERVER.PING.JSZ";
  const copies = new Map<string, { readonly places: number; readonly range: string }[]>();
  for await (const answer of await connection.requestMany(subject, payload, options)) {
    const { data } = COPIES.parse(answer.json());
    for (const { name, cluster, state } of data.account_details.flatMap(
      (one) => one.stream_detail,
    )) {
      const isThere = ({ peer }: Member): boolean => !lost.some((one) => one.peer === peer);
      const places = 1 + cluster.replicas.filter(isThere).length;
      const range = `${state.first_seq} ${state.last_seq}`;
      copies.set(name, [...(copies.get(name) ?? []), { places, range }]);
    }
  }
  return [...copies.values()].every((found) => {
    const places = Math.max(...found.map((copy) => copy.places));
    const isSame = found.every(({ range }) => range === found[0]?.range);
    return places > 1 && found.length >= places && isSame;
  });
}

async function ask(connection: NatsConnection, subject: string, body: object): Promise<unknown> {
  return (await connection.request(subject, JSON.stringify(body), { timeout: ANSWER_MS })).json();
}
