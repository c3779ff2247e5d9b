/** The scheduler reads each duration and number that a native command accepts as it was typed. */
import { clusterValue, effectiveMeta, readMeta, serializeCib } from "@quorate/cib";
import { startSimulatedCluster } from "@quorate/fixtures/simulated-cluster";
import { configurationFindings } from "@quorate/health";
import { planTransition } from "@quorate/policy-engine";
import * as fc from "fast-check";
import { afterAll, beforeAll, beforeEach, expect, test } from "vitest";

let cluster;
const DB = `property stonith-enabled=false
primitive db ocf:test:Service op monitor interval=10s timeout=20s`;

beforeAll(async () => void (cluster = await startSimulatedCluster()));
afterAll(() => cluster.stop());
beforeEach(() => cluster.load(DB));

/** The intended length of each unit, in milliseconds. */
const UNITS = {
  "": 1e3,
  ms: 1,
  msec: 1,
  milliseconds: 1,
  s: 1e3,
  S: 1e3,
  seconds: 1e3,
  m: 6e4,
  min: 6e4,
  h: 36e5,
  hours: 36e5,
  d: 864e5,
  month: 2592e6,
  Mon: 2592e6,
};
const whole = fc.integer({ min: 1, max: 5_000 });
const amount = fc.oneof(
  whole.map((n) => [String(n), n]),
  whole.map((n) => [n.toLocaleString("en"), n]),
  whole.map((n) => [String(n / 10), n / 10]),
  whole.map((n) => [`${n % 9}e3`, (n % 9) * 1e3]),
);
const term = fc
  .tuple(amount, fc.constantFrom(...Object.entries(UNITS)))
  .map(([[text, n], [unit, ms]]) => [text + unit, n * ms]);
const duration = fc.oneof(
  { weight: 3, arbitrary: term },
  fc.tuple(whole, term).map(([n, [text, ms]]) => [`${n}m${text}`, n * 6e4 + ms]),
  fc
    .tuple(fc.nat(2), whole)
    .map(([days, n]) => [`P${days ? `${days}D` : ""}T${n}M`, days * 864e5 + n * 6e4]),
);
const number = fc.oneof(
  amount,
  whole.map((n) => [`${n}k`, n * 1e3]),
);

const meta = (name) => readMeta(name, effectiveMeta(cluster.cib(), "db", name));
/** Without a history, the plan has the resource's monitor. */
function monitor() {
  const { root } = cluster.cib();
  const bare = (one) =>
    one.name === "lrm" ? { ...one, children: [] } : { ...one, children: one.children.map(bare) };
  const { graph } = planTransition({ ...cluster.cib(), root: bare(root) }, 0, "none");
  return graph.actions.find(({ task, intervalMs }) => task === "monitor" && intervalMs > 0);
}

test.each([
  ["resource op update db-monitor-10s interval=", duration, () => monitor()?.intervalMs],
  ["resource op update db-monitor-10s timeout=", duration, () => monitor().timeoutMs],
  ["resource update db meta failure-timeout=", duration, () => meta("failure-timeout")],
  ["resource set-meta db failure-timeout ", duration, () => meta("failure-timeout")],
  ["property set stonith-timeout=", duration, () => clusterValue(cluster.cib(), "stonith-timeout")],
  ["resource update db meta resource-stickiness=", number, () => meta("resource-stickiness")],
  ["resource set-meta db migration-threshold ", number, () => meta("migration-threshold")],
  ["property set batch-limit=", number, () => clusterValue(cluster.cib(), "batch-limit")],
])("%sVALUE", { timeout: 60_000 }, async (line, values, read) => {
  const counts = { accepted: 0, refused: 0 };
  const property = fc.asyncProperty(values, async ([typed, meant]) => {
    const before = read();
    const { code, text } = await cluster.run(line + typed);
    counts[code === 0 ? "accepted" : "refused"] += 1;
    if (code === 0) {
      expect(read()).toBeCloseTo(meant, 3);
      return;
    }
    expect([read(), text]).toEqual([before, expect.stringContaining(typed)]);
    expect(text).not.toMatch(/<\w+>|\[@id/);
  });
  await fc.assert(property, { numRuns: 25, seed: 1 });
  expect(Math.min(counts.accepted, counts.refused)).toBeGreaterThan(0);
});

test.each([
  ["resource op update db-monitor-10s interval=0.5min", "counts as 0s; write it like 30s"],
  ["resource op update db-monitor-10s timeout=1m30s", "counts as 60s; write it like 90s"],
  ["resource op update db-monitor-10s timeout=1.9min", "counts as 60s; write it like 114s"],
  ["resource update db meta resource-stickiness=1,000", "counts as 1; write it like 1000"],
  ["resource update db meta failure-timeout=P1D", "counts as 0s; write it like 24h"],
  ["resource update db password=********NewPW99", "begins or ends with the mask"],
  ["resource update db size=10********", "begins or ends with the mask"],
  ["pcs resource update db password=********NewPW99", "begins or ends with the mask"],
])("%s is refused", async (line, reason) => {
  const { epoch } = cluster.cib().version;
  const { code, text } = await cluster.run(line);
  expect(text.replaceAll(/\s+/g, " ")).toContain(reason);
  expect([code === 0, cluster.cib().version.epoch]).toEqual([false, epoch]);
});

test.each([
  "pcs resource meta db failure-timeout=1month",
  "crm resource meta db set failure-timeout 1month",
])("%s warns, and health then says what the value means", async (line) => {
  const { code, text } = await cluster.run(line);
  expect([code, text.replaceAll(/\s+/g, " ")]).toEqual([0, expect.stringContaining("as 60s")]);
  expect([...configurationFindings(cluster.cib())]).toMatchObject([
    { kind: "misread-value", resource: "db", text: expect.stringContaining("counts as 60s") },
  ]);
  expect((await cluster.run("resource update db size=2")).code).toBe(0);
});

test.each([
  ["configure primitive web ocf:test:Service utilization memory=4G", "counts as 4"],
  ["crm crm_resource -r db --meta -p failure-timeout -v 1month", "counts as 60s"],
  ['cib modify --section resources --xml-text <op\tid="db-monitor-10s"\ttimeout="1m30s"/>', "60s"],
])("%s warns", async (line, meaning) => {
  const { code, text } = await cluster.run(line);
  expect([code, text.replaceAll(/\s+/g, " ").split(meaning).length]).toEqual([0, 2]);
});

test("a score with a blank is stored without it", async () => {
  cluster.load(`${DB}\nlocation home db 5: node1`);
  expect((await cluster.run("constraint update home score=INFINITY\t")).code).toBe(0);
  expect(serializeCib(cluster.cib())).toContain('score="INFINITY"');
});

test.each(["op delete db-monitor-10s", "op update db-monitor-10s enabled=false"])(
  "resource %s warns that the last monitor is gone",
  async (words) => {
    expect((await cluster.run(`resource ${words}`)).text).toContain("db: no monitor");
  },
);

test("a dry run lists the stops in their order", async () => {
  cluster.load(`${DB}\nprimitive web ocf:test:Service\norder db-first Mandatory: db web`);
  expect((await cluster.run("resource disable db --dry-run")).text).toMatch(/stop web[^]*stop db/);
});
