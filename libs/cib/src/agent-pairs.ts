/**
 * A pair that an agent has created says so in its id. That record needs no feature level, and stays
 * with the pair in a backup and under Pacemaker.
 */
import type { XmlElement } from "./types.ts";

const MARK = ".by-agent";

export function agentPairId(id: string): string {
  return id + MARK;
}

/** An id that was taken already has a number after the mark. */
export function isAgentPair({ id = "", name = "" }: XmlElement["attributes"]): boolean {
  return id.includes(MARK) && !name.includes(MARK) && /\.by-agent(?:-\d+)?$/.test(id);
}
