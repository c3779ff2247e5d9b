/**
 * The DC's side of the protocol with one executor. The DC first claims the executor, which then
 * refuses older DCs. Numbered commands follow, and each command is repeated until the executor
 * accepts it. The protocol is go-back-N: the executor accepts commands only in order, and reports
 * which number it expects next. Source: decision "Authority".
 */
import {
  type Authority,
  type MonotonicMs,
  type NodeName,
  STABLE_UPTIME_MS,
  type SessionId,
  compareAuthority,
} from "@quorate/core";
import type { ExecutorReply, ExecutorRequest, Operation } from "@quorate/executor";
import type { OutgoingRequest } from "../../io/effects.ts";

export type LinkEvent =
  /**
   * The executor has accepted this DC. `restarted` is true if the executor is a new process, in
   * which case running operations may be lost.
   */
  | {
      readonly kind: "claimed";
      readonly reply: Extract<ExecutorReply, { kind: "claimed" }>;
      readonly restarted: boolean;
    }
  /** The executor accepted the commands with these tags. */
  | { readonly kind: "taken"; readonly tags: readonly string[] }
  /** The executor restarted and must be claimed again. Running operations may be lost. */
  | { readonly kind: "restarted" }
  /** The executor has seen a newer authority (term and view), and no longer obeys this DC. */
  | { readonly kind: "deposed"; readonly authority: Authority }
  /**
   * The executor has no running operations and no uncommitted results, and has durably recorded
   * that it accepts no more commands.
   */
  | { readonly kind: "closed" }
  /** The executor has restarted after a `close`, and accepts only the claim of a newer view. */
  | { readonly kind: "unclaimable" }
  /** The executor permanently rejected the commands with these tags, or the DC withdrew them. */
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
   * Returns true if the node may be paused and then resume as a member. In that case commands are
   * sent only right after a reply from the executor, so that no command waits in the buffers of a
   * paused machine. Default: false.
   */
  readonly mayBePaused?: () => boolean;
  /** Returns the number of resources that the answer to a claim will list. Default: 0. */
  readonly historySize?: () => number;
  /** Returns true if an unaccepted operation must not be resent after a claim. Default: false. */
  readonly isWithdrawn?: (operation: Operation) => boolean;
  /** The executor process that the log names. It does not count as new. */
  readonly knownSession?: SessionId | null;
  /** Returns the digest of the history in the log. Default: null, which asks for the history. */
  readonly loggedDigest?: () => string | null;
}

export const REQUEST_TIMEOUT_MS = 1_000;
const RESEND_MS = 300;
/**
 * The answer to a claim may have the whole history. If claims were repeated faster than a long one
 * can be sent, all answers would come too late.
 */
const CLAIM_RESEND = { perResourceMs: 1, maxMs: 1_500 };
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
  /** The executor process that last accepted this DC, or null if none has yet. */
  #lastSession: SessionId | null = null;
  /** The count of unstable processes, the newest process, and when it first accepted this DC. */
  #unstable: { processes: number; session: SessionId | null; sinceMs: MonotonicMs };
  #nextSequence = 1;
  #pending: Pending[] = [];
  #reportSequence = 0;
  #sentAtMs = Number.NEGATIVE_INFINITY;
  readonly #nextToken: () => number;
  /**
   * Replies with a token below this value answer requests from before the latest claim of the
   * executor, and are ignored.
   */
  #firstToken = 0;
  /**
   * Where and when the last retransmission started. The executor refuses every command after a
   * missing command, but those refusals need only one retransmission.
   */
  #wentBack: { readonly to: number; readonly atMs: MonotonicMs } | null = null;

  readonly #mayBePaused: () => boolean;
  readonly #historySize: () => number;
  readonly #loggedDigest: () => string | null;
  readonly #isWithdrawn: (operation: Operation) => boolean;
  #repliedAtMs = Number.NEGATIVE_INFINITY;
  /**
   * The sequence number of the first command that is held until the executor answers a ping, or
   * null if no command is held.
   */
  #heldFrom: number | null = null;

  #isClosing = false;
  /**
   * The tokens of the `close` requests (stop accepting commands) sent in the current term and view.
   * A reply to any of these requests confirms the close.
   */
  #closeTokens: readonly number[] = [];

  constructor({
    node,
    authority,
    nextToken,
    mayBePaused = () => false,
    historySize = () => 0,
    isWithdrawn = () => false,
    knownSession = null,
    loggedDigest = () => null,
  }: ExecutorLinkOptions) {
    this.node = node;
    this.#authority = authority;
    this.#nextToken = nextToken;
    this.#mayBePaused = mayBePaused;
    this.#historySize = historySize;
    this.#loggedDigest = loggedDigest;
    this.#isWithdrawn = isWithdrawn;
    this.#unstable = { processes: 0, session: knownSession, sinceMs: 0 };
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

  /**
   * True if the reply, given before `receive`, completes a round trip. The answer to a ping does
   * not while a command is outstanding: a path may carry small messages only.
   */
  isAnsweredBy(reply: ExecutorReply): boolean {
    return reply.kind !== "accepted" || reply.sequence >= (this.#pending[0]?.sequence ?? 0);
  }

  /** The operations that the executor has not accepted yet. */
  get unaccepted(): readonly Operation[] {
    return this.#pending.flatMap(({ body }) => (body.kind === "execute" ? [body.operation] : []));
  }

  /** The number of new processes since one has answered for `STABLE_UPTIME_MS`. */
  get unstableProcesses(): number {
    return this.#unstable.processes;
  }

  /**
   * Claims the executor: asks it to obey this DC's `authority` (term and view). Commands that the
   * executor has not accepted yet are resent afterwards.
   */
  claim(authority: Authority, dc: NodeName, nowMs: MonotonicMs): OutgoingRequest {
    this.#authority = authority;
    this.#session = null;
    // the executor accepts commands again once it has accepted the new authority
    this.#closeTokens = [];
    this.#sentAtMs = nowMs;
    const request = this.#claimRequest(dc);
    this.#firstToken = request.token;
    return request;
  }

  /** Drops the unaccepted commands after the executor has restarted. */
  forgetCommands(): void {
    this.#pending = [];
    this.#nextSequence = 1;
    this.#session = null;
    this.#lastSession = null;
  }

  /**
   * Discards the executor's acceptance of this DC, so that the claim request is sent again after a
   * pause.
   */
  reclaimLater(nowMs: MonotonicMs): void {
    this.#session = null;
    this.#sentAtMs = nowMs;
    this.#firstToken = this.#nextToken();
  }

  /** Queues a command. The command is sent at once if the executor has already accepted this DC. */
  send(tag: string, body: CommandBody, nowMs: MonotonicMs): OutgoingRequest[] {
    const pending = { sequence: this.#nextSequence++, tag, body };
    this.#pending.push(pending);
    if (this.#session === null) return [];
    if (this.#heldFrom !== null) return [];
    this.#sentAtMs = nowMs;
    return this.#commandsFrom(pending.sequence, nowMs);
  }

  /**
   * Returns the requests for the queued commands from sequence number `first` on. If the node may
   * be paused, returns a ping instead, and the commands are sent when the ping is answered.
   */
  #commandsFrom(first: number, nowMs: MonotonicMs): OutgoingRequest[] {
    const from = Math.min(first, this.#heldFrom ?? first);
    const mustPing = nowMs > this.#repliedAtMs && this.#mayBePaused();
    this.#heldFrom = mustPing ? from : null;
    if (mustPing) return this.acknowledge(this.#reportSequence);
    return this.#pending
      .filter(({ sequence }) => sequence >= from)
      .map((pending) => this.#command(pending));
  }

  /**
   * Asks a leaving node's executor to stop accepting commands. The request repeats until the
   * executor confirms.
   */
  close(nowMs: MonotonicMs): OutgoingRequest[] {
    if (this.#isClosing) return [];
    this.#isClosing = true;
    if (this.#session === null) return [];
    this.#sentAtMs = nowMs;
    return this.#closing();
  }

  get isClosing(): boolean {
    return this.#isClosing;
  }

  /** Stops repeating `close`. The executor accepts commands again after the next claim. */
  reopen(): void {
    this.#isClosing = false;
    this.#closeTokens = [];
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

  /** Acknowledges the executor's reports up to `reportSequence` as committed. */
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

  /** True if the executor has accepted this DC and all commands. */
  get isSettled(): boolean {
    return this.claimed && this.#pending.length === 0 && !this.#isClosing;
  }

  /** True if no `tick` is needed in idle mode, where pings are `factor` times rarer. */
  skipsPing(factor: number, nowMs: MonotonicMs): boolean {
    if (this.#awaitsReply || this.unstableProcesses > 0) return false;
    return nowMs - this.#sentAtMs < factor * PING_MS;
  }

  get #claimResendMs(): number {
    const { perResourceMs, maxMs } = CLAIM_RESEND;
    return Math.min(maxMs, Math.max(RESEND_MS, perResourceMs * this.#historySize()));
  }

  get #awaitsReply(): boolean {
    return this.#repliedAtMs < this.#sentAtMs;
  }

  /** Repeats unanswered requests, and pings an idle executor. */
  tick(dc: NodeName, nowMs: MonotonicMs): OutgoingRequest[] {
    const idle = nowMs - this.#sentAtMs;
    if (this.#session === null) {
      if (idle < this.#claimResendMs) return [];
      this.#sentAtMs = nowMs;
      // the request is only repeated, so a reply to the earlier copy is still valid
      return [this.#claimRequest(dc)];
    }
    if (this.#pending.length > 0 && idle >= RESEND_MS) {
      this.#sentAtMs = nowMs;
      return [...this.#commandsFrom(0, nowMs), ...this.#closing()];
    }
    const pauseMs = this.#isClosing || this.#awaitsReply ? RESEND_MS : PING_MS;
    if (this.#pending.length === 0 && idle >= pauseMs) {
      this.#sentAtMs = nowMs;
      // The executor answers a `close` request only after its last agent exits, so also send a ping
      // to check that the executor is alive
      return [...this.acknowledge(this.#reportSequence), ...this.#closing()];
    }
    return [];
  }

  /** Handles the reply to the request with this token, unless that request is outdated. */
  receive(
    token: number,
    reply: ExecutorReply,
    nowMs: MonotonicMs,
  ): { readonly events: readonly LinkEvent[]; readonly send: readonly OutgoingRequest[] } {
    if (token < this.#firstToken) return { events: [], send: [] };
    this.#repliedAtMs = nowMs;
    switch (reply.kind) {
      case "looked":
        return { events: [], send: [] };
      case "claimed":
        return this.#onClaimed(reply, nowMs);
      case "accepted": {
        this.#noteUptime(nowMs);
        const tags = this.#pending
          .filter(({ sequence }) => sequence <= reply.sequence)
          .map(({ tag }) => tag);
        this.#pending = this.#pending.filter(({ sequence }) => sequence > reply.sequence);
        const taken: LinkEvent[] = tags.length > 0 ? [{ kind: "taken", tags }] : [];
        const closed: LinkEvent[] = this.#closeTokens.includes(token) ? [{ kind: "closed" }] : [];
        return { events: [...taken, ...closed], send: this.#release(nowMs) };
      }
      case "refused":
        if (reply.session === this.#lastSession) this.#noteUptime(nowMs);
        return this.#onRefused(reply, nowMs);
    }
  }

  /** Call for an answer of the process that last accepted this DC. */
  #noteUptime(nowMs: MonotonicMs): void {
    if (nowMs - this.#unstable.sinceMs >= STABLE_UPTIME_MS) this.#unstable.processes = 0;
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
    // each executor process numbers its reports from 1
    if (this.#lastSession !== reply.session) this.#reportSequence = 0;
    const { session } = reply;
    if (session !== this.#unstable.session)
      this.#unstable = { processes: this.unstableProcesses + 1, session, sinceMs: nowMs };
    this.#noteUptime(nowMs);
    this.#session = reply.session;
    this.#lastSession = reply.session;
    this.#firstToken = this.#nextToken();
    const withdrawals = this.#dropWithdrawn();
    this.#pending = this.#pending.map((pending, index) => ({ ...pending, sequence: index + 1 }));
    this.#nextSequence = this.#pending.length + 1;
    this.#wentBack = null;
    this.#heldFrom = null;
    this.#sentAtMs = nowMs;
    return {
      events: [...withdrawals, { kind: "claimed", reply, restarted }],
      send: [...this.#pending.map((pending) => this.#command(pending)), ...this.#closing()],
    };
  }

  /** The answer to the claim shows whether such an operation had begun after all. */
  #dropWithdrawn(): LinkEvent[] {
    const dropped = new Set(
      this.#pending.filter(
        ({ body }) => body.kind === "execute" && this.#isWithdrawn(body.operation),
      ),
    );
    if (dropped.size === 0) return [];
    this.#pending = this.#pending.filter((one) => !dropped.has(one));
    const tags = [...dropped].map(({ tag }) => tag);
    return [{ kind: "refused", tags, message: "the DC has withdrawn it" }];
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
        // `tick` repeats the command until the executor accepts it or the node is lost
        return { events: [], send: [] };
      case "closed":
        return { events: this.#onClosedGate(reply), send: [] };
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

  /** The DC gives the refused commands up, so they must not run when a new view opens the gate. */
  #onClosedGate({ expected, message }: Extract<ExecutorReply, { kind: "refused" }>): LinkEvent[] {
    if (this.#session === null) return [{ kind: "unclaimable" }];
    const refused = this.#pending.filter(({ sequence }) => sequence >= expected);
    if (refused.length === 0) return [];
    this.#pending = this.#pending.filter(({ sequence }) => sequence < expected);
    this.#nextSequence = expected;
    this.#heldFrom = null;
    return [{ kind: "refused", tags: refused.map(({ tag }) => tag), message }];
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

  #claimRequest(dc: NodeName): OutgoingRequest {
    const loggedDigest = this.#loggedDigest();
    const claim = { kind: "claim", authority: this.#authority, dc } as const;
    return this.#out(loggedDigest === null ? claim : { ...claim, loggedDigest });
  }

  #command({ sequence, body }: Pending): OutgoingRequest {
    const head = { authority: this.#authority, session: this.#session!, sequence };
    return this.#out({ ...body, ...head });
  }

  #out(request: ExecutorRequest): OutgoingRequest {
    const factor = request.kind === "claim" ? this.#claimResendMs / RESEND_MS : 1;
    const timeoutMs = Math.round(factor * REQUEST_TIMEOUT_MS);
    return { node: this.node, token: this.#nextToken(), request, timeoutMs };
  }
}
