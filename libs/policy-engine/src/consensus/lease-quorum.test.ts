import { type Command, applyCommand } from "@quorate/replica";
import { expect, test } from "vitest";
import type { LeasePacket } from "../io/packet.ts";
import { Cluster, NAMES } from "../testbed/small-cluster.ts";

const NOTICE = { kind: "attribute", name: "quorate-watchdog", value: "20000ms/boot" } as const;

/** Three members. A follower has a watchdog, and asks only the leader for its lease. */
function bench() {
  const cluster = new Cluster();
  const { leader } = cluster;
  const node = cluster.followers[0]!;
  const engine = (name: string) => cluster.engines.get(name)!;
  const inject = (name: string, command: Command): void =>
    void applyCommand(engine(name).replica, engine(name).replica.applied, command);
  const members = NAMES.map((name) => ({ node: name, bootId: "boot" }));
  for (const name of NAMES) inject(name, { kind: "view", atMs: 1, dc: leader, members, gone: [] });
  cluster.ask(leader, { ...NOTICE, node });
  cluster.run(4);
  type Edit = (packet: LeasePacket) => LeasePacket | null;
  const isGranted = (edit: Edit = (packet) => packet): boolean => {
    let granted = false;
    const send = (to: string, sent: LeasePacket): void => {
      const packet = edit(sent);
      if (packet !== null && [leader, node].includes(to)) engine(to).leases.receive(packet, send);
    };
    const onGranted = (): void => void (granted = true);
    engine(node).leases.request({ id: "r1", bootId: "boot" }, { send, onGranted });
    return granted;
  };
  /** The entry reaches only the leader's log, and is not applied. */
  const append = (command: object): void => {
    cluster.away.add(leader);
    cluster.ask(leader, command);
  };
  return { leader, node, engine, inject, isGranted, append };
}

const fenceIntent = (target: string) =>
  ({
    kind: "fenceStarted",
    atMs: 1,
    fenceId: "f",
    target,
    bootId: "boot",
    action: "off",
    gateway: "n1",
    devices: ["watchdog"],
    reason: "test",
  }) as const;

test("two of three voters grant a lease, and one does not", () => {
  const { isGranted } = bench();
  expect(isGranted()).toBe(true);
  expect(isGranted(() => null)).toBe(false);
});

test("a voter that has applied a fence intent refuses", () => {
  const { leader, node, inject, isGranted } = bench();
  inject(leader, fenceIntent(node));
  expect(isGranted()).toBe(false);
});

test("a voter that has applied another notice refuses", () => {
  const { leader, node, inject, isGranted } = bench();
  inject(leader, { ...NOTICE, atMs: 1, requestId: "short", node, value: "9000ms/boot" });
  expect(isGranted()).toBe(false);
});

test.each([
  ["a fence intent for the node", (node: string) => fenceIntent(node), false],
  ["a fence intent for another node", () => fenceIntent("other"), true],
  ["a notice of the node", (node: string) => ({ ...NOTICE, node, value: "9000ms/boot" }), false],
  ["an event", () => ({ kind: "alarm", type: "test.note", message: "note" }), true],
])("with %s among a voter's unapplied entries", (_name, command, want) => {
  const { node, append, isGranted } = bench();
  append(command(node));
  expect(isGranted()).toBe(want);
});

test.each([
  ["has another member list", { changedAt: 99 }],
  ["has another store", { storeId: "other" }],
  ["has a stale store", { promises: 1 }],
  ["knows that this store is stale", { remembered: { storeId: "any", count: 1_000_000 } }],
  ["answers an earlier request", { id: "r0" }],
])("a grant does not count if its sender %s", (_name, change) => {
  const edit = (packet: LeasePacket): LeasePacket =>
    packet.kind === "leaseGrant" ? { ...packet, ...change } : packet;
  expect(bench().isGranted(edit)).toBe(false);
});
