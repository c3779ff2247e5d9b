/**
 * Membership computes quorum from the policy-engine's member list, never from the configured node
 * list.
 */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { MembershipReport } from "@quorate/membership";
import {
  createRpcClient,
  followStream,
  parseConfig,
  silentLogger,
  systemClock,
  unaryCall,
  writeRoster,
} from "@quorate/runtime";
import {
  MembershipServiceClient,
  type WatchResponseProto,
  membershipReportFromProto,
  partToProto,
} from "@quorate/wire";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { freePorts } from "@quorate/fixtures/free-ports";
import { createMembershipService } from "./service.ts";

const WAIT = { timeout: 100_000 };

let dir: string;
let reports: MembershipReport[];
let closers: (() => Promise<void> | void)[];
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "quorate-roster-"));
  mkdirSync(join(dir, "data", "policy-engine"), { recursive: true });
  writeFileSync(join(dir, "key"), "0123456789abcdef0123456789abcdef", { mode: 0o600 });
  writeFileSync(join(dir, "boot-id"), "boot-a\n");
  reports = [];
  closers = [];
});
afterEach(async () => {
  for (const close of closers.toReversed()) await close();
  rmSync(dir, { recursive: true, force: true });
});

const paths = () => ({ data: join(dir, "data") });

/**
 * Starts node a with only itself in the configured list, and a watcher that collects its reports.
 */
async function startAlone(): Promise<void> {
  const [port = 0] = await freePorts(1);
  const config = parseConfig({
    file: "quorate.yaml",
    env: {},
    text: JSON.stringify({
      cluster: "t",
      node: "a",
      nodes: [{ name: "a", address: "127.0.0.1" }],
      paths: {
        data: paths().data,
        run: join(dir, "run"),
        bootId: join(dir, "boot-id"),
        keyFile: join(dir, "key"),
      },
      nats: { servers: ["nats://127.0.0.1:4222"] },
      membership: { natsLink: false, links: [{ name: "lo", port, addresses: { a: "127.0.0.1" } }] },
    }),
  });
  const service = createMembershipService({ config, log: silentLogger, clock: systemClock });
  await service.start();
  const address = `unix:${join(dir, "run", "membership.sock")}`;
  const client = createRpcClient(MembershipServiceClient, address);
  const stream = followStream<WatchResponseProto>({
    open: () => client.watch({ signIntervalMs: 0, part: 0 }),
    onMessage: ({ report }) => void reports.push(membershipReportFromProto(report)),
    onState: () => {},
    retryMs: 50,
  });
  // After this round trip, any premature report would already have been sent.
  const progress = { part: partToProto("executor"), diskWaitMs: 0 };
  await unaryCall(client, "reportProgress", progress, WAIT.timeout);
  closers.push(
    () => service.close(),
    () => client.close(),
    () => stream.close(),
  );
}

const peersOf = (report: MembershipReport | undefined): string[] =>
  (report?.peers ?? []).map(({ node }) => node);

test("uses the member list from the first report on, even if the configured list is shorter", async () => {
  await writeRoster(paths(), { names: ["a", "b", "c"] });
  await startAlone();
  await vi.waitFor(() => expect(reports.length).toBeGreaterThan(1), WAIT);
  expect(reports.map(({ connectedQuorum }) => connectedQuorum)).not.toContain(true);
  expect(peersOf(reports[0])).toEqual(["b", "c"]);
});

test("sends no report before the policy-engine publishes the member list, as after an upgrade", async () => {
  await startAlone();
  await writeRoster(paths(), { names: ["a"] });
  await vi.waitFor(() => expect(reports.length).toBeGreaterThan(0), WAIT);
  expect(reports.map(({ connectedQuorum }) => connectedQuorum)).not.toContain(false);
  await writeRoster(paths(), { names: ["a", "b", "c"] });
  await vi.waitFor(() => expect(peersOf(reports.at(-1))).toEqual(["b", "c"]), WAIT);
  expect(reports.at(-1)?.connectedQuorum).toBe(false);
});

test("has no quorum before bootstrap, and keeps its voters if the store is wiped", async () => {
  await writeRoster(paths(), { names: null });
  await startAlone();
  await vi.waitFor(() => expect(reports.length).toBeGreaterThan(1), WAIT);
  expect(reports.map(({ connectedQuorum }) => connectedQuorum)).not.toContain(true);
  await writeRoster(paths(), { names: ["a"] });
  await vi.waitFor(() => expect(reports.at(-1)?.connectedQuorum).toBe(true), WAIT);
  await writeRoster(paths(), { names: null });
  const { length } = reports;
  await vi.waitFor(() => expect(reports.length).toBeGreaterThan(length + 1), WAIT);
  expect(reports.at(-1)?.connectedQuorum).toBe(true);
});
