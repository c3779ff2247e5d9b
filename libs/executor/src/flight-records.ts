/**
 * Tracks which flight records are on disk, so that a repeated monitor needs no write. The record of
 * a recurring operation stays after its run. Later runs of the same action mark their processes
 * with that record's call id, by which the next executor, of any release, finds them after a crash.
 */
import type { ResourceId } from "@quorate/core";
import type { StoredRecord } from "./effect.ts";
import { type FlightRecord, flightRecord, flightRemoval } from "./store-records.ts";
import type { Operation } from "./types.ts";

/** Knows only the records of this executor process. The caller persists what it returns. */
export class FlightRecords {
  readonly #byResource = new Map<ResourceId, FlightRecord>();

  put(flight: FlightRecord): StoredRecord {
    this.#byResource.set(flight.operation.resource, flight);
    return flightRecord(flight);
  }

  remove(resource: ResourceId): StoredRecord {
    this.#byResource.delete(resource);
    return flightRemoval(resource);
  }

  /** Makes the next run of each resource write a record of its own. */
  distrust(): void {
    this.#byResource.clear();
  }

  /**
   * Returns the call id of the record that also describes a repeat of `operation`, or null. The
   * search for a leftover agent uses its pid if there is one, and otherwise its name and action.
   */
  covering({ resource, task, agent }: Operation): number | null {
    const flight = this.#byResource.get(resource);
    if (flight === undefined || flight.pid !== null) return null;
    const recorded = flight.operation;
    const isAlike = recorded.task === task && recorded.agent.type === agent.type;
    return isAlike && recorded.intervalMs > 0 ? flight.callId : null;
  }
}
