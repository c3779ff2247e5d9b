/** The executor's worker thread that serves Pacemaker tool calls. See calls/tool-calls.ts. */
import { parentPort } from "node:worker_threads";
import { type QuorateClient, connectClient } from "@quorate/client";
import { processEnvironment } from "@quorate/cli";
import { programVersion } from "@quorate/runtime/version";
import { withCibCache } from "./calls/cib-cache.ts";
import { answerToolCall } from "./calls/tool-calls.ts";

export interface ToolRequest {
  readonly id: number;
  readonly line: string;
}

/**
 * The reply to a tool call. If the call threw an error, `answer` is null and `why` holds the error
 * message.
 */
export interface ToolReply {
  readonly id: number;
  readonly answer: string | null;
  readonly why: string;
}

const version = programVersion();
const own = processEnvironment();
/**
 * The open policy-engine connections, keyed by address. Connections are reused, because connecting
 * takes longer than most tool calls.
 */
const clients = new Map<string, QuorateClient>();

async function connect(address: string): Promise<QuorateClient> {
  const known =
    clients.get(address) ?? withCibCache(connectClient({ address }), () => performance.now());
  clients.set(address, known);
  return { ...known, close: () => {} };
}

/**
 * Closes all connections after a disconnect, since a new policy-engine process may take over the
 * address.
 */
function forgetClients(): void {
  for (const client of clients.values()) client.close();
  clients.clear();
}

async function answer({ id, line }: ToolRequest): Promise<ToolReply> {
  try {
    const environment = { connect, user: own.user, wallMs: () => own.wallMs() };
    const reply = await answerToolCall(line, { environment, version });
    return { id, answer: reply, why: "" };
  } catch (error) {
    return { id, answer: null, why: error instanceof Error ? error.message : String(error) };
  }
}

parentPort?.on("message", (request: ToolRequest) => {
  void answer(request).then((reply) => {
    if (reply.answer?.startsWith("102 ") === true) forgetClients();
    parentPort?.postMessage(reply);
  });
});
