/**
 * Gives agents the values of their `secret:NAME` parameters, and keeps the values with which a copy
 * runs until it has stopped. Operations, results and the history have only the references.
 *
 * - The values are on disk before the agent runs. They outlast a cleanup, but not a reboot.
 * - A copy that a probe finds, and the target of a migration, keep the current values.
 * - If a kept value has been revoked, only a reference to another name replaces it before the stop.
 * - missing-secrets.ts has the rules for a secret that the node lacks.
 */
import { type ResourceId, secretReferences } from "@quorate/core";
import { OCF_EXIT } from "@quorate/ocf";
import type {
  ExecutorEffect,
  RunOutcome,
  SecretReading,
  SpawnRequest,
  StoredRecord,
} from "./effect.ts";
import { isProbe, isReload } from "./history.ts";
import { isLook } from "./looks.ts";
import { SECRETS_META } from "./marks.ts";
import { isLaunch, outcomeWithoutAgent, outcomeWithoutSecret } from "./missing-secrets.ts";
import { type SecretsRecord, secretsRecord, secretsRemoval } from "./store-records.ts";
import type { Held, Operation, OperationResult } from "./types.ts";

/** The agent's run, or the outcome of a call that has none. */
export type AfterReading = { readonly request: SpawnRequest } | { readonly outcome: RunOutcome };

/** One call of an agent. */
export interface SecretCall {
  readonly request: SpawnRequest;
  /** The request's operation, with its marks. */
  readonly operation: Operation;
  readonly held: Held;
}

type Persist = (records: readonly StoredRecord[]) => void;

const KILLED: RunOutcome = { status: "error", rc: 1, exitReason: "" };

export class ResourceSecrets {
  readonly #kept: Map<ResourceId, SecretsRecord>;
  readonly #persist: Persist;
  /** The calls that wait for their secrets, by call id. */
  readonly #reading = new Map<number, { readonly call: SecretCall; isKilled: boolean }>();
  /** The calls whose agents run without a secret, by call id. */
  readonly #lacking = new Map<number, { readonly call: SecretCall; readonly why: string }>();

  constructor(stored: readonly SecretsRecord[], persist: Persist) {
    this.#kept = new Map(stored.map((record) => [record.resource, record]));
    this.#persist = persist;
  }

  /** Returns the spawn, or a `readSecrets` after which `onRead` continues. */
  begin(call: SecretCall): ExecutorEffect {
    const { request, operation, held } = call;
    const references = secretReferences(operation);
    if (references.length === 0 || !this.#resolves(operation)) return request;
    if (isLaunch(operation) && !isFound(held)) this.#drop(operation.resource);
    // A value that has never worked may have been corrected before this cleanup
    const isRenewed = isProbe(operation) && this.#kept.get(operation.resource)?.hasRun !== true;
    const kept = isRenewed ? new Map<string, string>() : this.#valuesOf(operation.resource);
    const names = [...new Set(references.map(({ name }) => name))].filter((one) => !kept.has(one));
    if (names.length === 0) return withValues(call, kept);
    this.#reading.set(request.callId, { call, isKilled: false });
    return { kind: "readSecrets", callId: request.callId, names };
  }

  onRead(callId: number, readings: ReadonlyMap<string, SecretReading>): AfterReading {
    const { call, isKilled } = this.#reading.get(callId)!;
    this.#reading.delete(callId);
    return isKilled ? { outcome: KILLED } : this.#resolve(call, readings);
  }

  onKill(callId: number): void {
    const reading = this.#reading.get(callId);
    if (reading !== undefined) reading.isKilled = true;
  }

  /** Call when an agent has exited. Returns the outcome that counts. */
  afterAgent(callId: number, outcome: RunOutcome): RunOutcome {
    const lacking = this.#lacking.get(callId);
    this.#lacking.delete(callId);
    if (lacking === undefined) return outcome;
    return outcomeWithoutSecret({ ...lacking.call, why: lacking.why }, outcome);
  }

  /** Returns the records to write with the result of an operation that runs once. */
  afterResult({ operation, status, rc }: OperationResult, held: Held): readonly StoredRecord[] {
    const { resource, task } = operation;
    const kept = this.#kept.get(resource);
    if (kept === undefined) return [];
    const hasSucceeded = status === "done" && rc === OCF_EXIT.ok;
    const isAbsent = isProbe(operation) && status === "done" && rc === OCF_EXIT.notRunning;
    const hasStopped = task === "stop" ? hasSucceeded : isAbsent;
    if (hasStopped || (held.length === 0 && !kept.hasRun)) {
      this.#kept.delete(resource);
      return [secretsRemoval(resource)];
    }
    if (isReload(task) && hasSucceeded) {
      const names = new Set(secretReferences(operation).map(({ name }) => name));
      return [this.#put({ ...kept, values: kept.values.filter(([name]) => names.has(name)) })];
    }
    return isFound(held) && !kept.hasRun ? [this.#put({ ...kept, hasRun: true })] : [];
  }

  /** A copy that has run may outlast its history. */
  forget(resource: ResourceId): void {
    if (this.#kept.get(resource)?.hasRun === false) this.#drop(resource);
  }

  /** Below feature level 10, a reference is a literal value, and nothing is kept or looked at. */
  #resolves(operation: Operation): boolean {
    const { meta, resource } = operation;
    return SECRETS_META in meta || isLook(operation) || this.#kept.has(resource);
  }

  #resolve(call: SecretCall, readings: ReadonlyMap<string, SecretReading>): AfterReading {
    const { request, operation } = call;
    const values = this.#valuesOf(operation.resource);
    const faults: string[] = [];
    for (const { parameter, name } of secretReferences(operation)) {
      const reading = readings.get(name);
      if (reading?.ok === true) values.set(name, reading.value);
      if (reading?.ok === false && !values.has(name)) faults.push(`${parameter}: ${reading.why}`);
    }
    const why = faults.join("; ");
    const outcome = why === "" ? null : outcomeWithoutAgent({ ...call, why });
    if (outcome !== null) return { outcome };
    if (why !== "") this.#lacking.set(request.callId, { call, why });
    this.#keep(call, values);
    return { request: withValues(call, values) };
  }

  /** A look changes nothing, and the monitor of a stopped resource has no copy to stay with. */
  #keep({ operation, held }: SecretCall, values: ReadonlyMap<string, string>): void {
    const { resource, intervalMs } = operation;
    const kept = this.#kept.get(resource);
    if (isLook(operation) || (intervalMs > 0 && held.length === 0)) return;
    if (JSON.stringify(kept?.values) === JSON.stringify([...values])) return;
    const hasRun = kept?.hasRun === true || isFound(held);
    this.#persist([this.#put({ resource, values: [...values], hasRun })]);
  }

  #valuesOf(resource: ResourceId): Map<string, string> {
    return new Map(this.#kept.get(resource)?.values);
  }

  #put(record: SecretsRecord): StoredRecord {
    this.#kept.set(record.resource, record);
    return secretsRecord(record);
  }

  #drop(resource: ResourceId): void {
    if (this.#kept.delete(resource)) this.#persist([secretsRemoval(resource)]);
  }
}

function withValues({ request }: SecretCall, values: ReadonlyMap<string, string>): SpawnRequest {
  const known = secretReferences(request.operation).filter(({ name }) => values.has(name));
  const secrets = known.map(({ parameter, name }) => [parameter, values.get(name)!] as const);
  return { ...request, secrets: Object.fromEntries(secrets) };
}

function isFound(held: Held): boolean {
  return held[0]?.state === "found";
}
