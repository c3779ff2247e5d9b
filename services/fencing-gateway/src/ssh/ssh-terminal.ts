// oxlint-disable-next-line typescript/triple-slash-reference -- the library ships no types, and packages that compile this file from source need ours
/// <reference path="./ssh2.d.ts" />
/**
 * An SSH terminal for driving a device's interactive menus. This is the only file that imports
 * ssh2. Devices keep their firmware for decades, so legacy algorithms are allowed as a last resort.
 */
import { createHash } from "node:crypto";
import { connect } from "node:net";
import type { Duplex } from "node:stream";
import { Timer, cappedDelayMs } from "@quorate/runtime/timer";
import { readBytes } from "@quorate/runtime/input";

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

/** The login was refused, the private key is unreadable, or the host key does not match. */
export class LoginFailed extends Error {
  override readonly name = "NotLetIn";
}

/** The connection broke. */
class Disconnected extends Error {
  override readonly name = "Disconnected";
}

const LEGACY_ALGORITHMS = {
  kex: { append: ["diffie-hellman-group14-sha1", "diffie-hellman-group1-sha1"] },
  serverHostKey: { append: ["ssh-rsa", "ssh-dss"] },
  cipher: { append: ["aes128-cbc", "aes256-cbc", "3des-cbc"] },
  hmac: { append: ["hmac-sha1", "hmac-md5"] },
} as const;

/** How long a device has to close its end of an aborted connection. */
const RELEASE_MS_MAX = 500;
/** Output limit. No real menu screen is this long. */
const SCREEN_MAX = 256 * 1024;
// oxlint-disable-next-line no-control-regex -- terminals are driven by control characters
const CONTROL = /\u001b\[[0-9;?]*[A-Za-z]|[\u0000\u0007]/g;

/**
 * Connects and opens a shell within `withinMs`. Rejects with LoginFailed or Disconnected.
 *
 * Aborting `signal` closes the connection. The pending login or `read` then rejects once the device
 * has closed its end too, which shows that the device is free for another login.
 */
export async function openTerminal(
  target: SshTarget,
  withinMs: number,
  signal?: AbortSignal,
): Promise<Terminal> {
  const { host, port, user: username, password, keyFile, hostKey } = target;
  const key = keyFile === null ? {} : { privateKey: await readKey(keyFile) };
  const { default: ssh2 } = await import("ssh2"); // most clusters never need it
  if (signal?.aborted === true) throw new Disconnected("aborted");
  const client = new ssh2.Client();
  // Create the socket ourselves, because ssh2 cannot destroy a socket that it has half closed.
  const socket = connect({ host, port });
  socket.on("error", () => {}); // ssh2 reports socket errors itself
  const disconnect = (): void => {
    if (socket.connecting) return void socket.destroy();
    client.end();
    const limit = new Timer(() => socket.destroy(), RELEASE_MS_MAX);
    socket.once("close", () => limit.cancel());
  };
  signal?.addEventListener("abort", disconnect);
  socket.once("close", () => signal?.removeEventListener("abort", disconnect));
  let isWrongHostKey = false;
  let timer: Timer | undefined;
  const stream = await new Promise<Duplex>((resolve, reject) => {
    // ssh2 would wait forever for a shell, blocking the PDU's only session.
    const late = new Disconnected(`no shell within ${withinMs} ms`);
    timer = new Timer(() => reject(late), withinMs);
    client.on("ready", () => {
      if (!socket.writable) return; // aborted; `shell` would throw
      client.shell((error, shell) => (error === undefined ? resolve(shell) : reject(error)));
    });
    client.on("keyboard-interactive", (_name, _text, _language, prompts, finish) => {
      finish(prompts.map(() => password ?? ""));
    });
    client.on("error", (error) => {
      if (isWrongHostKey)
        reject(new LoginFailed("the host key does not match the hostkey parameter"));
      else if (error.level === "client-authentication")
        reject(new LoginFailed("the login was refused"));
      else reject(new Disconnected(codeOf(error)));
    });
    client.on("close", () => reject(new Disconnected("the connection was closed")));
    client.connect({
      sock: socket,
      username,
      ...(password === null ? {} : { password }),
      ...key,
      tryKeyboard: password !== null,
      readyTimeout: cappedDelayMs(withinMs),
      algorithms: LEGACY_ALGORITHMS,
      hostVerifier: (found) => {
        isWrongHostKey = hostKey !== null && hostKey !== fingerprint(found);
        return !isWrongHostKey;
      },
    });
  })
    .catch((error: unknown) => {
      socket.destroy();
      throw error;
    })
    .finally(() => timer?.cancel());
  return new Screen(stream, () => socket.destroy());
}

async function readKey(file: string): Promise<string> {
  return readBytes(file).then(String, () => {
    throw new LoginFailed("the private key cannot be read");
  });
}

function fingerprint(key: Buffer): string {
  return `SHA256:${createHash("sha256").update(key).digest("base64").replace(/=+$/, "")}`;
}

/** Returns only the error code, because ssh2's error texts can quote the data sent. */
function codeOf(error: Error): string {
  return "code" in error ? String(error.code) : "the connection failed";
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
