/**
 * Keeps the control port open: opens it once certificates exist, and reloads them after renewal. If
 * the port cannot be opened, the policy-engine keeps running and retries.
 */
import { stat } from "node:fs/promises";
import { reasonOf } from "@quorate/core";
import { FileWatch, type Logger, type TlsFiles, type TlsRpcServer, every } from "@quorate/runtime";

export interface ControlPort {
  /** The bound port, or null if it is not open. */
  readonly port: number | null;
  recheck(): Promise<void>;
  close(deadlineMs: number): Promise<void>;
}

const POLL_MS = 1_000;

/**
 * Opens the control port and keeps it open. Resolves after the first attempt, even if that attempt
 * failed.
 */
export async function keepControlPort(options: {
  readonly files: TlsFiles;
  readonly open: () => Promise<TlsRpcServer>;
  readonly log: Logger;
}): Promise<ControlPort> {
  const { files, open, log } = options;
  const watch = new FileWatch([files.caFile, files.certFile, files.keyFile], () => ageOf(files));
  let server: TlsRpcServer | null = null;
  /** The modification times and inodes of the loaded TLS files. */
  let age = "";
  let lastError = "";
  let polling: Promise<void> | null = null;

  async function poll(): Promise<void> {
    try {
      const now = await watch.poll();
      if (server === null) server = await open();
      else if (now !== age) await server.renew();
      age = now;
      lastError = "";
    } catch (error) {
      const why = reasonOf(error);
      if (why !== lastError)
        log.error({ why }, "cannot open the control port or reload its certificates; retrying");
      lastError = why;
    }
  }

  await poll();
  const stop = every(POLL_MS, () => {
    polling ??= poll().finally(() => {
      polling = null;
    });
  });
  return {
    get port() {
      return server?.port ?? null;
    },
    recheck: async () => server?.recheck(),
    async close(deadlineMs) {
      stop();
      watch.close();
      await polling;
      await server?.close(deadlineMs);
    },
  };
}

async function ageOf({ caFile, certFile, keyFile }: TlsFiles): Promise<string> {
  const known = await Promise.all([caFile, certFile, keyFile].map((file) => stat(file)));
  return known.map(({ mtimeMs, ino }) => `${mtimeMs} ${ino}`).join();
}
