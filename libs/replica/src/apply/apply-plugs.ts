/** Applies new readings of a node's plugs (plug-readings.ts). They raise no event. */
import { PLUG_READINGS_LEVEL } from "@quorate/core";
import type { Command } from "../state/command.ts";
import { isLastingDisproof } from "../state/plug-readings.ts";
import type { Applied, Replica } from "../state/replica.ts";

const PLUGS_PER_NODE_MAX = 64;

export function applyPlugs(
  replica: Replica,
  { node, mapped, readings }: Extract<Command, { kind: "plugs" }>,
): Applied {
  if (replica.featureLevel < PLUG_READINGS_LEVEL) {
    const message = "plug readings need a newer feature level: run `quorate upgrade finish` first";
    return { events: [], error: { code: "QUORATE_UNSAFE", message } };
  }
  const record = replica.nodes.get(node);
  if (record === undefined) return { events: [], error: null };
  const before = replica.plugs.get(node) ?? [];
  const entries = mapped.slice(0, PLUGS_PER_NODE_MAX).flatMap((plug) => {
    const old = before.find((one) => one.plug === plug);
    const reading = readings.find((one) => one.plug === plug && one.bootId === record.bootId);
    if (reading === undefined || (old !== undefined && isLastingDisproof(old))) return old ?? [];
    return { ...reading, hasShownOn: reading.hasShownOn || old?.hasShownOn === true };
  });
  replica.plugs = new Map(replica.plugs).set(node, entries);
  return { events: [], error: null };
}
