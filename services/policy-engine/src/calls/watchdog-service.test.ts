/**
 * Tests the answer that the watchdog daemon gets, and that the daemon's reset timeout is recorded.
 */
import { emptyCib } from "@quorate/cib";
import { LOWEST_LEVEL } from "@quorate/core";
import type { Engine, EngineInput } from "@quorate/policy-engine";
import { applyCommand, createReplica } from "@quorate/replica";
import { silentLogger } from "@quorate/runtime";
import {
  type MayLiveRequestProto,
  type MayLiveResponseProto,
  standingFromProto,
} from "@quorate/wire";
import { expect, test } from "vitest";
import { createWatchdogService } from "./watchdog-service.ts";

const ASKED: MayLiveRequestProto = {
  bootId: "a1",
  session: "s",
  number: 1,
  resetsWithinMs: 20_000,
};

test("answers after a quorum read, and writes the watchdog's timeout to the log", async () => {
  const replica = createReplica(["a"], emptyCib());
  const posted: EngineInput[] = [];
  const { implementation } = createWatchdogService({
    node: "a",
    loop: {
      engine: { replica } as Engine,
      ask(input, onOutcome) {
        expect(input.kind).toBe("read");
        const members = [{ node: "a", bootId: "a1" }];
        const view = { kind: "view", atMs: 1, dc: "a", members, gone: [] } as const;
        onOutcome(applyCommand(replica, 1, view));
      },
      requestLease: () => expect.unreachable("no read is late"),
      post: (input) => void posted.push(input),
    },
    clock: { wallMs: () => 7 },
    log: silentLogger,
  });
  type Call = Parameters<typeof implementation.mayLive>[0];
  const answer = await new Promise<MayLiveResponseProto | null | undefined>((resolve) => {
    const call = { request: ASKED, getPath: () => "mayLive" } as Call;
    implementation.mayLive(call, (_error, response) => resolve(response));
  });
  expect(answer?.announcedMs).toBeUndefined();
  expect(standingFromProto(answer!.standing)).toBe("member");
  const requestId = "watchdog/a1/s/1";
  const about = { atMs: 7, requestId, node: "a", name: "quorate-watchdog" } as const;
  const command = { kind: "attribute", ...about, value: "20000ms/a1" };
  expect(posted).toEqual([{ kind: "request", requestId, command }]);
});

test("a notice with SBD is recorded", async () => {
  const replica = createReplica(["a"], emptyCib());
  const members = [{ node: "a", bootId: "a1" }];
  const outcome = applyCommand(replica, 1, { kind: "view", atMs: 1, dc: "a", members, gone: [] });
  replica.featureLevel = LOWEST_LEVEL;
  const values: unknown[] = [];
  const problems: (string | null)[] = [];
  const { implementation } = createWatchdogService({
    node: "a",
    loop: {
      engine: { replica } as Engine,
      ask: (_input, onOutcome) => onOutcome(outcome),
      requestLease: () => expect.unreachable("no read is late"),
      post(input) {
        if (input.kind !== "request" || input.command.kind !== "attribute") return;
        values.push(input.command.value);
        applyCommand(replica, 2, input.command);
      },
    },
    clock: { wallMs: () => 7 },
    log: silentLogger,
    onSbdProblem: (problem) => void problems.push(problem),
  });
  const request = { ...ASKED, sbd: "12000ms/1", sbdProblem: "/a cannot be read" };
  const answer = await new Promise<MayLiveResponseProto | null | undefined>((resolve) => {
    const call = { request, getPath: () => "mayLive" };
    type Call = Parameters<typeof implementation.mayLive>[0];
    implementation.mayLive(call as Call, (_error, response) => resolve(response));
  });
  expect([values, problems]).toEqual([["20000ms/a1 sbd=12000ms/1"], ["/a cannot be read"]]);
  expect([answer?.acceptsSbd, answer?.announcedSbd]).toEqual([true, "12000ms/1"]);
  expect(answer?.bootIds).toEqual(["a1"]);
});
