/**
 * Device access for the standalone power commands (see power-main.ts). The commands use the same
 * logic as fencing, so an outlet counts as off only when a status query confirms that. Any other
 * outcome throws an error with the device's answer.
 */
import { randomUUID } from "node:crypto";
import { join } from "node:path";
import {
  type FenceAction,
  type FenceDevice,
  type FenceReply,
  createFencingCore,
} from "@quorate/fencing-gateway";
import { DATA_DIRECTORY, silentLogger, systemClock } from "@quorate/runtime";
import { createAdapters } from "../adapters.ts";
import { createGateway } from "../gateway.ts";
import { createHostKeyStore } from "../ssh/host-key-store.ts";

export interface PowerSwitch {
  turn(device: FenceDevice, target: string, action: "on" | "off" | "reboot"): Promise<void>;
  /** Returns true if the power is on, or null if the device does not report it. */
  status(device: FenceDevice, target: string): Promise<boolean | null>;
  /** Rejects unless all devices respond. Returns a message for each changed SSH host key. */
  monitor(devices: readonly FenceDevice[]): Promise<readonly string[]>;
  close(): Promise<void>;
}

const TIMEOUT_MS = 120_000;

export function createPowerSwitch(): PowerSwitch {
  const hostKeys = createHostKeyStore({
    seenFile: process.env["QUORATE_POWER_HOST_KEYS"] ?? join(DATA_DIRECTORY, "power-host-keys"),
    warn: (message) => process.stderr.write(`warning: ${message}\n`),
  });
  const adapters = createAdapters({ agentDirectories: ["/usr/sbin"], hostKeys });
  const gateway = createGateway({
    core: createFencingCore({ node: "", stored: { authority: null, ledger: [] } }),
    store: { write: () => Promise.resolve() },
    adapters,
    log: silentLogger,
    clock: systemClock,
  });

  async function ask(
    device: FenceDevice,
    target: string | null,
    action: FenceAction,
  ): Promise<FenceReply> {
    const reply = await gateway.ask({
      authority: { term: 1, view: 1 },
      fenceId: randomUUID(),
      action,
      target,
      targetBootId: null,
      devices: [device],
      timeoutMs: TIMEOUT_MS,
      // No command depends on this query
      ...(action === "status" ? { isAdvisory: true } : {}),
    });
    if (reply.outcome === "succeeded") return reply;
    if (action === "monitor" && reply.hasChangedHostKey === true) return reply;
    throw new Error(`${action}: ${reply.outcome}: ${reply.detail}`);
  }

  return {
    async turn(device, target, action) {
      for (const one of action === "reboot" ? (["off", "on"] as const) : [action]) {
        await ask(device, target, one);
      }
    },
    status: async (device, target) => (await ask(device, target, "status")).powered,
    async monitor(devices) {
      const replies = await Promise.all(devices.map((device) => ask(device, null, "monitor")));
      return replies.filter((one) => one.hasChangedHostKey).map(({ detail }) => detail);
    },
    async close() {
      await gateway.stop();
      await adapters.close();
    },
  };
}
