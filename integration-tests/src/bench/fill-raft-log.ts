/**
 * Fills the store of a stopped policy-engine, using the real engine, loop and log store, including
 * snapshots. Clients, bus and scheduler are left out, so that a million entries take only minutes.
 */
import { join } from "node:path";
import type { CommandOutcome } from "@quorate/replica";
import { PolicyLoop, type RequestCommand } from "@quorate/policy-engine";
import { assert } from "@quorate/core";
import { type QuorateConfig, openStore, silentLogger } from "@quorate/runtime";
import { createEngine, createLogStore } from "@quorate/service-policy-engine";

export interface Writing {
  readonly config: QuorateConfig;
  /** The target number of log entries. A few more may be written. */
  readonly entries: number;
  readonly onIndex: (index: number) => void;
}

/** The number of concurrent requests, which is also the batch size of a disk write. */
const IN_FLIGHT = 200;
/** The number of distinct attributes and options that are changed. */
const NAMES = 20;
const TICKS_MAX = 1_000;

export async function writeLog({ config, entries, onIndex }: Writing): Promise<void> {
  const store = openStore(join(config.paths.data, "policy-engine"));
  const logStore = createLogStore(store);
  const stored = await logStore.load();
  // The clock advances only with ticks, so that the engine never times out waiting for the services
  // that this benchmark does not run
  let nowMs = 0;
  const clock = { nowMs: () => nowMs, wallMs: () => Date.now() };
  const never = (): (() => void) => () => {};
  const engine = createEngine({ config, initialCib: null, stored, clock });
  let done = (): void => {};
  let fail = (_error: unknown): void => {};
  const ended = new Promise<void>((resolve, reject) => {
    done = resolve;
    fail = reject;
  });
  let asked = 0;
  function ask(): void {
    const { applied, outbox } = engine.replica;
    if (applied >= entries) return done();
    asked += 1;
    const last = outbox.at(-1)?.index ?? 0;
    const requestId = `bench-${stored.hardState.term}-${asked}`;
    const command = changeOf(asked, { requestId, node: config.node, atMs: clock.wallMs(), last });
    loop.ask({ kind: "request", requestId, command }, answered);
  }

  function answered({ error, index }: CommandOutcome): void {
    if (error !== null) return fail(new Error(`a change was refused: ${error.message}`));
    if (index > 0) onIndex(index);
    ask();
  }

  const ignore = (): void => {};
  const loop = new PolicyLoop(
    { engine, tickMs: config.policyEngine.tickMs, restoredIndex: Infinity },
    {
      timers: { ...clock, after: never, every: never },
      log: silentLogger,
      store: logStore.log,
      roster: { publish: ignore },
      nodes: { send: ignore, askExecutor: ignore, askGateway: ignore },
      seed: ignore,
      executeLocal: ignore,
      schedule: ignore,
      reboot: ignore,
      onStatus: ignore,
      beginAgain: ignore,
      onCrash: fail,
    },
  );
  for (let ticks = 0; engine.raftStatus.role !== "leader"; ticks += 1) {
    assert(ticks < TICKS_MAX, "the only node was not elected");
    nowMs += config.policyEngine.tickMs;
    loop.post({ kind: "tick" });
    await new Promise(setImmediate);
  }
  for (let count = 0; count < IN_FLIGHT; count += 1) ask();
  try {
    await ended;
  } finally {
    await new Promise<void>((resolve) => loop.stop(resolve));
    await logStore.close();
    await store.close();
  }
}

interface Change {
  readonly requestId: string;
  readonly node: string;
  readonly atMs: number;
  /** The log index of the newest event. */
  readonly last: number;
}

/**
 * Returns the Raft command with this sequence number. Of every twenty commands, one changes the
 * configuration, four set an attribute, seven advance an event delivery cursor and eight raise an
 * event.
 */
function changeOf(number: number, { requestId, node, atMs, last }: Change): RequestCommand {
  const kind = number % 20;
  const name = `load-${number % NAMES}`;
  const value = String(number);
  if (kind === 0) {
    const nvpair = `<nvpair id="${name}" name="${name}" value="${value}"/>`;
    const xml = `<crm_config><cluster_property_set id="load">${nvpair}</cluster_property_set></crm_config>`;
    const operation = { kind: "modify", section: "crm_config", xml, allowCreate: true } as const;
    return { kind: "cib", atMs, requestId, by: "the benchmark", operation };
  }
  if (kind <= 4) return { kind: "attribute", atMs, requestId, node, name, value };
  if (kind <= 11) return { kind: "cursor", recipient: "jetstream", index: last, ordinal: 0 };
  return {
    kind: "alarm",
    atMs,
    requestId,
    type: "bench.note",
    severity: "info",
    node,
    resource: null,
    message: `event ${number} of the benchmark: the disk of ${node} is filled to 80 %`,
    data: { device: "/dev/sda1" },
  };
}
