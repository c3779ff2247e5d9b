/**
 * `quorate takeover serve`: performs the calls of one `quorate takeover` on this node. It holds the
 * node's lock throughout, and finishes a call even if the caller is gone. So a resumed run never
 * overlaps with the interrupted one.
 */
import { createServer } from "node:net";
import { createInterface } from "node:readline";
import { type CliEnvironment, CommandFailure, EXIT, pollUntil } from "@quorate/cli";
import { reasonOf } from "@quorate/core";
import { type NodeReply, type NodeRequest, REPLY_MARK, SILENCE_MS } from "../node-protocol.ts";
import { nodeCalls } from "./node-calls.ts";

/** An abstract socket, which the kernel releases however the process ends. */
const LOCK = "\0quorate-takeover";
/** Long enough for the lock of a caller whose machine has crashed. */
const LOCK_WAIT_MS = SILENCE_MS + 15_000;

export async function serve(environment: CliEnvironment): Promise<number> {
  if (process.getuid?.() !== 0) throw new CommandFailure(EXIT.usage, "this needs root");
  await takeLock();
  const calls = new Map(Object.entries(nodeCalls(environment)));
  const lines = createInterface({ input: process.stdin });
  const silence = setTimeout(() => lines.close(), SILENCE_MS);
  lines.on("line", () => silence.refresh());
  for await (const line of lines) {
    if (line === "") continue;
    environment.write(`\n${REPLY_MARK}${JSON.stringify(await perform(calls, line))}\n`);
  }
  return EXIT.ok;
}

async function perform(
  calls: ReadonlyMap<string, (argument: unknown) => unknown>,
  line: string,
): Promise<NodeReply> {
  let request: NodeRequest;
  try {
    request = JSON.parse(line) as NodeRequest;
  } catch {
    return { error: "the request is incomplete" }; // the parser's message would quote secrets
  }
  try {
    const call = calls.get(request.call);
    if (call === undefined) return { error: "it has another version of Quorate" };
    return { value: await call(request.argument) };
  } catch (error) {
    return { error: reasonOf(error) };
  }
}

async function takeLock(): Promise<void> {
  const listen = (): Promise<true | null> =>
    new Promise((resolve) => {
      const server = createServer((socket) => socket.destroy()).unref();
      server.on("error", () => resolve(null)).listen(LOCK, () => resolve(true));
    });
  if (await pollUntil(listen, { seconds: LOCK_WAIT_MS / 1_000 })) return;
  const message = "another `quorate takeover` is running, or is still finishing a step here";
  throw new CommandFailure(EXIT.exists, message);
}
