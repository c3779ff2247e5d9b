import type { PeerReport } from "@quorate/membership";
import { expect, test } from "vitest";
import { workingPeers } from "./working-peers.ts";

test("a peer whose policy-engine is down or hangs has no vote to give", () => {
  const peers = Object.entries({ up: 900, down: null, hung: 6_000 }).map(
    ([node, policyEngineAgeMs]) =>
      ({ node, mutual: true, progress: { policyEngineAgeMs } }) as PeerReport,
  );
  expect(workingPeers({ peers })).toEqual(["up"]);
});
