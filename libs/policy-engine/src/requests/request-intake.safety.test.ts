/**
 * An invalid request gets an error. Such a request never crashes this process, and never becomes a
 * log entry that crashes other nodes.
 */
import { emptyCib } from "@quorate/cib";
import { FEATURE_LEVEL, QuorateError } from "@quorate/core";
import { expect, test } from "vitest";
import type { Command, ReplicaState } from "@quorate/replica";
import { Engine } from "../engine.ts";
import type { RequestCommand } from "../io/request-command.ts";

const TIME = { nowMs: 0, wallMs: 1_000 };
const CLEANUP = {
  kind: "cleanup",
  atMs: 1,
  requestId: "r1",
  resource: "fs",
  node: null,
  by: "root",
} as const;

function change(length: number): RequestCommand {
  const operation = {
    kind: "modify",
    section: "resources",
    xml: "x".repeat(length),
    allowCreate: true,
  } as const;
  return { kind: "cib", atMs: 1, requestId: "r1", by: "root", operation };
}

/**
 * Rejects the same commands as the real codec: an oversized CIB, or a cleanup without a resource.
 */
function encode(command: Command): Uint8Array {
  if (command.kind === "cib" && command.operation.xml.length > 8 * 1_048_576)
    throw new QuorateError("QUORATE_WIRE_INVALID", "CommandEnvelope: too long");
  if (command.kind === "cleanup" && command.resource === "")
    throw new QuorateError("QUORATE_WIRE_INVALID", "CleanupHistory.resource: is missing or empty");
  return new TextEncoder().encode(JSON.stringify(command));
}

/** An engine in a bootstrapped cluster, with no known leader. */
function engine(): Engine {
  return new Engine({
    config: {
      node: "n1",
      session: "s",
      cluster: "c",
      voters: ["n1", "n2"],
      configHash: "h",
      electionTicks: 20,
      heartbeatTicks: 2,
      tickMs: 50,
      campaignStaggerMs: 60,
      helloIntervalMs: 200,
      requestTimeoutMs: 10_000,
      noQuorumGraceMs: 10_000,
      initialCib: null,
      commandDeadTimeMs: 5_000,
      admitProgressMs: 2_000,
      initialDeadTimeMs: 8_000,
      claimTimeoutMs: 5_000,
      deadTimeMs: 600,
      beatIntervalMs: 100,
      nodeActionLimit: 4,
    },
    codec: {
      encode,
      decode: (data) => JSON.parse(new TextDecoder().decode(data)) as Command,
      encodeStateText: (text: string) => new TextEncoder().encode(text),
      decodeState: (data) => JSON.parse(new TextDecoder().decode(data)) as ReplicaState,
    },
    emptyCib: emptyCib(),
    seed: 1,
    hash: (text) => text,
    time: TIME,
    stored: {
      hardState: { term: 0, votedFor: null, commit: 0 },
      entries: [],
      identity: { storeId: "x", clusterUuid: "u", roster: { n1: "x", n2: "y" } },
    },
  });
}

test("large queued changes are forwarded in separate bus messages", () => {
  const follower = engine();
  follower.replica.featureLevel = FEATURE_LEVEL;
  const large = (requestId: string): RequestCommand => ({
    ...CLEANUP,
    requestId,
    by: "x".repeat(500_000),
  });
  follower.step(
    ["r1", "r2", "r3"].map((requestId) => ({
      kind: "request",
      requestId,
      command: large(requestId),
    })),
    TIME,
  );
  const heartbeat = {
    kind: "append",
    from: "n2",
    to: "n1",
    term: 1,
    prevIndex: 0,
    prevTerm: 0,
    entries: [],
    commit: 0,
    round: 1,
  } as const;
  follower.step(
    [
      {
        kind: "packet",
        packet: {
          clusterId: "u",
          featureLevel: FEATURE_LEVEL,
          storeId: "y",
          kind: "raft",
          message: heartbeat,
        },
      },
    ],
    TIME,
  );
  const sent = follower
    .step([{ kind: "tick" }], TIME)
    .flatMap((effect) =>
      effect.kind === "send" && effect.packet.kind === "propose" ? [effect.packet.data.length] : [],
    );
  expect(sent).toEqual([1, 1, 1]);
});

function answers(command: RequestCommand): string[] {
  const effects = engine().step([{ kind: "request", requestId: "r1", command }], TIME);
  return effects.flatMap((effect) =>
    effect.kind === "answer"
      ? [
          `${effect.answer.outcome.error?.code ?? "ok"}: ${effect.answer.outcome.error?.message ?? ""}`,
        ]
      : [],
  );
}

test.each<{ name: string; command: RequestCommand; want: string[] }>([
  {
    name: "with an invalid field",
    command: { ...CLEANUP, resource: "" },
    want: ["QUORATE_WIRE_INVALID: CleanupHistory.resource: is missing or empty"],
  },
  {
    name: "too large for the bus",
    command: { ...CLEANUP, by: "x".repeat(768 * 1024) },
    want: ["QUORATE_WIRE_INVALID: the change is too large: 786512 bytes, and the limit is 786432"],
  },
  {
    name: "of the CIB, larger than that",
    command: change(800_000),
    want: ["QUORATE_CIB_INVALID: the change is too large: 800000 bytes, and the limit is 786432"],
  },
  {
    name: "of the CIB, larger than the codec takes",
    command: change(9_000_000),
    want: ["QUORATE_CIB_INVALID: the change is too large: 9000000 bytes, and the limit is 786432"],
  },
  { name: "that is valid waits for a leader", command: CLEANUP, want: [] },
])("a change $name", ({ command, want }) => expect(answers(command)).toEqual(want));
