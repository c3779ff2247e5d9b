/** Tests the watches against the real kernel. The suite `watches` tests them with real agents. */
import { execFile, spawnSync } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import type { WatchTarget } from "@quorate/executor";
import { describe, expect, test } from "vitest";
import type { Trial, TrialResult } from "../../testdata/watch-in-namespaces.ts";

const NAMESPACES = ["--net", "--mount", "--pid", "--fork", "--mount-proc", "--kill-child"];
/** Stays the first process, and so adopts the daemons. */
const INIT = ["sh", "-c", '"$@"; exit', "init"];
const PROGRAM = join(import.meta.dirname, "../../testdata/watch-in-namespaces.ts");
const IN_THREAD = `const [, program, workerData] = process.argv;
  new worker_threads.Worker(program, { workerData, trackUnmanagedFds: false })`;
const CAN_UNSHARE = spawnSync("unshare", [...NAMESPACES, "ip", "link"]).status === 0;

const LINKS = `for n in a b; do
  ip link add \${n}0 type veth peer name \${n}1; ip link set \${n}0 up; ip link set \${n}1 up
done
until ip link show a0 | grep -q 'state UP'; do sleep 0.1; done
ip address add 10.9.0.1/24 dev a0; ip address add fd00::1/64 dev a0 nodad`;
const OTHER_LINK = "ip address add 10.9.1.1/24 dev b0; ip link set b0 down; ip link delete b0";
const address = (text: string, failure: string): Trial => ({
  target: { kind: "address", address: text },
  before: LINKS,
  harmless: OTHER_LINK,
  failure,
});

const mount = (directory: string, failure: string): Trial => ({
  target: { kind: "mount", directory },
  before: "mkdir '/run/a b' /run/c; ln -s 'a b' /run/link; mount -t tmpfs it '/run/a b'",
  harmless: "for n in 1 2 3; do mount -t tmpfs other /run/c; umount /run/c; done",
  failure,
});

const DAEMONS = { kind: "daemons", resource: "it", pidFiles: [], launches: [], names: [] } as const;
/** The watched process is started by `command`. Another resource's daemon is killed first. */
const daemon = (target: WatchTarget, command: string): Trial => ({
  target,
  before: `exec >/dev/null 2>&1; ${command} & echo $! >/run/pid
    OCF_RESOURCE_INSTANCE=other sleep 900 & echo $! >/run/other`,
  harmless: "kill $(cat /run/other)",
  failure: "kill -KILL $(cat /run/pid)",
});
const UNIT_LINK = "ln -s id /run/systemd/units/invocation:";
/** The "failure" is the appearance. Other objects appear first, and a wanted unit stops. */
const appearance = (failure: string): Trial => ({
  target: { units: ["a.service", "b.service"], directories: ["/run/m/"], addresses: ["FD00:0::2"] },
  before: `${LINKS}; mkdir -p /run/m /run/c /run/systemd/units; ${UNIT_LINK}b.service`,
  harmless: `${OTHER_LINK}; mount -t tmpfs c /run/c; ${UNIT_LINK}c.service; rm /run/*/*/*:b.service`,
  failure,
});
const PID_FILE: WatchTarget = { kind: "pidFile", file: "/run/pid" };
const EXITED = /^process \d+ exited$/;
const EVER = [{ fromMs: 0, toMs: Number.MAX_SAFE_INTEGER }];

// Skipped without root and private namespaces
describe.runIf(CAN_UNSHARE)("a watch reports only its own event", () => {
  test.for<[string, Trial, RegExp]>([
    ["IPv4", address("10.9.0.1", "ip address flush a0"), /^address 10.9.0.1 was removed$/],
    ["IPv6", address("FD00:0::01", "ip -6 address flush a0"), /^address fd00::1 was removed$/],
    ["a lost carrier", address("10.9.0.1", "ip link set a1 down"), /^link a0 went down$/],
    ["a mount", mount("/run/a b/", "umount -l /run/link"), /^mount \/run\/a b disappeared$/],
    ["read-only", mount("/run/link", "mount -o remount,ro /run/link"), /^mount .* changed$/],
    ["a pid file", daemon(PID_FILE, "sleep 900"), EXITED],
    ["without a pidfd", { ...daemon(PID_FILE, "sleep 900"), hasNoKoffi: true }, EXITED],
    ["the environment", daemon(DAEMONS, "OCF_RESOURCE_INSTANCE=it sleep 900"), EXITED],
    ["the start time", daemon({ ...DAEMONS, launches: EVER }, "env -i sleep 900"), EXITED],
    ["a new unit", appearance(`${UNIT_LINK}a.service`), /^a.service$/],
    ["a new mount", appearance("mount -t tmpfs m /run/m"), /^\/run\/m\/$/],
    ["a new address", appearance("ip address add fd00::2/64 dev a0 nodad"), /^FD00:0::2$/],
  ])("%s", async ([, trial, event]) => {
    const node = [process.execPath, "--conditions=@quorate/source", "-e", IN_THREAD, PROGRAM];
    const before = `mount -t tmpfs run /run; ${trial.before}`;
    const args = [...NAMESPACES, ...INIT, ...node, JSON.stringify({ ...trial, before })];
    const limit = { timeout: 120_000, killSignal: "SIGKILL" } as const;
    const { stdout } = await promisify(execFile)("unshare", args, limit);
    expect(JSON.parse(stdout) as TrialResult).toEqual({
      falseEvents: [],
      event: expect.stringMatching(event),
      inherited: 0,
      leaked: 0,
    });
  });
});
