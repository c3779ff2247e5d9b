/** Reads the INFO line that a nats-server sends to each new client. */
import { connect } from "node:net";

const ANSWER_MS = 1_000;
const LENGTH_MAX = 16_384;

/** Returns the first line that the server sends, or an empty string. */
export function natsGreeting(host: string, port: number): Promise<string> {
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
