import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { CrashReport } from "./crash-report.ts";
import { isCrashLine, parseKernelLine } from "./kernel-line.ts";

const [panic, oops, fatalOops] = [recorded("panic"), recorded("oops"), recorded("fatal-oops")];
const NULL_POINTER = "BUG: kernel NULL pointer dereference, address: 0000000000000000";

function recorded(name: string): readonly string[] {
  const file = new URL(`../../testdata/${name}.json`, import.meta.url);
  return JSON.parse(readFileSync(file, "utf8")) as readonly string[];
}

function receive(report: CrashReport, datagrams: readonly string[], nowMs = 0): CrashReport {
  for (const datagram of datagrams) report.onLine(parseKernelLine(datagram)!, nowMs);
  return report;
}

function heartbeat(report: CrashReport, sequence: number): void {
  report.onHeartbeat({ session: "s", sequence, state: "up" });
}

describe("recorded crashes", () => {
  test("a panic is quoted with the line before it, and without registers", () => {
    const { headline, lines } = receive(new CrashReport(), panic).crash!;
    expect(headline).toBe("Kernel panic - not syncing: sysrq triggered crash");
    expect(lines.slice(0, 2)).toEqual(["sysrq: Trigger a crash", headline]);
    expect(lines.join("\n")).toContain(" sysrq_handle_crash+");
    expect(lines.join("\n")).not.toContain("RAX");
  });

  test("with kdump, a fatal oops counts although it prints no panic", () => {
    expect(fatalOops.join("")).not.toContain("panic");
    const { headline, lines } = receive(new CrashReport(), fatalOops).crash!;
    expect(headline).toBe(NULL_POINTER);
    expect(lines).toContain("RIP: 0010:oops_init+0xc/0x1000 [oops]");
  });

  test("heartbeats that another processor sends during the printing do not refute it", () => {
    const report = new CrashReport();
    for (const [sequence, datagram] of fatalOops.entries()) {
      heartbeat(report, sequence);
      receive(report, [datagram], 10 * sequence);
    }
    expect(report.crash?.headline).toBe(NULL_POINTER);
  });

  test("an oops that the kernel survives is refuted for good", () => {
    const report = receive(new CrashReport(), oops);
    expect(report.crash?.headline).toBe(NULL_POINTER);
    heartbeat(report, 1);
    receive(report, ["6,9000,900000000,-;eth0: link is up"], 100);
    receive(report, oops, 200);
    expect(report.crash).toBeNull();
  });

  test.each([
    ["a panic", panic, true],
    ["an oops with kdump", fatalOops, true],
    ["a survived oops", oops, false],
    ["an oops that leads to a panic", [...oops, ...panic], true],
    ["a panic with a later warning", [...panic, "4,9000,1,-;---[ end trace 0000 ]---"], true],
  ])("%s: is fatal or not", (_, datagrams, want) => {
    expect(receive(new CrashReport(), datagrams).crash?.isFatal).toBe(want);
  });

  test("a panic after a survived oops is a new crash", () => {
    const report = receive(new CrashReport(), oops);
    heartbeat(report, 1);
    expect(receive(report, panic, 60_000).crash?.headline).toMatch(/^Kernel panic/);
  });
});

test("only a new heartbeat refutes a crash, and any proxy heartbeat", () => {
  const report = new CrashReport();
  heartbeat(report, 7);
  receive(report, panic);
  heartbeat(report, 7);
  expect(report.crash).not.toBeNull();
  report.onHeartbeat({ session: "s", sequence: 1, state: "daemon-down" });
  expect(report.crash).toBeNull();
});

test("if the end of a trace is lost, later lines stop counting after 3 s", () => {
  const report = receive(new CrashReport(), fatalOops);
  heartbeat(report, 1);
  expect(receive(report, ["6,9000,900000000,-;eth0: link is up"], 3_001).crash).toBeNull();
});

test("a program cannot report a crash through the kernel log", () => {
  expect(receive(new CrashReport(), ["8,1,1,-;Kernel panic - not syncing: x"]).crash).toBeNull();
});

test("a long crash keeps its first and last lines", () => {
  const filler = Array.from({ length: 900 }, (_, at) => `4,${at + 2},1,-;line ${at}`);
  const { lines } = receive(new CrashReport(), ["0,1,1,-;Oops: 0002 [#1]", ...filler]).crash!;
  expect(lines).toHaveLength(26);
  expect(lines.slice(21)).toEqual(["line 20", "[...]", "line 897", "line 898", "line 899"]);
});

test.each([
  ["general protection fault, probably for non-canonical address 0xdead: 0000 [#1] SMP", true],
  ["Oops: general protection fault: 0000 [#2] SMP", true],
  ["invalid opcode: 0000 [#1] PREEMPT SMP NOPTI", true],
  ["Internal error: Oops: 0000000096000004 [#1] SMP", true],
  ["Oops: Kernel access of bad area, sig: 11 [#1]", true],
  ["kernel BUG at mm/slub.c:419!", true],
  ["WARNING: CPU: 1 PID: 7 at net/core/dev.c:1 dev_watchdog+0x1/0x2", false],
  ["watchdog: BUG: soft lockup - CPU#0 stuck for 22s! [kworker/0:1:7]", false],
  ["BUG: scheduling while atomic: swapper/0/0/0x00000102", false],
  ["kernel BUG at [812]: segfault at 0 ip 000055d0 sp 00007ffd error 6", false],
  ["Oops [#1] invoked oom-killer: gfp_mask=0x140cca, order=0", false],
  ["Out of memory: Killed process 4711 (Kernel panic)", false],
])("%s: is a crash: %s", (text, want) => expect(isCrashLine(text)).toBe(want));

test.each([
  ["6,1,2,-,caller=T1;a;b\n SUBSYSTEM=pci\n", "a;b"],
  ["6,1,2,-,ncfrag=0/1200;first", "first"],
  ["6,1,2,-,ncfrag=968/1200;Kernel panic - not syncing", undefined],
  ["6,1,2,-;\u001B[2J\u0000\r\u00E9", "?[2J???"],
  [`6,1,2,-;${"x".repeat(900)}`, "x".repeat(160)],
  ["Kernel panic - not syncing", undefined],
  ["", undefined],
])("the datagram %j has the text %j", (datagram, want) => {
  expect(parseKernelLine(datagram)?.text).toBe(want);
});
