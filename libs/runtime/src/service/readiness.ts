/** Whether a service may be given work, told to systemd and to whoever asks. */
import { spawn } from "node:child_process";

export interface ReadinessState {
  readonly ready: boolean;
  /** What is not in order, as `name: why`, sorted by name. */
  readonly missing: readonly string[];
}

export interface Readiness {
  /** States one condition. `why` is read by people when `ok` is false. */
  set(name: string, ok: boolean, why: string): void;
  /** What others do is not to be expected soon: the start does not wait for it any longer. */
  waitNoLonger(): void;
  ready(): ReadinessState;
  /** The service was asked to stop: never ready again. */
  stopping(): void;
}

/** Takes assignments such as READY=1: see sd_notify(3). */
export type Notify = (states: readonly string[]) => void;

export interface ReadinessOptions {
  /** Conditions that other processes or nodes fulfil. */
  readonly others?: readonly string[];
  /** Default: systemd is told. */
  readonly notify?: Notify;
  /** How long the start waits for the others. */
  readonly patienceMs?: number;
  /** How long a change must last before it is told. */
  readonly settleMs?: number;
}

/** Longer than a service beside this one, or an election, takes to be there. */
const PATIENCE_MS = 10_000;
const SETTLE_MS = 1_000;
const NOT_YET = "not yet";

/**
 * Ready when every named condition holds; the names are fixed at the start, so a condition that was
 * never stated counts as missing.
 *
 * systemd gets READY=1 (type=notify units only) the first time all hold, but does not wait for the
 * `others` for long: `systemctl enable --now` would hang until they are there. What is missing
 * then, and later, is in `systemctl status`.
 */
export function createReadiness(
  own: readonly string[] = [],
  options: ReadinessOptions = {},
): Readiness {
  const { others = [], notify = notifySystemd } = options;
  const { patienceMs = PATIENCE_MS, settleMs = SETTLE_MS } = options;
  const conditions = new Map<string, string | null>(
    [...own, ...others].map((name) => [name, NOT_YET]),
  );
  let isAnnounced = false;
  let isPatient = others.length > 0;
  /** Null: systemd may still have the words of an earlier process. */
  let told: string | null = null;
  let telling: NodeJS.Timeout | null = null;

  const holds = (names: readonly string[]): boolean =>
    names.every((name) => conditions.get(name) === null);

  const statusText = (): string => {
    const missing = [...conditions].flatMap(([name, why]) => {
      if (why === null) return [];
      return [why === NOT_YET ? `${name} is not ready` : why];
    });
    return missing.length === 0 ? "" : `Waiting: ${missing.join("; ")}`;
  };
  /** Null when it was told already. */
  const news = (): string | null => {
    const text = statusText();
    if (text === told) return null;
    told = text;
    return `STATUS=${text.replaceAll(/\s+/g, " ")}`; // a new line would begin another assignment
  };
  const announce = (): void => {
    if (isAnnounced || !holds(own) || (isPatient && !holds(others))) return;
    isAnnounced = true;
    clearTimeout(patience);
    const status = news();
    notify(["READY=1", ...(status === null ? [] : [status])]);
  };
  const waitNoLonger = (): void => {
    isPatient = false;
    announce();
  };
  const patience = setTimeout(waitNoLonger, patienceMs).unref();

  return {
    set(name, ok, why) {
      const now = ok ? null : why;
      if (conditions.get(name) === now) return;
      conditions.set(name, now);
      announce();
      telling ??= setTimeout(() => {
        telling = null;
        const status = news();
        if (status !== null) notify([status]);
      }, settleMs).unref();
    },
    waitNoLonger,
    ready: () => {
      const missing = [...conditions].flatMap(([name, why]) =>
        why === null ? [] : [`${name}: ${why}`],
      );
      return { ready: missing.length === 0, missing: missing.toSorted() };
    },
    stopping() {
      conditions.set("stopping", "asked to stop");
      clearTimeout(patience);
      clearTimeout(telling ?? undefined);
      isAnnounced = true;
      notify(["STOPPING=1"]);
    },
  };
}

/**
 * Node has no unix datagram sockets; systemd's own tool has. Needs NotifyAccess=all in the unit.
 * Never fails the service.
 */
export function notifySystemd(
  states: readonly string[],
  socket: string | undefined = process.env["NOTIFY_SOCKET"],
): void {
  if (socket === undefined) return;
  const args = [`--pid=${process.pid}`, ...states];
  const env = { ...process.env, NOTIFY_SOCKET: socket };
  const child = spawn("systemd-notify", args, { stdio: "ignore", env });
  child.on("error", () => {}); // not installed: the unit's start timeout will say so
  child.unref();
}
