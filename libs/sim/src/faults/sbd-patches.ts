/**
 * Injects the mutations of sbd-mutations.ts. A rule inside a disk procedure is dropped by
 * falsifying what the procedure reads.
 */
import {
  type DiskAccess,
  type DiskPorts,
  bootDigest,
  decodeMessage,
  decodeSlot,
  encodeMessage,
  encodeSlot,
} from "@quorate/fencing-gateway";
import { FenceOperation, SbdFencing, WatchdogQueries } from "@quorate/policy-engine";
import { MailboxLease, WatchdogCore } from "@quorate/watchdog";
import { Watchdog } from "../daemons/watchdog.ts";
import type { Machine } from "../machine.ts";
import { SBD_SECTOR_BYTES, SbdDisks, findSlot, isBootList, sectorOf } from "../world/sbd-disks.ts";
import { type Undo, pin, replace } from "./patch-methods.ts";
import type { SbdMutation } from "./sbd-mutations.ts";

export const SBD_PATCHES: Readonly<Record<SbdMutation, () => Undo>> = {
  "sbd-lease-not-awaited": () =>
    replace(SbdFencing, "outcome", () => () => ({ outcome: "succeeded", device: "", detail: "" })),
  "sbd-watch-not-announced": () =>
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
  "sbd-failed-write-counts": () => spoilGateway((ports) => withWriteCache(ports, "failed")),
  "sbd-message-not-rechecked": () => spoilGateway((ports) => withWriteCache(ports, "done")),
  "sbd-copy-trusted": () =>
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
  "sbd-one-write-is-enough": () =>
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
  "sbd-one-read-is-enough": () =>
    replace(MailboxLease, "onClear", (original) => {
      return function (this: MailboxLease, _mailbox, atMs) {
        for (const one of this.wanted(0)?.mailboxes ?? []) original.call(this, one, atMs);
      };
    }),
  "sbd-read-never-expires": () =>
    replace(MailboxLease, "onClear", (original) => {
      return function (this: MailboxLease, mailbox) {
        original.call(this, mailbox, Number.POSITIVE_INFINITY);
      };
    }),
  "sbd-message-ignored": () =>
    spoilReads((bytes, request) => {
      if (isPoll(request)) bytes.fill(0, SBD_SECTOR_BYTES);
    }),
  "sbd-stop-disarms": () =>
    replace(Watchdog, "crash", (original) => {
      return function (this: Watchdog) {
        original.call(this);
        this.losePower();
      };
    }),
  "sbd-needs-quorum": () => replace(MailboxLease, "holds", () => () => false),
  "sbd-needs-disks": () =>
    replace(WatchdogCore, "step", (original) => {
      const readAtMs = new WeakMap<WatchdogCore, number>();
      return function (this: WatchdogCore, input, nowMs) {
        if (input.kind === "mailboxClear") readAtMs.set(this, nowMs);
        const hasDisks = nowMs - (readAtMs.get(this) ?? nowMs) < 2_000;
        return original.call(this, input, nowMs).filter(({ kind }) => hasDisks || kind !== "pet");
      };
    }),
  "sbd-newer-copy-trusted": () =>
    replace(SbdDisks, "drive", (original) => {
      return function (this: SbdDisks, run, gateway, onResult) {
        const knownBoots = [bootDigest(gateway.node.bootId)];
        for (const path of this.paths) {
          const disk = this.diskOf(gateway.node.name, path);
          const at = findSlot(disk, run.target ?? "");
          if (at === null) continue;
          const slot = sectorOf(disk, at);
          slot.set(encodeSlot({ ...decodeSlot(slot), knownBoots }, SBD_SECTOR_BYTES));
        }
        return original.call(this, run, gateway, onResult);
      };
    }),
  "sbd-boots-listed-once": () =>
    replace(SbdDisks, "watcherAccess", (original) => {
      return function (this: SbdDisks, node, process) {
        const access = original.call(this, node, process);
        const listed = new Set<string>();
        return (request, timeoutMs, onResult) => {
          if (isBootList(request) && listed.has(request.path)) return;
          if (isBootList(request)) listed.add(request.path);
          access(request, timeoutMs, onResult);
        };
      };
    }),
  "sbd-uncommitted-notice-counts": () =>
    replace(MailboxLease, "holds", (original) => {
      return function (this: MailboxLease, nowMs, about) {
        const { requested: announcedSbd } = about;
        if (announcedSbd !== undefined) this.onAnswer({ askedAtMs: nowMs, announcedSbd });
        return original.call(this, nowMs, about);
      };
    }),
  "sbd-pending-notice-ignored": () => {
    const announced = new WeakMap<MailboxLease, string | undefined>();
    const undos = [
      replace(MailboxLease, "onAnswer", (original) => {
        return function (this: MailboxLease, answer) {
          announced.set(this, answer.announcedSbd);
          original.call(this, answer);
        };
      }),
      replace(MailboxLease, "holds", (original) => {
        return function (this: MailboxLease, nowMs, about) {
          return original.call(this, nowMs, { ...about, requested: announced.get(this) });
        };
      }),
    ];
    return () => undos.forEach((undo) => undo());
  },
  "sbd-restart-clears-message": () =>
    spoilReads((bytes, request, { name }) => {
      // Only a claim reads all slots. It sees its own without a tag
      if (request.count <= 2) return;
      for (let at = 0; at < request.count; at += 2) {
        const slot = sectorOf(bytes, at);
        if (decodeSlot(slot).name !== name) continue;
        slot.set(encodeSlot({ name, bootId: null }, SBD_SECTOR_BYTES));
      }
    }),
  "sbd-old-message-obeyed": () =>
    spoilReads((bytes, request, { bootId }) => {
      if (!isPoll(request)) return;
      const { from, tag } = decodeMessage(sectorOf(bytes, 1));
      if (tag === null) return;
      const message = { command: "reset", from, tag: { ...tag, bootId } } as const;
      bytes.set(encodeMessage(message, SBD_SECTOR_BYTES), SBD_SECTOR_BYTES);
    }),
  "sbd-wait-outlasts-reboot": () => pin(FenceOperation, "awaitsOnlySbd", false),
};

type DiskRead = Extract<DiskAccess, { kind: "read" }>;

/** Lets `spoil` change the bytes that a watchdog service has read. */
function spoilReads(spoil: (bytes: Uint8Array, request: DiskRead, node: Machine) => void): Undo {
  return replace(SbdDisks, "watcherAccess", (original) => {
    return function (this: SbdDisks, node, process) {
      const access = original.call(this, node, process);
      return (request, timeoutMs, onResult) =>
        access(request, timeoutMs, (result) => {
          if (request.kind === "read" && result.kind === "done") spoil(result.bytes, request, node);
          onResult(result);
        });
    };
  });
}

/** True for a read of one slot and its mailbox. */
function isPoll({ count }: DiskRead): boolean {
  return count === 2;
}

export function spoilGateway(spoil: (ports: DiskPorts) => DiskPorts): Undo {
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
