/** Tests against snmptrapd, using Quorate's MIB. */
import { type ChildProcess, spawn } from "node:child_process";
import { createSocket } from "node:dgram";
import { cp, mkdtemp, rm, writeFile } from "node:fs/promises";
import { createRequire } from "node:module";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import type { ClusterEvent } from "@quorate/core";
import type { DeliveryOutcome } from "@quorate/notifier";
import type { SnmpSinkConfig } from "@quorate/setup";
import { afterEach, beforeEach, expect, test } from "vitest";
import { findDebianProgram } from "@quorate/fixtures/debian-programs";
import { createSnmpSink } from "./snmp-sink.ts";

const EVENT: ClusterEvent = {
  index: 7,
  ordinal: 0,
  type: "fencing.failed",
  severity: "critical",
  atMs: Date.UTC(2027, 0, 4, 2, 30, 26, 492),
  node: "node2",
  resource: null,
  message: "No device has confirmed that node2 is off — übrigens",
  data: { device: "pdu", outcome: "unknown" },
};
const ENGINE = "0x80007ed904776562";
const USER = { name: "quorate", auth: "authenticate", privacy: "keep-private" };
const program = await findDebianProgram({ package: "snmptrapd", name: "snmptrapd" });
const root = join(import.meta.dirname, "../../../..");

let directory: string;
let port: number;
let receiver: ChildProcess | null;
let output: string;
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), "quorate-snmp-"));
  port = await freePort();
  receiver = null;
  output = "";
  await writeFile(join(directory, "auth"), `${USER.auth}\n`);
  await writeFile(join(directory, "privacy"), `${USER.privacy}\n`);
});
afterEach(async () => {
  if (receiver !== null && receiver.exitCode === null) {
    const over = new Promise((resolve) => receiver?.once("exit", resolve));
    receiver.kill("SIGKILL");
    await over;
  }
  await rm(directory, { recursive: true });
});

async function freePort(): Promise<number> {
  const socket = createSocket("udp4");
  await new Promise<void>((resolve) => void socket.bind(0, "127.0.0.1", resolve));
  const { port: free } = socket.address() as AddressInfo;
  await new Promise<void>((resolve) => void socket.close(resolve));
  return free;
}

/** Starts snmptrapd with the net-snmp library's MIBs and Quorate's. */
async function startReceiver(path: string): Promise<void> {
  const mibs = join(directory, "mibs");
  const library = dirname(createRequire(import.meta.url).resolve("net-snmp"));
  await cp(join(library, "lib", "mibs"), mibs, { recursive: true });
  await cp(join(root, "deploy/notify/QUORATE-MIB.txt"), join(mibs, "QUORATE-MIB.txt"));
  const file = join(directory, "receiver.conf");
  const user = `createUser ${USER.name} SHA-256 ${USER.auth} AES ${USER.privacy}`;
  const ofEngine = user.replace("createUser", `createUser -e ${ENGINE}`);
  const lines = ["authCommunity log public", user, ofEngine, `authUser log ${USER.name} priv`];
  await writeFile(file, `${lines.join("\n")}\n`);
  const env = { PATH: process.env["PATH"], SNMP_PERSISTENT_DIR: directory, MIBDIRS: mibs };
  const show = ["-m", "QUORATE-MIB", "-F", "%N|%v\n", "-Lo", "-n"];
  const args = ["-f", "-C", "-c", file, ...show, `udp:127.0.0.1:${port}`];
  receiver = spawn(path, args, { env, stdio: ["ignore", "pipe", "pipe"] });
  receiver.stdout?.on("data", (part: Buffer) => (output += part.toString()));
  receiver.stderr?.on("data", (part: Buffer) => (output += part.toString()));
  await expect.poll(() => output).toContain("NET-SNMP version");
}

const NOW_MS = Date.UTC(2027, 0, 4);

function deliver(
  given: Partial<SnmpSinkConfig> = {},
  { timeoutMs = 9_000, wallMs = NOW_MS, id = "7.0" } = {},
): Promise<DeliveryOutcome> {
  const common = { name: "nms", kind: "snmp", match: ["*"], host: "127.0.0.1", port } as const;
  const own = { version: "v2c", inform: true, communityFile: null, user: "" } as const;
  const config = { ...common, ...own, ...given };
  return createSnmpSink({ config, cluster: "web", timeoutMs, wallMs: () => wallMs }).deliver({
    event: EVENT,
    id,
  });
}

const secured = (passwordFile: string): Partial<SnmpSinkConfig> => ({
  version: "v3",
  user: USER.name,
  auth: { protocol: "sha256", passwordFile: join(directory, passwordFile) },
  privacy: { protocol: "aes", passwordFile: join(directory, "privacy") },
});

// Skipped without programs from Debian's archive
test.skipIf(program === null).each([
  { name: "a v2c inform", given: () => ({}) },
  { name: "a v2c trap", given: () => ({ inform: false }) },
  { name: "a v3 trap", given: () => ({ ...secured("auth"), inform: false, engineId: ENGINE }) },
  { name: "an encrypted v3 inform", given: () => secured("auth") },
])("$name matches the MIB", async ({ given }) => {
  await startReceiver(program ?? "");
  expect(await deliver(given())).toEqual({ kind: "delivered" });
  await expect.poll(() => output).toContain("quorateEventFacts");
  expect(output).toContain("QUORATE-MIB::quorateCritical");
  expect(output).toContain("quorateEventSeverity.0 = INTEGER: critical(4)");
  expect(output).toContain("quorateEventTime.0 = STRING: 2027-1-4,2:30:26.4,+0:0");
  expect(output).toContain("quorateEventNode.0 = STRING: node2");
  expect(output).toContain("device: pdu\noutcome: unknown");
});

test.skipIf(program === null)(
  "v3 traps carry the engine time, so that only a replayed trap is rejected",
  async () => {
    await startReceiver(program ?? "");
    const trap = { ...secured("auth"), inform: false, engineId: ENGINE };
    const ids = (): readonly unknown[] =>
      [...output.matchAll(/quorateEventId\.0 = STRING: (\w+)/g)].map(([, id]) => id);
    await deliver(trap, { id: "first" });
    await expect.poll(ids).toEqual(["first"]);
    await deliver(trap, { id: "old", wallMs: NOW_MS - 1_000_000 });
    await deliver(trap, { id: "next", wallMs: NOW_MS + 1_000 });
    await expect.poll(ids).toContain("next");
    expect(ids()).toEqual(["first", "next"]);
  },
);

test.skipIf(program === null)("reports a wrong password without revealing it", async () => {
  await startReceiver(program ?? "");
  const outcome = await deliver(secured("privacy"));
  expect(outcome).toMatchObject({ kind: "misconfigured" });
  expect(JSON.stringify(outcome)).not.toContain(USER.privacy);
});

test("reports an unacknowledged inform as a temporary failure", async () => {
  const reason = expect.stringMatching(/no answer|cannot be reached/);
  expect(await deliver({}, { timeoutMs: 300 })).toEqual({ kind: "failed", reason });
});
