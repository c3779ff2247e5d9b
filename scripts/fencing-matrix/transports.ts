/** The transports between the fencing-gateway and a device, with fault injection. */
import { type MenuFault, startMenuServer } from "@quorate/fixtures/pdu-ssh-server";
import { type PduEmulator, startPduEmulator } from "@quorate/fixtures/pdu-emulator";
import type { PowerMenu } from "@quorate/fixtures/fake-pdu-text-menu";
import { startUdpRelay } from "@quorate/fixtures/udp-relay";
import { type Condition, type Setting, changesNothing } from "./device-fault-cases.ts";

export const PLUG = 2;
export const LOGIN = { user: "apc", password: "topsecret" };
/**
 * The number of packets that the device leaves unanswered. The number exceeds the packets that our
 * fence adapters send in one attempt.
 */
const SILENT_PACKETS = 5;
const GARBAGE = Buffer.alloc(40, 0x5a);

export interface Transport {
  readonly port: number;
  close(): Promise<void>;
}

export interface MeasuredPdu extends PduEmulator {
  hasPower(): boolean;
  wasOff(): boolean;
}

/** Starts a PDU with two outlets. The measurement uses the second outlet. */
export async function startPdu({ action, condition }: Setting): Promise<MeasuredPdu> {
  let wasOff = false;
  const pdu = await startPduEmulator({
    outlets: [1, PLUG].map((number) => ({ number, name: `node${number}` })),
    onSwitch: ({ powered }) => void (wasOff ||= !powered),
  });
  if (action === "on") await pdu.command(PLUG, 2);
  wasOff = false;
  if (condition === "fakes success") pdu.setFault("all", "stuck");
  return { ...pdu, hasPower: () => pdu.state()[PLUG] === true, wasOff: () => wasOff };
}

/** Starts a UDP relay to an SNMP or IPMI device. */
export async function byUdp(
  device: { readonly port: number; hasPower(): boolean },
  setting: Setting,
): Promise<Transport> {
  const { condition } = setting;
  const before = device.hasPower();
  const arrives = (packet: number): boolean => {
    if (condition === "hangs") return false;
    if (condition === "silent at first") return packet > SILENT_PACKETS;
    if (condition !== "breaks off midway") return true;
    return changesNothing(setting) ? packet === 1 : device.hasPower() === before;
  };
  const relay = await startUdpRelay({
    to: device.port,
    answer(content, packet) {
      if (!arrives(packet)) return null;
      return condition === "answers garbage" ? GARBAGE : content;
    },
  });
  return untilUnreachable({ port: relay.port, close: async () => relay.close() }, setting);
}

export async function bySsh(
  pdu: MeasuredPdu,
  kind: PowerMenu["kind"],
  setting: Setting,
): Promise<Transport> {
  const { condition } = setting;
  const faults: Partial<Record<Condition, MenuFault>> = {
    hangs: "mute",
    "breaks off midway": changesNothing(setting) ? "hangUp" : "cut",
    "answers garbage": "noise",
  };
  const server = await startMenuServer({
    ...LOGIN,
    kind,
    outlets: () => [{ number: String(PLUG), name: "node2", isOn: pdu.hasPower() }],
    turn: (_number, on) => void pdu.command(PLUG, on ? 1 : 2),
    faultOf(session) {
      if (condition === "silent at first") return session === 1 ? "mute" : "none";
      return faults[condition] ?? "none";
    },
  });
  return untilUnreachable(server, setting);
}

async function untilUnreachable(transport: Transport, { condition }: Setting): Promise<Transport> {
  if (condition !== "unreachable") return transport;
  await transport.close();
  return { port: transport.port, close: () => Promise.resolve() };
}
