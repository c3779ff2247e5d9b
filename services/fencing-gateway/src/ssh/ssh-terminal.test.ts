/**
 * Tests against a server that accepts any login but never opens a shell, like a PDU with a hung
 * management card.
 */
import { generateKeyPairSync } from "node:crypto";
import { EventEmitter, once } from "node:events";
import { createRequire } from "node:module";
import type { AddressInfo, Server } from "node:net";
import { expect, onTestFinished, test, vi } from "vitest";
import { openTerminal } from "./ssh-terminal.ts";

/** Types for the server side of ssh2, which ships none. */
interface Ssh2 {
  readonly Server: new (
    options: { readonly hostKeys: readonly string[] },
    onClient: (client: EventEmitter) => void,
  ) => Server;
}

const ssh2 = createRequire(import.meta.url)("ssh2") as Ssh2;

test("disconnects if no shell opens in time, to free the PDU's only session", async () => {
  // Generate the key with Node, because ssh2 cannot parse some of the keys that it generates
  const { privateKey } = generateKeyPairSync("ec", { namedCurve: "prime256v1" });
  const hostKeys = [privateKey.export({ type: "sec1", format: "pem" }).toString()];
  const visits = new EventEmitter();
  const server = new ssh2.Server({ hostKeys }, (client) => {
    client.on("error", () => {});
    client.on("authentication", (login: { accept(): void }) => login.accept());
    client.on("session", () => vi.advanceTimersByTime(1_000)); // never accepts the session
    client.on("close", () => visits.emit("over"));
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] });
  onTestFinished(() => void vi.useRealTimers());
  const over = once(visits, "over");
  const login = { user: "apc", password: "x", keyFile: null, hostKey: null };
  const opened = openTerminal({ host: "127.0.0.1", port, ...login }, 1_000);
  await expect(opened).rejects.toThrow("no shell within 1000 ms");
  await over;
  server.close();
});
