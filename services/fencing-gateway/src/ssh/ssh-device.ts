/**
 * Common adapter for devices driven through an SSH terminal: login parameters, timeouts and error
 * mapping.
 */
import {
  type DeviceResult,
  type DeviceRun,
  type FenceDevice,
  hostKeyAddress,
  sshEndpoint,
  wantedPower,
} from "@quorate/fencing-gateway";
import { type Result, err, ok } from "@quorate/core";
import { Timer } from "@quorate/runtime/timer";
import { outletsOf } from "../apc/apc-outlets.ts";
import { ABORTED, type DeviceAdapter, type SecretScript, isAborted } from "../device-adapter.ts";
import type { HostKeyStore } from "./host-key-store.ts";
import {
  LoginFailed,
  type SshTarget,
  type Terminal,
  WrongHostKey,
  openTerminal,
} from "./ssh-terminal.ts";
import { SshThreads } from "./ssh-threads.ts";

export type Dialogue = (terminal: Terminal, run: DeviceRun) => Promise<DeviceResult>;

const KEY_CHANGED = "its SSH host key has changed, so no login was tried";
/** The fraction of a run's timeout allowed for connecting and logging in. */
const LOGIN_SHARE = 0.5;

export function createSshDevice(
  drive: Dialogue,
  options: { readonly secretScript: SecretScript; readonly hostKeys?: HostKeyStore | undefined },
): DeviceAdapter {
  const running = new Set<() => void>();
  const threads = new SshThreads();
  return {
    async run(run, signal) {
      if (outletsOf(run) === null) return { kind: "failed", detail: "missing or invalid plug" };
      const readSecret: SecretScript = (script) => options.secretScript(script, signal);
      const target = await readTarget(run.device, readSecret);
      if (isAborted(signal)) return ABORTED;
      if (!target.ok) return { kind: "failed", detail: target.error };
      const session = { run, target: target.value, signal, threads, hostKeys: options.hostKeys };
      const result = await bounded(run, (hold) => runSession(drive, { ...session, hold }), running);
      return isAborted(signal) ? ABORTED : result;
    },
    close: async () => {
      for (const stop of running) stop();
      threads.close();
      await options.hostKeys?.flush();
    },
  };
}

interface SessionOptions {
  readonly run: DeviceRun;
  readonly target: SshTarget;
  readonly signal: AbortSignal | undefined;
  readonly threads: SshThreads;
  /** If absent, no key is learned. */
  readonly hostKeys: HostKeyStore | undefined;
  readonly hold: (terminal: Terminal) => void;
}

/**
 * Logs in to the device and runs the menu dialogue. A login error gives the result `failed`,
 * because no command was sent yet. A later error gives `unknown`.
 */
async function runSession(drive: Dialogue, session: SessionOptions): Promise<DeviceResult> {
  const { run, hold } = session;
  const login = await logIn(session);
  if (!login.ok) return login.error;
  const terminal = login.value;
  hold(terminal);
  try {
    return await drive(terminal, run);
  } catch (error) {
    return {
      kind: "unknown",
      detail: error instanceof Error ? error.message : "the menu session ended",
    };
  } finally {
    terminal.close();
  }
}

/** A learned host key stops only the calls that no power command depends on. */
async function logIn({
  run,
  target,
  signal,
  threads,
  hostKeys,
}: SessionOptions): Promise<Result<Terminal, DeviceResult>> {
  const address = hostKeyAddress(run.device);
  const learns = address !== null && hostKeys !== undefined;
  const trusted = learns ? await hostKeys.trusted(address) : null;
  const mustProceed = wantedPower(run.action) !== null || run.servesCommand === true;
  const hostKey = target.hostKey ?? (mustProceed ? null : trusted);
  const withinMs = Math.ceil(run.timeoutMs * LOGIN_SHARE);
  const onHostKey = (key: string): void => {
    if (learns) hostKeys.record(address, key);
  };
  try {
    return ok(await openTerminal({ ...target, hostKey }, { threads, withinMs, signal, onHostKey }));
  } catch (error) {
    if (error instanceof WrongHostKey && learns) {
      const remedy = hostKeys.remedy({ device: run.device.id, address, key: error.key });
      const detail = `${KEY_CHANGED}. If the new key is genuine, ${remedy}`;
      return err({ kind: "failed", detail, hasChangedHostKey: true });
    }
    const why = error instanceof Error ? error.message : "the login failed";
    const detail = error instanceof LoginFailed ? why : `cannot be reached: ${why}`;
    return err({ kind: "failed", detail });
  }
}

function bounded(
  run: DeviceRun,
  work: (hold: (terminal: Terminal) => void) => Promise<DeviceResult>,
  running: Set<() => void>,
): Promise<DeviceResult> {
  let held: Terminal | null = null;
  return new Promise((resolve) => {
    const end = (result: DeviceResult): void => {
      timer.cancel();
      running.delete(stop);
      held?.close();
      resolve(result);
    };
    const stop = (): void =>
      end({ kind: "unknown", detail: "aborted: the fencing-gateway is stopping" });
    const late = { kind: "unknown", detail: `no answer within ${run.timeoutMs} ms` } as const;
    const timer = new Timer(() => end(late), run.timeoutMs);
    running.add(stop);
    void work((terminal) => {
      if (running.has(stop)) held = terminal;
      else terminal.close(); // the run ended before the login completed
    }).then(end);
  });
}

/** Reads the SSH login parameters, which use the names of `fence_apc`. */
async function readTarget(
  device: FenceDevice,
  secretScript: SecretScript,
): Promise<Result<SshTarget, string>> {
  const { parameters } = device;
  const first = (...names: readonly string[]): string | null =>
    names.map((name) => parameters[name]).find((value) => value !== undefined && value !== "") ??
    null;
  const { host, port, pinnedKey: hostKey } = sshEndpoint(device);
  const user = first("ssh_user", "username", "login");
  const keyFile = first("identity_file");
  const script = first("passwd_script", "password_script");
  const problems = [
    ...(host === null ? ["ip is missing"] : []),
    ...(user === null ? ["username is missing"] : []),
    ...(Number.isInteger(port) && port > 0 && port < 65_536 ? [] : ["ipport is not a valid port"]),
  ];
  let password = first("ssh_pass", "password", "passwd");
  if (script !== null) {
    try {
      password = await secretScript(script);
    } catch (error) {
      problems.push(error instanceof Error ? error.message : "the password could not be read");
    }
  }
  if (password === null && keyFile === null) problems.push("password or identity_file is missing");
  if (host === null || user === null || problems.length > 0) return err(problems.join("; "));
  return ok({ host, port, user, password, keyFile, hostKey });
}
