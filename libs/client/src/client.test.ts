/**
 * Tests the client's requests, responses and errors against a real gRPC server on a unix socket.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
  Metadata,
  Server,
  ServerCredentials,
  status,
  type ServiceDefinition,
  type UntypedServiceImplementation,
} from "@grpc/grpc-js";
import { FEATURE_LEVEL, type QuorateError, isQuorateError } from "@quorate/core";
import {
  CibServiceService,
  EventServiceService,
  PolicyServiceService,
  cibOperationFromProto,
  clusterEventToProto,
  clusterStatusToProto,
  decisionRecordToProto,
  fenceRecordToProto,
  type CibServiceServer,
  type EventServiceServer,
  type FenceRecord,
  type KeptDecision,
  type PolicyServiceServer,
} from "@quorate/wire";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { fakeClusterStatus } from "@quorate/fixtures/cluster-status";
import { connectClient, type QuorateClient } from "./index.ts";

const clusterStatus = fakeClusterStatus({
  atMs: 5,
  votes: { present: 2, expected: 3, needed: 2 },
  view: { id: 9, members: ["node1"] },
  notes: [],
  problems: [],
});
const record: FenceRecord = {
  fenceId: "f1",
  target: "node2",
  action: "off",
  gateway: "node1",
  device: "pdu",
  outcome: "succeeded",
  reason: "lost",
  detail: "",
  startedAtMs: 1,
  endedAtMs: 2,
};

const decision: KeptDecision = {
  id: 7,
  atMs: 5,
  trigger: "node2 was lost",
  transition: 3,
  actions: 4,
  fencing: ["node2"],
  digest: "ab",
  bytes: 99,
};

/** The requests that the server received. */
const seen: unknown[] = [];
const policy: PolicyServiceServer = {
  status: (_, answer) => answer(null, { status: clusterStatusToProto(clusterStatus) }),
  why: (call, answer) => {
    seen.push(call.request);
    answer(null, { lines: ["node2 was lost"], json: null });
  },
  fenceNode: (call, answer) => {
    seen.push(call.request);
    answer(null, { outcome: 99 as never, detail: "d" });
  },
  changeNode: (_, answer) => answer(null, {}),
  finishUpgrade: (_, answer) => answer(null, { featureLevel: FEATURE_LEVEL }),
  confirmFence: (_, answer) => {
    const metadata = new Metadata();
    metadata.set("quorate-code", "QUORATE_UNSAFE");
    metadata.set(
      "quorate-details-bin",
      Buffer.from(JSON.stringify({ node: "node2", heardMs: 12, more: {} })),
    );
    answer({ code: status.FAILED_PRECONDITION, details: "node2 is heard", metadata });
  },
  fenceHistory: (_, answer) => answer(null, { records: [fenceRecordToProto(record)] }),
  rehearseFencing: (call, answer) => {
    seen.push(call.request);
    const proof = {
      node: "node2",
      device: "pdu",
      gateway: "node1",
      isProven: true,
      detail: "power on",
    };
    answer(null, {
      proofs: [proof, { node: "node3", isProven: false, detail: "no fence device" }],
    } as never);
  },
  cleanup: () => {}, // never answers
  setAttribute: (call, answer) => {
    seen.push(call.request);
    answer(null, {});
  },
  raiseAlarm: (call, answer) => {
    seen.push(call.request);
    answer(null, {});
  },
  listDecisions: (call, answer) => {
    seen.push(call.request);
    answer(null, { decisions: [decisionRecordToProto(decision)], node: "node1", dc: null });
  },
  getDecision: (call, answer) => {
    seen.push(call.request);
    answer(null, {
      decision: decisionRecordToProto({ ...decision, transition: null }),
      document: Buffer.from([1, 2]),
    });
  },
};
const cib: CibServiceServer = {
  query: (call, answer) => {
    seen.push(call.request);
    answer(null, {
      xml: "<cib/>",
      version: { adminEpoch: 1, epoch: 2, numUpdates: 3 },
      haveQuorum: true,
      dc: null,
    });
  },
  apply: (call, answer) => {
    seen.push({ operation: cibOperationFromProto(call.request.operation), by: call.request.by });
    answer(null, { version: { adminEpoch: 1, epoch: 3, numUpdates: 0 }, warnings: [] });
  },
  verify: (_, answer) =>
    answer(null, {
      issues: [
        { severity: 1, path: "/cib", place: { line: 2, column: 5 }, message: "expected </cib>" },
      ],
    }),
};

let folder: string;
let address: string;
let server: Server;
let client: QuorateClient;

beforeEach(async () => {
  seen.length = 0;
  folder = mkdtempSync(join(tmpdir(), "quorate-client-"));
  address = `unix:${join(folder, "policy.sock")}`;
  server = await serve(address, [
    [PolicyServiceService, policy],
    [CibServiceService, cib],
  ]);
  client = connectClient({ address });
});

afterEach(() => {
  client.close();
  server.forceShutdown();
  rmSync(folder, { recursive: true, force: true });
});

describe("calls", () => {
  test("status is returned unchanged", async () =>
    expect(await client.status()).toStrictEqual(clusterStatus));

  test("why: an absent node and an absent JSON form are null", async () => {
    expect(await client.why({ resource: "server1" })).toStrictEqual({
      lines: ["node2 was lost"],
      json: null,
    });
    expect(seen).toStrictEqual([{ resource: "server1", node: null }]);
  });

  test("an unrecognized fencing outcome becomes unknown", async () => {
    expect(await client.fenceNode({ node: "node2", action: "off", by: "root" })).toStrictEqual({
      outcome: "unknown",
      detail: "d",
    });
    expect(seen).toStrictEqual([{ node: "node2", action: 1, by: "root", unlessFenced: null }]);
  });

  test("returns the fence history", async () =>
    expect(await client.fenceHistory()).toStrictEqual([record]));

  test("null removes an attribute, and an empty string sets it to empty", async () => {
    await client.setAttribute({ node: "node1", name: "a", value: null });
    await client.setAttribute({ node: "node1", name: "a", value: "" });
    expect(seen).toStrictEqual([
      { node: "node1", name: "a", value: null, expectedScore: null },
      { node: "node1", name: "a", value: "", expectedScore: null },
    ]);
  });

  test("raises an alarm", async () => {
    await client.raiseAlarm({
      type: "resource.alarm",
      severity: "critical",
      message: "m",
      data: { ce: "node2" },
    });
    expect(seen).toStrictEqual([
      {
        type: "resource.alarm",
        severity: 4,
        node: null,
        resource: null,
        message: "m",
        data: new Map([["ce", "node2"]]),
      },
    ]);
  });

  test("lists decisions with and without a limit, and fetches one with its document", async () => {
    expect(await client.listDecisions()).toStrictEqual({
      decisions: [decision],
      node: "node1",
      dc: null,
    });
    await client.listDecisions({ limit: 2 });
    const { decision: one, document } = await client.getDecision(7);
    expect(one).toStrictEqual({ ...decision, transition: null });
    expect([...document]).toStrictEqual([1, 2]);
    expect(seen).toStrictEqual([{ limit: 0 }, { limit: 2 }, { id: 7 }]);
  });

  test("CIB: query, apply, verify", async () => {
    const answer = {
      xml: "<cib/>",
      version: { adminEpoch: 1, epoch: 2, numUpdates: 3 },
      dc: null,
      haveQuorum: true,
    };
    expect(await client.cibQuery()).toStrictEqual(answer);
    await client.cibQuery("fencing-topology");
    const operation = { kind: "delete", section: "resources", xml: "<primitive id='a'/>" } as const;
    expect(await client.cibApply(operation, "root@node1")).toStrictEqual({
      version: { adminEpoch: 1, epoch: 3, numUpdates: 0 },
    });
    expect(seen).toStrictEqual([
      { section: 1, latest: false, withFacts: null },
      { section: 7, latest: false, withFacts: null },
      { operation, by: "root@node1" },
    ]);
    expect(await client.cibVerify("<cib>")).toStrictEqual([
      {
        severity: "error",
        path: "/cib",
        place: { line: 2, column: 5 },
        message: "expected </cib>",
      },
    ]);
  });
});

describe("failures", () => {
  test("the server's code, message and details are preserved", async () => {
    const error = await errorOf(client.confirmFence({ node: "node2", by: "root" }));
    expect([error.code, error.message, error.details]).toStrictEqual([
      "QUORATE_UNSAFE",
      "node2 is heard",
      { node: "node2", heardMs: 12 },
    ]);
  });

  test("no answer within the time limit: QUORATE_TIMEOUT", async () => {
    client.close();
    client = connectClient({ address, limitsMs: { change: 100 } });
    expect((await errorOf(client.cleanup({ resource: "a", by: "root" }))).code).toBe(
      "QUORATE_TIMEOUT",
    );
  });

  test("a server that goes away: QUORATE_DISCONNECTED", async () => {
    await client.status();
    server.forceShutdown();
    expect((await errorOf(client.status())).code).toBe("QUORATE_DISCONNECTED");
  });

  test("no server: QUORATE_DISCONNECTED, naming the call", async () => {
    const nobody = connectClient({ address: `unix:${join(folder, "nobody.sock")}` });
    const error = await errorOf(nobody.status());
    nobody.close();
    expect(error.code).toBe("QUORATE_DISCONNECTED");
    expect(error.message).toContain("status");
  });

  test("a service that the server does not have: QUORATE_WIRE_INVALID", async () => {
    const codes = new Promise<string>((resolve) =>
      client.followEvents({
        live: false,
        onEvent: () => {},
        onError: (error) => resolve(error.code),
      }),
    );
    expect(await codes).toBe("QUORATE_WIRE_INVALID");
  });
});

test("events continue in order and without duplicates across a server restart", async () => {
  const address = `unix:${join(folder, "events.sock")}`;
  const first = await serveEvents(address, ["1.0", "1.1"]);
  const followed: string[] = [];
  const events = connectClient({ address });
  let [half, all] = [(): void => {}, (): void => {}];
  const halfSeen = new Promise<void>((resolve) => (half = resolve));
  const allSeen = new Promise<void>((resolve) => (all = resolve));
  const stream = events.followEvents({
    live: true,
    onEvent: ({ index, ordinal }) => {
      followed.push(`${index}.${ordinal}`);
      if (followed.length === 2) half();
      if (followed.length === 3) all();
    },
    onError: () => {},
  });
  await halfSeen;
  first.forceShutdown();
  const second = await serveEvents(address, ["1.0", "1.1", "2.0"]); // resends two events
  await allSeen;
  expect(followed).toStrictEqual(["1.0", "1.1", "2.0"]);
  events.close();
  await stream.ended;
  second.forceShutdown();
});

async function serveEvents(address: string, ids: readonly string[]): Promise<Server> {
  const events: Pick<EventServiceServer, "follow"> = {
    follow(call) {
      for (const [index = 0, ordinal = 0] of ids.map((id) => id.split(".").map(Number))) {
        const event = {
          type: "node.lost",
          severity: "info",
          atMs: 1,
          node: null,
          resource: null,
          message: "",
          data: {},
        } as const;
        call.write({ event: clusterEventToProto({ ...event, index, ordinal }) });
      }
    },
  };
  return serve(address, [[EventServiceService, events]]);
}

async function serve(
  address: string,
  services: readonly [ServiceDefinition, UntypedServiceImplementation][],
): Promise<Server> {
  const started = new Server();
  for (const [definition, implementation] of services)
    started.addService(definition, implementation);
  await new Promise<void>((resolve, reject) => {
    started.bindAsync(address, ServerCredentials.createInsecure(), (error) =>
      error === null ? resolve() : reject(error),
    );
  });
  return started;
}

async function errorOf(promise: Promise<unknown>): Promise<QuorateError> {
  try {
    await promise;
  } catch (error) {
    if (isQuorateError(error)) return error;
    throw error;
  }
  throw new Error("did not fail");
}
