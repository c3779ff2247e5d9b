import { expect, test } from "vitest";
import { agentCandidates } from "./agent-candidates.ts";

test.each([
  {
    name: "an agent is found under its own name",
    agent: { provider: "quorate", type: "PVFS2" },
    want: ["quorate:PVFS2"],
  },
  {
    name: "the provider defaults to heartbeat",
    agent: { provider: null, type: "IPaddr" },
    want: ["heartbeat:IPaddr"],
  },
  {
    name: "external:Filesystem falls back to the heartbeat agent",
    agent: { provider: "external", type: "Filesystem" },
    want: ["external:Filesystem", "heartbeat:Filesystem"],
  },
  {
    name: "external:PVFS2 falls back to the quorate agent",
    agent: { provider: "external", type: "PVFS2" },
    want: ["external:PVFS2", "quorate:PVFS2"],
  },
  {
    name: "other external scripts have no fallback",
    agent: { provider: "external", type: "constructor" },
    want: ["external:constructor"],
  },
])("$name", ({ agent, want }) =>
  expect(agentCandidates(agent).map(({ provider, type }) => `${provider}:${type}`)).toEqual(want),
);
