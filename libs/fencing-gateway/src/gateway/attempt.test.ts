import { expect, test } from "vitest";
import type { FenceRequest } from "../types.ts";
import { beginAttempt, startRun } from "./attempt.ts";

// An unlisted agent may be that of a BMC, whose status is "on" for every node
test.each([
  { hosts: "node1", identifies: true },
  { hosts: "node1 node2", identifies: undefined },
  { hosts: "", identifies: true },
])(
  "pcmk_host_check=status must prove node2's plug only if the list lacks it: '$hosts'",
  ({ hosts, identifies }) => {
    const parameters = { pcmk_host_check: "status", pcmk_host_list: hosts };
    const request: FenceRequest = {
      authority: { term: 1, view: 1 },
      fenceId: "a",
      action: "off",
      target: "node2",
      targetBootId: null,
      devices: [{ id: "d", agent: "fence_test", parameters }],
      timeoutMs: 10_000,
    };
    const { run } = startRun(beginAttempt(request, { receivedMs: 0, nowMs: 0, chance: 0 }), 0)!;
    expect([run.action, run.identifies]).toEqual(["status", identifies]);
  },
);
