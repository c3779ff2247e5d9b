/** Tests that the example observer in deploy/notify can read events with `secure: true`. */
import { type ChildProcess, spawn } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type ClusterNetwork, DEFAULT_PORTS } from "@quorate/core";
import { afterAll, expect, test } from "vitest";
import { freePorts } from "@quorate/fixtures/free-ports";
import {
  type NatsServerHandle,
  findNatsServer,
  runNatsServer,
} from "@quorate/fixtures/nats-server";
import { natsLogin } from "../keys/derived-keys.ts";
import { tlsFilesOf } from "../keys/tls-files.ts";
import { silentLogger } from "../logger.ts";
import { busConfigOf, writeBusFiles } from "./write-nats-server-config.ts";
import { connectBus } from "./bus.ts";
import { type EventStream, ensureEventStream } from "./jet-stream.ts";

const KEY = "the key of this cluster";
const project = join(import.meta.dirname, "../../../..");
const dir = mkdtempSync(join(tmpdir(), "quorate-observer-"));
const data = join(dir, "data");
const caFile = tlsFilesOf({ data }).caFile;
const closers: (() => Promise<unknown>)[] = [];
const readers: ChildProcess[] = [];
afterAll(async () => {
  for (const reader of readers) reader.kill("SIGKILL");
  for (const close of closers.toReversed()) await close();
  rmSync(dir, { recursive: true, force: true });
});

async function startServer(port: number): Promise<NatsServerHandle> {
  const nodes = [{ name: "n1", address: "127.0.0.1", witness: false }];
  const network: ClusterNetwork = { nodes, links: [], ports: { ...DEFAULT_PORTS, nats: port } };
  const ring = { key: KEY, former: null };
  const files = { paths: { data }, cluster: "web", node: "n1", network, ring, now: new Date() };
  await writeBusFiles(files);
  const binary = await findNatsServer(join(project, ".cache"));
  const place = { file: busConfigOf({ data }), dir, cwd: data };
  return runNatsServer({ binary, ...place, name: "n1", listen: `127.0.0.1:${port}` });
}

async function openStream(url: string): Promise<EventStream> {
  const { user, password } = natsLogin(KEY, "notifier");
  const login = { user, password, inbox: "notifier", tls: { caFile } };
  const bus = await connectBus({ servers: [url], name: "test", log: silentLogger, ...login });
  closers.push(() => bus.close());
  await expect.poll(() => bus.connected()).toBe(true);
  return ensureEventStream({ bus, cluster: "web", servers: 1, timeoutMs: 60_000 });
}

/**
 * Runs the example from a directory with node_modules. Returns an array to which its output lines
 * are appended as they arrive.
 */
function follow(url: string): readonly string[] {
  const home = join(dir, "program");
  mkdirSync(home, { recursive: true });
  cpSync(join(project, "deploy/notify/follow-events.mjs"), join(home, "follow-events.mjs"));
  rmSync(join(home, "node_modules"), { force: true });
  symlinkSync(join(project, "node_modules"), join(home, "node_modules"));
  const { user, password } = natsLogin(KEY, "observer");
  const login = { NATS_USER: user, NATS_PASSWORD: password, NATS_CA_FILE: caFile };
  const args = [join(home, "follow-events.mjs"), "web", url, join(home, "place")];
  const env = { PATH: process.env["PATH"], ...login };
  const reader = spawn(process.execPath, args, { env, stdio: ["ignore", "pipe", "inherit"] });
  readers.push(reader);
  const lines: string[] = [];
  reader.stdout.on("data", (chunk: Buffer) => lines.push(...chunk.toString().trim().split("\n")));
  return lines;
}

test("the observer reads past and new events, resumes after a restart, and detects a new stream", async () => {
  const [port = 0] = await freePorts(1);
  const url = `tls://127.0.0.1:${port}`;
  let server = await startServer(port);
  closers.push(() => server.kill());
  let stream = await openStream(url);
  const publish = (text: string): Promise<number> =>
    stream.publishEvent("quorate.web.events.node.lost", text, Buffer.from(text));
  for (const text of ["one", "two"]) await publish(text);
  const first = follow(url);
  await expect.poll(() => first).toEqual(["one", "two"]);
  await publish("three");
  await expect.poll(() => first).toEqual(["one", "two", "three"]);
  // The example stores its position after it has printed an event
  await expect.poll(() => readFileSync(join(dir, "program", "place"), "utf8")).toBe("4");
  readers[0]?.kill("SIGKILL");
  await publish("four");
  const second = follow(url);
  await expect.poll(() => second).toEqual(["four"]);

  await server.kill();
  rmSync(join(dir, "quorate-nats"), { recursive: true });
  server = await startServer(port);
  stream = await openStream(url);
  await publish("five");
  await expect.poll(() => second).toEqual(["four", "five"]);
});
