/** Startup, step 1: opens the store and restores the engine from it. */
import { join } from "node:path";
import { detectPlatform } from "@quorate/machine";
import { type EngineStored, type Engine, RosterPublisher } from "@quorate/policy-engine";
import {
  openStore,
  runProcess,
  storeFileIdentity,
  systemTimers,
  writeRoster,
} from "@quorate/runtime";
import { createEngine } from "../create-engine.ts";
import { ownProperties } from "../node/own-properties.ts";
import { completeInitialCib, readInitialCib } from "../store/initial-cib.ts";
import { createLogStore } from "../store/log-store.ts";
import type { StartOptions } from "./start-options.ts";

/** Reserved disk space, so that votes and log entries can be written on a full disk. */
const RESERVE_BYTES = 8 * 1_048_576;

export interface Storage {
  readonly engine: Engine;
  readonly logStore: ReturnType<typeof createLogStore>;
  readonly roster: RosterPublisher;
  /** The index of the last log entry that was on disk at startup. */
  readonly restoredIndex: number;
}

export async function openStorage(options: StartOptions): Promise<Storage> {
  const { config, clock, log, shutdown } = options;
  const directory = join(config.paths.data, "policy-engine");
  const store = openStore(directory, {
    reserveBytes: RESERVE_BYTES,
    lockDirectory: join(config.paths.run, "policy-engine.store"),
  });
  shutdown.on("database", () => store.close());
  const logStore = createLogStore(store, () => storeFileIdentity(directory));
  shutdown.on("log store", () => logStore.close());
  // Read the initial CIB before anything is stored, because only an empty store needs the initial
  // CIB.
  const initialCib = logStore.hasHistory()
    ? null
    : completeInitialCib(
        await readInitialCib(config.policyEngine.initialCib, { config, log }),
        ownProperties(config.cluster, await detectPlatform(runProcess)),
      );
  const stored = await logStore.load();
  const engine = createEngine({ config, initialCib, stored, clock });
  const { electorate } = engine;
  const timers = systemTimers(clock);
  const roster = new RosterPublisher(
    {
      timers,
      log,
      writeRoster: (names, written) =>
        void writeRoster(config.paths, names).then(() => written(null), written),
    },
    { names: electorate.roster, learners: electorate.learners },
  );
  shutdown.on("member list file", () => roster.close());
  return { engine, logStore, roster, restoredIndex: lastIndexOf(stored) };
}

function lastIndexOf({ entries, snapshot }: EngineStored): number {
  return entries.at(-1)?.index ?? snapshot?.index ?? 0;
}
