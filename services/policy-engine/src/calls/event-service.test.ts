import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { EventSubscriptions } from "@quorate/policy-engine";
import type { Replica } from "@quorate/replica";
import type { ClusterEvent } from "@quorate/core";
import { createRpcClient, serveRpc, silentLogger } from "@quorate/runtime";
import { EventServiceClient, EventServiceService, type FollowResponseProto } from "@quorate/wire";
import { expect, test } from "vitest";
import { type EventServiceOptions, createEventService } from "./event-service.ts";

const PAST = 2_000;

/** `onRead` is called when the event's message is read for sending. */
function eventOf(index: number, onRead: () => void = () => {}): ClusterEvent {
  const about = { severity: "info", atMs: 1_000, node: null, resource: null, data: {} } as const;
  return {
    index,
    ordinal: 0,
    type: "cib.changed",
    ...about,
    get message() {
      onRead();
      return `event ${index}`;
    },
  };
}

test("streams a long backlog in order and without gaps, and yields to the event loop", async () => {
  let turns = 0;
  const turnsAtRead: number[] = [];
  const past = Array.from({ length: PAST }, (_, at) =>
    eventOf(at + 1, () => turnsAtRead.push(turns)),
  );
  const replica = { outbox: past, founding: "mjf3k2a9" } as unknown as Replica;
  const subscriptions = new EventSubscriptions(replica);
  const parts = { engine: { replica } } as Pick<EventServiceOptions, "engine" | "requests">;
  const implementation = createEventService({ ...parts, subscriptions, log: silentLogger });
  const directory = await mkdtemp(join(tmpdir(), "quorate-events-"));
  const address = `unix:${join(directory, "events.sock")}`;
  const services = [{ definition: EventServiceService, implementation }];
  const rpc = await serveRpc({ addresses: [address], services, log: silentLogger });
  const client = createRpcClient(EventServiceClient, address);
  const others = (): void => {
    turns += 1;
    if (turns < 1_000) setImmediate(others);
  };

  const told: number[] = [];
  const foundings = new Set<string | undefined>();
  const stream = client.follow({ fromIndex: 0, fromOrdinal: 0, live: true });
  stream.on("error", () => {}); // the stream is cancelled below
  stream.once("metadata", others);
  stream.on("data", ({ event }: FollowResponseProto) => {
    told.push(event?.index ?? 0);
    foundings.add(event?.founding);
  });
  await expect.poll(() => told.length).toBe(PAST);
  past.push(eventOf(PAST + 1));
  subscriptions.publish(past.slice(-1));
  await expect.poll(() => told.length).toBe(PAST + 1);
  expect(told).toEqual(past.map(({ index }) => index));
  expect([...foundings]).toEqual(["mjf3k2a9"]);
  expect(new Set(turnsAtRead).size).toBeGreaterThan(3);

  // Once the first event is dropped from the outbox, a reader that resumes after that event may
  // have missed later events
  past.shift();
  const gaps: number[] = [];
  const later = client.follow({ fromIndex: 1, fromOrdinal: 0, live: false });
  later.on("data", ({ event, gap }: FollowResponseProto) => {
    if (gap === true) gaps.push(event?.index ?? 0);
  });
  await new Promise((resolve) => later.once("end", resolve));
  expect(gaps).toStrictEqual([2]);

  stream.cancel();
  client.close();
  await rpc.close(0);
  await rm(directory, { recursive: true });
});

test("stops sending to a reader that does not read", async () => {
  let read = 0;
  const past = Array.from({ length: 20_000 }, (_, at) => eventOf(at + 1, () => (read += 1)));
  const replica = { outbox: past, founding: null } as unknown as Replica;
  const parts = { engine: { replica } } as Pick<EventServiceOptions, "engine" | "requests">;
  const subscriptions = new EventSubscriptions(replica);
  const implementation = createEventService({ ...parts, subscriptions, log: silentLogger });
  const directory = await mkdtemp(join(tmpdir(), "quorate-events-"));
  const address = `unix:${join(directory, "events.sock")}`;
  const services = [{ definition: EventServiceService, implementation }];
  const rpc = await serveRpc({ addresses: [address], services, log: silentLogger });
  const client = createRpcClient(EventServiceClient, address);

  const stream = client.follow({ fromIndex: 0, fromOrdinal: 0, live: true });
  stream.on("error", () => {}); // the stream is cancelled below
  await new Promise<void>((resolve) => stream.once("data", () => resolve(void stream.pause())));
  let before = -1;
  await expect.poll(() => [read === before, (before = read)][0], { interval: 200 }).toBe(true);
  expect(read).toBeLessThan(5_000);

  stream.cancel();
  client.close();
  await rpc.close(0);
  await rm(directory, { recursive: true });
});
