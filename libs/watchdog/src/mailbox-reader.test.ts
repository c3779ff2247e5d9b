import {
  type DiskAccess,
  type DiskPorts,
  type DiskResult,
  SBD_DEFAULT_TIMEOUTS,
  claimMailbox,
  createDisk,
  runProcedure,
} from "@quorate/fencing-gateway";
import { afterEach, expect, test, vi } from "vitest";
import { MailboxReader } from "./mailbox-reader.ts";

const SECTOR = 512;
const OWNER = { node: "n2", bootId: "boot-1" };

afterEach(() => void vi.useRealTimers());

function after(delayMs: number, act: () => void): () => void {
  const timer = setTimeout(act, delayMs);
  return () => clearTimeout(timer);
}

class Disk {
  stallsWrites = false;
  readonly #bytes = new Uint8Array(511 * SECTOR);

  /** As with `openDirectDisks`, a stalled request holds up all later ones of the same port. */
  open(): DiskPorts["access"] {
    let isStuck = false;
    return (access, timeoutMs, onResult) => {
      isStuck ||= this.stallsWrites && access.kind === "write";
      if (isStuck) after(timeoutMs, () => onResult({ kind: "timedOut", why: "no answer" }));
      else after(1, () => onResult(this.#perform(access)));
    };
  }

  #perform(access: DiskAccess): DiskResult {
    const at = access.sector * SECTOR;
    if (access.kind === "write") this.#bytes.set(access.bytes, at);
    const length = access.kind === "read" ? access.count * SECTOR : 0;
    return { kind: "done", bytes: this.#bytes.slice(at, at + length) };
  }
}

test("polls continue while the disk stalls the write of the boot list", () => {
  vi.useFakeTimers();
  const disk = new Disk();
  const ports = { access: disk.open(), timers: { nowMs: () => Date.now(), after } };
  const header = { uuid: "0".repeat(32), timeouts: SBD_DEFAULT_TIMEOUTS };
  for (const procedure of [createDisk("/sbd", header), claimMailbox("/sbd", OWNER)]) {
    runProcedure<unknown>(procedure, ports, ({ ok }) => expect(ok).toBe(true));
    vi.runAllTimers();
  }
  const quiet = (): void => {};
  const log = { debug: quiet, info: quiet, warn: quiet, error: quiet };
  const onEvent = vi.fn();
  const reader = new MailboxReader(
    { ...OWNER, paths: ["/sbd"] },
    { ...ports, bootListAccess: disk.open(), log, onEvent },
  );
  disk.stallsWrites = true;
  reader.onBoots(["gateway-1", OWNER.bootId]);
  for (let tick = 0; tick < 20; tick++) {
    reader.tick();
    vi.advanceTimersByTime(500);
  }
  expect(onEvent.mock.calls.filter(([{ kind }]) => kind === "mailboxClear")).toHaveLength(20);
  expect(reader.problem).toMatch(/^\/sbd cannot be written: no answer, so a node that has booted/);
});
