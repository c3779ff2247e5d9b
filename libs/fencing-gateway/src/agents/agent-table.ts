/** The reviewed table of fence agents. Source: the code of fence-agents in Debian 12 and 13. */
import type { AgentTraits } from "./agent-traits.ts";

const SWITCH: AgentTraits = {
  effect: "ends-boot",
  confirmation: "status",
  addressing: "plug",
  hasList: true,
  needsUnfencing: false,
  hasCycle: false,
  takesOnePlug: false,
  reportsMissingAsOff: null,
  refusal: null,
};

export const AGENT_TABLE: ReadonlyMap<string, AgentTraits> = new Map([["fence_pve", SWITCH]]);
