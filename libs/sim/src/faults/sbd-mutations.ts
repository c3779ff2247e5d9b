/**
 * The mutations (deliberate bugs) of SBD: each drops one rule of ADR 0030. A rule inside a disk
 * procedure is dropped by falsifying what the procedure reads.
 */
import type { DiskPorts } from "@quorate/fencing-gateway";
import { SbdFencing, WatchdogQueries } from "@quorate/policy-engine";
import { MailboxLease, WatchdogCore } from "@quorate/watchdog";
import { Watchdog } from "../daemons/watchdog.ts";
import { SBD_SECTOR_BYTES, SbdDisks } from "../world/sbd-disks.ts";
import { type Undo, replace } from "./patch-methods.ts";

export type SbdMutation =
  | "sbd-lease-not-awaited"
  | "sbd-msgwait-skipped"
  | "sbd-watch-not-announced"
  | "sbd-failed-write-counts"
  | "sbd-message-not-rechecked"
  | "sbd-copy-trusted"
  | "sbd-one-write-is-enough"
  | "sbd-one-read-is-enough"
  | "sbd-read-never-expires"
  | "sbd-message-ignored"
  | "sbd-stop-disarms"
  | "sbd-needs-quorum"
  | "sbd-needs-disks";

interface SbdFault {
  readonly fault: string;
  readonly profile: "sbd";
  readonly patch: () => Undo;
}

export const SBD_FAULTS: Readonly<Record<SbdMutation, SbdFault>> = {
  "sbd-lease-not-awaited": bug("the gateway's success counts while the target has a lease", () =>
    replace(SbdFencing, "outcome", () => () => ({ outcome: "succeeded", device: "", detail: "" })),
  ),
  "sbd-msgwait-skipped": bug("the gateway does not wait after its message", () =>
    spoilGateway(({ access, timers }) => ({
      access,
      timers: { ...timers, after: (ms, act) => timers.after(ms < 4_000 ? 0 : ms, act) },
    })),
  ),
  "sbd-watch-not-announced": bug("a node lives on its mailbox, but its notice omits SBD", () =>
    replace(
      WatchdogQueries,
      "answer",
      (original) =>
        function (this: WatchdogQueries, query, onAnswer) {
          const { sbd, ...noticeRequest } = query.noticeRequest;
          original.call(this, { ...query, noticeRequest }, (failure, verdict) =>
            onAnswer(failure, sbd === undefined ? verdict : { ...verdict, announcedSbd: sbd }),
          );
        },
    ),
  ),
  "sbd-failed-write-counts": bug("the gateway ignores a failed write", () =>
    spoilGateway((ports) => withWriteCache(ports, "failed")),
  ),
  "sbd-message-not-rechecked": bug("the gateway does not read its message after the wait", () =>
    spoilGateway((ports) => withWriteCache(ports, "done")),
  ),
  "sbd-copy-trusted": bug("the gateway does not check which boot claimed the slot", () =>
    replace(SbdDisks, "drive", (original) => {
      return function (this: SbdDisks, run, gateway, onResult) {
        for (const path of this.paths) {
          const claimed = this.diskOf(run.target ?? "", path);
          for (let at = SBD_SECTOR_BYTES; at < claimed.length; at += 2 * SBD_SECTOR_BYTES) {
            const slot = claimed.slice(at, at + SBD_SECTOR_BYTES);
            if (String.fromCodePoint(...slot.subarray(1, 3)) !== run.target) continue;
            this.diskOf(gateway.node.name, path).set(slot, at);
          }
        }
        return original.call(this, run, gateway, onResult);
      };
    }),
  ),
  "sbd-one-write-is-enough": bug("the gateway needs only the last of several disks", () =>
    replace(SbdDisks, "drive", (original) => {
      return function (this: SbdDisks, run, gateway, onResult) {
        const entries = Object.entries(run.device.parameters).map(([name, value]) => [
          name,
          value.replace(/( sbd=\d+ms)\/\d.*(\/[^/]+)$/, "$1/1$2"),
        ]);
        const device = { ...run.device, parameters: Object.fromEntries(entries) };
        return original.call(this, { ...run, device }, gateway, onResult);
      };
    }),
  ),
  "sbd-one-read-is-enough": bug("one clear mailbox of three keeps a node alive", () =>
    replace(MailboxLease, "onClear", (original) => {
      return function (this: MailboxLease, _mailbox, atMs) {
        for (const one of this.wanted(0)?.mailboxes ?? []) original.call(this, one, atMs);
      };
    }),
  ),
  "sbd-read-never-expires": bug("a node that has lost its disks lives on its last read", () =>
    replace(MailboxLease, "onClear", (original) => {
      return function (this: MailboxLease, mailbox) {
        original.call(this, mailbox, Number.POSITIVE_INFINITY);
      };
    }),
  ),
  "sbd-message-ignored": bug("a node takes a message for a clear mailbox", () =>
    replace(SbdDisks, "watcherAccess", (original) => {
      return function (this: SbdDisks, node, process) {
        const access = original.call(this, node, process);
        return (request, timeoutMs, onResult) =>
          access(request, timeoutMs, (result) => {
            const isPoll = request.kind === "read" && request.count === 2;
            if (isPoll && result.kind === "done") result.bytes.fill(0, SBD_SECTOR_BYTES);
            onResult(result);
          });
      };
    }),
  ),
  "sbd-stop-disarms": bug("a stop of the watchdog service disarms the watchdog", () =>
    replace(Watchdog, "crash", (original) => {
      return function (this: Watchdog) {
        original.call(this);
        this.losePower();
      };
    }),
  ),
  "sbd-needs-quorum": bug("a clear mailbox does not keep a node without quorum alive", () =>
    replace(MailboxLease, "holds", () => () => false),
  ),
  "sbd-needs-disks": bug("a lease does not keep a node without disks alive", () =>
    replace(WatchdogCore, "step", (original) => {
      const readAtMs = new WeakMap<WatchdogCore, number>();
      return function (this: WatchdogCore, input, nowMs) {
        if (input.kind === "mailboxClear") readAtMs.set(this, nowMs);
        const hasDisks = nowMs - (readAtMs.get(this) ?? nowMs) < 2_000;
        return original.call(this, input, nowMs).filter(({ kind }) => hasDisks || kind !== "pet");
      };
    }),
  ),
};

function bug(fault: string, patch: () => Undo): SbdFault {
  return { fault, profile: "sbd", patch };
}

function spoilGateway(spoil: (ports: DiskPorts) => DiskPorts): Undo {
  return replace(SbdDisks, "gatewayPorts", (original) => {
    return function (this: SbdDisks, ...args) {
      return spoil(original.apply(this, args));
    };
  });
}

/** Takes a write with the result `kept` for a success, and answers later reads from memory. */
function withWriteCache(ports: DiskPorts, kept: "done" | "failed"): DiskPorts {
  const written = new Map<string, Uint8Array>();
  const access: DiskPorts["access"] = (request, timeoutMs, onResult) =>
    ports.access(request, timeoutMs, (result) => {
      if (request.kind === "write" && result.kind === kept) {
        written.set(request.path, request.bytes);
        return onResult({ kind: "done", bytes: new Uint8Array(0) });
      }
      const message = written.get(request.path);
      // The mailbox is the last sector of every read that follows the write
      if (request.kind === "read" && result.kind === "done" && message !== undefined) {
        result.bytes.set(message, result.bytes.length - SBD_SECTOR_BYTES);
      }
      onResult(result);
    });
  return { ...ports, access };
}
