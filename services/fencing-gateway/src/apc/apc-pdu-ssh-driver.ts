/**
 * Drives APC PDUs over SSH, through the menu of older firmware or the command line (`apc>`) of
 * newer firmware. A PDU allows one session at a time, so we always log out. Source: APC's user's
 * guides for the AP79xx and AP89xx.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { DeviceResult, DeviceRun } from "@quorate/fencing-gateway";
import type { Terminal } from "../ssh/ssh-terminal.ts";
import { ApcCommandLine } from "./apc-command-line.ts";
import { ApcMenu, isMenu, isPaused } from "./apc-menu.ts";
import { type Outlet, outletsOf, switchOf } from "./apc-outlets.ts";
import {
  type OutletList,
  commandResult,
  done,
  findRows,
  listResult,
  statusResult,
  unsupportedAction,
} from "./outlet-rows.ts";
import { isConfiguredPrompt, lastLine } from "./terminal-text.ts";

const LEAVE_MS_MAX = 2_000;
/** `>` in a menu; `apc>` or `user@apc>` on the command line. */
const PROMPT = /^[\w.@-]*>$/;

export async function driveApcMenu(terminal: Terminal, run: DeviceRun): Promise<DeviceResult> {
  const unit = switchOf(run);
  const isWaiting = (screen: string): boolean => {
    const line = lastLine(screen);
    return PROMPT.test(line) || isConfiguredPrompt(line, run) || isPaused(screen);
  };
  const first = await terminal.read(isWaiting);
  const session = { terminal, isWaiting, first, unit: unit.ok ? unit.value : 1 };
  const dialogue = isMenu(first) ? new ApcMenu(session) : new ApcCommandLine(session);
  try {
    return unit.ok ? await perform(dialogue, run) : { kind: "failed", detail: unit.error };
  } finally {
    // The result is already known, so wait only briefly for the logout.
    await Promise.race([dialogue.leave().catch(() => undefined), sleep(LEAVE_MS_MAX)]);
  }
}

async function perform(dialogue: ApcMenu | ApcCommandLine, run: DeviceRun): Promise<DeviceResult> {
  const { actionName } = run;
  if (actionName === "monitor") {
    if (dialogue instanceof ApcCommandLine || dialogue.leadsToOutlets()) return done("answers");
    return { kind: "unverified", detail: "the menu has no outlet control" };
  }
  if (!["on", "off", "status", "list"].includes(actionName)) return unsupportedAction(actionName);
  const list = await dialogue.outlets();
  const plugs = run.plug?.split(",") ?? [];
  const outlets = (outletsOf(run) ?? []).map((one, at) => byNumberOrName(one, plugs[at]!, list));
  if (actionName === "list") return listResult(list);
  if (actionName === "status" && run.checksPermission !== true) return statusResult(list, outlets);
  const rows = list.ok ? findRows(list.value, outlets) : list;
  if (!rows.ok) return { kind: "failed", detail: rows.error };
  const numbers = rows.value.map(({ number }) => number);
  if (run.checksPermission === true) return dialogue.permission(numbers);
  return commandResult(numbers, (number) => dialogue.command(number, actionName === "on"));
}

/** If no outlet has the number, the plug as it is written may be the name of one. */
function byNumberOrName(outlet: Outlet, plug: string, list: OutletList): Outlet {
  if (outlet.kind === "name" || !list.ok) return outlet;
  const isListed = list.value.some(({ number }) => number === outlet.outlet);
  return isListed ? outlet : { kind: "name", name: plug.trim() };
}
