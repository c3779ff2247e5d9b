/**
 * Judges the outlet list that a power strip prints. A state counts only if it comes from the one
 * row of its outlet.
 */
import { type Result, err, ok } from "@quorate/core";
import type { DeviceResult } from "@quorate/fencing-gateway";
import type { Outlet } from "./apc-outlets.ts";

export interface OutletRow {
  readonly number: number;
  readonly name: string;
  /** Null if the row has no state that we know. */
  readonly powered: boolean | null;
}

/** The rows, or the reason why the list cannot be trusted. */
export type OutletList = Result<readonly OutletRow[], string>;

/** A repeated number means that the layout was misread, so it discredits every row. */
export function checkedList(rows: readonly OutletRow[]): OutletList {
  if (rows.length === 0) return err("the device lists no outlets in a known layout");
  const numbers = rows.map(({ number }) => number);
  const repeated = numbers.find((number, at) => numbers.indexOf(number) !== at);
  return repeated === undefined ? ok(rows) : err(`the device lists outlet ${repeated} twice`);
}

/** A name that several outlets share is an error: switching one would leave the others on. */
export function findRows(
  rows: readonly OutletRow[],
  outlets: readonly Outlet[],
): Result<readonly OutletRow[], string> {
  const found: OutletRow[] = [];
  for (const outlet of outlets) {
    const plug = outlet.kind === "number" ? outlet.outlet : outlet.name;
    const matches = rows.filter(({ number, name }) => number === plug || name === plug);
    if (matches.length === 0) return err(`no outlet ${plug}`);
    if (matches.length > 1) return err(`${matches.length} outlets have the name ${plug}`);
    found.push(...matches);
  }
  return ok(found);
}

/** A machine has power while any of its outlets is on. */
export function statusResult(list: OutletList, outlets: readonly Outlet[]): DeviceResult {
  if (!list.ok) return { kind: "unknown", detail: list.error };
  const rows = findRows(list.value, outlets);
  if (!rows.ok) return { kind: "failed", detail: rows.error };
  const powered = rows.value.some((row) => row.powered === true);
  const unclear = rows.value.find((row) => row.powered === null);
  if (!powered && unclear !== undefined)
    return { kind: "unknown", detail: `the row of outlet ${unclear.number} has no known state` };
  return { kind: "done", powered, targets: [], detail: powered ? "on" : "off" };
}

export function listResult(list: OutletList): DeviceResult {
  if (!list.ok) return { kind: "unverified", detail: list.error };
  return {
    kind: "done",
    powered: null,
    targets: list.value.map(({ number }) => String(number)),
    list: list.value.map(({ name, number }) => ({ plug: String(number), alias: name })),
    detail: `${list.value.length} outlets`,
  };
}

/**
 * Commands every outlet, even after a refusal. `command` returns the reason for a refusal, or null.
 */
export async function commandResult(
  numbers: readonly number[],
  command: (number: number) => Promise<string | null>,
): Promise<DeviceResult> {
  const refusals: string[] = [];
  for (const number of numbers) {
    const refusal = await command(number);
    if (refusal !== null) refusals.push(`outlet ${number}: ${refusal}`);
  }
  return refusals.length === 0
    ? done("accepted")
    : { kind: "unverified", detail: refusals.join("; ") };
}

export function done(detail: string): Extract<DeviceResult, { readonly kind: "done" }> {
  return { kind: "done", powered: null, targets: [], detail };
}

export function unsupportedAction(actionName: string): DeviceResult {
  const detail = `action ${actionName} must be one of on, off, status, list, monitor`;
  return { kind: "failed", detail };
}
