/** An HTTPS server with a self-signed certificate, for emulators of devices with a JSON API. */
import { execFile } from "node:child_process";
import { X509Certificate } from "node:crypto";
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
  /** The client's IP address. */
  readonly from: string;
}

export interface ApiResponse {
  readonly status: number;
  readonly json?: unknown;
  /** Sent instead of `json`. */
  readonly text?: string;
  readonly headers?: Readonly<Record<string, string>>;
}

export interface JsonApiServer {
  readonly port: number;
  /** The certificate in PEM format. It is valid for the server's address. */
  readonly certificate: string;
  /** The certificate's SHA-256 fingerprint, as `openssl x509 -fingerprint -sha256` prints it. */
  readonly fingerprint: string;
  close(): Promise<void>;
}

/** Listens on `address`, by default on a free port. If `answer` rejects, the connection is cut. */
export async function startJsonApiServer(
  address: string,
  answer: (request: ApiRequest) => Promise<ApiResponse>,
  port: number = 0,
): Promise<JsonApiServer> {
  async function serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { method, url, headers } = request;
    const body = await text(request);
    const from = request.socket.remoteAddress ?? "";
    const reply = await answer({ route: `${method} ${url}`, headers, body, from });
    const content: string | undefined = reply.text ?? JSON.stringify(reply.json);
    const type = content === undefined ? {} : { "content-type": "application/json" };
    response.writeHead(reply.status, { ...type, ...reply.headers });
    response.end(content);
  }
  const pem = await keyAndCertificate(address);
  const certificate = new X509Certificate(pem);
  const server = createServer({ key: pem, cert: pem }, (request, response) => {
    serve(request, response).catch(() => response.destroy());
  });
  await once(server.listen(port, address), "listening");
  return {
    port: (server.address() as AddressInfo).port,
    certificate: certificate.toString(),
    fingerprint: certificate.fingerprint256,
    async close() {
      const closed = once(server.close(), "close");
      server.closeAllConnections();
      await closed;
    },
  };
}

async function keyAndCertificate(address: string): Promise<string> {
  const key = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout", "-"];
  const names = ["-subj", "/CN=device", "-addext", `subjectAltName=IP:${address}`];
  return (await run("openssl", ["req", "-x509", ...key, ...names])).stdout;
}
