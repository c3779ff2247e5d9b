/** A web client and a Redis client that send requests all the time, and retry none. */
import { once } from "node:events";
import { connect } from "node:net";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { reasonOf } from "@quorate/core";
import { ADDRESS } from "../machines/node-config-files.ts";
import { PAGE } from "../machines/shared-disk.ts";
import { REDIS_PASSWORD } from "./pacemaker-cluster.ts";

export interface ClientResults {
  readonly failures: readonly string[];
  /** The number of successful requests of the less busy client. */
  readonly requests: number;
}

const PAUSE_MS = 50;
const ANSWER_MS = 20_000;

/** Returns the function that stops the clients. Each client ends at its first failure. */
export function startStrictClients({ withRedis = true } = {}): () => Promise<ClientResults> {
  const failures: string[] = [];
  let isOver = false;
  const repeat = async (name: string, request: () => Promise<void>): Promise<number> => {
    let count = 0;
    try {
      do {
        await request();
        count += 1;
        await sleep(PAUSE_MS);
      } while (!isOver);
    } catch (error) {
      failures.push(`${new Date().toISOString()} ${name}: ${reasonOf(error)}`);
    }
    return count;
  };
  const redis = withRedis ? redisCounter() : null;
  const running = Promise.all([
    repeat("web", fetchPage),
    ...(redis === null ? [] : [repeat("redis", redis.increment)]),
  ]);
  return async () => {
    isOver = true;
    const counts = await running;
    redis?.close();
    return { failures, requests: Math.min(...counts) };
  };
}

async function fetchPage(): Promise<void> {
  const response = await fetch(`http://${ADDRESS}/`, { signal: AbortSignal.timeout(ANSWER_MS) });
  if (!(await response.text()).includes(PAGE)) throw new Error(`status ${response.status}`);
}

/** Writes over one connection, which a restart or a demotion of the primary would break. */
function redisCounter(): { readonly increment: () => Promise<void>; readonly close: () => void } {
  const socket = connect({ host: ADDRESS, port: 6379 });
  const lines = createInterface({ input: socket }).on("error", () => {}); // `ask` reports it
  const ask = async (command: string): Promise<string> => {
    socket.write(`${command}\r\n`);
    const [line] = await once(lines, "line", { signal: AbortSignal.timeout(ANSWER_MS) });
    return line as string;
  };
  let last: number | null = null;
  return {
    async increment() {
      if (last === null) await ask(`AUTH ${REDIS_PASSWORD}`);
      const reply = await ask("INCR visits");
      const count = Number(/^:(\d+)$/.exec(reply)?.[1]);
      if (Number.isNaN(count) || (last !== null && count !== last + 1)) {
        throw new Error(`got ${reply} after ${last}`);
      }
      last = count;
    },
    close: () => void socket.destroy(),
  };
}
