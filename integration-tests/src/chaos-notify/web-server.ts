/** An HTTPS server that receives events, with injectable faults. */
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import type { IncomingMessage, ServerResponse } from "node:http";
import { type Server, createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { Arrival } from "./check-delivered-events.ts";
import type { WebFault } from "./fault.ts";

export interface Certificate {
  readonly file: string;
  readonly cert: string;
  readonly key: string;
}

export interface WebServer {
  readonly url: string;
  /** The events that the server accepted with 204, in order. */
  arrivals(): readonly Arrival[];
  begin(fault: WebFault): Promise<void>;
  end(): Promise<void>;
  close(): Promise<void>;
}

const SLOW_MS = 1_500;
const RETRY_AFTER_S = "2";

export async function startWebServer(options: {
  readonly address: string;
  readonly certificate: Certificate;
  /** An untrusted certificate, for the fault `wrong-certificate`. */
  readonly wrong: Certificate;
}): Promise<WebServer> {
  const { address, certificate, wrong } = options;
  const arrivals: Arrival[] = [];
  let fault: WebFault | null = null;

  const take = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    const id = await idOf(request);
    if (fault === "hang") return;
    if (fault === "reset") return void request.socket.destroy();
    if (fault === "error") return void response.writeHead(500).end();
    if (fault === "busy") {
      return void response.writeHead(429, { "retry-after": RETRY_AFTER_S }).end();
    }
    if (fault === "slow") await sleep(SLOW_MS);
    if (response.destroyed) return; // the sender has disconnected
    arrivals.push({ id, atMs: Date.now() });
    response.writeHead(204).end();
  };
  const server = createServer(certificate, (request, response) => {
    take(request, response).catch(() => response.destroy());
  });
  server.on("tlsClientError", () => {}); // clients reject the untrusted certificate
  await listen(server, 0, address);
  const { port } = server.address() as AddressInfo;

  return {
    url: `https://${address}:${port}/events`,
    arrivals: () => arrivals,
    async begin(next) {
      fault = next;
      if (next === "wrong-certificate") server.setSecureContext(wrong);
      if (next === "killed") await stop(server);
      else server.closeAllConnections();
    },
    async end() {
      const ended = fault;
      fault = null;
      if (ended === "wrong-certificate") server.setSecureContext(certificate);
      if (ended === "killed") await listen(server, port, address);
    },
    close: () => stop(server),
  };
}

export function makeCertificate(dir: string, name: string, address: string): Certificate {
  const [file, key] = [join(dir, `${name}.pem`), join(dir, `${name}.key`)];
  const kind = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes"];
  const subject = ["-subj", `/CN=${name}`, "-addext", `subjectAltName=IP:${address}`];
  const args = ["req", "-x509", ...kind, ...subject, "-keyout", key, "-out", file];
  execFileSync("openssl", args, { stdio: ["ignore", "ignore", "pipe"] });
  return { file, cert: readFileSync(file, "utf8"), key: readFileSync(key, "utf8") };
}

async function idOf(request: IncomingMessage): Promise<string> {
  const parts: Buffer[] = [];
  for await (const part of request) parts.push(part as Buffer);
  return (JSON.parse(Buffer.concat(parts).toString()) as { id: string }).id;
}

function listen(server: Server, port: number, address: string): Promise<void> {
  return new Promise((resolve, reject) => {
    server.once("error", reject);
    server.listen(port, address, () => {
      server.off("error", reject);
      resolve();
    });
  });
}

function stop(server: Server): Promise<void> {
  return new Promise((resolve) => {
    server.close(() => resolve());
    server.closeAllConnections();
  });
}
