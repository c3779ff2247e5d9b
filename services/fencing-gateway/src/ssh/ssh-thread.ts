// oxlint-disable-next-line typescript/triple-slash-reference -- the library ships no types, and packages that compile this file from source need ours
/// <reference path="./ssh2.d.ts" />
/**
 * Worker entry point that runs the SSH protocol, for one connection at a time. Node.js tests the
 * prime of a group exchange synchronously, which can take half a minute. The socket and all timers
 * therefore stay with the caller (ssh-terminal.ts). This is the only file that imports ssh2.
 */
import { createHash } from "node:crypto";
import { Duplex } from "node:stream";
import { parentPort } from "node:worker_threads";
import { yieldToMainThread } from "@quorate/runtime/priority";

export interface SshLogin {
  readonly username: string;
  readonly password: string | null;
  readonly privateKey: string | null;
  /** The required fingerprint, `SHA256:…` as ssh prints it. Null accepts any host key. */
  readonly hostKey: string | null;
}

export type SshRequest =
  | { readonly kind: "login"; readonly login: SshLogin }
  | { readonly kind: "received"; readonly bytes: Uint8Array }
  | { readonly kind: "input"; readonly text: string }
  | { readonly kind: "disconnect" }
  | { readonly kind: "socketClosed" };

export type SshReply =
  | { readonly kind: "send"; readonly bytes: Uint8Array }
  | { readonly kind: "endSocket" }
  /** The device has proved that it has this key. */
  | { readonly kind: "hostKeyAccepted"; readonly key: string }
  /** No credentials were sent. */
  | { readonly kind: "hostKeyRejected"; readonly key: string }
  | { readonly kind: "loginFailed"; readonly reason: string }
  | { readonly kind: "shellOpened" }
  | { readonly kind: "output"; readonly bytes: Uint8Array }
  /** The shell has ended, or cannot be opened. */
  | { readonly kind: "broken" }
  /** The last reply of a connection. The thread is ready for the next login. */
  | { readonly kind: "idle" };

type Connection = (request: Exclude<SshRequest, { kind: "login" }>) => void;

const GROUP_EXCHANGE = "diffie-hellman-group-exchange-sha256";
/**
 * Devices keep their firmware for decades, so legacy algorithms are allowed as a last resort. Group
 * exchange is slow, and precedes only the group of 1,024 bits, which is considered breakable.
 */
const ALGORITHMS = {
  kex: {
    remove: [GROUP_EXCHANGE],
    append: ["diffie-hellman-group14-sha1", GROUP_EXCHANGE, "diffie-hellman-group1-sha1"],
  },
  serverHostKey: { append: ["ssh-rsa", "ssh-dss"] },
  cipher: { append: ["aes128-cbc", "aes256-cbc", "3des-cbc"] },
  hmac: { append: ["hmac-sha1", "hmac-md5"] },
} as const;

yieldToMainThread();
// This thread may be terminated at any moment. ssh2 works without its optional native addons.
process.dlopen = (): never => {
  throw new Error("the SSH thread loads no native addon");
};
const { default: ssh2 } = await import("ssh2");

let connection: Connection | null = null;
parentPort?.on("message", (request: SshRequest) => {
  if (request.kind === "login") connection = logIn(request.login);
  else connection?.(request);
});

function logIn({ username, password, privateKey, hostKey }: SshLogin): Connection {
  let isOver = false;
  const reply = (message: SshReply): void => {
    if (!isOver) parentPort?.postMessage(message);
  };
  const socket = new Duplex({
    allowHalfOpen: false,
    read() {},
    write(bytes: Buffer, _encoding, done) {
      // A Buffer may be a view of a pool, all of which would be sent
      reply({ kind: "send", bytes: new Uint8Array(bytes) });
      done();
    },
  });
  socket.on("error", () => {}); // ssh2 reports socket errors itself
  socket.on("finish", () => reply({ kind: "endSocket" }));
  // The shell's last output is emitted first
  socket.on("close", () =>
    setImmediate(() => {
      reply({ kind: "idle" });
      isOver = true;
    }),
  );

  const client = new ssh2.Client();
  let shell: Duplex | null = null;
  let required = hostKey;
  client.on("handshake", () => reply({ kind: "hostKeyAccepted", key: required! }));
  client.on("keyboard-interactive", (_name, _text, _language, prompts, finish) => {
    finish(prompts.map(() => password ?? ""));
  });
  client.on("ready", () => {
    try {
      client.shell((error, stream) => {
        if (error !== undefined) return reply({ kind: "broken" });
        shell = stream;
        reply({ kind: "shellOpened" });
        stream.on("data", (part: Buffer) => reply({ kind: "output", bytes: new Uint8Array(part) }));
        for (const event of ["close", "end", "error"])
          stream.on(event, () => reply({ kind: "broken" }));
      });
    } catch {
      reply({ kind: "broken" }); // the connection has ended meanwhile
    }
  });
  // The texts of ssh2's errors can quote the data sent, so they are not passed on
  client.on("error", ({ level }) => {
    const isRefused = level === "client-authentication";
    reply(
      isRefused ? { kind: "loginFailed", reason: "the login was refused" } : { kind: "broken" },
    );
  });
  try {
    client.connect({
      sock: socket,
      username,
      ...(password === null ? {} : { password }),
      ...(privateKey === null ? {} : { privateKey }),
      tryKeyboard: password !== null,
      readyTimeout: 0,
      algorithms: ALGORITHMS,
      hostVerifier(found) {
        const key = fingerprint(found);
        required ??= key;
        if (key !== required) reply({ kind: "hostKeyRejected", key });
        return key === required;
      },
    });
  } catch {
    reply({ kind: "loginFailed", reason: "the private key is invalid, or needs a passphrase" });
    socket.destroy();
  }

  return (request) => {
    switch (request.kind) {
      case "received":
        return void socket.push(request.bytes);
      case "input":
        return void shell?.write(request.text);
      case "disconnect":
        return client.end();
      case "socketClosed":
        return void socket.push(null);
    }
  };
}

function fingerprint(key: Buffer): string {
  return `SHA256:${createHash("sha256").update(key).digest("base64").replace(/=+$/, "")}`;
}
