/** The request with which a gateway reads the metadata of a fence agent. */
import type { Cib } from "@quorate/cib";
import {
  type AgentReading,
  type FenceReply,
  type FenceRequest,
  allFenceDevices,
  needsReading,
} from "@quorate/fencing-gateway";
import { ANY_AUTHORITY } from "./status-request.ts";

const TIMEOUT_MS = 10_000;

/** Returns the agents whose metadata describes a configured device. */
export function agentsToRead({ root }: Cib): readonly string[] {
  const devices = allFenceDevices(root).filter(needsReading);
  return [...new Set(devices.map(({ agent }) => agent))];
}

/** The request has no parameters of any device, so the agent cannot reach one. */
export function metadataRequest(agent: string, fenceId: string): FenceRequest {
  return {
    authority: ANY_AUTHORITY,
    fenceId,
    action: "metadata",
    target: null,
    targetBootId: null,
    devices: [{ id: `metadata of ${agent}`, agent, parameters: { pcmk_metadata_retries: "1" } }],
    timeoutMs: TIMEOUT_MS,
  };
}

export function readingOf({ outcome, declared }: FenceReply): AgentReading {
  return outcome === "succeeded" ? (declared ?? "unreadable") : "unavailable";
}
