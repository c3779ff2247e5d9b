/** The directed mutations of SBD: each drops one rule of ADR 0030. */
import { type Cib, noticeOf } from "@quorate/cib";
import { type DiskAccess, decodeMessage, encodeMessage } from "@quorate/fencing-gateway";
import { DcFencing, LastHeartbeats, SbdFencing, WatchdogQueries } from "@quorate/policy-engine";
import type { Replica } from "@quorate/replica";
import { MailboxLease, WatchdogCore } from "@quorate/watchdog";
import { type Undo, replace, together } from "../faults/patch-methods.ts";
import { SBD_SECTOR_BYTES, SbdDisks, sectorOf } from "../world/sbd-disks.ts";
import { type DirectedMutation, STILL_RUNS } from "./directed-mutation.ts";
import * as scenarios from "./sbd-scenarios.ts";

const IS_RESET = /^n\d is reset/;
const NOT_FENCED = /no fencing has the outcome succeeded/;
/** The position of `msgwait` in the header of a disk. */
const MSGWAIT_BYTES = [28, 32] as const;

export const SBD_MUTATIONS: readonly DirectedMutation[] = [
  {
    name: "sbd-needs-every-disk",
    fault: "two clear mailboxes of three do not keep a node alive",
    patch: () =>
      replace(MailboxLease, "holds", (original) => {
        return function (this: MailboxLease, nowMs, about) {
          // A notice of one mailbox needs that very mailbox
          const [time, , ...mailboxes] = (about.requested ?? "").split("/");
          const isClear = (mailbox: string): boolean =>
            original.call(this, nowMs, { ...about, requested: `${time}/1/${mailbox}` });
          return original.call(this, nowMs, about) && mailboxes.every(isClear);
        };
      }),
    scenario: scenarios.loseQuorumAndOneDisk,
    want: IS_RESET,
  },
  {
    name: "sbd-reads-wait-for-writes",
    fault: "the reads of a mailbox share a queue with the writes of the boot list",
    patch: shareOneQueue,
    scenario: scenarios.loseQuorumWhileBootListStalls,
    want: IS_RESET,
  },
  {
    name: "sbd-read-counts-from-its-end",
    fault: "a clear read keeps a node alive from its end instead of its start",
    patch: () =>
      replace(WatchdogCore, "step", (original) => {
        return function (this: WatchdogCore, input, nowMs) {
          const late = input.kind === "mailboxClear" ? { ...input, readAtMs: nowMs } : input;
          return original.call(this, late, nowMs);
        };
      }),
    scenario: scenarios.holdUpClearRead,
    want: /^n\d feeds its watchdog on an outdated read/,
  },
  {
    name: "sbd-message-forgotten",
    fault: "a message only keeps a read from counting, and does not end the feeding for good",
    patch: () =>
      replace(WatchdogCore, "step", (original) => {
        return function (this: WatchdogCore, input, nowMs) {
          return input.kind === "mailboxFatal" ? [] : original.call(this, input, nowMs);
        };
      }),
    scenario: scenarios.sendMessageBriefly,
    want: /n\d is not reset/,
  },
  {
    name: "sbd-untagged-message-kept",
    fault: "a node does not clear a message from before its boot",
    patch: keepMailboxes,
    scenario: scenarios.bootWithUntaggedMessage,
    want: IS_RESET,
  },
  {
    name: "sbd-restart-withdraws-notice",
    fault: "the first query of a restarted watchdog service withdraws the notice",
    patch: () =>
      replace(WatchdogQueries, "answer", (original) => {
        return function (this: WatchdogQueries, query, onAnswer) {
          const noticeRequest = { ...query.noticeRequest, number: query.noticeRequest.number + 1 };
          original.call(this, { ...query, noticeRequest }, onAnswer);
        };
      }),
    scenario: scenarios.losePowerAfterWatchdogRestart,
    want: NOT_FENCED,
  },
  {
    name: "sbd-restart-forgets-slots",
    fault: "a restarted watchdog service announces only the slots that it has claimed again",
    patch: announceOnlyOwnClaims,
    scenario: scenarios.restartWatchdogWithoutDisks,
    want: NOT_FENCED,
  },
  {
    name: "sbd-any-uuid-trusted",
    fault: "the gateway accepts a disk whose UUID is not in the notice",
    patch: () =>
      spoilGatewayReads((bytes, { path, sector }, disks) => {
        // A node that does not exist is attached to the shared disks
        if (sector === 0) bytes.set(sectorOf(disks.diskOf("", path), 0));
      }),
    scenario: scenarios.fenceThroughOtherDisks,
    want: STILL_RUNS,
  },
  {
    name: "sbd-nonce-ignored",
    fault: "the gateway takes any message for the target's boot for its own",
    patch: ignoreNonces,
    scenario: scenarios.replaceMessage,
    want: STILL_RUNS,
  },
  {
    name: "sbd-only-msgwait-awaited",
    fault: "the gateway waits for msgwait, even if the target needs longer to reset",
    patch: () =>
      replace(SbdDisks, "drive", (original) => {
        return function (this: SbdDisks, run, gateway, onResult) {
          const entries = Object.entries(run.device.parameters).map(([name, value]) => [
            name,
            value.replace(/ sbd=\d+ms/, " sbd=1ms"),
          ]);
          const device = { ...run.device, parameters: Object.fromEntries(entries) };
          return original.call(this, { ...run, device }, gateway, onResult);
        };
      }),
    scenario: scenarios.fenceWithShortMsgwait,
    want: STILL_RUNS,
  },
  {
    name: "sbd-long-msgwait-ignored",
    fault: "the gateway waits for the target's reset, even if msgwait is longer",
    patch: () =>
      spoilGatewayReads((bytes, { sector }) => {
        if (sector === 0) bytes.fill(0, ...MSGWAIT_BYTES);
      }),
    scenario: scenarios.fenceWithLongMsgwait,
    want: /^n\d counts as off before msgwait has passed/,
  },
  {
    name: "sbd-withdrawn-notice-counts",
    fault: "the fencer relies on a notice that was withdrawn before the fence intent",
    patch: rememberNotices,
    scenario: scenarios.rejoinWithoutWatchdog,
    want: STILL_RUNS,
  },
  {
    name: "sbd-reachable-node-is-off",
    fault: "the fencer ignores heartbeats at the end of its wait",
    patch: () =>
      replace(SbdFencing, "outcome", (original) => {
        return function (this: SbdFencing, nowMs) {
          return original.call(this, nowMs, new LastHeartbeats());
        };
      }),
    scenario: scenarios.fenceNodeWithBrokenWatchdog,
    want: STILL_RUNS,
  },
];

function shareOneQueue(): Undo {
  return replace(SbdDisks, "watcherAccess", (original) => {
    return function (this: SbdDisks, node, process) {
      const access = original.call(this, node, process);
      const queues = new Map(this.paths.map((path) => [path, [] as (() => void)[]]));
      return (request, timeoutMs, onResult) => {
        const queue = queues.get(request.path)!;
        const begin = (): void =>
          access(request, timeoutMs, (result) => {
            queue.shift();
            queue[0]?.();
            onResult(result);
          });
        if (queue.push(begin) === 1) begin();
      };
    };
  });
}

/** Skips a watchdog service's writes to its mailbox, and fakes the read that confirms them. */
function keepMailboxes(): Undo {
  return replace(SbdDisks, "watcherAccess", (original) => {
    return function (this: SbdDisks, node, process) {
      const access = original.call(this, node, process);
      const skipped = new Map<string, Uint8Array>();
      return (request, timeoutMs, onResult) => {
        const { path } = request;
        const isClearing = request.kind === "write" && request.sector % 2 === 0;
        const bytes = isClearing ? request.bytes : skipped.get(path);
        if (bytes === undefined) return access(request, timeoutMs, onResult);
        if (isClearing) skipped.set(path, bytes);
        else skipped.delete(path);
        process.after(1, () => onResult({ kind: "done", bytes }));
      };
    };
  });
}

function announceOnlyOwnClaims(): Undo {
  const claims = new WeakMap<MailboxLease, readonly string[]>();
  return together(
    replace(MailboxLease, "onClaimed", (original) => {
      return function (this: MailboxLease, device, mailbox) {
        claims.set(this, [...(claims.get(this) ?? []), mailbox.uuid]);
        original.call(this, device, mailbox);
      };
    }),
    replace(MailboxLease, "wanted", (original) => {
      return function (this: MailboxLease, restMs) {
        const watch = original.call(this, restMs);
        const own = claims.get(this) ?? [];
        if (watch === null) return null;
        return { ...watch, mailboxes: watch.mailboxes.filter(({ uuid }) => own.includes(uuid)) };
      };
    }),
  );
}

/** Gives every tagged message that a gateway reads the nonce of the first one. */
function ignoreNonces(): Undo {
  let nonce: string | undefined;
  return spoilGatewayReads((bytes, { sector }) => {
    if (sector === 0) return;
    const mailbox = bytes.subarray(-SBD_SECTOR_BYTES);
    const { from, tag } = decodeMessage(mailbox);
    if (tag === null) return;
    nonce ??= tag.nonce;
    if (tag.nonce === nonce) return;
    mailbox.set(encodeMessage({ command: "off", from, tag: { ...tag, nonce } }, SBD_SECTOR_BYTES));
  });
}

/** Shows the DC's fencing the last CIB in which every node had a notice. */
function rememberNotices(): Undo {
  let complete: Cib | null = null;
  const withNotices = (replica: Replica): Replica => {
    const { cib, nodes } = replica;
    if ([...nodes.keys()].every((node) => noticeOf(cib.root, node) !== null)) complete = cib;
    return { ...replica, cib: complete ?? cib };
  };
  return together(
    replace(DcFencing, "advance", (original) => {
      return function (this: DcFencing, context, ...rest) {
        return original.call(this, { ...context, replica: withNotices(context.replica) }, ...rest);
      };
    }),
    replace(DcFencing, "onFenceStarted", (original) => {
      return function (this: DcFencing, id, context, time) {
        return original.call(this, id, { ...context, replica: withNotices(context.replica) }, time);
      };
    }),
  );
}

/** Lets `spoil` change the bytes that a gateway has read. */
export function spoilGatewayReads(
  spoil: (bytes: Uint8Array, request: DiskAccess, disks: SbdDisks) => void,
): Undo {
  return replace(SbdDisks, "gatewayPorts", (original) => {
    return function (this: SbdDisks, ...args) {
      const { access, timers } = original.apply(this, args);
      return {
        timers,
        access: (request, timeoutMs, onResult) =>
          access(request, timeoutMs, (result) => {
            if (request.kind === "read" && result.kind === "done")
              spoil(result.bytes, request, this);
            onResult(result);
          }),
      };
    };
  });
}
