/** The command line of an APC PDU with firmware 5 or later. */
import { err } from "@quorate/core";
import type { DeviceResult } from "@quorate/fencing-gateway";
import type { ApcSession } from "./apc-menu.ts";
import { type OutletList, type OutletRow, checkedList, done } from "./outlet-rows.ts";
import { ENTER, linesOf, quoted } from "./terminal-text.ts";

/** `2: name: On`. The name may contain colons. An asterisk marks a pending command. */
const ROW = /^(\d+):(.*):\s*([^:]*)$/;
const STATE = /^(On|Off)\s*\*?$/i;
const ERROR = /^E(?!000)\d{3}:/;
/** The banner shows the type of the account. */
const USER_TYPE = /^Location\s*:.*\sUser\s*:\s*(.*)$/;
const MAY_SWITCH = /^(?:Super User|Administrator|Device|Outlet)\b/i;
const MAY_NOT_SWITCH = /^(?:Read|Network)[- ]Only\b/i;

export class ApcCommandLine {
  readonly #session: ApcSession;

  constructor(session: ApcSession) {
    this.#session = session;
  }

  async outlets(): Promise<OutletList> {
    const lines = await this.#execute("olStatus", "all");
    const error = errorIn(lines);
    return error === null ? checkedList(lines.flatMap(rowsOf)) : err(error);
  }

  /** Returns the reason for a refusal, or null. */
  async command(number: number, powered: boolean): Promise<string | null> {
    const lines = await this.#execute(powered ? "olOn" : "olOff", String(number));
    const isAccepted = lines.some((line) => line.startsWith("E000:"));
    return errorIn(lines) ?? (isAccepted ? null : "the command was not accepted");
  }

  /** An account of the type Outlet sees only the outlets that it may switch. */
  permission(): DeviceResult {
    const [type = ""] = linesOf(this.#session.first).flatMap(
      (line) => USER_TYPE.exec(line)?.[1] ?? [],
    );
    if (MAY_SWITCH.test(type)) return { ...done("may switch"), maySwitch: true };
    if (!MAY_NOT_SWITCH.test(type)) return done("the type of the account is unknown");
    const detail = `the account has the type ${quoted(type)}. Use a Device or Outlet user`;
    return { ...done(detail), maySwitch: false };
  }

  leave(): Promise<void> {
    this.#session.terminal.send(`exit${ENTER}`);
    return Promise.resolve();
  }

  async #execute(command: string, outlets: string): Promise<readonly string[]> {
    const { terminal, isWaiting, unit } = this.#session;
    terminal.send(`${command} ${unit === 1 ? "" : `${unit}:`}${outlets}${ENTER}`);
    return linesOf(await terminal.read(isWaiting));
  }
}

function errorIn(lines: readonly string[]): string | null {
  const line = lines.find((one) => ERROR.test(one));
  return line === undefined ? null : `the device answered ${quoted(line)}`;
}

function rowsOf(line: string): readonly OutletRow[] {
  const [, number, name = "", text = ""] = ROW.exec(line) ?? [];
  if (number === undefined) return [];
  const state = STATE.exec(text)?.[1]?.toLowerCase();
  const powered = state === undefined ? null : state === "on";
  return [{ number: Number(number), name: name.trim(), powered }];
}
