/** The request with which a gateway reads the metadata of a fence agent. */
import type { AgentReading, FenceReply, FenceRequest } from "@quorate/fencing-gateway";
import { ANY_AUTHORITY } from "./status-request.ts";

const TIMEOUT_MS = 10_000;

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
