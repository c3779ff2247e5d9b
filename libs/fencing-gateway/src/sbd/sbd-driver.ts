/**
 * The fence device driver for `fence_sbd` and `external/sbd`. A success means that enough devices
 * held a message for the target's boot for long enough. It does not yet mean that the target is
 * off: the fencer also waits for the target's lease. Source: docs/adr/0030-sbd.md.
 */
import {
  SBD_DEVICES_MAX,
  leastWaitMs,
  sbdWritesNeeded,
  waitAfterMessageMs,
  parseFractionalTimeMs,
} from "@quorate/cib";
import { type BootId, type MonotonicMs, type NodeName, err, ok } from "@quorate/core";
import { type SbdNotice, readSbdTarget, sbdPaths } from "../devices/sbd-device.ts";
import type { DeviceResult, DeviceRun } from "../gateway/device-adapter-interface.ts";
import { isSlotOf, knowsBoot } from "./disk-format.ts";
import {
  DiskError,
  type DiskOutcome,
  type DiskPorts,
  type Procedure,
  all,
  now,
  pause,
  runProcedure,
} from "./disk-procedure.ts";
import { endsBoot } from "./own-mailbox.ts";
import {
  type SbdDisk,
  type SlotState,
  readDisk,
  readSlot,
  readSlots,
  writeMessage,
} from "./sectors.ts";

export interface SbdSender {
  readonly node: NodeName;
  readonly bootId: BootId;
  /** This node's `watchdog.sbdDevices`, used if the fence device names no disks. */
  readonly paths: readonly string[];
  /** A value of at most 64 characters that no other run uses. */
  readonly nonce: string;
}

interface Target {
  readonly node: NodeName;
  readonly notice: SbdNotice;
}

/** The target's slot on one device. */
interface Mailbox extends SlotState {
  readonly disk: SbdDisk;
}

/** One device with all its slots. */
interface DiskContent {
  readonly disk: SbdDisk;
  readonly slots: readonly SlotState[];
}

/** The time reserved for the reads and writes of a fencing, in addition to its wait. */
const IO_RESERVE_MS = 1_000;

/**
 * Performs one device call, and calls `onResult` once within the run's timeout. Returns a function
 * that aborts the call.
 */
export function runSbd(
  run: DeviceRun,
  { sender, ports }: { readonly sender: SbdSender; readonly ports: DiskPorts },
  onResult: (result: DeviceResult) => void,
): () => void {
  let isOver = false;
  let abandon = (): void => {};
  const end = (result: DeviceResult): void => {
    if (isOver) return;
    isOver = true;
    cancelTimer();
    abandon();
    onResult(result);
  };
  const cancelTimer = ports.timers.after(run.timeoutMs, () =>
    end({ kind: "unknown", detail: `the SBD devices did not answer within ${run.timeoutMs} ms` }),
  );
  abandon = runProcedure(perform(run, sender), ports, (outcome) =>
    end(outcome.ok ? outcome.value : failed(outcome.error.message)),
  );
  return () => end({ kind: "unknown", detail: "aborted" });
}

function* perform(run: DeviceRun, sender: SbdSender): Procedure<DeviceResult> {
  const { action, device, target: node } = run;
  const endMs = (yield* now()) + run.timeoutMs;
  const own = sbdPaths(device);
  const paths = own.length > 0 ? own : sender.paths;
  if (paths.length === 0) {
    return failed(
      `no SBD device is configured: set watchdog.sbdDevices in quorate.yaml on ${sender.node}`,
    );
  }
  if (paths.length > SBD_DEVICES_MAX) {
    return failed(`${paths.length} SBD devices are configured; expected 1 to ${SBD_DEVICES_MAX}`);
  }
  if (action === "on") return done("SBD cannot switch a machine on; it boots after its reset");
  if (action === "monitor" || action === "list" || node === null) return yield* listNodes(paths);
  const { notice, fenceTimeoutMs = Infinity } = readSbdTarget(device);
  if (!notice.ok) return failed(notice.error);
  const target = { node, notice: notice.value };
  const delayMs = parseFractionalTimeMs(device.parameters["delay"] ?? "") ?? 0;
  if (action !== "status" && delayMs > 0) yield* pause(delayMs);
  const contents = yield* all(paths.map(readContent));
  const ownFencing = ownFencingText(valuesOf(contents), sender);
  if (ownFencing !== null) return failed(ownFencing);
  const found = contents.map((one) => (one.ok ? findMailbox(one.value, target, sender) : one));
  const mailboxes = distinct(valuesOf(found));
  if (!isEnough(mailboxes, target)) return failed(tooFewText(mailboxes, target, found));
  if (action === "status")
    return readiness(mailboxes, { target, found, leftMs: fenceTimeoutMs - delayMs });
  const command = action === "off" ? "off" : "reset";
  return yield* send(mailboxes, { target, found, sender, command, endMs });
}

function* readContent(path: string): Procedure<DiskContent> {
  const disk = yield* readDisk(path);
  return { disk, slots: yield* readSlots(disk) };
}

/**
 * Describes a message that must end the sender's own boot, or returns null. Such a sender is about
 * to be reset, and a message from it could take down the only other node as well.
 */
function ownFencingText(contents: readonly DiskContent[], sender: SbdSender): string | null {
  for (const { disk, slots } of contents) {
    const own = slots.find((one) => endsBoot(one, sender));
    if (own === undefined) continue;
    const cause = `${disk.path} holds a message for it from ${own.message.from}`;
    return `${sender.node} is being fenced itself, and sends no SBD message: ${cause}`;
  }
  return null;
}

function* listNodes(paths: readonly string[]): Procedure<DeviceResult> {
  const found = yield* all(paths.map(readContent));
  const lists = valuesOf(found).map(({ slots }) => slots.flatMap(({ name }) => name ?? []));
  const detail = withErrors(`${lists.length} of ${paths.length} SBD devices are readable`, found);
  if (lists.length < sbdWritesNeeded(paths.length)) return failed(detail);
  return { kind: "done", powered: null, targets: [...new Set(lists.flat())].toSorted(), detail };
}

/**
 * Finds the target's mailbox, and proves that the target's boot has written to this very disk since
 * the sender booted. A copy that either node got before its boot fails the test.
 */
function findMailbox(
  { disk, slots }: DiskContent,
  { node, notice }: Target,
  sender: SbdSender,
): DiskOutcome<Mailbox> {
  const refuse = (problem: string): DiskOutcome<Mailbox> => err(new DiskError(disk.path, problem));
  const watched = notice.sbd.mailboxes.find(({ uuid }) => uuid === disk.uuid);
  if (watched === undefined) {
    return refuse(`(${disk.uuid}) is not one of the devices that ${node} watches`);
  }
  const found = slots[watched.slot];
  const doubt = "it may be a copy of the disk";
  if (found === undefined || !isSlotOf(found, node) || found.bootId !== notice.bootId) {
    return refuse(`has no slot that ${node} claimed in the boot to be fenced: ${doubt}`);
  }
  if (!knowsBoot(found, sender.bootId)) {
    return refuse(`was not written by ${node} since ${sender.node} joined: ${doubt}`);
  }
  return ok({ ...found, disk });
}

interface Context {
  readonly target: Target;
  /** The outcome of the search for the mailbox, for every configured device. */
  readonly found: readonly DiskOutcome<Mailbox>[];
}

/** Answers `status`. A disk cannot show that a machine is off, so the answer is never "off". */
function readiness(
  mailboxes: readonly Mailbox[],
  { target, found, leftMs }: Context & { readonly leftMs: number },
): DeviceResult {
  const waitMs = waitFor(mailboxes, target);
  if (waitMs + IO_RESERVE_MS > leftMs) return failed(tooShortText(waitMs, leftMs));
  const slots = mailboxes.map(({ disk, slot }) => `slot ${slot} of ${disk.path}`).join(", ");
  const fenceMs = Math.max(
    waitMs + waitAfterMessageMs(target.notice.sbd),
    leastWaitMs(target.notice),
  );
  const detail = withErrors(`watches ${slots}; fencing takes ${seconds(fenceMs)}`, found);
  const diskErrors = found.flatMap((one) => (one.ok ? [] : one.error.message)).join("; ");
  return { kind: "done", powered: true, targets: [], detail, sbd: { detail, diskErrors } };
}

interface Sending extends Context {
  readonly sender: SbdSender;
  readonly command: "off" | "reset";
  readonly endMs: MonotonicMs;
}

function* send(mailboxes: readonly Mailbox[], sending: Sending): Procedure<DeviceResult> {
  const { target, found, command, endMs } = sending;
  const waitMs = waitFor(mailboxes, target);
  const leftMs = endMs - (yield* now());
  if (waitMs + IO_RESERVE_MS > leftMs) return failed(tooShortText(waitMs, leftMs));
  const writes = yield* all(mailboxes.map((mailbox) => deliver(mailbox, sending)));
  const written = valuesOf(writes);
  if (!isEnough(written, target)) {
    const mayAct = writes.some((one) => one.ok || one.error.mayHaveWritten);
    const detail = tooFewText(written, target, [...found, ...writes]);
    return { kind: mayAct ? "unknown" : "failed", detail };
  }
  yield* pause(waitMs);
  const checks = yield* all(written.map(checkStillThere));
  const kept = valuesOf(checks);
  const outcomes = [...found, ...writes, ...checks];
  if (!isEnough(kept, target)) {
    return { kind: "unknown", detail: tooFewText(kept, target, outcomes) };
  }
  const paths = kept.map(({ disk }) => disk.path).join(", ");
  return done(withErrors(`${paths} held "${command}" for ${seconds(waitMs)}`, outcomes));
}

/** Keeps an earlier message for the same boot, because its sender may still be waiting. */
function* deliver(mailbox: Mailbox, { target, sender, command }: Sending): Procedure<Mailbox> {
  const { bootId } = target.notice;
  if (mailbox.message.tag?.bootId === bootId) return mailbox;
  const message = { command, from: sender.node, tag: { bootId, nonce: sender.nonce } };
  yield* writeMessage(mailbox.disk, mailbox.slot, message);
  return { ...mailbox, message };
}

/** The target's next boot clears the command but keeps the tag. */
function* checkStillThere(mailbox: Mailbox): Procedure<Mailbox> {
  const { disk, slot, name, message } = mailbox;
  const found = yield* readSlot(disk, slot);
  const { tag } = found.message;
  const isSame = tag?.bootId === message.tag?.bootId && tag?.nonce === message.tag?.nonce;
  if (isSame && isSlotOf(found, name ?? "")) return mailbox;
  throw new DiskError(disk.path, "no longer holds the message: another program has overwritten it");
}

function waitFor(mailboxes: readonly Mailbox[], { notice }: Target): number {
  const msgwaits = mailboxes.map(({ disk }) => disk.timeouts.msgwait * 1_000);
  return Math.max(leastWaitMs(notice.sbd), ...msgwaits);
}

function isEnough(mailboxes: readonly Mailbox[], { notice }: Target): boolean {
  return mailboxes.length >= sbdWritesNeeded(notice.sbd.deviceCount);
}

/** Counts a disk once, even if several paths lead to it. */
function distinct(mailboxes: readonly Mailbox[]): readonly Mailbox[] {
  return [...new Map(mailboxes.map((one) => [one.disk.uuid, one])).values()];
}

function valuesOf<T>(outcomes: readonly DiskOutcome<T>[]): readonly T[] {
  return outcomes.flatMap((outcome) => (outcome.ok ? [outcome.value] : []));
}

function withErrors(text: string, outcomes: readonly DiskOutcome<unknown>[]): string {
  return [text, ...outcomes.flatMap((one) => (one.ok ? [] : one.error.message))].join("; ");
}

function tooFewText(
  mailboxes: readonly Mailbox[],
  { node, notice: { sbd } }: Target,
  outcomes: readonly DiskOutcome<unknown>[],
): string {
  const needed = `${sbdWritesNeeded(sbd.deviceCount)} of ${sbd.deviceCount}`;
  return withErrors(`${node} needs ${needed} SBD devices, got ${mailboxes.length}`, outcomes);
}

function tooShortText(waitMs: number, timeoutMs: number): string {
  return (
    `the message must stay on the disk for ${seconds(waitMs)}, but the timeout leaves ` +
    `${seconds(timeoutMs)}. Set stonith-timeout, and any pcmk_reboot_timeout and ` +
    `pcmk_off_timeout, to at least ${Math.ceil((waitMs * 1.2 + IO_RESERVE_MS) / 1_000)}s`
  );
}

function seconds(ms: number): string {
  return `${Math.ceil(ms / 100) / 10} s`;
}

function done(detail: string): DeviceResult {
  return { kind: "done", powered: null, targets: [], detail };
}

function failed(detail: string): DeviceResult {
  return { kind: "failed", detail };
}
