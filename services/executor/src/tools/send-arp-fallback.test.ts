import { type ChildProcess, execFileSync, spawn, spawnSync } from "node:child_process";
import {
  chmodSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readlinkSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Operation, RunOutcome } from "@quorate/executor";
import { findShippedFiles, silentLogger } from "@quorate/runtime";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test, vi } from "vitest";
import { createAgentHelpers } from "./send-arp-fallback.ts";
import { createOcfRunner } from "../agents/ocf-agent.ts";

let dir: string;
let distribution: string;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "quorate-helpers-"));
  distribution = join(dir, "libexec");
  mkdirSync(distribution);
  const settings = join(dir, "ocf", "lib", "heartbeat");
  mkdirSync(settings, { recursive: true });
  writeFileSync(join(settings, "ocf-directories"), `: \${HA_BIN:=${distribution}}\n`);
});
afterEach(() => rmSync(dir, { recursive: true, force: true }));

function program(path: string, text: string, mode = 0o755): void {
  mkdirSync(join(path, ".."), { recursive: true });
  writeFileSync(path, text);
  chmodSync(path, mode);
}

/**
 * Runs an agent's `start` action with the `send_arp` and `send_ua` programs that an executor would
 * provide.
 */
async function start(text: string, parameters: Record<string, string> = {}): Promise<RunOutcome> {
  const shipped = findShippedFiles([]);
  if (shipped === null) throw new Error("deploy/ocf is not found from here");
  program(join(dir, "agents/test/agent"), `#!/bin/sh\n${text}\n`);
  const ocfRoot = join(dir, "ocf");
  const directory = join(dir, "links");
  const runner = createOcfRunner({
    directories: [join(dir, "agents")],
    host: { node: "n", ocfRoot, stateDirectory: dir },
    helpers: createAgentHelpers({ directory, ocfRoot, shipped, log: silentLogger }),
  });
  const operation: Operation = {
    transitionKey: "k",
    resource: "r",
    agent: { class: "ocf", provider: "test", type: "agent" },
    task: "start",
    intervalMs: 0,
    timeoutMs: 20_000,
    targetRc: 0,
    parameters,
    meta: {},
  };
  const authority = { term: 1, view: 1 };
  const request = { callId: 1, session: "s", authority, operation, active: false };
  return (await runner({ kind: "spawn", ...request }).ended).outcome;
}

const SAY_WHO_HELPS = 'echo "ocf-exit-reason:$($HA_BIN/send_arp -h 2>&1 | head -n 1)" >&2';
const OURS = /^usage: send_arp /;

test.each([
  { name: "works", text: "#!/bin/sh\necho theirs $*", want: /^theirs -h$/ },
  { name: "lacks a shared library", text: "#!/bin/sh\nexit 127", want: OURS },
  { name: "lacks its interpreter", text: "#!/nowhere/sh\n", want: OURS },
  { name: "is not executable", text: "", mode: 0o644, want: OURS },
  { name: "is missing", text: null, want: OURS },
])(
  "picks a working send_arp when the distribution's send_arp $name",
  async ({ text, mode, want }) => {
    if (text !== null) program(join(distribution, "send_arp"), text, mode);
    expect((await start(SAY_WHO_HELPS)).exitReason).toMatch(want);
  },
);

test("keeps the distribution's other programs available in HA_BIN", async () => {
  program(join(distribution, "findif"), "#!/bin/sh\necho eth0");
  const find = `${SAY_WHO_HELPS}; echo "ocf-exit-reason:$($HA_BIN/findif)" >&2`;
  expect(await start(find)).toMatchObject({ exitReason: "eth0" });
  rmSync(join(distribution, "findif"));
  await start(find);
  expect(readdirSync(join(dir, "links"))).toEqual(["send_arp", "send_ua"]);
});

test("does not change HA_BIN for an agent that announces no address", async () => {
  expect(await start('echo "ocf-exit-reason:[$HA_BIN]" >&2')).toMatchObject({ exitReason: "[]" });
});

const canMakeNetworks =
  process.getuid?.() === 0 && spawnSync("unshare", ["--net", "ip", "link"]).status === 0;

// Skipped without root and private namespaces
describe.runIf(canMakeNetworks)("on a network of two nodes and a client", () => {
  const spaces = new Map<string, ChildProcess>();
  const pidOf = (space: string): string => String(spaces.get(space)?.pid);
  const within = (space: string, command: string): string => {
    const words = ["--target", pidOf(space), "--net", "sh", "-c", command];
    return execFileSync("nsenter", words, { encoding: "utf8" });
  };
  const cardOf = (node: string): string => {
    return /ether ([0-9a-f:]+)/.exec(within(node, "ip link show eth0"))?.[1] ?? "";
  };
  /** Returns the MAC address in the client's neighbour cache, without sending a query. */
  const knownCard = (address: string): string => {
    const entry = within("client", `ip neigh show ${address}`);
    return /lladdr ([0-9a-f:]+)/.exec(entry)?.[1] ?? "";
  };

  beforeAll(async () => {
    for (const name of ["client", "old", "new"]) {
      spaces.set(name, spawn("unshare", ["--net", "sleep", "1000"], { stdio: "ignore" }));
    }
    const network = (pid: string | number): string => readlinkSync(`/proc/${pid}/ns/net`);
    const apart = (): boolean => {
      return [...spaces.keys()].every((name) => network(pidOf(name)) !== network(process.pid));
    };
    await vi.waitUntil(apart, { timeout: 30_000, interval: 10 });
    within("client", "ip link add br0 type bridge; ip link set br0 up");
    within("client", "ip addr add 10.9.0.1/24 dev br0; ip addr add fd00::1/64 dev br0 nodad");
    for (const name of ["old", "new"]) {
      within("client", `ip link add ${name} type veth peer name eth0 netns ${pidOf(name)}`);
      within("client", `ip link set ${name} master br0 up`);
      within(name, "ip link set eth0 up");
    }
  });
  afterAll(() => {
    for (const space of spaces.values()) space.kill("SIGKILL");
  });

  test.each([
    {
      address: "10.9.0.50",
      more: "/24 dev eth0",
      call: "send_arp -i 200 -r 5 -p $HA_RSCTMP/pid eth0 10.9.0.50 auto not_used not_used",
    },
    {
      address: "fd00::50",
      more: "/64 dev eth0 nodad",
      call: "send_ua -i 200 -c 5 fd00::50 64 eth0",
    },
  ])(
    "updates the client's neighbour cache when $address moves",
    async ({ address, more, call }) => {
      const add = `ip addr add ${address}${more}`;
      within("old", add);
      within("client", `bash -c "echo >/dev/udp/${address}/9"`);
      await expect.poll(() => knownCard(address)).toBe(cardOf("old"));
      within("old", "ip link set eth0 down"); // the node is lost
      const agent = `nsenter --target $OCF_RESKEY_pid --net sh -c "${add}; $HA_BIN/${call}"`;
      const startedMs = performance.now();
      const running = start(agent, { pid: pidOf("new") });
      await expect.poll(() => knownCard(address), { interval: 10 }).toBe(cardOf("new"));
      process.stdout.write(`    ${Math.round(performance.now() - startedMs)} ms until it knew\n`);
      expect(await running).toMatchObject({ rc: 0 });
      within("old", "ip addr flush dev eth0; ip link set eth0 up");
    },
  );

  test.each([
    {
      name: "an interface that does not exist",
      card: "eth7",
      want: "send_arp: eth7: No such device",
    },
    { name: "an interface that is down", card: "down0", want: "send_arp: down0 is down" },
    {
      name: "an interface without carrier",
      card: "loose0",
      want: "send_arp: loose0 has no carrier",
    },
  ])("reports an error for $name", async ({ card, want }) => {
    within("new", "ip link add down0 type veth peer name loose0; ip link set loose0 up");
    const call = `$HA_BIN/send_arp ${card} 10.9.0.50 auto`;
    const agent = `said=$(nsenter --target $OCF_RESKEY_pid --net ${call} 2>&1) && exit 0
      rc=$?; echo "ocf-exit-reason:$said" >&2; exit $rc`;
    const outcome = await start(agent, { pid: pidOf("new") });
    within("new", "ip link del down0");
    expect(outcome).toMatchObject({ rc: 1, exitReason: want });
  });
});
