/**
 * SBD on loop devices, beside Debian's `sbd` tool. The watchdog service, the gateway's driver and
 * the command are real; the watchdog device and the cluster's answers are fakes. Needs root.
 */
import { execFile, execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { parseSbdWatch } from "@quorate/cib";
import { ok } from "@quorate/core";
import { type DeviceResult, type FenceAction, withSbdTarget } from "@quorate/fencing-gateway";
import { openDirectDisks, systemClock, systemTimers } from "@quorate/runtime";
import { WatchdogLoop, type WatchdogNoticeRequest } from "@quorate/watchdog";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { createAdapters } from "../../../services/fencing-gateway/src/adapters.ts";
import { runCli } from "../../../services/quorate/src/run-cli.ts";
import { fakeCliEnvironment } from "@quorate/fixtures/cli-environment";
import { findDebianProgram } from "@quorate/fixtures/debian-programs";

const isRoot = process.getuid?.() === 0;
const SBD = isRoot ? await findDebianProgram({ package: "sbd", name: "sbd" }) : null;
const MAIN = join(import.meta.dirname, "../../../services/quorate/src/main.ts");
const PATIENTLY = { timeout: 60_000, interval: 100 };
const GATEWAY_BOOT = "gateway-boot-1";
const run = promisify(execFile);

function sh(command: string, ...args: readonly string[]): string {
  return execFileSync(command, args, { encoding: "utf8", timeout: 60_000 }).trim();
}

/** `onTestFinished` runs its callbacks in reverse order. */
function makeDirectory(): string {
  const directory = mkdtempSync(join(process.env["QUORATE_TEST_DIR"] ?? tmpdir(), "sbd-"));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

function loopDevice({ sectorSize = 512, directory = makeDirectory(), bytes = 4 << 20 }): string {
  const file = join(directory, "disk");
  writeFileSync(file, "");
  truncateSync(file, bytes);
  const device = sh("losetup", "--find", "--show", "--sector-size", String(sectorSize), file);
  onTestFinished(() => void sh("losetup", "--detach", device));
  return device;
}

function mount(...args: readonly string[]): string {
  const directory = join(makeDirectory(), "mounted");
  mkdirSync(directory);
  sh("mount", ...args, directory);
  onTestFinished(() => void sh("umount", "--lazy", directory));
  return directory;
}

/** Runs Debian's tool without real-time priority. */
async function sbd(device: string, ...args: readonly string[]): Promise<string> {
  const env = { ...process.env, SBD_MOVE_TO_ROOT_CGROUP: "no" };
  return (await run(SBD!, ["-R", "-d", device, ...args], { env, timeout: 60_000 })).stdout;
}

async function quorate(...args: readonly string[]): Promise<{ exit: number; text: string }> {
  let text = "";
  const write = (more: string): void => void (text += more);
  const exit = await runCli(
    ["sbd", ...args],
    fakeCliEnvironment({ write, writeError: write }),
    "0",
  );
  return { exit, text };
}

interface Watcher {
  readonly loop: WatchdogLoop;
  readonly state: { hasQuorum: boolean; pets: number; notice: WatchdogNoticeRequest };
  readonly errors: string[];
  /** Holds the boot id of the gateway's node, n1. */
  readonly bootIdFile: string;
  drive(action: FenceAction): Promise<DeviceResult>;
  stop(): void;
}

/** Starts the watchdog loop of n2, and waits until n1 can fence it. */
async function watch(paths: readonly string[], bootId = "boot-1"): Promise<Watcher> {
  const disks = openDirectDisks();
  const bootListDisks = openDirectDisks();
  const bootIdFile = join(makeDirectory(), "boot_id");
  writeFileSync(bootIdFile, `${GATEWAY_BOOT}\n`);
  const gateway = createAdapters({ agentDirectories: [], sbd: { node: "n1", paths, bootIdFile } });
  const none: WatchdogNoticeRequest = { number: 0, resetsWithinMs: null };
  const state = { hasQuorum: true, pets: 0, notice: none };
  const errors: string[] = [];
  const quiet = (): void => {};
  const loop = new WatchdogLoop(
    { leaseMs: 2_000, timeoutMs: 2_000 },
    {
      timers: systemTimers(systemClock),
      log: { debug: quiet, info: quiet, warn: quiet, error: (_, text) => void errors.push(text) },
      device: {
        arm: (_, onArmed) => onArmed(null, 2_000),
        pet: () => void (state.pets += 1),
        disarm: () => void errors.push("disarmed"),
      },
      reset: () => void errors.push("reset at once"),
      sbd: {
        node: "n2",
        bootId,
        paths,
        access: disks.access,
        bootListAccess: bootListDisks.access,
      },
      ask(request, onVerdict) {
        if (!state.hasQuorum) return;
        state.notice = request;
        const announced = request.sbd === undefined ? {} : { announcedSbd: request.sbd };
        const announcedMs = request.resetsWithinMs;
        onVerdict({
          standing: "member",
          announcedMs,
          bootIds: [GATEWAY_BOOT, bootId],
          ...announced,
        });
      },
    },
  );
  const stop = (): void => {
    loop.stop();
    disks.close();
    bootListDisks.close();
    void gateway.close();
  };
  onTestFinished(stop);
  loop.start();
  const watched = (): ReturnType<typeof parseSbdWatch> => parseSbdWatch(state.notice.sbd ?? "");
  await vi.waitUntil(() => watched()?.mailboxes.length === paths.length, PATIENTLY);
  const drive = (action: FenceAction): Promise<DeviceResult> => {
    const notice = ok({ bootId, resetsWithinMs: 6_000, sbd: watched()! });
    const device = withSbdTarget({ id: "sbd", agent: "external/sbd", parameters: {} }, { notice });
    const order = { action, actionName: action, target: "n2", plug: "n2", timeoutMs: 60_000 };
    return gateway.run({ device, ...order });
  };
  await vi.waitUntil(async () => (await drive("status")).kind === "done", PATIENTLY);
  return { loop, state, errors, bootIdFile, drive, stop };
}

async function morePets({ state }: Watcher, count: number): Promise<void> {
  const wanted = state.pets + count;
  await vi.waitUntil(() => state.pets >= wanted, PATIENTLY);
}

describe.skipIf(SBD === null).each([512, 4_096])("with sectors of %i bytes", (sectorSize) => {
  test("sbd reads the header, slot and message that Quorate writes", async () => {
    const device = loopDevice({ sectorSize });
    const times = ["--watchdog-timeout", "3", "--msgwait", "7"];
    const created = await quorate("create", device, ...times, "--output-as", "json");
    const [{ uuid }] = JSON.parse(created.text).devices;
    const dump = (await sbd(device, "dump")).replaceAll(/ +/g, " ");
    expect(dump.split("\n").slice(1, -2)).toEqual([
      "Header version : 2.1",
      `UUID : ${uuid}`,
      "Number of slots : 255",
      `Sector size : ${sectorSize}`,
      "Timeout (watchdog) : 3",
      "Timeout (allocate) : 2",
      "Timeout (loop) : 1",
      "Timeout (msgwait) : 7",
    ]);
    const node = await watch([device]);
    expect(await sbd(device, "list")).toMatch(/^\d+\tn2\tclear\t\n$/);
    // Without quorum the mailbox keeps the node alive, for longer than its lease of ten feedings
    node.state.hasQuorum = false;
    await morePets(node, 20);
    expect((await node.drive("reboot")).detail).toBe(`${device} held "reset" for 7 s`);
    expect(node.errors.join()).toContain('holds the SBD message "reset" from n1');
    expect(node.errors).toContain("reset at once");
    expect(await sbd(device, "list")).toMatch(/^\d+\tn2\treset\tn1\n$/);
    node.stop();
    await morePets(await watch([device], "boot-2"), 1);
    expect(await sbd(device, "list")).toMatch(/^\d+\tn2\tclear\t\n$/);
  });

  test("Quorate reads the header, slots and messages that sbd writes", async () => {
    const device = loopDevice({ sectorSize });
    await sbd(device, "-1", "1", "-2", "1", "-3", "2", "-4", "3", "create");
    for (const name of ["other", "N2"]) await sbd(device, "allocate", name);
    await sbd(device, "-n", "admin", "message", "N2", "off");
    const [listed] = JSON.parse(
      (await quorate("list", device, "--output-as", "json")).text,
    ).devices;
    expect(await sbd(device, "dump")).toContain(listed.uuid);
    expect(listed).toMatchObject({
      sectorSize,
      timeoutSeconds: { watchdog: 1, allocate: 1, loop: 2, msgwait: 3 },
      nodes: [
        { slot: 0, name: "other", message: "clear" },
        { slot: 1, name: "N2", message: "off", from: "admin", forBootId: null },
      ],
    });
    const node = await watch([device]);
    expect(node.state.notice.sbd).toBe(`5000ms/1/${listed.uuid}:1`);
    // `sbd ping` sends "test", and fails unless the node clears it
    await sbd(device, "ping", "n2");
    expect(await quorate("test", "n2", "--device", device)).toMatchObject({ exit: 0 });
    expect(node.errors.join()).not.toContain("SBD message");
    await sbd(device, "-n", "admin", "message", "n2", "reset");
    await vi.waitUntil(() => node.errors.join().includes('"reset" from admin'), PATIENTLY);
  });
});

describe.skipIf(!isRoot)("a faulty disk", () => {
  test("that the node has not written since the gateway booted is refused", async () => {
    const device = loopDevice({});
    await quorate("create", device);
    const node = await watch([device]);
    writeFileSync(node.bootIdFile, "gateway-boot-2\n");
    expect(await node.drive("reboot")).toEqual({
      kind: "failed",
      detail: expect.stringContaining(`${device} was not written by n2 since n1 joined`),
    });
  });

  test("that returns write errors fails the fencing", async () => {
    // Once the file system is full, the loop device cannot fill the holes in its file
    const directory = mount("-t", "tmpfs", "-o", "size=4m", "tmpfs");
    const device = loopDevice({ directory, sectorSize: 4_096 });
    await quorate("create", device);
    const node = await watch([device]);
    const { slot } = parseSbdWatch(node.state.notice.sbd!)!.mailboxes[0]!;
    const mailbox = ["--offset", String((2 + 2 * slot) * 4_096), "--length", "4096"];
    sh("fallocate", "--punch-hole", ...mailbox, join(directory, "disk"));
    expect(() => writeFileSync(join(directory, "rest"), Buffer.alloc(4 << 20))).toThrow(/ENOSPC/);
    expect(await node.drive("reboot")).toEqual({
      kind: "failed",
      detail: expect.stringMatching(/got 0; \/dev\/loop\d+ cannot be written: .*\((EIO|ENOSPC)\)$/),
    });
  });

  test("that hangs gives errors, and blocks neither the services nor the command", async () => {
    const outer = loopDevice({ bytes: 32 << 20 });
    sh("mkfs.ext4", "-q", outer);
    const directory = mount(outer);
    const device = loopDevice({ directory });
    await quorate("create", device);
    const node = await watch([device]);
    sh("fsfreeze", "--freeze", directory);
    onTestFinished(() => void sh("fsfreeze", "--unfreeze", directory));
    const socket = ["--connect", join(makeDirectory(), "none.sock")];
    const words = ["--conditions=@quorate/source", MAIN, ...socket, "sbd", "test", "n2"];
    const command = run(process.execPath, [...words, "--device", device], { timeout: 120_000 });
    await expect(command).rejects.toMatchObject({
      code: 1,
      stderr: `${device} cannot be written: no answer within 5 s\n`,
    });
    // The hung write holds up the loop device's reads too
    await vi.waitUntil(() => node.loop.sbdProblem !== null, PATIENTLY);
    expect(node.loop.sbdProblem).toBe(`${device} cannot be read: no answer within 5 s`);
    await morePets(node, 5);
    expect(await node.drive("reboot")).toEqual({
      kind: "failed",
      detail: `n2 needs 1 of 1 SBD devices, got 0; ${device} cannot be read: no answer within 5 s`,
    });
    node.state.hasQuorum = false;
    await vi.waitUntil(() => node.errors.at(-1)?.includes("too few SBD devices"), PATIENTLY);
  });
});
