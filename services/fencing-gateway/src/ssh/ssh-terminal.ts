/**
 * An SSH terminal for driving a device's interactive menus. This file owns the socket and the
 * timers, so a connection can be ended while its thread (ssh-thread.ts) is busy.
 */
import { connect } from "node:net";
import { Duplex } from "node:stream";
import { Timer } from "@quorate/runtime/timer";
import { readBytes } from "@quorate/runtime/input";
import type { SshReply } from "./ssh-thread.ts";
import type { SshThreads } from "./ssh-threads.ts";

export interface SshTarget {
  readonly host: string;
  readonly port: number;
  readonly user: string;
  readonly password: string | null;
  /** Path of a private key. */
  readonly keyFile: string | null;
  /** The expected fingerprint, `SHA256:…` as ssh prints it. Null accepts any host key. */
  readonly hostKey: string | null;
}

export interface Terminal {
  /** Resolves with the output since the last `send`, once `isComplete` accepts it. */
  read(isComplete: (screen: string) => boolean): Promise<string>;
  send(text: string): void;
  close(): void;
}

export interface TerminalOptions {
  readonly threads: SshThreads;
  /** The time for connecting and opening a shell. */
  readonly withinMs: number;
  readonly signal?: AbortSignal | undefined;
  /** Receives the fingerprint of the device's host key, whether or not it is the expected one. */
  readonly onHostKey?: (key: string) => void;
}

/** The login was refused, the private key is unusable, or the host key does not match. */
export class LoginFailed extends Error {
  override readonly name = "NotLetIn";
}

/** The device was sent no credentials. */
export class WrongHostKey extends LoginFailed {
  readonly key: string;

  constructor(key: string) {
    super("the host key does not match the hostkey parameter");
    this.key = key;
  }
}

/** The connection broke. */
class Disconnected extends Error {
  override readonly name = "Disconnected";
}

/** How long a device has to close its end of an aborted connection. */
const RELEASE_MS_MAX = 500;
/** The most that a device may send in one connection. It may have to wait for a busy thread. */
const RECEIVED_BYTES_MAX = 16 * 1024 * 1024;
/** Output limit. No real menu screen is this long. */
const SCREEN_MAX = 256 * 1024;
// oxlint-disable-next-line no-control-regex -- terminals are driven by control characters
const CONTROL = /\u001b\[[0-9;?]*[A-Za-z]|[\u0000\u0007]/g;

/**
 * Connects and opens a shell. Rejects with LoginFailed or Disconnected.
 *
 * Aborting `signal` closes the connection. The pending login or `read` then rejects once the device
 * has closed its end too, which shows that the device is free for another login.
 */
export async function openTerminal(
  { host, port, user: username, password, keyFile, hostKey }: SshTarget,
  { threads, withinMs, signal, onHostKey }: TerminalOptions,
): Promise<Terminal> {
  const privateKey = keyFile === null ? null : await readKey(keyFile);
  if (signal?.aborted === true) throw new Disconnected("aborted");
  const { promise: opened, resolve, reject } = Promise.withResolvers<void>();
  const post = threads.acquire(onReply);
  post({ kind: "login", login: { username, password, privateKey, hostKey } });
  const socket = connect({ host, port });
  const shell = new Duplex({
    decodeStrings: false,
    read() {},
    write(text: string, _encoding, done) {
      post({ kind: "input", text });
      done();
    },
  });
  let hasShellEnded = false;
  function endShell(reason: string): void {
    reject(new Disconnected(reason));
    if (!hasShellEnded) shell.push(null);
    hasShellEnded = true;
  }

  function onReply(reply: SshReply): void {
    switch (reply.kind) {
      case "send":
        if (socket.writable) socket.write(reply.bytes);
        return;
      case "endSocket":
        return void socket.end();
      case "hostKeyAccepted":
        return onHostKey?.(reply.key);
      case "hostKeyRejected":
        onHostKey?.(reply.key);
        return reject(new WrongHostKey(reply.key));
      case "loginFailed":
        return reject(new LoginFailed(reply.reason));
      case "shellOpened":
        return resolve();
      case "output":
        if (!hasShellEnded) shell.push(reply.bytes);
        return;
      case "broken":
        return endShell("the connection failed");
      case "idle":
        socket.destroy();
        return endShell("the connection was closed");
    }
  }

  const disconnect = (): void => {
    if (socket.connecting) return void socket.destroy();
    post({ kind: "disconnect" });
    const limit = new Timer(() => socket.destroy(), RELEASE_MS_MAX);
    socket.once("close", () => limit.cancel());
  };
  signal?.addEventListener("abort", disconnect);
  socket.on("data", (bytes: Buffer) => {
    if (socket.bytesRead > RECEIVED_BYTES_MAX) socket.destroy();
    else post({ kind: "received", bytes: new Uint8Array(bytes) });
  });
  socket.on("error", ({ code }: NodeJS.ErrnoException) =>
    reject(new Disconnected(code ?? "the connection failed")),
  );
  socket.once("close", () => {
    signal?.removeEventListener("abort", disconnect);
    post({ kind: "socketClosed" });
    // Otherwise the thread first reports what the device sent last
    if (signal?.aborted === true) endShell("aborted");
  });
  // ssh2 would wait forever for a shell, blocking the PDU's only session.
  const timer = new Timer(() => endShell(`no shell within ${withinMs} ms`), withinMs);
  await opened
    .catch((error: unknown) => {
      socket.destroy();
      throw error;
    })
    .finally(() => timer.cancel());
  return new Screen(shell, () => socket.destroy());
}

async function readKey(file: string): Promise<string> {
  return readBytes(file).then(String, () => {
    throw new LoginFailed("the private key cannot be read");
  });
}

class Screen implements Terminal {
  readonly #stream: Duplex;
  readonly #destroy: () => void;
  #text = "";
  #isClosed = false;
  #onUpdate: () => void = () => {};

  constructor(stream: Duplex, destroy: () => void) {
    this.#stream = stream;
    this.#destroy = destroy;
    stream.on("data", (part: Buffer) => {
      this.#text = `${this.#text}${part.toString("latin1")}`.replaceAll(CONTROL, "");
      this.#onUpdate();
    });
    for (const event of ["close", "end", "error"]) {
      stream.on(event, () => {
        this.#isClosed = true;
        this.#onUpdate();
      });
    }
  }

  async read(isComplete: (screen: string) => boolean): Promise<string> {
    while (!isComplete(this.#text)) {
      if (this.#isClosed) throw new Disconnected("the device closed the session");
      if (this.#text.length > SCREEN_MAX)
        throw new Disconnected("the device sent too much output without a prompt");
      await new Promise<void>((resolve) => (this.#onUpdate = resolve));
    }
    return this.#text;
  }

  send(text: string): void {
    this.#text = "";
    if (!this.#isClosed) this.#stream.write(text);
  }

  close(): void {
    this.#destroy();
  }
}
