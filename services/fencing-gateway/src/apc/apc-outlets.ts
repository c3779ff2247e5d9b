/**
 * Where the PDUs of APC keep their outlets. They answer to several tables, and which one tells the
 * truth depends on the model, which sysObjectID names. Source: PowerNet-MIB.
 */
import type { DeviceRun } from "@quorate/fencing-gateway";

/** Column OIDs; the outlet follows. */
export interface OutletTable {
  readonly name: string;
  readonly control: string;
  readonly status: string;
  readonly names: string;
  /** Values of the control column (commands). */
  readonly commands: { readonly on: number; readonly off: number };
  /** Values of the status column. */
  readonly states: { readonly on: number; readonly off: number };
  /** An outlet has a switch before it: MasterSwitch Plus. */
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

/** Firmware without the status table: the control column says the state. */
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

const MODELS = "1.3.6.1.4.1.318.1.3.4";

/** Tables of a model in the order in which they are tried: the first that has the outlet counts. */
export function outletTables(sysObjectId: string): readonly OutletTable[] {
  const racks = [RACK_PDU, OLD_RACK_PDU, RACK_PDU_2, MASTER_SWITCH];
  switch (sysObjectId) {
    case `${MODELS}.4`:
      return [MASTER_SWITCH_PLUS, ...racks];
    case `${MODELS}.6`:
      return [RACK_PDU_2, ...racks.filter((table) => table !== RACK_PDU_2)];
    default:
      return racks;
  }
}

/** One outlet as a plug names it. */
export type Outlet =
  /** Its place in the columns, for a table with switches and for one without. */
  | { readonly kind: "number"; readonly switch: number; readonly outlet: number }
  | { readonly kind: "name"; readonly name: string };

const OUTLETS_MAX = 8;
const NUMBER = /^(?:([1-9]\d{0,2}):)?([1-9]\d{0,2})$/;

/**
 * `2`, `2,3` for a machine with two supplies, `1:2` (switch and outlet), or names; null: none of
 * these.
 */
function readOutlets(plug: string): readonly Outlet[] | null {
  const parts = plug.split(",").map((part) => part.trim());
  if (parts.length > OUTLETS_MAX || parts.some((part) => part === "" || part === "0")) return null;
  return parts.map((part) => {
    const [, before = "1", number] = NUMBER.exec(part) ?? [];
    if (number === undefined) return { kind: "name", name: part };
    return { kind: "number", switch: Number(before), outlet: Number(number) };
  });
}

/** Null: the run is about an outlet, and its plug names none. */
export function outletsOf({ plug, actionName }: DeviceRun): readonly Outlet[] | null {
  if (plug !== null) return readOutlets(plug);
  return ["on", "off", "status"].includes(actionName) ? null : [];
}

/** The end of the OID of a numbered outlet. */
export function placeOf(
  table: OutletTable,
  outlet: Extract<Outlet, { readonly kind: "number" }>,
): string {
  return table.hasSwitches ? `${outlet.switch}.1.${outlet.outlet}` : String(outlet.outlet);
}

/** The other way round, as an administrator writes it. */
export function plugAt(table: OutletTable, place: string): string {
  const [before = "", , outlet = ""] = place.split(".");
  return table.hasSwitches ? `${before}:${outlet}` : place;
}
