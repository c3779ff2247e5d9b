/**
 * The disks of every earlier release must open whole. Each sample holds a cluster after a power
 * cut, with one node fenced, and what that release reported just before. The tests of a sample run
 * in order, on this version's services. scripts/stored-samples/main.ts records the samples.
 */
import { join } from "node:path";
import { parseXml, serializeXml, withOwnProperties } from "@quorate/cib";
import { FEATURE_LEVEL, LOWEST_LEVEL } from "@quorate/core";
import { BACKUP_FILE, sampleNames } from "@quorate/fixtures/samples/sample-archive";
import {
  readArchive,
  readDocuments,
  readEvents,
  readHistory,
  readRaftLog,
} from "@quorate/fixtures/samples/sample-readers";
import { CLUSTER, logTails } from "@quorate/fixtures/samples/sample-site";
import {
  type UpgradedSample,
  WAIT,
  upgradeSample,
} from "@quorate/fixtures/samples/upgraded-sample";
import type { WebhookSink } from "@quorate/fixtures/webhook-sink";
import { checkToken, loadConfig, readKeyRing } from "@quorate/runtime";
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import { selectReleases } from "../../../../scripts/old-release.mjs";

const NEW_ALARM = "the alarm after the upgrade";
const ALARM_TYPE = "org.quorate.sample.note";

test("every earlier release has a sample", () => {
  const versions = selectReleases([]).map(({ version }) => version);
  expect(sampleNames()).toEqual(expect.arrayContaining(versions));
});

describe.each(sampleNames())("the sample %s", (name) => {
  let sample: UpgradedSample;
  /** The nodes that were not fenced. */
  let survivors: readonly string[];

  beforeAll(async () => {
    sample = await upgradeSample(name);
    survivors = sample.site.nodes.filter((node) => node !== sample.report.fenced);
  });
  afterEach(({ task }) => {
    if (task.result?.state === "fail") console.error(logTails(sample.site));
  });
  afterAll(() => sample?.close());

  test("has a snapshot and an uncommitted entry, where its cluster could have them", async () => {
    const { featureLevel, dc, uncommittedAlarm } = sample.report;
    const { snapshot, entries, hardState } = await readRaftLog(sample.site, dc);
    expect([snapshot !== undefined, entries[0]!.index > 1]).toEqual([
      featureLevel > 1,
      featureLevel > 1,
    ]);
    if (uncommittedAlarm === null) return;
    const entry = entries.find(({ data }) => Buffer.from(data).includes(uncommittedAlarm));
    expect(entry?.index).toBeGreaterThan(hardState.commit);
  });

  // Before the notifier starts, because it sets the age limit that expires these events
  test("today's nats-server opens the event archive", async () => {
    const { site, report, programs } = sample;
    for (const node of site.nodes) await sample.run(node, "config", "prepare");
    for (const node of site.nodes) site.powerOn(node, programs);
    const archived = async () => (await readArchive(site, report.dc)).events;
    await expect
      .poll(async () => (await archived()).slice(0, report.archive.length), WAIT)
      .toEqual(report.archive);
  });

  test("starts without the fenced node, and reaches the lowest level by itself", async () => {
    for (const node of survivors) sample.site.startServices(node, sample.programs);
    await sample.expectOperating(survivors, LOWEST_LEVEL);
    for (const node of survivors) await expectReportedData(sample, node);
  });

  test("readmits the fenced node, and `upgrade finish` raises the level", async () => {
    const { site, report, programs } = sample;
    site.startServices(report.fenced, programs);
    await sample.expectOperating(site.nodes, LOWEST_LEVEL);
    await expect.poll(() => sample.run(report.dc, "upgrade", "finish"), WAIT).toBeDefined();
    await sample.expectOperating(site.nodes, FEATURE_LEVEL);
    const properties = async () => (await sample.client(report.dc).cibQuery("crm_config")).xml;
    await expect.poll(properties, WAIT).toContain('name="cluster-name"');
    for (const node of site.nodes)
      await expectReportedData(sample, node, withOwn(report.configuration, await properties()));
    expect(site.switchedOff).toEqual([]);
  });

  test("keeps the scheduler's decisions", async () => {
    const { dc, decisions } = sample.report;
    const kept = await sample.client(dc).listDecisions();
    expect(kept.decisions.slice(-decisions.length)).toMatchObject(decisions);
  });

  test("accepts the users' keys and the join tokens", async ({ skip }) => {
    const { site, report } = sample;
    if (report.users === null || report.tokens === null) return skip("the release had none");
    for (const { name: user } of report.users) {
      const identity = await sample.run(`${user}-laptop`, "user", "whoami", "--output-as", "json");
      expect(JSON.parse(identity)).toMatchObject({ user, roles: ["operator"] });
    }
    const { paths } = loadConfig({ file: join(site.dir, report.dc, "quorate.yaml"), env: {} });
    const ring = await readKeyRing(paths);
    const wanted = { purpose: "join", now: new Date(report.atMs) } as const;
    for (const token of report.tokens) expect(checkToken(ring, token, wanted).purpose).toBe("join");
  });

  test("delivers to each recipient from where it had stopped", async () => {
    const { site, report } = sample;
    const client = sample.client(report.dc);
    await client.raiseAlarm({
      type: "sample.note",
      severity: "info",
      message: NEW_ALARM,
      data: {},
    });
    const due = [report.uncommittedAlarm ?? [], NEW_ALARM].flat();
    await expect.poll(() => alarmsAt(site.localRecipient), WAIT).toEqual(due);
    if (report.documents["sinks"] !== undefined)
      await expect.poll(() => alarmsAt(site.sharedRecipient), WAIT).toEqual(due);
    await expect
      .poll(async () => JSON.stringify((await readArchive(site, report.dc)).events), WAIT)
      .toContain(NEW_ALARM);
  });

  test("restores the backup", async ({ skip }) => {
    const { site, report } = sample;
    const backup = join(site.dir, BACKUP_FILE);
    if (report.featureLevel === 1) return skip("the release had none");
    const client = sample.client(report.dc);
    const xml = '<primitive id="late-kept"/>';
    await client.cibApply({ kind: "delete", section: "resources", xml }, "test");
    const { sinks } = report.documents;
    if (sinks !== undefined) await sample.run(report.dc, "notify", "remove", "late-pager");
    expect(await sample.run(report.dc, "restore", backup)).toContain("Restored.");
    const restored = await client.cibQuery("configuration", { latest: true });
    expect(canonical(restored.xml)).toBe(withOwn(report.configuration, restored.xml));
    expect((await readDocuments(client))["sinks"]).toBe(sinks);
  });
});

/** Later versions may add fields and entries, but must keep all that the old release reported. */
async function expectReportedData(
  sample: UpgradedSample,
  node: string,
  configuration = canonical(sample.report.configuration),
): Promise<void> {
  const { report } = sample;
  const client = sample.client(node);
  const list = async (what: string): Promise<unknown> =>
    JSON.parse(await sample.run(node, what, "list", "--output-as", "json"));

  const { xml } = await client.cibQuery("configuration", { latest: true });
  expect(canonical(xml)).toBe(configuration);
  if (report.history !== null) {
    const history = (await readHistory(client)).filter(({ revision }) => revision.by !== "the DC");
    expect(history.slice(-report.history.length)).toMatchObject(report.history);
  }
  expect(await readDocuments(client)).toMatchObject(report.documents);
  if (report.users !== null) expect(await list("user")).toMatchObject(report.users);
  if (report.tokenList !== null) expect(await list("token")).toMatchObject(report.tokenList);
  if (report.recipients !== null) {
    const names = async () => (await client.listRecipients()).map(({ name }) => name);
    await expect.poll(names, WAIT).toEqual(report.recipients);
  }
  expect(await client.fenceHistory()).toMatchObject(report.fencings);

  const events = await readEvents(client);
  // An event that is still in the log gets this version's wording, unless a user wrote it
  const reported = report.events.map(({ message, ...rest }) =>
    rest.type === "sample.note" ? { ...rest, message } : rest,
  );
  expect(events.slice(0, reported.length)).toMatchObject(reported);
  // The DC's log is the longest, so it wins the election and commits its tail
  if (report.uncommittedAlarm !== null)
    expect(events.filter(({ message }) => message === report.uncommittedAlarm)).toHaveLength(1);
}

/**
 * Adds the two properties that the DC writes after `upgrade finish`. One depends on the platform.
 */
function withOwn(configuration: string, current: string): string {
  const tolerance = /name="pause-tolerance" value="([^"]+)"/.exec(current)![1]!;
  const root = withOwnProperties(parseXml(`<cib>${configuration}</cib>`).value, {
    "cluster-name": CLUSTER,
    "pause-tolerance": tolerance,
  });
  return canonical(serializeXml(root.children[0]));
}

function canonical(xml: string): string {
  const parsed = parseXml(xml);
  if (!parsed.ok) throw new Error(`not XML: ${xml}`);
  return serializeXml(parsed.value, { indent: true });
}

/** Returns the messages of the alarms that a recipient got. It may get one twice. */
function alarmsAt(recipient: WebhookSink): string[] {
  const alarms = recipient.events().filter(({ event }) => event?.["type"] === ALARM_TYPE);
  return [...new Set(alarms.map(({ event }) => (event!["data"] as { message: string }).message))];
}
