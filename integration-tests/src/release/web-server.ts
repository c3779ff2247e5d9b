/** A static web server that lists no directory, and can alter files on their way. */
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { extname, join } from "node:path";

const TYPES: Readonly<Record<string, string>> = {
  ".css": "text/css",
  ".html": "text/html",
  ".js": "text/javascript",
  ".svg": "image/svg+xml",
};

export interface Alteration {
  readonly files: RegExp;
  /** The first occurrence of this text is overwritten, so the size stays the same. */
  readonly from: string;
  readonly to: string;
}

export interface WebServer {
  readonly url: string;
  alterDuring<T>(alteration: Alteration, work: () => Promise<T>): Promise<T>;
  close(): void;
}

/** Publishes the folder at `address`, which has a path. Port 0 selects a free port. */
export async function serveFolder(folder: string, address: string): Promise<WebServer> {
  const url = new URL(address);
  let altered: Alteration | null = null;

  async function contentOf(path: string): Promise<Buffer> {
    if (!path.startsWith(`${url.pathname}/`)) throw new Error(`${path} is outside the folder`);
    const content = await readFile(join(folder, path.slice(url.pathname.length)));
    if (altered?.files.test(path) === true)
      content.write(altered.to, content.indexOf(altered.from));
    return content;
  }

  const server = createServer((request, response) => {
    const path = new URL(request.url ?? "", url).pathname.replace(/\/$/, "/index.html");
    response.setHeader("content-type", TYPES[extname(path)] ?? "application/octet-stream");
    contentOf(path).then(
      (content) => response.end(content),
      () => response.writeHead(404).end(),
    );
  });
  await once(server.listen(Number(url.port), url.hostname), "listening");
  url.port = String((server.address() as AddressInfo).port);
  return {
    url: url.href,
    alterDuring(alteration, work) {
      altered = alteration;
      return work().finally(() => (altered = null));
    },
    close: () => server.close().closeAllConnections(),
  };
}
