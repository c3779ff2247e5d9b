/**
 * The DC's end of the conversation with one executor: claim, then numbered commands, each repeated
 * until it is taken. Go-back-N: the executor takes commands in order only, and says which one it
 * wants next. Source: decision D4.
 */
import {
  type Authority,
  type MonotonicMs,
  type NodeName,
  type SessionId,
  compareAuthority,
} from "@quorate/core";
import type { ExecutorReply, ExecutorRequest, Operation } from "@quorate/executor";
import type { OutgoingRequest } from "../../io/effects.ts";

export type LinkEvent =
  /** `restarted`: it is another session than before, so that what was under way may be lost. */
  | {
      readonly kind: "claimed";
      readonly reply: Extract<ExecutorReply, { kind: "claimed" }>;
      readonly restarted: boolean;
    }
  /** The commands with these tags were taken. */
  | { readonly kind: "taken"; readonly tags: readonly string[] }
  /** The executor restarted: it must be claimed again; what was under way may be lost. */
  | { readonly kind: "restarted" }
  /** A newer authority exists: this DC is deposed as far as this executor goes. */
  | { readonly kind: "deposed"; readonly authority: Authority }
  /** Its gate is closed, durably, and nothing runs there any more. */
  | { readonly kind: "closed" }
  /** The executor will not take this command; `tags` names it. */
  | { readonly kind: "refused"; readonly tags: readonly string[]; readonly message: string };

export type CommandBody =
  | { readonly kind: "execute"; readonly budgetMs: number; readonly operation: Operation }
  | {
      readonly kind: "cancel";
      readonly resource: string;
      readonly task: string;
      readonly intervalMs: number;
    }
  | { readonly kind: "forget"; readonly resource: string };

export interface ExecutorLinkOptions {
  readonly node: NodeName;
  readonly authority: Authority;
  readonly nextToken: () => number;
  /**
   * Whether the node may be paused and resume as a member. Commands are then sent only in response
   * to a reply, so that none waits in the buffers of a paused machine. Default: false.
   */
  readonly mayBePaused?: () => boolean;
}

const REQUEST_TIMEOUT_MS = 1_000;
const RESEND_MS = 300;
const PING_MS = 1_000;
const CLOSE_REQUESTS_KEPT = 16;

interface Pending {
  readonly sequence: number;
  readonly tag: string;
  readonly body: CommandBody;
}

export class ExecutorLink {
  readonly node: NodeName;
  #authority: Authority;
  #session: SessionId | null = null;
  /** The session that took commands last; null when none has. */
  #lastSession: SessionId | null = null;
  #nextSequence = 1;
  #pending: Pending[] = [];
  #reportSequence = 0;
  #sentAtMs = Number.NEGATIVE_INFINITY;
  #receivedAtMs: MonotonicMs;
  readonly #nextToken: () => number;
  /** Replies to requests before this one are of a session, or of a claim, that is over. */
  #firstToken = 0;
  /**
   * The last going back: to which sequence and when. Every command after a gap is refused alike,
   * and one answer is enough.
   */
  #wentBack: { readonly to: number; readonly atMs: MonotonicMs } | null = null;

  readonly #mayBePaused: () => boolean;
  #repliedAtMs = Number.NEGATIVE_INFINITY;
  /** The first command that is held back until the executor answers a ping; null: none is. */
  #heldFrom: number | null = null;

  #isClosing = false;
  /** Requests to close under the present authority: the answer to any of them will do. */
  #closeTokens: readonly number[] = [];

  constructor(
    { node, authority, nextToken, mayBePaused = () => false }: ExecutorLinkOptions,
    nowMs: MonotonicMs,
  ) {
    this.node = node;
    this.#authority = authority;
    this.#nextToken = nextToken;
    this.#mayBePaused = mayBePaused;
    this.#receivedAtMs = nowMs;
  }

  get claimed(): boolean {
    return this.#session !== null;
  }

  get session(): SessionId | null {
    return this.#session;
  }

  get authority(): Authority {
    return this.#authority;
  }

  /** Time since the executor last answered anything. */
  silentMs(nowMs: MonotonicMs): number {
    return nowMs - this.#receivedAtMs;
  }

  /** Nobody listened for that long: what was answered meanwhile is still to be read. */
  excuse(heldUpMs: number, nowMs: MonotonicMs): void {
    this.#receivedAtMs = Math.min(this.#receivedAtMs + heldUpMs, nowMs);
  }

  /**
   * Starts over under a (new) authority; commands not taken yet are kept and sent after the claim.
   */
  claim(authority: Authority, dc: NodeName, nowMs: MonotonicMs): OutgoingRequest {
    this.#authority = authority;
    this.#session = null;
    this.#closeTokens = []; // the claim opens the gate again
    this.#sentAtMs = nowMs;
    const request = this.#out({ kind: "claim", authority, dc });
    this.#firstToken = request.token;
    return request;
  }

  /** The executor's life ended: what it had not taken died with the transition. */
  forgetCommands(): void {
    this.#pending = [];
    this.#nextSequence = 1;
    this.#session = null;
    this.#lastSession = null;
  }

  /** Asks again after a pause, because operations of an earlier DC are still under way there. */
  reclaimLater(nowMs: MonotonicMs): void {
    this.#session = null;
    this.#sentAtMs = nowMs;
    this.#firstToken = this.#nextToken();
  }

  /** Queues a command; it is sent at once when the executor is claimed. */
  send(tag: string, body: CommandBody, nowMs: MonotonicMs): OutgoingRequest[] {
    const pending = { sequence: this.#nextSequence++, tag, body };
    this.#pending.push(pending);
    if (this.#session === null) return [];
    if (this.#heldFrom !== null) return [];
    this.#sentAtMs = nowMs;
    return this.#commandsFrom(pending.sequence, nowMs);
  }

  /** The commands from this sequence on, or a ping whose answer releases them. */
  #commandsFrom(first: number, nowMs: MonotonicMs): OutgoingRequest[] {
    const from = Math.min(first, this.#heldFrom ?? first);
    const mustPing = nowMs > this.#repliedAtMs && this.#mayBePaused();
    this.#heldFrom = mustPing ? from : null;
    if (mustPing) return this.acknowledge(this.#reportSequence);
    return this.#pending
      .filter(({ sequence }) => sequence >= from)
      .map((pending) => this.#command(pending));
  }

  /** The node leaves: nothing is to start there any more. Asked for until it is done. */
  close(nowMs: MonotonicMs): OutgoingRequest[] {
    if (this.#isClosing) return [];
    this.#isClosing = true;
    if (this.#session === null) return [];
    this.#sentAtMs = nowMs;
    return this.#closing();
  }

  #closing(): OutgoingRequest[] {
    if (!this.#isClosing || this.#session === null || this.#heldFrom !== null) return [];
    const request = this.#out({
      kind: "close",
      authority: this.#authority,
      session: this.#session,
    });
    this.#closeTokens = [...this.#closeTokens, request.token].slice(-CLOSE_REQUESTS_KEPT);
    return [request];
  }

  /** Tells the executor which reports are safe in the log. */
  acknowledge(reportSequence: number): OutgoingRequest[] {
    this.#reportSequence = Math.max(this.#reportSequence, reportSequence);
    if (this.#session === null) return [];
    return [
      this.#out({
        kind: "acknowledge",
        authority: this.#authority,
        session: this.#session,
        reportSequence: this.#reportSequence,
      }),
    ];
  }

  /** Repeats what was not answered; asks for a sign of life when there is nothing else to say. */
  tick(dc: NodeName, nowMs: MonotonicMs): OutgoingRequest[] {
    const idle = nowMs - this.#sentAtMs;
    if (this.#session === null) {
      if (idle < RESEND_MS) return [];
      this.#sentAtMs = nowMs;
      return [this.#out({ kind: "claim", authority: this.#authority, dc })]; // the answer to the first will do as well
    }
    if (this.#pending.length > 0 && idle >= RESEND_MS) {
      this.#sentAtMs = nowMs;
      return [...this.#commandsFrom(0, nowMs), ...this.#closing()];
    }
    if (this.#pending.length === 0 && idle >= (this.#isClosing ? RESEND_MS : PING_MS)) {
      this.#sentAtMs = nowMs;
      // A request to close is answered when the last agent has ended: the other one shows that it
      // lives
      return [...this.acknowledge(this.#reportSequence), ...this.#closing()];
    }
    return [];
  }

  /**
   * A reply to the request with this token. Late ones prove that the executor lives, and nothing
   * more.
   */
  receive(
    token: number,
    reply: ExecutorReply,
    nowMs: MonotonicMs,
  ): { readonly events: readonly LinkEvent[]; readonly send: readonly OutgoingRequest[] } {
    this.#receivedAtMs = nowMs;
    if (token < this.#firstToken) return { events: [], send: [] };
    this.#repliedAtMs = nowMs;
    switch (reply.kind) {
      case "claimed":
        return this.#onClaimed(reply, nowMs);
      case "accepted": {
        const tags = this.#pending
          .filter(({ sequence }) => sequence <= reply.sequence)
          .map(({ tag }) => tag);
        this.#pending = this.#pending.filter(({ sequence }) => sequence > reply.sequence);
        const taken: LinkEvent[] = tags.length > 0 ? [{ kind: "taken", tags }] : [];
        const closed: LinkEvent[] = this.#closeTokens.includes(token) ? [{ kind: "closed" }] : [];
        return { events: [...taken, ...closed], send: this.#release(nowMs) };
      }
      case "refused":
        return this.#onRefused(reply, nowMs);
    }
  }

  #release(nowMs: MonotonicMs): OutgoingRequest[] {
    if (this.#heldFrom === null || this.#session === null) return [];
    this.#sentAtMs = nowMs;
    return [...this.#commandsFrom(this.#heldFrom, nowMs), ...this.#closing()];
  }

  #onClaimed(
    reply: Extract<ExecutorReply, { kind: "claimed" }>,
    nowMs: MonotonicMs,
  ): ReturnType<ExecutorLink["receive"]> {
    if (this.#session !== null || compareAuthority(reply.authority, this.#authority) !== 0)
      return { events: [], send: [] };
    const restarted = this.#lastSession !== null && this.#lastSession !== reply.session;
    if (restarted) this.#pending = [];
    if (this.#lastSession !== reply.session) this.#reportSequence = 0; // reports are numbered again in every session
    this.#session = reply.session;
    this.#lastSession = reply.session;
    this.#firstToken = this.#nextToken();
    this.#pending = this.#pending.map((pending, index) => ({ ...pending, sequence: index + 1 }));
    this.#nextSequence = this.#pending.length + 1;
    this.#wentBack = null;
    this.#heldFrom = null;
    this.#sentAtMs = nowMs;
    return {
      events: [{ kind: "claimed", reply, restarted }],
      send: [...this.#pending.map((pending) => this.#command(pending)), ...this.#closing()],
    };
  }

  #onRefused(
    reply: Extract<ExecutorReply, { kind: "refused" }>,
    nowMs: MonotonicMs,
  ): ReturnType<ExecutorLink["receive"]> {
    switch (reply.reason) {
      case "stale-authority":
        if (compareAuthority(reply.authority, this.#authority) <= 0)
          return { events: [], send: [] };
        return { events: [{ kind: "deposed", authority: reply.authority }], send: [] };
      case "wrong-session":
      case "not-claimed":
        if (this.#session === null || this.#session === reply.session)
          return { events: [], send: [] };
        return { events: [{ kind: "restarted" }], send: [] };
      case "out-of-order":
        return { events: [], send: this.#goBack(reply.expected, nowMs) };
      case "no-quorum":
      case "overloaded":
        this.#wentBack = { to: reply.expected, atMs: nowMs };
        return { events: [], send: [] }; // the tick repeats the command until it is taken or the node is lost
      case "closed":
      case "fenced":
      case "invalid": {
        const tags = this.#pending
          .filter(({ sequence }) => sequence === reply.expected)
          .map(({ tag }) => tag);
        return {
          events: tags.length > 0 ? [{ kind: "refused", tags, message: reply.message }] : [],
          send: [],
        };
      }
    }
  }

  #goBack(expected: number, nowMs: MonotonicMs): OutgoingRequest[] {
    if (
      this.#wentBack !== null &&
      expected <= this.#wentBack.to &&
      nowMs - this.#wentBack.atMs < RESEND_MS
    )
      return [];
    this.#wentBack = { to: expected, atMs: nowMs };
    this.#sentAtMs = nowMs;
    return this.#commandsFrom(expected, nowMs);
  }

  #command({ sequence, body }: Pending): OutgoingRequest {
    const head = { authority: this.#authority, session: this.#session!, sequence };
    return this.#out({ ...body, ...head });
  }

  #out(request: ExecutorRequest): OutgoingRequest {
    return { node: this.node, token: this.#nextToken(), request, timeoutMs: REQUEST_TIMEOUT_MS };
  }
}
