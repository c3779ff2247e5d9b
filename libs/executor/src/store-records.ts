/**
 * The executor's persistent records. All records survive an executor crash. After a reboot, the
 * operation history, the records of in-flight runs, the restart permits and the secrets are
 * discarded.
 */
import type { Authority, BootId, NodeName, ResourceId, SessionId, WallMs } from "@quorate/core";
import type { StoredRecord } from "./effect.ts";
import type { Held, Operation, OperationResult } from "./types.ts";

/**
 * The newest DC that the executor has accepted, with its authority (term and view). Survives
 * reboots.
 */
export interface GateRecord {
  readonly authority: Authority;
  readonly dc: NodeName | null;
  /**
   * True after the node has left the cluster cleanly. No operation starts until a DC with a newer
   * term or view takes control.
   */
  readonly closed: boolean;
}

/** A run that may be in flight (flight-records.ts). There is at most one per resource. */
export interface FlightRecord {
  readonly callId: number;
  /** The executor incarnation that started the run. */
  readonly session: SessionId;
  readonly operation: Operation;
  readonly pid: number | null;
  readonly startTime: string | null;
  readonly startedAtMs: WallMs;
  readonly queueMs: number;
}

/** Allows a start after the stop with this transition key: see restart-permits.ts. */
export interface PermitRecord {
  readonly resource: ResourceId;
  readonly transitionKey: string;
}

/** The secrets with which a resource may be active: see resource-secrets.ts. */
export interface SecretsRecord {
  readonly resource: ResourceId;
  readonly values: readonly (readonly [name: string, value: string])[];
  /** True once an agent has started or found the copy with these values. */
  readonly hasRun: boolean;
}

/** Releases before 0.8.0 store no `held`, and neither does a recurring operation. */
export interface StoredResult extends OperationResult {
  /** The resource's definitions after this result. */
  readonly held?: Held;
}

interface BootRecord {
  readonly format: 1;
  readonly bootId: BootId;
}

export interface Stored {
  /** The boot id under which the records were written. Null if the store is empty. */
  readonly bootId: BootId | null;
  readonly gate: GateRecord;
  readonly history: readonly StoredResult[];
  readonly flights: readonly FlightRecord[];
  readonly permits: readonly PermitRecord[];
  readonly secrets: readonly SecretsRecord[];
  /** Keys of the records to delete after a reboot. */
  readonly volatileKeys: readonly string[];
}

const EMPTY_GATE: GateRecord = { authority: { term: 0, view: 0 }, dc: null, closed: false };

const BOOT_KEY = "life";
const GATE_KEY = "gate";
const HISTORY_PREFIX = "history/";
const FLIGHT_PREFIX = "flight/";
const PERMIT_PREFIX = "permit/";
const SECRETS_PREFIX = "secrets/";
const VOLATILE_PREFIXES = [HISTORY_PREFIX, FLIGHT_PREFIX, PERMIT_PREFIX, SECRETS_PREFIX];

/**
 * Identifies an operation across runs. A new result replaces the previous one with the same key.
 */
export function operationKey({
  resource,
  task,
  intervalMs,
}: Pick<Operation, "resource" | "task" | "intervalMs">): string {
  return `${resource}/${task}/${intervalMs}`;
}

export function bootRecord(bootId: BootId): StoredRecord {
  const record: BootRecord = { format: 1, bootId };
  return { key: BOOT_KEY, value: JSON.stringify(record) };
}

export function gateRecord(gate: GateRecord): StoredRecord {
  return { key: GATE_KEY, value: JSON.stringify(gate) };
}

/**
 * Returns the DC's authority (term and view) stored in the given record, or null if the record
 * holds something else.
 */
export function recordedAuthority({ key, value }: StoredRecord): Authority | null {
  return key === GATE_KEY && value !== null ? (JSON.parse(value) as GateRecord).authority : null;
}

export function historyRecord(result: StoredResult): StoredRecord {
  return { key: HISTORY_PREFIX + operationKey(result.operation), value: JSON.stringify(result) };
}

export function historyRemoval(key: string): StoredRecord {
  return { key: HISTORY_PREFIX + key, value: null };
}

export function flightRecord(flight: FlightRecord): StoredRecord {
  return { key: FLIGHT_PREFIX + flight.operation.resource, value: JSON.stringify(flight) };
}

export function flightRemoval(resource: string): StoredRecord {
  return { key: FLIGHT_PREFIX + resource, value: null };
}

export function permitRecord(permit: PermitRecord): StoredRecord {
  return { key: PERMIT_PREFIX + permit.resource, value: JSON.stringify(permit) };
}

export function permitRemoval(resource: string): StoredRecord {
  return { key: PERMIT_PREFIX + resource, value: null };
}

export function secretsRecord(secrets: SecretsRecord): StoredRecord {
  return { key: SECRETS_PREFIX + secrets.resource, value: JSON.stringify(secrets) };
}

export function secretsRemoval(resource: string): StoredRecord {
  return { key: SECRETS_PREFIX + resource, value: null };
}

/**
 * Parses all records of a store. The records are not validated, because the storage layer has
 * checksums.
 */
export function readStored(records: Iterable<StoredRecord>): Stored {
  let bootId: BootId | null = null;
  let gate = EMPTY_GATE;
  const history: StoredResult[] = [];
  const flights: FlightRecord[] = [];
  const permits: PermitRecord[] = [];
  const secrets: SecretsRecord[] = [];
  const volatileKeys: string[] = [];
  for (const { key, value } of records) {
    if (value === null) continue;
    if (key === BOOT_KEY) bootId = (JSON.parse(value) as BootRecord).bootId;
    if (key === GATE_KEY) gate = JSON.parse(value) as GateRecord;
    if (key.startsWith(HISTORY_PREFIX)) history.push(JSON.parse(value) as StoredResult);
    if (key.startsWith(FLIGHT_PREFIX)) flights.push(JSON.parse(value) as FlightRecord);
    if (key.startsWith(PERMIT_PREFIX)) permits.push(JSON.parse(value) as PermitRecord);
    if (key.startsWith(SECRETS_PREFIX)) secrets.push(JSON.parse(value) as SecretsRecord);
    if (VOLATILE_PREFIXES.some((prefix) => key.startsWith(prefix))) volatileKeys.push(key);
  }
  return { bootId, gate, history, flights, permits, secrets, volatileKeys };
}
