/** A connection to `quorate takeover serve` on one node. */
import { CommandFailure, EXIT } from "@quorate/cli";
import { startLineProcess } from "@quorate/runtime";
import { HEARTBEAT_MS, type NodeReply, REPLY_MARK } from "./node-protocol.ts";
import type { NodeCalls } from "./node/node-calls.ts";

export interface NodeSession {
  readonly name: string;
  /**
   * Rejects with `NodeFailure` if the node reports an error, and with `CommandFailure` if the
   * connection is lost.
   */
  call<Name extends keyof NodeCalls>(
    call: Name,
    ...argument: Parameters<NodeCalls[Name]>
  ): Promise<Awaited<ReturnType<NodeCalls[Name]>>>;
  close(): void;
}

/** A call failed on a node that is still connected. */
export class NodeFailure extends CommandFailure {}

/** Longer than the timeouts of the programs that one call runs. */
const CALL_MS = 10 * 60_000;

/** `words` is the command line that starts the server on the node. */
export function openSession(
  name: string,
  words: readonly string[],
  env: Readonly<Record<string, string | undefined>>,
): NodeSession {
  /** The calls in progress, oldest first, which is the order of the replies. */
  const waiting: ((reply: NodeReply | null) => void)[] = [];
  let lost: string | null = null;
  const lose = (reason: string): void => {
    lost ??= reason;
    for (const resolve of waiting.splice(0)) resolve(null);
  };
  const [command = "", ...args] = words;
  const child = startLineProcess({
    command,
    args,
    env,
    onEnd: lose,
    onLine(line) {
      if (!line.startsWith(REPLY_MARK)) return;
      const reply = parseReply(line.slice(REPLY_MARK.length));
      if (reply === null) lose("its reply is incomplete");
      else waiting.shift()?.(reply);
    },
  });
  const heartbeat = setInterval(() => child.send(""), HEARTBEAT_MS).unref();
  return {
    name,
    async call(call, ...[argument]) {
      const limit = setTimeout(() => lose(`no reply within ${CALL_MS / 1_000} s`), CALL_MS);
      const reply = await new Promise<NodeReply | null>((resolve) => {
        if (lost !== null) return resolve(null);
        waiting.push(resolve);
        child.send(JSON.stringify({ call, argument }));
      });
      clearTimeout(limit);
      if (reply === null) {
        const reason = (lost ?? "").replaceAll(/\s+/g, " ");
        throw new CommandFailure(EXIT.unavailable, `no connection to ${name}: ${reason}`);
      }
      if (reply.error !== undefined) throw new NodeFailure(EXIT.error, `${name}: ${reply.error}`);
      return reply.value as never;
    },
    close() {
      clearInterval(heartbeat);
      lose("the command was interrupted");
      child.close();
    },
  };
}

/** Returns null for a `NodeFailure`, and throws any other error. */
export function nullIfNodeFailure(error: unknown): null {
  if (error instanceof NodeFailure) return null;
  throw error;
}

function parseReply(text: string): NodeReply | null {
  try {
    return JSON.parse(text) as NodeReply;
  } catch {
    return null;
  }
}
