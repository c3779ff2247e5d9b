/** Encodes log entries as protobuf, and snapshots as JSON. */
import type { CommandCodec } from "@quorate/policy-engine";
import type { ReplicaState } from "@quorate/replica";
import { decodeCommand, encodeCommand } from "@quorate/wire";

export const logCodec: CommandCodec = {
  encode: (command) => encodeCommand(command),
  decode: decodeCommand,
  encodeStateText: (text: string) => Buffer.from(text),
  decodeState: (data) => JSON.parse(Buffer.from(data).toString()) as ReplicaState,
};
