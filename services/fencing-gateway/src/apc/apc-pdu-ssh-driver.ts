/**
 * Drives APC PDUs over SSH, through the menu of older firmware or the command line (`apc>`) of
 * newer firmware. A PDU allows one session at a time, so we always log out. Menu options are
 * matched by name, because their numbers vary. Source: APC's user's guides for the AP79xx and
 * AP89xx.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { DeviceResult, DeviceRun } from "@quorate/fencing-gateway";
import type { Terminal } from "../ssh/ssh-terminal.ts";

const ENTER = "\r";
const TO_MAIN_MENU = "\u0003";
const LEAVE_MS_MAX = 2_000;
/** Maximum number of menu levels or pages to step through. */
const STEPS_MAX = 8;
const OUTLET_MENU_PATH = [
  /^Device Manager/i,
  /^Outlet Management/i,
  /^Outlet Control/i,
  /^Outlet Manager/i,
];

interface OutletRow {
  readonly number: string;
  readonly name: string;
  readonly powered: boolean;
}

/** `plugs` are outlet numbers or names, as configured. */
export async function driveApcMenu(
  terminal: Terminal,
  { actionName }: DeviceRun,
  plugs: readonly string[],
): Promise<DeviceResult> {
  const first = await terminal.read(isWaiting);
  const dialogue = /apc>\s*$/i.test(first) ? new CommandLine(terminal) : new Menu(terminal, first);
  try {
    if (actionName === "monitor") {
      if (dialogue instanceof CommandLine || leadsToOutlets(first))
        return done({ detail: "answers" });
      return { kind: "unverified", detail: "the menu has no outlet control" };
    }
    const rows = await dialogue.outlets();
    if (actionName === "list") {
      if (rows.length > 0) return listed(rows);
      return { kind: "unverified", detail: "the device lists no outlets" };
    }
    const found: OutletRow[] = [];
    for (const plug of plugs) {
      const [row, ...others] = rowsOf(rows, plug);
      if (row === undefined) return { kind: "failed", detail: `no outlet ${plug}` };
      if (others.length > 0) {
        const detail = `${others.length + 1} outlets have the name ${plug}`;
        return { kind: "failed", detail };
      }
      found.push(row);
    }
    if (actionName === "status") {
      const powered = found.some((row) => row.powered);
      return done({ powered, detail: powered ? "on" : "off" });
    }
    if (actionName !== "on" && actionName !== "off") {
      const detail = `action ${actionName} must be one of on, off, status, list, monitor`;
      return { kind: "failed", detail };
    }
    for (const row of found) {
      if (await dialogue.command(row, actionName)) continue;
      return { kind: "unverified", detail: `outlet ${row.number}: the command was not accepted` };
    }
    return done({ detail: "accepted" });
  } finally {
    // The result is already known, so wait only briefly for the logout.
    await Promise.race([dialogue.leave().catch(() => undefined), sleep(LEAVE_MS_MAX)]);
  }
}

function leadsToOutlets(screen: string): boolean {
  const hasOption = OUTLET_MENU_PATH.some((label) => optionOf(screen, label) !== null);
  return hasOption || menuRows(screen).length > 0;
}

/**
 * Returns the outlets that match a plug, by number or else by name. The caller rejects a name that
 * matches several outlets, because switching only one of them would leave the others on.
 */
function rowsOf(rows: readonly OutletRow[], plug: string): readonly OutletRow[] {
  const numbered = rows.find(({ number }) => number === plug);
  return numbered === undefined ? rows.filter(({ name }) => name === plug) : [numbered];
}

function done(output: { readonly powered?: boolean; readonly detail: string }): DeviceResult {
  return { kind: "done", powered: null, targets: [], ...output };
}

function listed(rows: readonly OutletRow[]): DeviceResult {
  return {
    kind: "done",
    powered: null,
    targets: rows.map(({ number }) => number),
    list: rows.map(({ name, number }) => ({ plug: number, alias: name })),
    detail: `${rows.length} outlets`,
  };
}

/** True if the device has finished printing and is waiting for input. */
function isWaiting(screen: string): boolean {
  return /(?:^|[\r\n])\s*(?:apc)?>\s*$/i.test(screen) || isPaused(screen);
}

function isPaused(screen: string): boolean {
  return /to continue[^\r\n]*$/i.test(screen);
}

class Menu {
  readonly #terminal: Terminal;
  #screen: string;
  /** True if the current screen is the outlet list, where a number selects an outlet. */
  #isAtOutlets = false;

  constructor(terminal: Terminal, screen: string) {
    this.#terminal = terminal;
    this.#screen = screen;
  }

  /** Navigates from the main menu to the outlet list and parses it. */
  async outlets(): Promise<readonly OutletRow[]> {
    for (let step = 0; step < STEPS_MAX; step += 1) {
      const rows = menuRows(this.#screen);
      this.#isAtOutlets = rows.length > 0;
      if (this.#isAtOutlets) return rows;
      const next = OUTLET_MENU_PATH.map((label) => optionOf(this.#screen, label)).find(
        (option) => option !== null,
      );
      if (next === undefined) return [];
      await this.#choose(next);
    }
    return [];
  }

  async command({ number }: OutletRow, action: "on" | "off"): Promise<boolean> {
    if (!this.#isAtOutlets) {
      await this.#toMainMenu();
      await this.outlets();
    }
    if (!this.#isAtOutlets) return false;
    this.#isAtOutlets = false;
    await this.#choose(number);
    const control = optionOf(this.#screen, /^Control/i);
    if (control === null) return false;
    await this.#choose(control);
    const order = optionOf(this.#screen, action === "on" ? /^Immediate On/i : /^Immediate Off/i);
    if (order === null) return false;
    await this.#send(`${order}${ENTER}`);
    if (!/yes/i.test(this.#screen)) return false;
    await this.#send(`YES${ENTER}`);
    const isAccepted = /success|issued/i.test(this.#screen);
    if (isPaused(this.#screen)) await this.#send(ENTER);
    return isAccepted;
  }

  async leave(): Promise<void> {
    await this.#toMainMenu();
    const logout = optionOf(this.#screen, /^Logout/i);
    if (logout !== null) this.#terminal.send(`${logout}${ENTER}`);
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
    this.#terminal.send(text);
    this.#screen = await this.#terminal.read(isWaiting);
  }
}

/**
 * Parses rows like `2- node2 ON`. The state must be in capitals, because `1- Immediate On` is a
 * command.
 */
function menuRows(screen: string): readonly OutletRow[] {
  const rows = screen.matchAll(/^\s*(\d+)-\s+(.+?)\s+(ON|OFF)\*?\s*$/gm);
  return [...rows].map(([, number = "", name = "", state = ""]) => ({
    number,
    name,
    powered: state === "ON",
  }));
}

/** Returns the number of the menu option whose name matches `label`. */
function optionOf(screen: string, label: RegExp): string | null {
  const options = screen.matchAll(/^\s*(\d+)-\s+(.+?)\s*$/gm);
  const found = [...options].find(([, , name = ""]) => label.test(name));
  return found?.[1] ?? null;
}

class CommandLine {
  readonly #terminal: Terminal;

  constructor(terminal: Terminal) {
    this.#terminal = terminal;
  }

  async outlets(): Promise<readonly OutletRow[]> {
    const output = await this.#execute("olStatus all");
    const rows = output.matchAll(/^\s*(\d+):\s*(.*?)\s*:\s*(On|Off)\b/gim);
    return [...rows].map(([, number = "", name = "", state = ""]) => ({
      number,
      name,
      powered: state.toLowerCase() === "on",
    }));
  }

  async command({ number }: OutletRow, action: "on" | "off"): Promise<boolean> {
    return /^E000:/m.test(await this.#execute(`${action === "on" ? "olOn" : "olOff"} ${number}`));
  }

  leave(): Promise<void> {
    this.#terminal.send(`exit${ENTER}`);
    return Promise.resolve();
  }

  async #execute(command: string): Promise<string> {
    this.#terminal.send(`${command}${ENTER}`);
    return this.#terminal.read(isWaiting);
  }
}
