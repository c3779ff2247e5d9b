/** The outlets of the emulated PDU: power state, switching and injected faults. */
import type { OutletBoard } from "./pdu-mib.ts";

export interface PduOutlet {
  readonly number: number;
  readonly name: string;
}

/**
 * A fault to inject. Status queries are still answered, except with `hang`.
 * - `refuse`: answers commands with an error.
 * - `hang`: never answers.
 * - `stuck`: acknowledges commands but ignores them, and reports the true state.
 * - `lie`: acknowledges commands but ignores them, and reports the requested state.
 */
export type PduFault = "none" | "refuse" | "hang" | "stuck" | "lie";

export interface Outlets extends OutletBoard {
  /** Returns the true power state, by outlet number. */
  state(): Record<number, boolean>;
  /** Sets the fault of one outlet, or of `"all"`. `delayMs` delays every reply. */
  setFault(outlet: number | "all", fault: PduFault, delayMs?: number): void;
}

interface Socket {
  readonly outlet: PduOutlet;
  powered: boolean;
  /** The state that is reported under the `lie` fault, otherwise null. */
  claimed: boolean | null;
  fault: PduFault;
  delayMs: number;
  /** The most recently queued command. The commands for one outlet run sequentially. */
  last: Promise<unknown>;
  /**
   * The command that is being executed. If the same command arrives again, such as in a
   * retransmitted SNMP request, both get the same outcome.
   */
  current: {
    readonly command: number;
    readonly outcome: Promise<"done" | "refused" | null>;
  } | null;
}

/**
 * Creates the outlets. `onSwitch` runs when the power really changes. If `onSwitch` fails, the
 * outlet keeps its state and the command is refused.
 */
export function createOutlets(
  outlets: readonly PduOutlet[],
  onSwitch: (change: {
    readonly outlet: PduOutlet;
    readonly powered: boolean;
  }) => Promise<void> | void,
): Outlets {
  const sockets = new Map<number, Socket>(
    outlets.map((outlet) => [
      outlet.number,
      {
        outlet,
        powered: true,
        claimed: null,
        fault: "none",
        delayMs: 0,
        last: Promise.resolve(),
        current: null,
      },
    ]),
  );

  async function turn(socket: Socket, powered: boolean): Promise<void> {
    if (socket.powered === powered) return;
    await onSwitch({ outlet: socket.outlet, powered });
    socket.powered = powered;
  }

  async function carryOut(socket: Socket, command: number): Promise<"done" | "refused" | null> {
    if (socket.delayMs > 0) await pause(socket.delayMs);
    if (socket.fault === "hang") return null;
    if (socket.fault === "refuse") return "refused";
    if (socket.fault === "lie") socket.claimed = command !== 2;
    if (socket.fault !== "none") return "done";
    socket.claimed = null;
    try {
      if (command !== 1) await turn(socket, false);
      if (command !== 2) await turn(socket, true);
      return "done";
    } catch {
      return "refused";
    }
  }

  return {
    outlets,
    state: () =>
      Object.fromEntries([...sockets].map(([number, socket]) => [number, socket.powered])),
    setFault(number, fault, delayMs = 0) {
      for (const socket of sockets.values())
        if (number === "all" || socket.outlet.number === number)
          Object.assign(socket, { fault, delayMs, claimed: null });
    },
    async read(number) {
      const socket = sockets.get(number);
      if (socket === undefined) return null;
      if (socket.delayMs > 0) await pause(socket.delayMs);
      return socket.fault === "hang" ? null : (socket.claimed ?? socket.powered);
    },
    async command(number, command) {
      const socket = sockets.get(number);
      if (socket === undefined) return "refused";
      if (socket.current?.command === command) return socket.current.outcome;
      const outcome = socket.last.then(() => carryOut(socket, command));
      const current = { command, outcome };
      socket.last = outcome;
      socket.current = current;
      const result = await outcome;
      if (socket.current === current) socket.current = null;
      return result;
    },
  };
}

function pause(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}
