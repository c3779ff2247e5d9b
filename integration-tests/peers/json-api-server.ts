/** An HTTPS server with a self-signed certificate, for emulators of devices with a JSON API. */
import { execFile } from "node:child_process";
import { once } from "node:events";
import type { IncomingHttpHeaders, IncomingMessage, ServerResponse } from "node:http";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { promisify } from "node:util";

const run = promisify(execFile);

export interface ApiRequest {
  /** The method and the path, such as `GET /redfish/v1`. */
  readonly route: string;
  readonly headers: IncomingHttpHeaders;
  readonly body: string;
}

export interface ApiResponse {
  readonly status: number;
  readonly json: unknown;
}

export interface JsonApiServer {
  readonly port: number;
  close(): Promise<void>;
}

/** Listens on a free port of `address`. */
export async function startJsonApiServer(
  address: string,
  answer: (request: ApiRequest) => Promise<ApiResponse>,
): Promise<JsonApiServer> {
  async function serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { method, url, headers } = request;
    const body = await text(request);
    const { status, json } = await answer({ route: `${method} ${url}`, headers, body });
    response.writeHead(status, { "content-type": "application/json" });
    response.end(JSON.stringify(json));
  }
  const pem = await keyAndCertificate();
  const server = createServer({ key: pem, cert: pem }, (request, response) => {
    serve(request, response).catch(() => response.destroy());
  });
  await once(server.listen(0, address), "listening");
  return {
    port: (server.address() as AddressInfo).port,
    async close() {
      const closed = once(server.close(), "close");
      server.closeAllConnections();
      await closed;
    },
  };
}

async function keyAndCertificate(): Promise<string> {
  const key = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout", "-"];
  return (await run("openssl", ["req", "-x509", ...key, "-subj", "/CN=device"])).stdout;
}
