/**
 * Makes small CIB changes through random nodes throughout a run. Each write adds a tag with a
 * unique id, so that the final CIB shows whether the write was applied. Tags have no effect on the
 * cluster.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { type Prng, QuorateError } from "@quorate/core";
import type { TestCluster } from "../testbed/test-cluster.ts";
import { type Gap, LongestGap } from "./longest-downtime-tracker.ts";

export interface WriteCounts {
  readonly acknowledged: number;
  readonly refused: number;
  /** The number of writes that may or may not have been applied. */
  readonly unknown: number;
  /** The longest time without an acknowledged write. */
  readonly gap: Gap | null;
}

export interface Writers {
  /** Stops writing. Resolves when the last write has finished. */
  pause(): Promise<void>;
  resume(): void;
  /**
   * Checks a node's CIB. Lists the acknowledged writes that are missing, and the rejected writes
   * that were applied anyway.
   */
  compare(xml: string): {
    readonly missing: readonly string[];
    readonly unwanted: readonly string[];
  };
  /** Forgets all writes, and deletes their tags from the CIB. */
  clear(): Promise<void>;
  counts(): WriteCounts;
}

const WRITERS = 2;
const PAUSE_MS = { least: 200, most: 1_000 };
const BY = "chaos";
/**
 * After these errors the outcome of a change is unknown (docs/reference/errors.md). After any other
 * error the change was not applied.
 */
const UNKNOWN = new Set(["QUORATE_TIMEOUT", "QUORATE_DISCONNECTED", "QUORATE_NO_QUORUM"]);

export function startWriters(cluster: TestCluster, prng: Prng): Writers {
  const acknowledged = new Set<string>();
  const refused = new Set<string>();
  const counts = { acknowledged: 0, refused: 0, unknown: 0 };
  const acknowledgement = new LongestGap();
  const nodes = [...cluster.machines.keys()];
  let number = 0;
  let pausing = new AbortController();
  let writers: Promise<void>[] = [];

  const write = async (): Promise<void> => {
    number += 1;
    const id = `write-${number}`;
    const node = nodes[prng.below(nodes.length)]!;
    if (!cluster.machine(node).isOn()) return;
    try {
      const xml = `<tag id="${id}"><obj_ref id="lock1"/></tag>`;
      await cluster
        .client(node)
        .cibApply({ kind: "create", section: "tags", xml, parentId: null }, BY);
      acknowledged.add(id);
      counts.acknowledged += 1;
      acknowledgement.see(BY, Date.now());
    } catch (error) {
      if (!(error instanceof QuorateError)) throw error;
      if (UNKNOWN.has(error.code)) {
        counts.unknown += 1;
        return;
      }
      refused.add(id);
      counts.refused += 1;
    }
  };
  const writeOn = async (signal: AbortSignal): Promise<void> => {
    while (!signal.aborted) {
      await write();
      await sleep(PAUSE_MS.least + prng.below(PAUSE_MS.most - PAUSE_MS.least));
    }
  };

  return {
    async pause() {
      pausing.abort();
      await Promise.all(writers);
      acknowledgement.pause(Date.now());
    },
    resume() {
      pausing = new AbortController();
      writers = Array.from({ length: WRITERS }, () => writeOn(pausing.signal));
    },
    compare(xml) {
      const found = new Set([...xml.matchAll(/<tag id="(write-\d+)"/g)].map(([, id]) => id!));
      return {
        missing: [...acknowledged].filter((id) => !found.has(id)),
        unwanted: [...refused].filter((id) => found.has(id)),
      };
    },
    async clear() {
      const [client] = nodes.map((node) => cluster.client(node));
      await client!.cibApply(
        { kind: "replace", section: "tags", xml: "<tags/>", force: false },
        BY,
      );
      acknowledged.clear();
      refused.clear();
    },
    counts: () => ({ ...counts, gap: acknowledgement.at(Date.now()) }),
  };
}
