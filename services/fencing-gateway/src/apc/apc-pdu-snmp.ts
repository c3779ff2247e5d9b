/**
 * Adapter for APC switched PDUs over SNMP. A plug such as `2,3` is a node with two power supplies,
 * which has power while either outlet is on. The outlet table of each device is detected once and
 * cached.
 */
import type { DeviceResult, DeviceRun } from "@quorate/fencing-gateway";
import { Timer } from "@quorate/runtime/timer";
import {
  type Outlet,
  type OutletTable,
  defaultSwitchOf,
  outletTables,
  outletsOf,
  rowIndexOf,
  plugAt,
} from "./apc-outlets.ts";
import { ABORTED, type DeviceAdapter, type SecretScript, isAborted } from "../device-adapter.ts";
import { done, unsupportedAction } from "./outlet-rows.ts";
import { type SnmpTarget, readSnmpTarget } from "./snmp-parameters.ts";
import { NoSuchObject, SnmpSession, isRefusal, resultOf } from "./snmp-session.ts";
import { testWriteAccess } from "./snmp-write-access.ts";

const SYS_OBJECT_ID = "1.3.6.1.2.1.1.2.0";

interface Call {
  readonly session: SnmpSession;
  readonly run: DeviceRun;
  readonly outlets: readonly Outlet[];
}

export function createApcPduSnmp(options: { readonly secretScript: SecretScript }): DeviceAdapter {
  const running = new Set<() => void>();
  /** The detected outlet table, by device address. */
  const known = new Map<string, OutletTable>();
  return {
    async run(run, signal) {
      const { parameters: given } = run.device;
      const readSecret: SecretScript = (script) => options.secretScript(script, signal);
      const parameters = await withSecrets(given, readSecret).catch(reason);
      if (isAborted(signal)) return ABORTED;
      if (typeof parameters === "string") return { kind: "failed", detail: parameters };
      const target = readSnmpTarget(parameters);
      if (!target.ok) return { kind: "failed", detail: target.error };
      const defaultSwitch = defaultSwitchOf(run);
      if (!defaultSwitch.ok) return { kind: "failed", detail: defaultSwitch.error };
      const outlets = outletsOf(run);
      if (outlets === null) return { kind: "failed", detail: "missing or invalid plug" };
      return bounded(target.value, { run, outlets, known, running, signal });
    },
    close: () => {
      for (const stop of running) stop();
    },
  };
}

interface Bounds extends Omit<Call, "session"> {
  readonly known: Map<string, OutletTable>;
  readonly running: Set<() => void>;
  readonly signal: AbortSignal | undefined;
}

/** Performs the run and enforces its timeout, regardless of what the device or the library does. */
function bounded(
  target: SnmpTarget,
  { run, outlets, known, running, signal }: Bounds,
): Promise<DeviceResult> {
  const session = new SnmpSession(target, run.timeoutMs);
  const address = `${target.host} ${target.port}`;
  return new Promise((resolve) => {
    const end = (result: DeviceResult): void => {
      timer.cancel();
      signal?.removeEventListener("abort", abort);
      if (running.delete(stop)) session.close();
      resolve(result);
    };
    const stop = (): void =>
      end({ kind: "unknown", detail: "aborted: the fencing-gateway is stopping" });
    const abort = (): void => end(ABORTED);
    signal?.addEventListener("abort", abort);
    const late = { kind: "unknown", detail: `no answer within ${run.timeoutMs} ms` } as const;
    const timer = new Timer(() => end(late), run.timeoutMs);
    running.add(stop);
    const call = { session, run, outlets };
    perform(call, known.get(address) ?? null)
      .then(({ table, result }) => {
        if (table !== null) known.set(address, table);
        end(result);
      })
      .catch((error: unknown) => {
        if (isAborted(signal)) return; // closing the session fails its open requests
        known.delete(address); // the device may have been replaced by another model
        end(resultOf(error, target));
      });
  });
}

interface Performed {
  readonly table: OutletTable | null;
  readonly result: DeviceResult;
}

async function perform(call: Call, known: OutletTable | null): Promise<Performed> {
  const { session, run } = call;
  const { actionName } = run;
  if (actionName === "monitor") {
    await session.get(SYS_OBJECT_ID);
    return { table: known, result: done("answers") };
  }
  if (!["on", "off", "status", "list"].includes(actionName))
    return { table: known, result: unsupportedAction(actionName) };
  const table = known ?? (await findTable(call));
  if (actionName === "list") return { table, result: await list(session, table) };
  const rowIndexes = await Promise.all(
    call.outlets.map((outlet) => findRowIndex(session, table, outlet)),
  );
  if (run.checksPermission === true) return { table, result: await testWriteAccess(session) };
  if (actionName === "status")
    return { table, result: await readPower(session, table, rowIndexes) };
  const command = table.commands[actionName === "on" ? "on" : "off"];
  for (const rowIndex of rowIndexes) await session.set(`${table.control}.${rowIndex}`, command);
  return { table, result: done("accepted") };
}

/**
 * Finds the outlet table that the device uses, by querying one outlet in each table that the
 * device's model may have. The queried outlet is the first one that the plug gives by number, or
 * outlet 1 if the plug gives no number.
 */
async function findTable({ session, outlets }: Call): Promise<OutletTable> {
  const model = String(await session.get(SYS_OBJECT_ID));
  const numbered = outlets.find((outlet) => outlet.kind === "number");
  const meant = numbered ?? { kind: "number", switch: 1, outlet: 1 };
  for (const table of outletTables(model)) {
    try {
      await session.get(`${table.status}.${rowIndexOf(table, meant)}`);
      return table;
    } catch (error) {
      if (!isRefusal(error)) throw error;
    }
  }
  throw new NoSuchObject(
    `no outlet ${meant.outlet} in any known table of the model ${model}: check the plug, and ` +
      "that the device is a switched APC PDU",
  );
}

async function findRowIndex(
  session: SnmpSession,
  table: OutletTable,
  outlet: Outlet,
): Promise<string> {
  if (outlet.kind === "number") {
    if (table.hasSwitches || outlet.switch === 1) return rowIndexOf(table, outlet);
    throw new NoSuchObject(
      `no outlet ${outlet.switch}:${outlet.outlet}: the device has one switch`,
    );
  }
  if (table.names === null)
    throw new NoSuchObject(`no outlet ${outlet.name}: this device takes only outlet numbers`);
  const rows = await session.column(table.names);
  const found = rows.filter(({ value }) => String(value) === outlet.name);
  if (found.length === 1) return found[0]!.rowIndex;
  throw new NoSuchObject(`${found.length} outlets have the name ${outlet.name}`);
}

async function list(session: SnmpSession, table: OutletTable): Promise<DeviceResult> {
  const rows = await session.column(table.names ?? table.status);
  const outlets = rows.map(({ rowIndex, value }) => ({
    plug: plugAt(table, rowIndex),
    alias: table.names === null ? "" : String(value),
  }));
  return {
    kind: "done",
    powered: null,
    targets: outlets.map(({ plug }) => plug),
    list: outlets,
    detail: `${rows.length} outlets`,
  };
}

async function readPower(
  session: SnmpSession,
  table: OutletTable,
  rowIndexes: readonly string[],
): Promise<DeviceResult> {
  const values: unknown[] = [];
  for (const rowIndex of rowIndexes) values.push(await session.get(`${table.status}.${rowIndex}`));
  const isOff = values.every((value) => value === table.states.off);
  const powered = values.includes(table.states.on) ? true : isOff ? false : null;
  const said = `unexpected status ${values.map(String).join(", ")}`;
  const detail = powered === null ? said : powered ? "on" : "off";
  return { kind: "done", powered, targets: [], detail };
}

/** Runs the configured password scripts; their output overrides the password parameters. */
async function withSecrets(
  parameters: Readonly<Record<string, string>>,
  read: SecretScript,
): Promise<Readonly<Record<string, string>>> {
  const filled: Record<string, string> = { ...parameters };
  const scripts = [
    ["passwd_script", "password"],
    ["password_script", "password"],
    ["snmp_priv_passwd_script", "snmp_priv_passwd"],
  ] as const;
  for (const [script, name] of scripts) {
    const path = parameters[script];
    if (path !== undefined && path !== "") filled[name] = await read(path);
  }
  return filled;
}

function reason(error: unknown): string {
  return error instanceof Error ? error.message : "a secret could not be read";
}
