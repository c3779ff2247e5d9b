/**
 * The SNMP outlet tables of APC PDUs. A PDU may respond to queries on several tables. The model,
 * given by sysObjectID, determines which table is accurate. Source: PowerNet-MIB.
 */
import { type Result, err, ok } from "@quorate/core";
import type { DeviceRun } from "@quorate/fencing-gateway";

/** Column OIDs of one table. Append an outlet's row index to address that outlet. */
export interface OutletTable {
  readonly name: string;
  readonly control: string;
  readonly status: string;
  /** Null if the outlets have no names. */
  readonly names: string | null;
  /** Values of the control column (commands). */
  readonly commands: { readonly on: number; readonly off: number };
  /** Values of the status column. */
  readonly states: { readonly on: number; readonly off: number };
  /** True if outlets are addressed by switch and outlet number (MasterSwitch Plus). */
  readonly hasSwitches: boolean;
}

const APC = "1.3.6.1.4.1.318.1.1";
const ON_OFF = { on: 1, off: 2 };

const RACK_PDU: OutletTable = {
  name: "rPDU",
  control: `${APC}.12.3.3.1.1.4`,
  status: `${APC}.12.3.5.1.1.4`,
  names: `${APC}.12.3.5.1.1.2`,
  commands: ON_OFF,
  states: ON_OFF,
  hasSwitches: false,
};

/** For firmware without the status table, where the control column also holds the state. */
const OLD_RACK_PDU: OutletTable = { ...RACK_PDU, status: RACK_PDU.control };

const RACK_PDU_2: OutletTable = {
  name: "rPDU2",
  control: `${APC}.26.9.2.4.1.5`,
  status: `${APC}.26.9.2.3.1.5`,
  names: `${APC}.26.9.2.3.1.3`,
  commands: ON_OFF,
  states: { on: 2, off: 1 },
  hasSwitches: false,
};

const MASTER_SWITCH: OutletTable = {
  name: "MasterSwitch",
  control: `${APC}.4.4.2.1.3`,
  status: `${APC}.4.4.2.1.3`,
  names: `${APC}.4.4.2.1.4`,
  commands: ON_OFF,
  states: ON_OFF,
  hasSwitches: false,
};

const MASTER_SWITCH_PLUS: OutletTable = {
  name: "MasterSwitch Plus",
  control: `${APC}.6.5.1.1.5`,
  status: `${APC}.6.7.1.1.5`,
  names: `${APC}.6.7.1.1.4`,
  commands: { on: 1, off: 3 },
  states: ON_OFF,
  hasSwitches: true,
};

/** The states are those of NUT's driver for this model. */
const EASY_PDU: OutletTable = {
  name: "Easy PDU",
  control: `${APC}.30.6.2.1.4`,
  status: `${APC}.30.6.1.1.4`,
  names: null,
  commands: ON_OFF,
  states: { on: 2, off: 1 },
  hasSwitches: false,
};

const MODELS = "1.3.6.1.4.1.318.1.3.4";

/** Returns the tables to try for a model, in order. The first table that has the outlet is used. */
export function outletTables(sysObjectId: string): readonly OutletTable[] {
  const racks = [RACK_PDU, OLD_RACK_PDU, RACK_PDU_2, MASTER_SWITCH];
  switch (sysObjectId) {
    case `${MODELS}.4`:
      return [MASTER_SWITCH_PLUS, ...racks];
    case `${MODELS}.6`:
      return [RACK_PDU_2, ...racks.filter((table) => table !== RACK_PDU_2)];
    case `${MODELS}.9`:
      return [EASY_PDU, ...racks];
    default:
      return racks;
  }
}

/** An outlet reference parsed from a plug. */
export type Outlet =
  /** `switch` is the unit in a chain of PDUs, or the strip behind a management module. */
  | { readonly kind: "number"; readonly switch: number; readonly outlet: number }
  | { readonly kind: "name"; readonly name: string };

const OUTLETS_MAX = 8;
const NUMBER = /^(?:([1-9]\d{0,2}):)?([1-9]\d{0,2})$/;

/**
 * Parses `2`, `2,3` (two power supplies), `1:2` (switch and outlet), or outlet names. Returns null
 * if the plug is invalid.
 */
function readOutlets(plug: string, defaultSwitch: number): readonly Outlet[] | null {
  const parts = plug.split(",").map((part) => part.trim());
  if (parts.length > OUTLETS_MAX || parts.some((part) => part === "" || part === "0")) return null;
  return parts.map((part) => {
    const [, before = defaultSwitch, number] = NUMBER.exec(part) ?? [];
    if (number === undefined) return { kind: "name", name: part };
    return { kind: "number", switch: Number(before), outlet: Number(number) };
  });
}

/**
 * Returns the outlets that a device call acts on. Returns null if the action needs an outlet and
 * the plug is missing or invalid. The caller must also check `defaultSwitchOf` or `switchOf`.
 */
export function outletsOf(run: DeviceRun): readonly Outlet[] | null {
  const { plug, actionName } = run;
  const defaultSwitch = defaultSwitchOf(run);
  if (plug !== null) return readOutlets(plug, defaultSwitch.ok ? defaultSwitch.value : Number.NaN);
  return ["on", "off", "status"].includes(actionName) ? null : [];
}

/** Returns the one switch that a terminal session must select for the run. */
export function switchOf(run: DeviceRun): Result<number, string> {
  const defaultSwitch = defaultSwitchOf(run);
  if (!defaultSwitch.ok) return defaultSwitch;
  const numbers = (outletsOf(run) ?? []).map((outlet) =>
    outlet.kind === "number" ? outlet.switch : defaultSwitch.value,
  );
  if (new Set(numbers).size > 1) return err("the outlets of a node must be on one switch");
  return ok(numbers[0] ?? defaultSwitch.value);
}

/** Reads the parameter `switch`, which applies to the plugs that name none. */
export function defaultSwitchOf({ device }: DeviceRun): Result<number, string> {
  const text = device.parameters["switch"] || "1";
  if (/^[1-9]\d{0,2}$/.test(text)) return ok(Number(text));
  return err("switch must be a number from 1 to 999");
}

/** Returns the row index (OID suffix) of a numbered outlet. */
export function rowIndexOf(
  table: OutletTable,
  outlet: Extract<Outlet, { readonly kind: "number" }>,
): string {
  return table.hasSwitches ? `${outlet.switch}.1.${outlet.outlet}` : String(outlet.outlet);
}

/** Converts a row index (OID suffix) back to plug syntax. */
export function plugAt(table: OutletTable, rowIndex: string): string {
  const [before = "", , outlet = ""] = rowIndex.split(".");
  return table.hasSwitches ? `${before}:${outlet}` : rowIndex;
}
