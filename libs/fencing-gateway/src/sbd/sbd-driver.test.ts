/** Runs the sender and the watching node against disks in memory, in virtual time. */
import type { SbdMailbox } from "@quorate/cib";
import { err, ok } from "@quorate/core";
import { describe, expect, test } from "vitest";
import { withSbdTarget } from "../devices/sbd-device.ts";
import type { DeviceResult } from "../gateway/device-adapter-interface.ts";
import type { FenceAction } from "../types.ts";
import { SBD_DEFAULT_TIMEOUTS, type SbdCommand } from "./disk-format.ts";
import { type DiskPorts, type Procedure, runProcedure } from "./disk-procedure.ts";
import { createDisk, listDisk, testMailbox } from "./maintenance.ts";
import { claimMailbox, pollMailbox, recordBoots } from "./own-mailbox.ts";
import { runSbd } from "./sbd-driver.ts";
import { readDisk, writeMessage, writeSlot } from "./sectors.ts";

const SECTOR = 512;
const OWNER = { node: "n2", bootId: "boot-1" };
const SENDER_BOOT = "sender-1";
type Fault = "errors" | "hangs" | "write errors" | "drops writes";

class Bench {
  nowMs = 0;
  readonly disks = new Map<string, Uint8Array>();
  readonly faults = new Map<string, Fault>();
  readonly mailboxes: SbdMailbox[] = [];
  #timers: { atMs: number; act: () => void }[] = [];

  readonly ports: DiskPorts = {
    timers: { nowMs: () => this.nowMs, after: (ms, act) => this.after(ms, act) },
    access: (access, timeoutMs, onResult) => {
      const fault = this.faults.get(access.path);
      const isWrite = access.kind === "write";
      if (fault === "hangs") {
        return void this.after(timeoutMs, () => onResult({ kind: "timedOut", why: "no answer" }));
      }
      this.after(1, () => {
        if (fault === "errors" || (fault === "write errors" && isWrite)) {
          return onResult({ kind: "failed", why: "EIO" });
        }
        const disk = this.disks.get(access.path)!;
        const at = access.sector * SECTOR;
        if (isWrite && fault !== "drops writes") disk.set(access.bytes, at);
        onResult({
          kind: "done",
          bytes: disk.slice(at, isWrite ? at : at + access.count * SECTOR),
        });
      });
    },
  };

  /** Creates the disks /0, /1 and so on, on which n2 has claimed a slot. */
  constructor(count: number, msgwait = 10) {
    for (let at = 0; at < count; at++) {
      this.disks.set(`/${at}`, new Uint8Array(511 * SECTOR));
      const timeouts = { ...SBD_DEFAULT_TIMEOUTS, msgwait };
      this.run(createDisk(`/${at}`, { uuid: String(at).repeat(32), timeouts }));
      this.mailboxes.push(this.run(claimMailbox(`/${at}`, OWNER)));
      this.record(at, [OWNER.bootId, SENDER_BOOT]);
    }
    this.nowMs = 0;
  }

  /** Lists boots in the slot of n2 on one disk. */
  record(at: number, bootIds: readonly string[]): void {
    const reading = this.run(pollMailbox(`/${at}`, OWNER, this.mailboxes[at]!));
    if (reading.kind !== "clear") expect.unreachable("the mailbox is clear");
    this.run(recordBoots(reading.own, bootIds));
  }

  after(ms: number, act: () => void): () => void {
    const timer = { atMs: this.nowMs + ms, act };
    this.#timers = [...this.#timers, timer].toSorted((a, b) => a.atMs - b.atMs);
    return () => void (this.#timers = this.#timers.filter((one) => one !== timer));
  }

  start(procedure: Procedure<unknown>, afterMs: number): void {
    this.after(afterMs, () => runProcedure(procedure, this.ports, () => {}));
  }

  run<T>(procedure: Procedure<T>): T {
    const outcome = this.#await<{ ok: boolean; value?: T; error?: Error }>((onEnd) =>
      runProcedure(procedure, this.ports, onEnd),
    );
    if (!outcome.ok) throw outcome.error!;
    return outcome.value!;
  }

  drive(
    action: FenceAction,
    given: { timeoutMs?: number; isWatching?: boolean } = {},
  ): DeviceResult {
    const { timeoutMs = 60_000, isWatching = true } = given;
    const sbd = { resetsWithinMs: 12_000, deviceCount: this.disks.size, mailboxes: this.mailboxes };
    const notice = isWatching
      ? ok({ bootId: OWNER.bootId, resetsWithinMs: 20_000, sbd })
      : err("not watching");
    const plain = { id: "sbd", agent: "fence_sbd", parameters: {} };
    const device = withSbdTarget(plain, { notice, fenceTimeoutMs: timeoutMs });
    const run = { device, action, actionName: action, target: "n2", plug: "n2", timeoutMs };
    const sender = {
      node: "n1",
      bootId: SENDER_BOOT,
      paths: [...this.disks.keys()],
      nonce: `at-${this.nowMs}`,
    };
    return this.#await((onEnd) => runSbd(run, { sender, ports: this.ports }, onEnd));
  }

  poll(owner = OWNER): string {
    return this.run(pollMailbox("/0", owner, this.mailboxes[0]!)).kind;
  }

  /** Writes a message without a tag, as the sbd tool does. */
  *foreign(command: SbdCommand): Procedure<void> {
    const message = { command, from: "admin", tag: null };
    yield* writeMessage(yield* readDisk("/0"), this.mailboxes[0]!.slot, message);
  }

  #await<T>(start: (onEnd: (value: T) => void) => void): T {
    const ended: T[] = [];
    start((value) => ended.push(value));
    while (ended.length === 0) {
      const timer = this.#timers.shift()!;
      this.nowMs = timer.atMs;
      timer.act();
    }
    return ended[0]!;
  }
}

describe("a fencing", () => {
  test.each<{ disks: number; faults: Fault[]; want: string }>([
    { disks: 1, faults: [], want: "done" },
    { disks: 1, faults: ["errors"], want: "failed" },
    { disks: 1, faults: ["write errors"], want: "failed" },
    { disks: 1, faults: ["hangs"], want: "failed" },
    { disks: 1, faults: ["drops writes"], want: "unknown" },
    { disks: 2, faults: [], want: "done" },
    { disks: 2, faults: ["errors"], want: "failed" },
    { disks: 2, faults: ["write errors"], want: "unknown" },
    { disks: 3, faults: ["hangs"], want: "done" },
    { disks: 3, faults: ["write errors"], want: "done" },
    { disks: 3, faults: ["errors", "hangs"], want: "failed" },
  ])("on $disks disks with the faults $faults is $want", ({ disks, faults, want }) => {
    const bench = new Bench(disks);
    for (const [at, fault] of faults.entries()) bench.faults.set(`/${at}`, fault);
    const { kind, detail } = bench.drive("reboot");
    expect(kind).toBe(want);
    for (const at of faults.keys()) expect(detail).toContain(`; /${at} `);
  });

  test.each([
    { msgwait: 10, seconds: 13 },
    { msgwait: 30, seconds: 30 },
  ])("with msgwait $msgwait waits $seconds s, to cover the reset", ({ msgwait, seconds }) => {
    const bench = new Bench(1, msgwait);
    expect(bench.drive("off").kind).toBe("done");
    expect(Math.floor(bench.nowMs / 1_000)).toBe(seconds);
  });

  test("writes nothing if the node is not known to watch, or the timeout is too short", () => {
    const bench = new Bench(1);
    const notWatching = bench.drive("off", { isWatching: false });
    expect(notWatching).toEqual({ kind: "failed", detail: "not watching" });
    expect(bench.drive("off", { timeoutMs: 12_000 }).detail).toMatch(/timeout.* at least 17s$/);
    expect(bench.poll()).toBe("clear");
  });

  test.each([
    { name: "for its boot", tag: { bootId: SENDER_BOOT, nonce: "x" }, want: ["failed", "clear"] },
    { name: "from the sbd tool", tag: null, want: ["failed", "clear"] },
    { name: "for an earlier boot", tag: { bootId: "old", nonce: "x" }, want: ["done", "fatal"] },
  ])("by a sender that has a message $name on one disk is $want.0", ({ tag, want }) => {
    const bench = new Bench(3);
    const { slot } = bench.run(claimMailbox("/2", { node: "n1", bootId: SENDER_BOOT }));
    const disk = bench.run(readDisk("/2"));
    bench.run(writeMessage(disk, slot, { command: "reset", from: "n2", tag }));
    expect([bench.drive("reboot").kind, bench.poll()]).toEqual(want);
  });

  test("refuses another SBD device, and a copy from before the target's boot", () => {
    const bench = new Bench(1);
    bench.run(claimMailbox("/0", { ...OWNER, bootId: "boot-0" }));
    expect(bench.drive("off").detail).toMatch(/copy of the disk/);
    bench.run(createDisk("/0", { uuid: "f".repeat(32), timeouts: SBD_DEFAULT_TIMEOUTS }));
    expect(bench.drive("off").detail).toMatch(/not one of the devices that n2 watches/);
  });

  test("refuses a copy from before the sender's boot, and writes nothing to it", () => {
    const bench = new Bench(1);
    bench.record(0, [OWNER.bootId, "sender-0"]);
    const detail = expect.stringMatching(/not written by n2 since n1 joined: it may be a copy/);
    expect(bench.drive("status")).toEqual({ kind: "failed", detail });
    expect(bench.drive("off")).toEqual({ kind: "failed", detail });
    expect(bench.poll()).toBe("clear");
  });

  test("finds the sender among the boots of 64 nodes", () => {
    const bench = new Bench(1);
    bench.record(0, [...Array.from({ length: 63 }, (_, at) => `other-${at}`), SENDER_BOOT]);
    expect(bench.drive("off").kind).toBe("done");
  });

  test("counts two paths to one disk once", () => {
    const bench = new Bench(2);
    bench.disks.set("/1", bench.disks.get("/0")!);
    expect(bench.drive("off").detail).toBe("n2 needs 2 of 2 SBD devices, got 1");
  });

  test("is unknown if the message is erased during the wait", () => {
    const bench = new Bench(1);
    bench.start(bench.foreign("clear"), 100);
    expect(bench.drive("off").kind).toBe("unknown");
  });

  test("succeeds if the target's next boot clears the message during the wait", () => {
    const bench = new Bench(1);
    bench.start(claimMailbox("/0", { ...OWNER, bootId: "boot-2" }), 9_000);
    expect(bench.drive("off").kind).toBe("done");
    expect(bench.run(listDisk("/0")).used[0]!.message.command).toBe("clear");
    expect([bench.poll({ ...OWNER, bootId: "boot-2" }), bench.poll()]).toEqual(["clear", "fatal"]);
  });
});

test("status is never off, and checks the timeout of a fencing", () => {
  const bench = new Bench(1);
  bench.drive("off");
  expect(bench.drive("status")).toMatchObject({ kind: "done", powered: true });
  expect(bench.drive("status", { timeoutMs: 10_000 }).kind).toBe("failed");
});

describe("a watching node", () => {
  test("keeps a message for its boot when the service restarts", () => {
    for (const send of [(b: Bench) => b.drive("off"), (b: Bench) => b.run(b.foreign("reset"))]) {
      const bench = new Bench(1);
      send(bench);
      bench.run(claimMailbox("/0", OWNER));
      expect(bench.poll()).toBe("fatal");
    }
  });

  test("clears a message from before its boot", () => {
    const bench = new Bench(1);
    const next = { ...OWNER, bootId: "boot-2" };
    bench.run(bench.foreign("reset"));
    expect(bench.run(claimMailbox("/0", next))).toEqual(bench.mailboxes[0]);
    expect(bench.poll(next)).toBe("clear");
  });

  test("does not obey exit, and answers test", () => {
    const bench = new Bench(1);
    bench.run(bench.foreign("exit"));
    expect([bench.poll(), bench.poll()]).toEqual(["answered", "clear"]);
    const question = { node: "N2", from: "n1", timeoutMs: 2_000 };
    bench.start(pollMailbox("/0", OWNER, bench.mailboxes[0]!), 500);
    expect(bench.run(testMailbox("/0", question))).toBeGreaterThan(500);
    expect(() => bench.run(testMailbox("/0", question))).toThrow(/is not read by N2/);
    bench.drive("off");
    expect(() => bench.run(testMailbox("/0", question))).toThrow(/holds the message "off"/);
  });

  test("notices that its device was created again", () => {
    const bench = new Bench(1);
    bench.run(createDisk("/0", { uuid: "f".repeat(32), timeouts: SBD_DEFAULT_TIMEOUTS }));
    expect(bench.poll()).toBe("lost");
  });

  test("gives up a slot that another node takes at the same moment", () => {
    const bench = new Bench(1);
    function* takeOver(): Procedure<void> {
      const disk = yield* listDisk("/0");
      const { slot } = disk.used.find(({ name }) => name === "aa")!;
      yield* writeSlot(disk, slot, { name: "bB", bootId: null });
    }
    bench.start(takeOver(), 1_000);
    const claim = (): Procedure<SbdMailbox> => claimMailbox("/0", { node: "aa", bootId: "a" });
    expect(() => bench.run(claim())).toThrow(/to another node at the same moment/);
    bench.run(claim());
    const names = bench.run(listDisk("/0")).used.map(({ name }) => name);
    expect(new Set(names)).toEqual(new Set(["aa", "bB", "n2"]));
  });
});
