/** A reverse proxy that removes a path prefix, and verifies the certificate of its target. */
import { once } from "node:events";
import { createServer } from "node:http";
import { request } from "node:https";
import type { AddressInfo } from "node:net";
import { pipeline } from "node:stream";

export async function startPrefixProxy(options: {
  readonly prefix: string;
  readonly target: string;
  readonly ca: Buffer;
}): Promise<{ readonly url: string; close(): void }> {
  const { prefix, target, ca } = options;
  const server = createServer((incoming, outgoing) => {
    const { url = "", method, headers } = incoming;
    if (!url.startsWith(prefix)) return void outgoing.writeHead(404).end();
    const forwarded = request(
      target + url.slice(prefix.length),
      { method, headers, ca },
      (answer) =>
        pipeline(answer, outgoing.writeHead(answer.statusCode!, answer.headers), () => {}),
    );
    incoming.pipe(forwarded).on("error", () => outgoing.destroy());
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}${prefix}`,
    close: () => server.close().closeAllConnections(),
  };
}
