/**
 * The menus of PDUs behind an SSH server in this very process, for tests that want many of them,
 * and their faults. OpenSSH's own server is in sshd.ts.
 */
import { generateKeyPairSync } from "node:crypto";
import { type AddressInfo, type Socket, createServer } from "node:net";
import type { Duplex } from "node:stream";
import ssh2 from "ssh2";
import { type PowerMenu, openPowerMenu } from "./power-menu.ts";

/**
 * `mute`: lets users in and says nothing. `cut`: ends the session when something is switched, and
 * every session after it; `hangUp`: at the first answer. `noise`: answers with what is no menu.
 */
export type MenuFault = "none" | "mute" | "cut" | "hangUp" | "noise";

export interface MenuServer {
  readonly port: number;
  /** Connections that the server has not closed its end of. */
  openConnections(): number;
  close(): Promise<void>;
}

export interface MenuServerOptions extends Pick<PowerMenu, "kind" | "outlets" | "turn"> {
  readonly user: string;
  readonly password: string;
  /** Asked for each session, counted from 1. */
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

/** What of ssh2's server side is used here; the package ships no types. */
interface Ssh2 {
  readonly Server: new (
    options: { readonly hostKeys: readonly string[] },
    onConnection: (connection: Connection) => void,
  ) => { injectSocket(socket: Socket): void };
}

const { Server } = ssh2 as unknown as Ssh2;
// Some of the keys that ssh2 makes it cannot read
const { privateKey } = generateKeyPairSync("ec", { namedCurve: "prime256v1" });
const HOST_KEY = privateKey.export({ type: "sec1", format: "pem" }).toString();
const NOISE = "\r\n%%% 0x7f 2- ?? \r\n> ";

export async function startMenuServer(options: MenuServerOptions): Promise<MenuServer> {
  const connections = new Set<Connection>();
  let sessions = 0;
  let isCut = false;
  const server = new Server({ hostKeys: [HOST_KEY] }, (connection) => {
    connections.add(connection);
    connection.on("error", () => {}); // whoever is not let in goes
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
  // ssh2's server does not pass on the sockets of the TCP server that it wraps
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
