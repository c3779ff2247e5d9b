/**
 * An in-process SSH server that emulates PDU menus, for tests that need many servers or injected
 * faults. See sshd.ts for a real OpenSSH server.
 */
import { generateKeyPairSync } from "node:crypto";
import { type AddressInfo, type Socket, createServer } from "node:net";
import type { Duplex } from "node:stream";
import ssh2 from "ssh2";
import { type PowerMenu, openPowerMenu } from "./fake-pdu-text-menu.ts";

/**
 * A fault to inject:
 * - `mute`: accepts the login, then prints nothing.
 * - `cut`: closes the session when an outlet is switched, and closes all later sessions.
 * - `hangUp`: closes the session on the first input.
 * - `noise`: prints garbage instead of a menu.
 */
export type MenuFault = "none" | "mute" | "cut" | "hangUp" | "noise";

export interface MenuServer {
  readonly port: number;
  /** The number of connections that are still open on the server's side. */
  openConnections(): number;
  close(): Promise<void>;
}

export interface MenuServerOptions extends Pick<PowerMenu, "kind" | "outlets" | "turn"> {
  readonly user: string;
  readonly password: string;
  /** Returns the fault for a session. Sessions are numbered from 1. */
  readonly faultOf: (session: number) => MenuFault;
}

interface Login {
  readonly method: string;
  readonly username: string;
  readonly password?: string;
  accept(): void;
  reject(methods: readonly string[]): void;
}

interface Connection {
  on(event: "authentication", handler: (login: Login) => void): this;
  on(event: "session", handler: (accept: () => Session) => void): this;
  on(event: "error", handler: () => void): this;
  end(): void;
}

interface Session {
  on(event: "pty", handler: (accept?: () => void) => void): this;
  on(event: "shell", handler: (accept: () => Duplex) => void): this;
}

/** The part of ssh2's server API that is used here. The package ships no types. */
interface Ssh2 {
  readonly Server: new (
    options: { readonly hostKeys: readonly string[] },
    onConnection: (connection: Connection) => void,
  ) => { injectSocket(socket: Socket): void };
}

const { Server } = ssh2 as unknown as Ssh2;
// Generate the key with Node, because ssh2 cannot parse some of the keys that it generates
const { privateKey } = generateKeyPairSync("ec", { namedCurve: "prime256v1" });
const HOST_KEY = privateKey.export({ type: "sec1", format: "pem" }).toString();
const NOISE = "\r\n%%% 0x7f 2- ?? \r\n> ";

export async function startMenuServer(options: MenuServerOptions): Promise<MenuServer> {
  const connections = new Set<Connection>();
  let sessions = 0;
  let isCut = false;
  const server = new Server({ hostKeys: [HOST_KEY] }, (connection) => {
    connections.add(connection);
    connection.on("error", () => {}); // rejected clients disconnect abruptly
    connection.on("authentication", (login) => {
      const isKnown = login.username === options.user && login.password === options.password;
      if (login.method === "password" && isKnown) login.accept();
      else login.reject(["password"]);
    });
    connection.on("session", (accept) => {
      const session = accept();
      session.on("pty", (agree) => agree?.());
      session.on("shell", (open) => {
        sessions += 1;
        const fault = options.faultOf(sessions);
        const terminal = open();
        terminal.on("error", () => {});
        if (isCut) connection.end();
        else serve(terminal, fault, () => connection.end());
      });
    });
  });

  function serve(terminal: Duplex, fault: MenuFault, end: () => void): void {
    if (fault === "mute") return void terminal.resume();
    if (fault === "noise") {
      terminal.write(NOISE);
      return void terminal.on("data", () => terminal.write(NOISE));
    }
    const type = openPowerMenu({
      ...options,
      turn(number, on) {
        options.turn(number, on);
        if (fault !== "cut") return;
        isCut = true;
        end();
      },
      say: (text) => void (isCut || terminal.write(text)),
      end,
    });
    terminal.on("data", (part: Buffer) => {
      if (fault === "hangUp") end();
      else type(part.toString("latin1"));
    });
  }

  const sockets = new Set<Socket>();
  // Use our own TCP server, because ssh2's server does not expose its sockets
  const listener = createServer((socket) => {
    sockets.add(socket);
    socket.once("close", () => sockets.delete(socket));
    server.injectSocket(socket);
  });
  await new Promise<void>((resolve, reject) => {
    listener.once("error", reject).listen(0, "127.0.0.1", resolve);
  });
  return {
    port: (listener.address() as AddressInfo).port,
    openConnections: () => [...sockets].filter((socket) => socket.writable).length,
    close: () =>
      new Promise((resolve) => {
        for (const connection of connections) connection.end();
        listener.close(() => resolve());
      }),
  };
}
