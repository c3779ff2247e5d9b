/**
 * Measures which result the fencing-gateway reports when a fence device is faulty. The device is
 * emulated, so the true power state is known. Throws if the gateway reports a success that did not
 * happen.
 */
import { type FenceReply, createFencingCore } from "@quorate/fencing-gateway";
import { silentLogger, systemClock } from "@quorate/runtime";
import { createAdapters } from "../../services/fencing-gateway/src/adapters.ts";
import { createGateway } from "../../services/fencing-gateway/src/gateway.ts";
import type { Condition, MeasuredDevice, Setting } from "./device-fault-cases.ts";
import { OWN_AGENTS, type OwnAgent, startOwnDevice } from "./builtin-devices.ts";
import {
  THIRD_PARTY_AGENTS,
  type ThirdPartyAgent,
  startThirdPartyDevice,
} from "./third-party-devices.ts";

export const AGENTS = [...OWN_AGENTS, ...THIRD_PARTY_AGENTS] as const;
export type Agent = OwnAgent | ThirdPartyAgent;
export const OUTCOMES = ["done", "failed", "unknown"] as const;
export type Outcome = (typeof OUTCOMES)[number];

const ORDER_MS = 120_000;
/** The action timeout when the device does not answer. SNMP has its own timeouts. */
const SILENCE = "15s";
const IS_SILENT: readonly Condition[] = [
  "hangs",
  "breaks off midway",
  "silent at first",
  "answers garbage",
];

export async function measure(agent: Agent, setting: Setting): Promise<Outcome> {
  const { action, condition } = setting;
  const device = await (isOwn(agent)
    ? startOwnDevice(agent, setting)
    : startThirdPartyDevice(agent, setting));
  const adapters = createAdapters({ agentDirectories: device.agentDirectories });
  const gateway = createGateway({
    core: createFencingCore({ node: "node1", stored: { authority: null, ledger: [] } }),
    store: { write: () => Promise.resolve() },
    adapters,
    log: silentLogger,
    clock: systemClock,
  });
  const actions = ["on", "off", "reboot", "status", "list", "monitor"];
  const limits = actions.map((name) => [`pcmk_${name}_timeout`, SILENCE]);
  const parameters = {
    ...device.parameters,
    ...(IS_SILENT.includes(condition) ? Object.fromEntries(limits) : {}),
  };
  try {
    const reply = await gateway.ask({
      authority: { term: 1, view: 1 },
      fenceId: "measurement",
      action,
      target: action === "list" || action === "monitor" ? null : "node2",
      targetBootId: null,
      devices: [{ id: "device", agent, parameters }],
      timeoutMs: ORDER_MS,
    });
    check(reply, device, setting);
    return reply.outcome === "succeeded"
      ? "done"
      : reply.outcome === "failed"
        ? "failed"
        : "unknown";
  } finally {
    await gateway.stop();
    await adapters.close();
    await device.close();
  }
}

function isOwn(agent: Agent): agent is OwnAgent {
  return OWN_AGENTS.some((own) => own === agent);
}

function check(reply: FenceReply, device: MeasuredDevice, { action, condition }: Setting): void {
  if (reply.outcome !== "succeeded") return;
  const isWrong = {
    off: () => !device.wasOff() || device.hasPower(),
    reboot: () => !device.wasOff(),
    on: () => !device.hasPower(),
    status: () => reply.powered !== device.hasPower(),
    list: () => !reply.targets.includes(device.plug),
    monitor: () => false,
    metadata: () => false,
  }[action]();
  if (isWrong)
    throw new Error(`${action}, ${condition}: falsely reported as done: ${reply.detail}`);
}
