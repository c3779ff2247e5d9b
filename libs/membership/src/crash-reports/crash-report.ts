/**
 * Follows one peer's kernel log, and tells whether a crash is the last thing that came from the
 * peer. The lines are not authenticated, so every new heartbeat refutes them. Other processors may
 * send heartbeats while one prints the crash, so each further line of that crash counts again.
 * Source: docs/adr/0037-crash-reports.md.
 */
import type { MonotonicMs } from "@quorate/core";
import type { Beat, Crash } from "../types.ts";
import { type KernelLine, isCrashLine, isEndOfTrace, isPanicLine } from "./kernel-line.ts";

/** The longest time that a kernel may take to print a crash, also to a serial console. */
const PRINTING_MS_MAX = 3_000;
/** The lines before a crash often name its cause, such as a lockup or a lack of memory. */
const CONTEXT = { linesMax: 4, ageUsMax: 5_000_000 };
const QUOTED = { firstLines: 22, lastLines: 3 };
const GAP = "[...]";
/** The number of crash lines that are remembered, in order to ignore their duplicates. */
const SEEN_MAX = 32;
/** Registers, machine code, unreliable stack frames and markers, which are not worth quoting. */
const DETAIL = /^(?:(?!RIP)[A-Z][A-Z0-9]{1,3}: +[0-9a-f]{4}|x\d+ ?: |Code: | \? | <\/?[A-Z]+>$)/;

interface Printout {
  readonly headline: string;
  readonly lines: string[];
  /** Until when ordinary lines belong to this crash. */
  printsUntilMs: MonotonicMs;
  lastSequence: number;
  lastAtMs: MonotonicMs;
  isRefuted: boolean;
  hasPanicked: boolean;
  /** True if the last line ended a trace. A fatal oops stops before that, or panics after it. */
  hasContinued: boolean;
}

export class CrashReport {
  readonly #context: KernelLine[] = [];
  readonly #seen = new Set<string>();
  #printout: Printout | null = null;
  #heartbeat: Pick<Beat, "session" | "sequence"> | null = null;

  /** The crash, unless the peer has shown since that it is alive. */
  get crash(): Crash | null {
    if (this.#printout === null || this.#printout.isRefuted) return null;
    const { headline, lines, hasPanicked, hasContinued } = this.#printout;
    return { headline, lines: [...lines], isFatal: hasPanicked || !hasContinued };
  }

  /** Returns true if the line is part of a crash. */
  onLine(line: KernelLine, nowMs: MonotonicMs): boolean {
    if (!line.isFromKernel) return false;
    const known = this.#printout;
    const isPrinting = known !== null && nowMs <= known.printsUntilMs;
    if (!isCrashLine(line.text)) {
      if (!isPrinting) this.#keepAsContext(line);
      else if (line.sequence > known.lastSequence) return this.#append(known, line, nowMs);
      return false;
    }
    if (!this.#isNew(line)) return false;
    // A panic that follows an oops at once is the same crash
    const isSame = known !== null && nowMs - known.lastAtMs <= PRINTING_MS_MAX;
    const printout = isSame ? known : this.#begin(line, nowMs);
    printout.printsUntilMs = nowMs + PRINTING_MS_MAX;
    return this.#append(printout, line, nowMs);
  }

  /** Call for each accepted heartbeat. A copy from another link proves nothing. */
  onHeartbeat(beat: Pick<Beat, "session" | "sequence" | "state">): void {
    // Proxy heartbeats have their own sequence, and only one link
    if (beat.state !== "daemon-down") {
      const known = this.#heartbeat;
      if (known?.session === beat.session && beat.sequence <= known.sequence) return;
      this.#heartbeat = beat;
    }
    this.refuteBefore(Number.POSITIVE_INFINITY);
  }

  /** Call if the peer is known to have been alive at `aliveAtMs`. */
  refuteBefore(aliveAtMs: MonotonicMs): void {
    if (this.#printout !== null && this.#printout.lastAtMs < aliveAtMs)
      this.#printout.isRefuted = true;
  }

  #isNew({ sequence, uptimeUs }: KernelLine): boolean {
    const id = `${sequence} ${uptimeUs}`;
    if (this.#seen.has(id)) return false;
    this.#seen.add(id);
    const [oldest] = this.#seen;
    if (this.#seen.size > SEEN_MAX) this.#seen.delete(oldest!);
    return true;
  }

  #keepAsContext(line: KernelLine): void {
    if (DETAIL.test(line.text)) return;
    this.#context.push(line);
    if (this.#context.length > CONTEXT.linesMax) this.#context.shift();
  }

  #begin({ text, sequence, uptimeUs }: KernelLine, nowMs: MonotonicMs): Printout {
    const lines = this.#context
      .splice(0)
      .filter((line) => line.sequence < sequence && uptimeUs - line.uptimeUs <= CONTEXT.ageUsMax)
      .map((line) => line.text);
    const progress = { printsUntilMs: nowMs, lastSequence: sequence, lastAtMs: nowMs };
    const findings = { isRefuted: false, hasPanicked: false, hasContinued: false };
    this.#printout = { headline: text, lines, ...progress, ...findings };
    return this.#printout;
  }

  #append(printout: Printout, { text, sequence }: KernelLine, nowMs: MonotonicMs): true {
    printout.lastSequence = sequence;
    printout.lastAtMs = nowMs;
    printout.isRefuted = false;
    printout.hasPanicked ||= isPanicLine(text);
    printout.hasContinued = isEndOfTrace(text);
    if (printout.hasContinued) printout.printsUntilMs = Number.NEGATIVE_INFINITY;
    const { lines } = printout;
    if (!DETAIL.test(text)) lines.push(text);
    if (lines.length > QUOTED.firstLines + 1 + QUOTED.lastLines)
      lines.splice(QUOTED.firstLines, 2, GAP);
    return true;
  }
}
