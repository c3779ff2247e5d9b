/** Serves the built pages from memory, so that no request can name a file on the disk. */
import { readFile, readdir } from "node:fs/promises";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { Hono } from "hono/tiny";
import { getMimeType } from "hono/utils/mime";

export async function staticFiles(directory: string): Promise<Hono> {
  const routes = new Hono();
  const assets = (await readdir(join(directory, "assets"))).map((name) => `assets/${name}`);
  for (const name of ["index.html", ...assets]) {
    const plain = await readFile(join(directory, name));
    const compressed = gzipSync(plain);
    const isAsset = name !== "index.html";
    routes.get(isAsset ? `/${name}` : "/", (c) => {
      c.header("content-type", getMimeType(name));
      c.header("vary", "accept-encoding");
      // An asset's name contains a hash of its content
      if (isAsset) c.header("cache-control", "max-age=31536000, immutable");
      if (!/\bgzip\b/.test(c.req.header("accept-encoding") ?? "")) return c.body(plain);
      c.header("content-encoding", "gzip");
      return c.body(compressed);
    });
  }
  return routes;
}
