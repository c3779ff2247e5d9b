/**
 * Converts key rotation progress, and the related messages between policy-engines, to and from
 * protobuf.
 */
import type { NodeName } from "@quorate/core";
import {
  KeyAnswerProto,
  KeyBoxesProto,
  type KeyHolderProto,
  KeyOrderProto,
  type KeyProgressProto,
  KeyStandingProto,
} from "../gen/quorate/policy/v1/key_service.ts";
import { decodeWire, encodeWire, enumTable, fieldsOf, text } from "../wire-field.ts";

/**
 * A node's progress in a key rotation:
 * - `ready`: uses the new key and still accepts the previous one
 * - `done`: no longer accepts the previous key
 * - `waiting`: will use the new key shortly
 * - `away`: did not answer
 * - `failed`: see `detail`
 */
export type KeyStanding = "ready" | "done" | "waiting" | "away" | "failed";

export interface KeyHolder {
  readonly node: NodeName;
  readonly standing: KeyStanding;
  /** An explanation or instruction for the administrator, or "". */
  readonly detail: string;
}

export interface KeyProgress {
  /** Name of the secret: `cluster.key`. */
  readonly name: string;
  readonly done: boolean;
  readonly nodes: readonly KeyHolder[];
}

const at = fieldsOf("KeyProgress");
const inHolder = fieldsOf("KeyHolder");
const standings = enumTable<KeyStanding, KeyStandingProto>({
  ready: KeyStandingProto.READY,
  done: KeyStandingProto.DONE,
  waiting: KeyStandingProto.WAITING,
  away: KeyStandingProto.AWAY,
  failed: KeyStandingProto.FAILED,
});

export function keyProgressToProto({ name, done, nodes }: KeyProgress): KeyProgressProto {
  return { name: text(name, at("name")), done, nodes: nodes.map(holderToProto) };
}

export function keyProgressFromProto({ name, done, nodes }: KeyProgressProto): KeyProgress {
  return { name: text(name, at("name")), done, nodes: nodes.map(holderFromProto) };
}

function holderToProto({ node, standing, detail }: KeyHolder): KeyHolderProto {
  return {
    node: text(node, inHolder("node")),
    standing: standings.toProto(standing, inHolder("standing")),
    detail,
  };
}

function holderFromProto({ node, standing, detail }: KeyHolderProto): KeyHolder {
  return {
    node: text(node, inHolder("node")),
    standing: standings.fromProto(standing, inHolder("standing"), "waiting"),
    detail,
  };
}

export function encodeKeyBoxes(boxes: readonly Uint8Array[]): Uint8Array {
  return encodeWire("KeyBoxes", KeyBoxesProto, { boxes });
}

export function decodeKeyBoxes(bytes: Uint8Array): readonly Uint8Array[] {
  return decodeWire("KeyBoxes", KeyBoxesProto, bytes).boxes;
}

export function encodeKeyOrder(order: KeyOrderProto): Uint8Array {
  return encodeWire("KeyOrder", KeyOrderProto, order);
}

export function decodeKeyOrder(bytes: Uint8Array): KeyOrderProto {
  return decodeWire("KeyOrder", KeyOrderProto, bytes);
}

export function encodeKeyAnswer(answer: KeyAnswerProto): Uint8Array {
  return encodeWire("KeyAnswer", KeyAnswerProto, answer);
}

export function decodeKeyAnswer(bytes: Uint8Array): KeyAnswerProto {
  return decodeWire("KeyAnswer", KeyAnswerProto, bytes);
}
