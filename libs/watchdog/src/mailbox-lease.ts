/**
 * Decides whether clear SBD mailboxes allow the node to feed its watchdog, and which mailboxes its
 * notice names. Source: docs/adr/0030-sbd.md.
 *
 * Invariant: a read counts only as far as every notice that a fencer could see allows. These are
 * the notice in the cluster's newest answer, and the one that the node is publishing.
 */
import { type SbdMailbox, type SbdWatch, parseSbdWatch, sbdReadsNeeded } from "@quorate/cib";
import type { MonotonicMs } from "@quorate/core";

/** The longest time for which one read keeps the node alive. */
const READ_VALID_MS_MAX = 2_000;

export class MailboxLease {
  readonly #deviceCount: number;
  /** The mailbox that was last claimed on each device. */
  readonly #claimed = new Map<number, SbdMailbox>();
  /** The newest read that found a mailbox clear, by device UUID. */
  readonly #reads = new Map<string, { readonly slot: number; readonly atMs: MonotonicMs }>();
  #announced: SbdWatch | null = null;
  #announcedAtMs: MonotonicMs = Number.NEGATIVE_INFINITY;

  constructor(deviceCount: number) {
    this.#deviceCount = deviceCount;
  }

  /** True if the node has SBD devices, and the cluster has said which of them it knows. */
  get isWanted(): boolean {
    return this.#deviceCount > 0 && this.#announcedAtMs > Number.NEGATIVE_INFINITY;
  }

  /** Call for each answer that shows no fence intent for this boot. */
  onAnswer(answer: { readonly askedAtMs: MonotonicMs; readonly announcedSbd?: string }): void {
    if (answer.askedAtMs < this.#announcedAtMs) return;
    this.#announcedAtMs = answer.askedAtMs;
    this.#announced = parseSbdWatch(answer.announcedSbd ?? "");
  }

  onClaimed(device: number, mailbox: SbdMailbox): void {
    this.#claimed.set(device, mailbox);
  }

  onClear({ uuid, slot }: SbdMailbox, atMs: MonotonicMs): void {
    this.#reads.set(uuid, { slot, atMs });
  }

  /**
   * Returns the SBD part of the notice that the node should publish. `restMs` is the time from the
   * last decision to feed until no read can keep the node alive. Mailboxes that an earlier process
   * announced are kept until they are replaced, so that a restart does not make the node
   * unfenceable.
   */
  wanted(restMs: number): SbdWatch | null {
    if (!this.isWanted) return null;
    const known = [...this.#claimed.values(), ...(this.#announced?.mailboxes ?? [])];
    const mailboxes = known
      .filter(({ uuid }, at) => known.findIndex((one) => one.uuid === uuid) === at)
      .slice(0, this.#deviceCount)
      .toSorted((one, other) => (one.uuid < other.uuid ? -1 : 1));
    const resetsWithinMs = restMs + Math.min(READ_VALID_MS_MAX, Math.floor(restMs / 4));
    return { resetsWithinMs, deviceCount: this.#deviceCount, mailboxes };
  }

  /** `requested` is the SBD part of the notice that the node is publishing. */
  holds(nowMs: MonotonicMs, about: { requested: string | undefined; restMs: number }): boolean {
    return [this.#announced, parseSbdWatch(about.requested ?? "")].every((watch) => {
      if (watch === null) return false;
      const sinceMs = nowMs - (watch.resetsWithinMs - about.restMs);
      const clear = watch.mailboxes.filter(({ uuid, slot }) => {
        const read = this.#reads.get(uuid);
        return read?.slot === slot && read.atMs > sinceMs;
      });
      return clear.length >= sbdReadsNeeded(watch.deviceCount);
    });
  }
}
