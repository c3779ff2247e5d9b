/** The fence device of the systemd machines: an HTTP power switch that records its commands. */
import { createServer } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import type { SystemdMachine } from "./machine.ts";
import { TEST_ADDRESS } from "./network.ts";

const PORT = 80;

export interface PowerCommand {
  readonly node: string;
  readonly command: "on" | "off";
  /** The address of the node that sent the command. */
  readonly from: string;
  /** The wall-clock time of the command. */
  readonly atMs: number;
  /** False if the machine was already in the requested state. */
  readonly changed: boolean;
}

export type RequestTime = (action: string, node: string) => number;

export interface PowerSwitch {
  readonly address: string;
  /** The `on` and `off` commands so far. Status queries are not recorded. */
  readonly commands: readonly PowerCommand[];
  /** Answers every request with an error during `work`. */
  failDuring(work: () => Promise<void>): Promise<void>;
  /** Exchanges the power cables of two machines during `work`. */
  swapDuring(nodes: readonly [string, string], work: () => Promise<void>): Promise<void>;
  /** Makes every request wait this long before it takes effect. */
  setRequestTime(ms: number | RequestTime): void;
  close(): void;
}

export type Outlet = Pick<SystemdMachine, "isOn" | "powerOn" | "powerCut">;

export async function startPowerSwitch(
  machines: ReadonlyMap<string, Outlet>,
  address: string = TEST_ADDRESS,
): Promise<PowerSwitch> {
  const commands: PowerCommand[] = [];
  let isFailing = false;
  const swapped = new Map<string, string>();
  let requestMs: RequestTime | null = null;
  const answer = async (path: string, from: string): Promise<string> => {
    const [, what = "", node = ""] = path.split("/");
    if (requestMs !== null) await sleep(requestMs(what, node));
    if (isFailing) throw new Error("internal error");
    if (what === "list") return [...machines.keys()].join("\n");
    const machine = machines.get(swapped.get(node) ?? node);
    if (machine === undefined) throw new Error(`there is no machine "${node}"`);
    if (what === "on" || what === "off") {
      const changed = machine.isOn() !== (what === "on");
      commands.push({ node, command: what, from, atMs: Date.now(), changed });
      if (what === "off") await machine.powerCut();
      else void machine.powerOn().catch(() => undefined); // do not wait for the boot
    }
    return machine.isOn() ? "on" : "off";
  };
  const server = createServer((request, response) => {
    const from = request.socket.remoteAddress ?? "";
    answer(request.url ?? "", from).then(
      (text) => response.end(`${text}\n`),
      (error: Error) => response.writeHead(404).end(`${error.message}\n`),
    );
  });
  await new Promise<void>((resolve, reject) => {
    server.once("error", reject);
    server.listen(PORT, address, resolve);
  });
  return {
    address,
    commands,
    async failDuring(work) {
      isFailing = true;
      try {
        await work();
      } finally {
        isFailing = false;
      }
    },
    async swapDuring([one, other], work) {
      swapped.set(one, other).set(other, one);
      try {
        await work();
      } finally {
        swapped.clear();
      }
    },
    setRequestTime(ms) {
      requestMs = typeof ms === "number" ? () => ms : ms;
    },
    close() {
      server.close();
      server.closeAllConnections();
    },
  };
}
