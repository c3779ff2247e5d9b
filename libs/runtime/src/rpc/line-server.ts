/** A one-line request protocol on a unix socket, for programs that cannot afford to start gRPC. */
import { chmodSync, rmSync } from "node:fs";
import { type Socket, createServer } from "node:net";
import { reasonOf } from "@quorate/core";
import type { Logger } from "../logger.ts";
import { TimeLimit } from "../time/time-limit.ts";
import { SOCKET_MODE, removeStaleSocket } from "./rpc-server.ts";

export interface LineServer {
  close(): Promise<void>;
}

export interface LineServerOptions {
  readonly path: string;
  /**
   * Returns the reply to a request, without a final newline. The reply may have several lines,
   * since closing the connection marks its end.
   */
  readonly answer: (line: string) => Promise<string>;
  readonly log: Logger;
  /** File mode of the socket. Defaults to that of the gRPC sockets. */
  readonly mode?: number;
}

const CONNECTIONS_MAX = 256;
const LINE_MAX = 1_048_576;
/** Connection timeout. The request arrives at once, but the reply may wait for a Raft commit. */
const CONNECTION_MS = 30_000;

/** @throws QuorateError QUORATE_EXISTS when another process serves the socket. */
export async function serveLines({
  path,
  answer,
  log,
  mode = SOCKET_MODE,
}: LineServerOptions): Promise<LineServer> {
  await removeStaleSocket(path);
  const open = new Set<Socket>();
  const server = createServer((socket) => {
    open.add(socket);
    let received = "";
    socket.setEncoding("utf8");
    const limit = new TimeLimit(CONNECTION_MS, { onExpiry: () => socket.destroy() });
    socket.on("close", () => limit.cancel());
    socket.on("error", (error) =>
      log.debug({ why: reasonOf(error) }, "a socket client disconnected"),
    );
    socket.on("close", () => open.delete(socket));
    socket.on("data", (part: string) => {
      received += part;
      const end = received.indexOf("\n");
      if (end < 0 && received.length > LINE_MAX) socket.destroy();
      if (end < 0) return;
      socket.pause();
      void answer(received.slice(0, end))
        .then((text) => socket.end(`${text}\n`))
        .catch((error: unknown) => {
          log.error({ error }, "failed to answer a socket request");
          socket.destroy();
        });
    });
  });
  server.maxConnections = CONNECTIONS_MAX;
  await new Promise<void>((resolve, reject) => {
    server.once("error", reject).listen(path, resolve);
  });
  server.on("error", (error) =>
    log.warn({ why: reasonOf(error) }, "error on the listening socket"),
  );
  chmodSync(path, mode);
  return {
    async close() {
      const closed = new Promise<void>((resolve) => server.close(() => resolve()));
      for (const socket of open) socket.destroy();
      await closed;
      rmSync(path, { force: true });
    },
  };
}
