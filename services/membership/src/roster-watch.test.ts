/** Membership counts by what the policy-engine says of the voters, never by the configured list. */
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
import { freePorts } from "../../../integration-tests/peers/free-ports.ts";
import { createMembershipService } from "./service.ts";

const PATIENCE = { timeout: 100_000 };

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

/** Node a with nobody else in its list, and somebody who follows its reports. */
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
  // Whoever would be told something already has been
  const progress = { part: partToProto("executor"), diskWaitMs: 0 };
  await unaryCall(client, "reportProgress", progress, PATIENCE.timeout);
  closers.push(
    () => service.close(),
    () => client.close(),
    () => stream.close(),
  );
}

const peersOf = (report: MembershipReport | undefined): string[] =>
  (report?.peers ?? []).map(({ node }) => node);

test("the roster counts from the first report on, however short the list is", async () => {
  await writeRoster(paths(), { names: ["a", "b", "c"] });
  await startAlone();
  await vi.waitFor(() => expect(reports.length).toBeGreaterThan(1), PATIENCE);
  expect(reports.map(({ connectedQuorum }) => connectedQuorum)).not.toContain(true);
  expect(peersOf(reports[0])).toEqual(["b", "c"]);
});

test("no report leaves before the policy-engine has spoken: after an upgrade it starts later", async () => {
  await startAlone();
  await writeRoster(paths(), { names: ["a"] });
  await vi.waitFor(() => expect(reports.length).toBeGreaterThan(0), PATIENCE);
  expect(reports.map(({ connectedQuorum }) => connectedQuorum)).not.toContain(false);
  await writeRoster(paths(), { names: ["a", "b", "c"] });
  await vi.waitFor(() => expect(peersOf(reports.at(-1))).toEqual(["b", "c"]), PATIENCE);
  expect(reports.at(-1)?.connectedQuorum).toBe(false);
});

test("without a cluster there is no quorum, and an emptied store takes no voter away", async () => {
  await writeRoster(paths(), { names: null });
  await startAlone();
  await vi.waitFor(() => expect(reports.length).toBeGreaterThan(1), PATIENCE);
  expect(reports.map(({ connectedQuorum }) => connectedQuorum)).not.toContain(true);
  await writeRoster(paths(), { names: ["a"] });
  await vi.waitFor(() => expect(reports.at(-1)?.connectedQuorum).toBe(true), PATIENCE);
  await writeRoster(paths(), { names: null });
  const { length } = reports;
  await vi.waitFor(() => expect(reports.length).toBeGreaterThan(length + 1), PATIENCE);
  expect(reports.at(-1)?.connectedQuorum).toBe(true);
});
