/**
 * Parses the output of Baytech RPC power strips. Source: the layouts of PowerMan's simulators for
 * the RPC-3, RPC-3 NC, RPC-3 DE and RPC-28.
 */
import { err } from "@quorate/core";
import { type OutletList, type OutletRow, checkedList } from "./outlet-rows.ts";
import { linesOf, quoted } from "./terminal-text.ts";

/** A cell is `1)...name : On`. The RPC-28 prints two on each line. */
const CELL_START = /\s+(?=\d+\)\.)/;
const CELL = /^(\d+)\)\.+(.*)$/;
const CELL_STATE = /:\s+(On|Off)(?=\s|$)/i;
/** A row of the RPC-3: the number that commands take, the name, the socket and the state. */
const TABLE_ROW = /^(\d+)\s+(?:(.*\S)\s+)?\d+\s+(On|Off)(?:\s+Locked)?$/i;
const ERROR = /\b(?:error|invalid|locked|denied|not (?:allowed|authorized))\b/i;

export function readBaytechOutlets(screen: string): OutletList {
  const error = errorIn(screen);
  return error === null ? checkedList(linesOf(screen).flatMap(rowsOf)) : err(error);
}

/** Returns the error in a reply, or null. Some models add the outlet list to every reply. */
export function errorIn(screen: string): string | null {
  const line = linesOf(screen).find((one) => ERROR.test(one) && rowsOf(one).length === 0);
  return line === undefined ? null : `the device answered ${quoted(line)}`;
}

function rowsOf(line: string): readonly OutletRow[] {
  if (CELL.test(line)) return line.split(CELL_START).map(readCell);
  const [, number, name = "", state = ""] = TABLE_ROW.exec(line) ?? [];
  if (number === undefined) return [];
  // A state within the name may end the row of another outlet
  const powered = /\s(?:On|Off)\s/.test(name) ? null : isOn(state);
  return [{ number: Number(number), name, powered }];
}

/** A second state in a cell may be that of a neighbour whose number was garbled. */
function readCell(cell: string): OutletRow {
  const [, number = "", text = ""] = CELL.exec(cell) ?? [];
  const [name = "", state, rest = "", ...more] = text.split(CELL_STATE);
  const isExact = state !== undefined && more.length === 0 && /^\s*(?:Locked)?$/i.test(rest);
  return { number: Number(number), name: name.trim(), powered: isExact ? isOn(state) : null };
}

function isOn(state: string): boolean {
  return state.toLowerCase() === "on";
}
