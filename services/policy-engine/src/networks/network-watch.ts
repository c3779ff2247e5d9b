/**
 * The real `NetworkPorts`. Node.js has no netlink or packet sockets, so a Perl process does the
 * work. It runs only while there are floating addresses, and is replaced if it ends or hangs.
 */
import { join } from "node:path";
import type { Timers } from "@quorate/core";
import {
  type NetworkPorts,
  type NetworkReading,
  PROBE_INTERVAL_MS,
  SILENCE_MS,
} from "@quorate/policy-engine";
import {
  type LineProcess,
  type Logger,
  findShippedFiles,
  startLineProcess,
} from "@quorate/runtime";
import { announceLine, isWatchable, parseWatchMessage, watchLine } from "./watch-protocol.ts";

export interface NetworkWatchOptions {
  readonly timers: Timers;
  readonly log: Logger;
  /** A command that runs the process, such as `nsenter` with its options. */
  readonly launcher?: readonly string[];
}

export interface NetworkWatch extends NetworkPorts {
  /** Ends the watch for good. */
  close(): void;
}

interface Watch {
  readonly id: number;
  readonly line: string;
  readonly onReadings: Parameters<NetworkPorts["watch"]>[1];
  isUnknown: boolean;
}

interface Watcher {
  readonly process: LineProcess;
  readonly startedMs: number;
  readonly stopChecks: () => void;
  /** Checks are counted, and not time, so that a pause of this thread is not taken for a hang. */
  quietChecks: number;
}

const HEARTBEAT_MS = 2_000;
const QUIET_CHECKS_MAX = 3;
const RESTART_MS_MIN = 250;
/** A process that has run for this long also resets the backoff. */
const RESTART_MS_MAX = 30_000;
const PATH = "/usr/sbin:/usr/bin:/sbin:/bin";

export function createNetworkWatch(options: NetworkWatchOptions): NetworkWatch {
  const { timers, log, launcher = [] } = options;
  let watch: Watch | null = null;
  let watcher: Watcher | null = null;
  let cancelRestart: (() => void) | null = null;
  let restartMs = RESTART_MS_MIN;
  let requests = 0;
  let memory: string | null = null;
  let loggedReason: string | null = null;
  /** Neither the rights of this process nor its closing are ever undone. */
  let isOver = false;

  function start({ line }: Watch): void {
    cancelRestart = null;
    const shipped = findShippedFiles([]);
    if (shipped === null) return restart("deploy/ocf was not found");
    const program = join(shipped, "lib", "network-watch", "main.pl");
    const times = [PROBE_INTERVAL_MS, SILENCE_MS, HEARTBEAT_MS].map(String);
    const [command = "", ...args] = [...launcher, "perl", program, ...times];
    const started: Watcher = {
      process: startLineProcess({
        command,
        args,
        env: { PATH },
        onLine(text) {
          if (watcher === started) receive(started, text);
        },
        onEnd(reason) {
          if (watcher === started) restart(reason);
        },
      }),
      startedMs: timers.nowMs(),
      stopChecks: timers.every(HEARTBEAT_MS, () => {
        started.quietChecks += 1;
        if (started.quietChecks > QUIET_CHECKS_MAX) restart("its process does not respond");
      }),
      quietChecks: 0,
    };
    watcher = started;
    if (memory !== null) started.process.send(memory);
    started.process.send(line);
  }

  function receive(sender: Watcher, text: string): void {
    sender.quietChecks = 0;
    const message = parseWatchMessage(text);
    if (message === null) return restart("its process has printed an unknown line");
    if (message.kind === "heartbeat") return;
    if (message.kind === "forbidden") {
      log.info({}, "the networks of floating addresses are not watched without CAP_NET_RAW");
      isOver = true;
      stop();
      return deliver(null);
    }
    if (message.id !== watch?.id) return;
    if (message.kind === "unknown") return reportUnknown(message.reason);
    if (loggedReason !== null) log.info({}, "the networks of floating addresses are watched again");
    loggedReason = null;
    memory = message.memory;
    deliver(message.readings);
  }

  function deliver(readings: readonly NetworkReading[] | null): void {
    if (watch === null || (readings === null && watch.isUnknown)) return;
    watch.isUnknown = readings === null;
    watch.onReadings(readings);
  }

  function reportUnknown(why: string): void {
    if (why !== loggedReason) log.warn({ why }, "cannot watch the networks of floating addresses");
    loggedReason = why;
    deliver(null);
  }

  function restart(reason: string): void {
    const ranMs = watcher === null ? 0 : timers.nowMs() - watcher.startedMs;
    if (ranMs >= RESTART_MS_MAX) restartMs = RESTART_MS_MIN;
    stop();
    cancelRestart = timers.after(restartMs, () => {
      if (watch !== null) start(watch);
    });
    restartMs = Math.min(2 * restartMs, RESTART_MS_MAX);
    reportUnknown(reason);
  }

  function stop(): void {
    cancelRestart?.();
    cancelRestart = null;
    watcher?.stopChecks();
    watcher?.process.close();
    watcher?.process.kill();
    watcher = null;
  }

  /** The caller gets no readings before its own call has returned. */
  function deliverSoon(current: Watch, readings: readonly NetworkReading[] | null): void {
    timers.after(0, () => {
      if (watch === current && watcher === null) deliver(readings);
    });
  }

  return {
    watch(request, onReadings) {
      requests += 1;
      const line = watchLine(requests, request);
      const current: Watch = { id: requests, line, onReadings, isUnknown: false };
      watch = request.addresses.length === 0 ? null : current;
      if (!request.addresses.some(isWatchable)) {
        stop();
        memory = null;
        deliverSoon(current, []);
      } else if (watcher !== null) {
        watcher.process.send(line);
      } else if (isOver || cancelRestart !== null) {
        deliverSoon(current, null);
      } else {
        start(current);
      }
    },
    announce(ips) {
      if (ips.length > 0) watcher?.process.send(announceLine(ips));
    },
    close() {
      isOver = true;
      watch = null;
      stop();
    },
  };
}
