/**
 * The menus of an APC PDU with firmware 2 or 3. Options are matched by name, because their numbers
 * vary with the model and the account.
 */
import { err } from "@quorate/core";
import type { DeviceResult } from "@quorate/fencing-gateway";
import type { Terminal } from "../ssh/ssh-terminal.ts";
import { type OutletList, type OutletRow, checkedList, done } from "./outlet-rows.ts";
import { ENTER, lastLine, linesOf } from "./terminal-text.ts";

export interface ApcSession {
  readonly terminal: Terminal;
  /** True if the device has finished printing and is waiting for input. */
  readonly isWaiting: (screen: string) => boolean;
  /** The output after the login. */
  readonly first: string;
  /** The number of the PDU in its chain. */
  readonly unit: number;
}

const TO_MAIN_MENU = "\u0003";
/** Maximum number of menu levels or pages to step through. */
const STEPS_MAX = 8;
const OUTLET_MENU_PATH = [
  /^Device Manager/i,
  /^Outlet Management/i,
  /^Outlet Control/i,
  /^Outlet Manager/i,
];
/** The device manager of this model has an option for each unit, with the unit's number. */
const CHAINED_UNIT = /MasterSwitch plus/i;
const OPTION = /^(\d+)-\s+(.+)$/;
/**
 * `2- node2 ON`. The name may be blank. The state must be in capitals, because `1- Immediate On` is
 * a command.
 */
const ROW = /^(\d+)-\s+(.*\S|)\s+(ON|OFF)\*?$/;

export function isMenu(screen: string): boolean {
  return lastLine(screen) === ">" || isPaused(screen) || optionOf(screen, /^Logout/i) !== null;
}

export function isPaused(screen: string): boolean {
  return /to continue[^\r\n]*$/i.test(screen);
}

export class ApcMenu {
  readonly #session: ApcSession;
  #screen: string;
  /** True if the current screen is the unit's outlet list, where a number selects an outlet. */
  #isAtOutlets = false;

  constructor(session: ApcSession) {
    this.#session = session;
    this.#screen = session.first;
  }

  leadsToOutlets(): boolean {
    return nextOption(this.#screen) !== null || menuRows(this.#screen).length > 0;
  }

  /** Navigates from the main menu to the outlet list and parses it. */
  async outlets(): Promise<OutletList> {
    const { unit } = this.#session;
    let selected: number | null = null;
    for (let step = 0; step < STEPS_MAX && menuRows(this.#screen).length === 0; step += 1) {
      const units = optionsOf(this.#screen, CHAINED_UNIT);
      if (units.length > 0 && !units.includes(String(unit))) return err(`no switch ${unit}`);
      const next = units.length > 0 ? String(unit) : nextOption(this.#screen);
      if (next === null) break;
      if (units.length > 0) selected = unit;
      await this.#choose(next);
    }
    if (unit !== (selected ?? 1)) return err(`no switch ${unit}: the device has one switch`);
    const list = checkedList(menuRows(this.#screen));
    this.#isAtOutlets = list.ok;
    return list;
  }

  /** Returns the reason for a refusal, or null. */
  async command(number: number, powered: boolean): Promise<string | null> {
    const label = powered ? "Immediate On" : "Immediate Off";
    const option = await this.#findCommand(number, label);
    if (option === null) return `the menu does not offer ${label}`;
    await this.#send(`${option}${ENTER}`);
    if (!/yes/i.test(this.#screen)) return "the command was not accepted";
    await this.#send(`YES${ENTER}`);
    const isAccepted =
      /success|issued/i.test(this.#screen) && !/\b(?:not|unsuccessful)\b/i.test(this.#screen);
    if (isPaused(this.#screen)) await this.#send(ENTER);
    return isAccepted ? null : "the command was not accepted";
  }

  /** Takes the path of a fencing, and stops before it would choose the command. */
  async permission(numbers: readonly number[]): Promise<DeviceResult> {
    for (const number of numbers) {
      if ((await this.#findCommand(number, "Immediate Off")) !== null) continue;
      const detail = `the account's menu does not offer Immediate Off for outlet ${number}`;
      return { ...done(detail), maySwitch: false };
    }
    return { ...done("may switch"), maySwitch: true };
  }

  async leave(): Promise<void> {
    await this.#toMainMenu();
    const logout = optionOf(this.#screen, /^Logout/i);
    if (logout !== null) this.#session.terminal.send(`${logout}${ENTER}`);
  }

  /** Opens the commands of an outlet, and returns the option with this label. */
  async #findCommand(number: number, label: string): Promise<string | null> {
    if (!this.#isAtOutlets) {
      await this.#toMainMenu();
      await this.outlets();
    }
    if (!this.#isAtOutlets) return null;
    this.#isAtOutlets = false;
    await this.#choose(String(number));
    // If the device has ignored the choice, the name of another outlet could pass for an option
    if (menuRows(this.#screen).length > 0) return null;
    const command = new RegExp(`^${label}`, "i");
    // An account that may not configure outlets gets the commands at once
    const control = optionOf(this.#screen, /^(?:Outlet )?Control/i);
    if (optionOf(this.#screen, command) === null && control !== null) await this.#choose(control);
    return optionOf(this.#screen, command);
  }

  async #toMainMenu(): Promise<void> {
    for (let step = 0; step < STEPS_MAX; step += 1) {
      if (optionOf(this.#screen, /^Logout/i) !== null) return;
      await this.#send(TO_MAIN_MENU);
    }
  }

  async #choose(option: string): Promise<void> {
    await this.#send(`${option}${ENTER}`);
    // Long lists are paginated.
    for (let page = 0; page < STEPS_MAX && isPaused(this.#screen); page += 1) {
      const before = this.#screen;
      await this.#send(ENTER);
      this.#screen = `${before}\n${this.#screen}`;
    }
  }

  async #send(text: string): Promise<void> {
    const { terminal, isWaiting } = this.#session;
    terminal.send(text);
    this.#screen = await terminal.read(isWaiting);
  }
}

function menuRows(screen: string): readonly OutletRow[] {
  return linesOf(screen).flatMap((line) => {
    const [, number, name = "", state] = ROW.exec(line) ?? [];
    return number === undefined ? [] : { number: Number(number), name, powered: state === "ON" };
  });
}

function nextOption(screen: string): string | null {
  return OUTLET_MENU_PATH.flatMap((label) => optionsOf(screen, label))[0] ?? null;
}

function optionOf(screen: string, label: RegExp): string | null {
  return optionsOf(screen, label)[0] ?? null;
}

/** Returns the numbers of the menu options whose name matches `label`. */
function optionsOf(screen: string, label: RegExp): readonly string[] {
  return linesOf(screen).flatMap((line) => {
    const [, number, name = ""] = OPTION.exec(line) ?? [];
    return number !== undefined && label.test(name) ? number : [];
  });
}
