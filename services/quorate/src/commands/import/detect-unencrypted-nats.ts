/**
 * Detects whether another node's nats-server is unencrypted, by reading the INFO line that the
 * server sends to each new client.
 */
import { connect } from "node:net";

const PORT = 4_222;
const ANSWER_MS = 1_000;
const LENGTH_MAX = 16_384;

/**
 * True if an unencrypted nats-server for this cluster listens at `address`. Earlier Quorate
 * versions set up such servers. False if nothing answers.
 */
export async function hasPlainBus(
  address: string,
  cluster: string,
  port: number = PORT,
): Promise<boolean> {
  const [, text = "{}"] = /^INFO (\{.*\})\s*$/.exec(await greeting(address, port)) ?? [];
  try {
    const { cluster: name, tls_required: tls = false } = JSON.parse(text) as Greeting;
    return name === cluster && !tls;
  } catch {
    return false; // not a nats-server
  }
}

interface Greeting {
  readonly cluster?: string;
  readonly tls_required?: boolean;
}

/** Returns the first line that the server sends, or an empty string. */
function greeting(host: string, port: number): Promise<string> {
  return new Promise((resolve) => {
    let text = "";
    const socket = connect({ host, port });
    const end = (): void => {
      clearTimeout(timer);
      socket.destroy();
      resolve(text.split("\n")[0] ?? "");
    };
    const timer = setTimeout(end, ANSWER_MS);
    socket.setEncoding("utf8");
    socket.on("data", (part: string) => {
      text += part;
      if (text.includes("\n") || text.length > LENGTH_MAX) end();
    });
    socket.on("error", end);
    socket.on("end", end);
  });
}
