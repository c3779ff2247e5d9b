/**
 * Drives Baytech RPC power strips over SSH. A strip is selected at the `Enter Request` prompt and
 * then takes commands at its own prompt (`RPC-28A>`). A plug is an outlet number or `strip:outlet`.
 */
import type { DeviceResult, DeviceRun } from "@quorate/fencing-gateway";
import type { Terminal } from "../ssh/ssh-terminal.ts";

const ENTER = "\r";
const NUMBERED = /^(?:\d{1,3}:)?[1-9]\d{0,2}$/;

export async function driveBaytech(
  terminal: Terminal,
  { actionName }: DeviceRun,
  plugs: readonly string[],
): Promise<DeviceResult> {
  await terminal.read((screen) => /Enter Request[^\r\n]*$/i.test(screen));
  if (actionName === "monitor") {
    terminal.send(`T${ENTER}`);
    return done("answers", null);
  }
  // A command without an outlet number would apply to every outlet.
  const unnumbered = plugs.find((plug) => !NUMBERED.test(plug));
  if (unnumbered !== undefined) {
    return {
      kind: "failed",
      detail: `no outlet ${unnumbered}: this device takes only outlet numbers`,
    };
  }
  const places = plugs.map(parsePlug);
  const strip = places[0]?.strip ?? "1";
  if (places.some((place) => place.strip !== strip)) {
    return { kind: "failed", detail: "the outlets of a node must be on one strip" };
  }
  const order = async (text: string): Promise<string> => {
    terminal.send(`${text}${ENTER}`);
    return terminal.read(isAtPrompt);
  };
  await order(strip);
  const outlets = places.map(({ outlet }) => outlet);
  switch (actionName) {
    case "on":
    case "off":
      for (const outlet of outlets) {
        const asked = await order(`${actionName === "on" ? "On" : "Off"} ${outlet}`);
        if (/Y\/N[^\r\n]*$/i.test(asked)) await order("Y");
      }
      return done("accepted", null);
    case "status":
      return readPower(await order("Status"), outlets);
    case "list": {
      const rows = [...outletRows(await order("Status")).keys()];
      if (rows.length === 0) return { kind: "unverified", detail: "the device lists no outlets" };
      return { kind: "done", powered: null, targets: rows, detail: `${rows.length} outlets` };
    }
    default: {
      const detail = `action ${actionName} must be one of on, off, status, list, monitor`;
      return { kind: "failed", detail };
    }
  }
}

function parsePlug(plug: string): { readonly strip: string; readonly outlet: string } {
  const [before = "", after] = plug.split(":");
  return after === undefined ? { strip: "1", outlet: before } : { strip: before, outlet: after };
}

function isAtPrompt(screen: string): boolean {
  return /(?:^|[\r\n])RPC[^\r\n>]*>\s*$/i.test(screen) || /Y\/N[^\r\n]*$/i.test(screen);
}

function readPower(screen: string, outlets: readonly string[]): DeviceResult {
  const rows = outletRows(screen);
  const missing = outlets.find((outlet) => !rows.has(outlet));
  if (missing !== undefined) return { kind: "failed", detail: `no outlet ${missing}` };
  const powered = outlets.some((outlet) => rows.get(outlet) === true);
  return done(powered ? "on" : "off", powered);
}

/** Parses rows like `2)...node2 : On`, or table rows that end with the state. */
function outletRows(screen: string): ReadonlyMap<string, boolean> {
  const rows = screen.matchAll(/^\s*(\d+)\)?[.\s].*?[:\s]\s*(On|Off)\s*$/gim);
  return new Map([...rows].map(([, number = "", state = ""]) => [number, /on/i.test(state)]));
}

function done(detail: string, powered: boolean | null): DeviceResult {
  return { kind: "done", powered, targets: [], detail };
}
