/**
 * Authenticates the requests to one BMC. A session spares the BMC a slow password check for each
 * request, but BMCs have as few as four of them, for all nodes and administrators together. So:
 * - A request without a session uses Basic authentication. It waits for a login only if the BMC
 *   refuses that, so neither full session slots nor a slow login delay a fencing.
 * - A session is opened in the background, and closed when it has been idle for `IDLE_MS`.
 * - An aborted request does not abort the login, because that session could never be closed.
 *
 * Source: DMTF DSP0266, "Authentication" and "Session management".
 */
import { Timer } from "@quorate/runtime/timer";
import {
  type Answer,
  RedfishError,
  UNAUTHORIZED,
  describeAnswer,
  isSuccess,
  textAt,
} from "./redfish-answer.ts";
import type { RedfishConnection, Request } from "./redfish-connection.ts";
import type { RedfishTarget } from "./redfish-parameters.ts";

export interface SessionRequest extends Omit<Request, "headers"> {
  /** False if no more requests are expected soon, so that a session would only occupy a slot. */
  readonly keepsSession: boolean;
}

interface Session {
  readonly token: string;
  /** Null if the service did not say where to log out. */
  readonly path: string | null;
  /** Set once the service has accepted the token. */
  hasWorked: boolean;
}

/** Longer than the pauses between the status checks, the `off` and the `on` of one failover. */
export const IDLE_MS = 30_000;
const FORBIDDEN = 403;
const LOGIN_MS = 30_000;
const LOGOUT_MS = 10_000;
/** The longest time by which a logout delays the gateway's stop. */
const CLOSE_MS = 2_000;
const SESSION_PATH = /\/sessions\/[^/]+\/?$/i;

export class RedfishSession {
  readonly #connection: RedfishConnection;
  readonly #target: RedfishTarget;
  readonly #idleMs: number;
  readonly #basic: string;
  #sessionsLink: string | null = null;
  #session: Session | null = null;
  #login: Promise<Session> | null = null;
  #logout: Promise<void> = Promise.resolve();
  /** Runs from a login until the device is idle, also if the login failed. */
  #idleTimer: Timer | null = null;
  /** Set once a login has left a session that cannot be closed. */
  #leaksSessions = false;
  #isClosed = false;

  constructor(connection: RedfishConnection, target: RedfishTarget, idleMs: number) {
    this.#connection = connection;
    this.#target = target;
    this.#idleMs = idleMs;
    this.#basic = Buffer.from(`${target.username}:${target.password}`).toString("base64");
  }

  /** The texts that a message from the BMC must not repeat. */
  get secrets(): readonly string[] {
    return [this.#basic, this.#session?.token ?? "", this.#target.password].filter(Boolean);
  }

  /** Never resolves with the status 401. */
  async send(request: SessionRequest): Promise<Answer> {
    if (request.keepsSession) this.#idleTimer?.restart();
    const kept = this.#session;
    if (kept !== null) {
      const answer = await this.#sendIn(kept, request);
      if (answer.status !== UNAUTHORIZED && answer.status !== FORBIDDEN) {
        kept.hasWorked = true;
        return answer;
      }
      // A service that rejects a new token would also reject every logout
      if (!kept.hasWorked) this.#leaksSessions = true;
      if (this.#session === kept) this.#release();
    }
    const answer = await this.#sendBasic(request);
    if (answer.status !== UNAUTHORIZED) {
      const isWanted = request.keepsSession && this.#idleTimer === null && !this.#leaksSessions;
      // Basic authentication works, so a failed login needs no handling
      if (isWanted) this.#open().catch(() => null);
      return answer;
    }
    const last = await this.#sendIn(this.#session ?? (await this.#open()), request);
    if (last.status !== UNAUTHORIZED) return last;
    throw new RedfishError("refused", "the service rejects the session that it has just opened");
  }

  /** Reads a resource that the account may not be allowed to see. A refusal keeps the session. */
  readOptional(link: string, signal: AbortSignal): Promise<Answer> {
    const request = { method: "GET", link, signal } as const;
    if (this.#session !== null) return this.#sendIn(this.#session, request);
    return this.#sendBasic(request);
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    const timer = new Timer(() => this.#connection.close(), CLOSE_MS);
    await this.#login?.catch(() => null);
    this.#release();
    await this.#logout;
    timer.cancel();
    this.#connection.close();
  }

  #sendBasic(request: Request): Promise<Answer> {
    const headers = { Authorization: `Basic ${this.#basic}` };
    return this.#connection.send({ ...request, headers });
  }

  #sendIn({ token }: Session, request: Request): Promise<Answer> {
    return this.#connection.send({ ...request, headers: { "X-Auth-Token": token } });
  }

  /** Concurrent callers share one login. */
  #open(): Promise<Session> {
    if (this.#isClosed) return Promise.reject(new RedfishError("refused", "the driver is closed"));
    this.#login ??= this.#logIn()
      .then((session) => (this.#session = session))
      .finally(() => {
        this.#login = null;
        this.#idleTimer ??= new Timer(() => this.#release(), this.#idleMs).unref();
      });
    return this.#login;
  }

  async #logIn(): Promise<Session> {
    const { username, password, rootPath, origin } = this.#target;
    const signal = AbortSignal.timeout(LOGIN_MS);
    if (this.#sessionsLink === null) {
      const root = await this.#connection.send({ method: "GET", link: rootPath, signal });
      this.#sessionsLink = textAt(root.json, "Links", "Sessions", "@odata.id");
    }
    const link = this.#sessionsLink ?? `${rootPath.replace(/\/$/, "")}/SessionService/Sessions`;
    const json = { UserName: username, Password: password };
    const answer = await this.#connection.send({ method: "POST", link, json, signal });
    if (!isSuccess(answer)) {
      this.#sessionsLink = null;
      const problem = `the login failed: check username and password (${describeAnswer(answer)})`;
      throw new RedfishError("refused", problem);
    }
    // Some services omit the header. Behind NAT it has another address, so only its path is used.
    const path = [answer.location, textAt(answer.json, "@odata.id")]
      .map((one) => URL.parse(one ?? "", origin)?.pathname ?? "")
      .find((one) => SESSION_PATH.test(one));
    this.#leaksSessions = path === undefined || answer.token === null;
    if (answer.token === null) throw new RedfishError("refused", "the login gave no token");
    return { token: answer.token, path: path ?? null, hasWorked: false };
  }

  /** Also logs out of a session that seems expired: the refusal can have other causes. */
  #release(): void {
    const session = this.#session;
    this.#idleTimer?.cancel();
    this.#idleTimer = null;
    this.#session = null;
    if (session === null || session.path === null) return;
    const signal = AbortSignal.timeout(LOGOUT_MS);
    // If the logout fails, the BMC's own timeout ends the session
    this.#logout = this.#sendIn(session, { method: "DELETE", link: session.path, signal }).then(
      () => undefined,
      () => undefined,
    );
  }
}
