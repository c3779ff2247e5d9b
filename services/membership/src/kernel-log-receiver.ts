/**
 * Receives the datagrams that the peers' kernels send to the heartbeat port, and answers their path
 * tests. Only the source address says who sent one. Source: docs/adr/0037-crash-reports.md.
 */
import type { MonotonicMs, NodeName } from "@quorate/core";
import {
  DATAGRAM_BYTES_MAX,
  type KernelLine,
  type TestReceipt,
  parseKernelLine,
  receiptFor,
  tokenOfReceipt,
} from "@quorate/membership";

export interface KernelLogDatagram {
  readonly packet: Uint8Array;
  readonly from: NodeName;
  readonly reply: (packet: Uint8Array) => void;
}

interface Sender {
  /** The number of datagrams that would be accepted now. */
  allowance: number;
  atMs: MonotonicMs;
  receipt: { readonly token: string; readonly atMs: MonotonicMs } | null;
}

/** For each peer. A crash has about 100 lines. */
const RATE = { burst: 1_000, perMs: 0.1 };
/** A test line counts as this many datagrams, which limits the replies. */
const TEST_COST = 100;
/** Long enough for several membership reports. */
const RECEIPT_MS = 5_000;

export class KernelLogReceiver {
  readonly #onLine: (from: NodeName, line: KernelLine) => void;
  readonly #senders = new Map<NodeName, Sender>();

  constructor(onLine: (from: NodeName, line: KernelLine) => void) {
    this.#onLine = onLine;
  }

  /** Returns false if the datagram is neither a kernel line nor a receipt, or exceeds a limit. */
  receive({ packet, from, reply }: KernelLogDatagram, nowMs: MonotonicMs): boolean {
    const sender = this.#senderOf(from, nowMs);
    if (packet.length > DATAGRAM_BYTES_MAX || sender.allowance < 1) return false;
    const text = Buffer.from(packet).toString("latin1");
    const token = tokenOfReceipt(text);
    const line = parseKernelLine(text);
    if (token === null && line === null) return false;
    sender.allowance -= 1;
    if (token !== null) sender.receipt = { token, atMs: nowMs };
    if (line === null) return true;
    const receipt = receiptFor(line.text);
    if (receipt === null) this.#onLine(from, line);
    else {
      sender.allowance -= TEST_COST;
      reply(Buffer.from(receipt));
    }
    return true;
  }

  receipts(nowMs: MonotonicMs): readonly TestReceipt[] {
    return [...this.#senders].flatMap(([node, { receipt }]) =>
      receipt === null || nowMs - receipt.atMs > RECEIPT_MS ? [] : { node, token: receipt.token },
    );
  }

  #senderOf(node: NodeName, nowMs: MonotonicMs): Sender {
    const sender = this.#senders.get(node) ?? { allowance: RATE.burst, atMs: nowMs, receipt: null };
    sender.allowance = Math.min(sender.allowance + (nowMs - sender.atMs) * RATE.perMs, RATE.burst);
    sender.atMs = nowMs;
    this.#senders.set(node, sender);
    return sender;
  }
}
