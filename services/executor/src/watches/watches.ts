/** Watches resources through the kernel. Implements the `WatchPort` interface. Source: ADR 0036. */
import { resolve as resolvePath } from "node:path";
import { type ResourceId, reasonOf } from "@quorate/core";
import type { Appearances, WatchPort, WatchTarget } from "@quorate/executor";
import { AGENT_PATH } from "@quorate/ocf";
import {
  type KernelEvents,
  type Logger,
  type ProcessStarter,
  openKernelEvents,
} from "@quorate/runtime";
import { AddressEvents } from "./address-events.ts";
import { DaemonFinder, type FoundProcess } from "./daemon-finder.ts";
import { watchGuestDisks } from "./guest-disk-events.ts";
import { MountEvents } from "./mount-events.ts";
import { ProcessExits } from "./process-exits.ts";
import { canonicalAddress } from "./route-messages.ts";
import { UnitEvents } from "./unit-events.ts";
import type { SourceContext, Subscriber } from "./watch-source.ts";

export interface WatchOptions {
  readonly start: ProcessStarter["run"];
  readonly log: Logger;
  /** Default: `openKernelEvents`. */
  readonly openKernel?: () => KernelEvents;
}

export interface Watches extends WatchPort {
  /** Reports each of these names whenever it appears. Resolves when the watch is set up. */
  watchAppearances(wanted: Appearances, subscriber: Subscriber): Promise<void>;
  close(): void;
}

/** A monitor waits no longer for its watch. The set-up then continues beside it. */
const READY_MS_MAX = 1_000;
const QUERY_MS_MAX = 5_000;
/** Enough for the list of 50,000 processes. */
const QUERY_OUTPUT_MAX = 16 * 1_048_576;

export function createWatches({
  start,
  log,
  openKernel = openKernelEvents,
}: WatchOptions): Watches {
  const end = new AbortController();
  const watches = new Map<ResourceId, AbortController>();
  const warned = new Set<string>();
  let kernel: KernelEvents | null = null;
  const context: SourceContext = {
    kernel: () => {
      end.signal.throwIfAborted();
      return (kernel ??= openKernel());
    },
    query: async (command, ...args) => {
      if (end.signal.aborted) return null;
      const env = { PATH: AGENT_PATH, LC_ALL: "C" };
      const limits = { timeoutMs: QUERY_MS_MAX, outputLimit: QUERY_OUTPUT_MAX };
      const { code, stdout } = await start({ command, args, env, ...limits }).result;
      return code === null ? null : stdout;
    },
    warn: (message, cause) => {
      if (!warned.has(message) && !end.signal.aborted)
        log.warn({ cause: reasonOf(cause).split("\n")[0] }, message);
      warned.add(message);
    },
    end: end.signal,
  };
  const sources = {
    addresses: new AddressEvents(context),
    mounts: new MountEvents(context),
    units: new UnitEvents(context),
  };
  const subscribe = createSubscribe(sources, context, log);
  const unwatch = (resource: ResourceId): void => {
    watches.get(resource)?.abort();
    watches.delete(resource);
  };
  return {
    watch(resource, targets, { onReady, onEvent }) {
      unwatch(resource);
      const watch = new AbortController();
      watches.set(resource, watch);
      const setUps = targets.map((target) =>
        subscribe(resource, target, { onEvent, signal: watch.signal }).catch((error: unknown) =>
          context.warn(`cannot watch ${PLURALS[target.kind]}; only monitors check them`, error),
        ),
      );
      let timer: NodeJS.Timeout;
      const late = new Promise((resolve) => (timer = setTimeout(resolve, READY_MS_MAX)));
      void Promise.race([Promise.all(setUps), late]).then(() => {
        clearTimeout(timer);
        onReady();
      });
    },
    unwatch,
    async watchAppearances({ units, directories, addresses }, { onEvent, signal }) {
      const follow = async (
        kind: keyof Sources,
        names: ReadonlyMap<string | null, readonly string[]>,
      ): Promise<void> => {
        const report = (name: string): void => names.get(name)?.forEach((one) => onEvent(one));
        if (names.size === 0) return;
        await sources[kind]
          .followAppearances({ onEvent: report, signal })
          .catch((error: unknown) => context.warn(`cannot watch for new ${kind}`, error));
      };
      await Promise.all([
        follow("units", Map.groupBy(units, String)),
        follow(
          "mounts",
          Map.groupBy(directories, (path) => resolvePath("/", path)),
        ),
        follow("addresses", Map.groupBy(addresses, canonicalAddress)),
      ]);
    },
    close() {
      for (const resource of watches.keys()) unwatch(resource);
      end.abort();
      kernel?.close();
    },
  };
}

const PLURALS: Readonly<Record<WatchTarget["kind"], string>> = {
  address: "addresses",
  mount: "mounts",
  unit: "systemd units",
  pidFile: "processes",
  daemons: "processes",
  guestDisks: "the disks of guests",
};

type Subscribe = (resource: ResourceId, target: WatchTarget, to: Subscriber) => Promise<void>;

/** Each source opens its descriptors when it is first needed. */
interface Sources {
  readonly addresses: AddressEvents;
  readonly mounts: MountEvents;
  readonly units: UnitEvents;
}

function createSubscribe(sources: Sources, context: SourceContext, log: Logger): Subscribe {
  const { addresses, mounts, units } = sources;
  const finder = new DaemonFinder(context);
  const exits = new ProcessExits(context);
  return async (resource, target, subscriber) => {
    const follow = (processes: readonly FoundProcess[]): void => {
      log.debug({ resource, pids: processes.map(({ pid }) => pid) }, "watching processes");
      exits.watch(processes, subscriber);
    };
    switch (target.kind) {
      case "address":
        return addresses.watch(target.address, subscriber);
      case "mount":
        return mounts.watch(target.directory, subscriber);
      case "unit":
        return units.watch(target.unit, subscriber);
      case "pidFile":
        return follow(await finder.fromPidFile(target.file));
      case "guestDisks":
        return watchGuestDisks(target.link, subscriber, context);
      case "daemons":
        return follow(await finder.find(target));
    }
  };
}
