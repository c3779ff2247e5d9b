/**
 * Detects whether another node's nats-server is unencrypted, by reading the INFO line that the
 * server sends to each new client.
 */
import { natsGreeting } from "../nats-greeting.ts";

const PORT = 4_222;

/**
 * True if an unencrypted nats-server for this cluster listens at `address`. Earlier Quorate
 * versions set up such servers. False if nothing answers.
 */
export async function hasPlainBus(
  address: string,
  cluster: string,
  port: number = PORT,
): Promise<boolean> {
  const [, text = "{}"] = /^INFO (\{.*\})\s*$/.exec(await natsGreeting(address, port)) ?? [];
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
