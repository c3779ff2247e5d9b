/** Runs an earlier release, fills it with data, cuts the power, and stores its disks. */
import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { hostname, tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { installation } from "@quorate/fixtures/installation";
import {
  BACKUP_FILE,
  REPORT_FILE,
  type SampleReport,
  detachSite,
  packSample,
} from "@quorate/fixtures/samples/sample-archive";
import {
  readArchive,
  readDocuments,
  readEvents,
  readHistory,
} from "@quorate/fixtures/samples/sample-readers";
import { type Site, logTails, openSite } from "@quorate/fixtures/samples/sample-site";
import { OldCluster, until, webNodeOf } from "./old-cluster.ts";
import { loadOldRelease } from "./old-programs.ts";
import { writeSiteFiles } from "./site-files.ts";

export interface SamplePlan {
  readonly version: string;
  /** The release that runs the first half of the recording. Default: `version`. */
  readonly upgradedFrom?: string;
  readonly nodes: readonly string[];
  readonly network: string;
}

const HOST = hostname();
const UNCOMMITTED_ALARM = "the alarm during the power cut";
/** Logs, the files that a boot replaces, and a copy of the configuration that has the machine id. */
const NOT_STORED = ["*/*.log", "*/run", "*/boot-id", "*/quorate.yaml.last-good"];
/** nats-server 2.9 takes a snapshot of its metadata every two minutes, and at a shutdown. */
const METADATA_SNAPSHOT_MS = 125_000;

/** Returns the path of the archive. After a failure, the site's directory stays for inspection. */
export async function recordSample(name: string, plan: SamplePlan): Promise<string> {
  const dir = mkdtempSync(join(tmpdir(), "quorate-sample-"));
  const site = await openSite({ dir, network: plan.network, nodes: plan.nodes });
  try {
    const report = await runCluster(site, plan);
    writeFileSync(join(dir, REPORT_FILE), `${JSON.stringify(report, null, 2)}\n`);
  } catch (cause) {
    throw new Error(`cannot record ${name}; see ${dir}\n${logTails(site)}`, { cause });
  } finally {
    await site.close();
  }
  for (const path of globSync(NOT_STORED, { cwd: dir }))
    rmSync(join(dir, path), { recursive: true });
  detachSite(dir);
  requireAnonymous(dir);
  const file = packSample(name, dir);
  rmSync(dir, { recursive: true });
  return file;
}

/** The data of the first half ends up in a snapshot, and that of the second half in the log. */
async function runCluster(site: Site, plan: SamplePlan): Promise<SampleReport> {
  const isPair = site.nodes.length === 2;
  const first = new OldCluster(site, await loadOldRelease(plan.upgradedFrom ?? plan.version));
  await writeSiteFiles(site, first.release);
  await first.boot(site.nodes);
  await first.administer("early");
  if (!isPair) await first.boot([await first.fence("request")]);
  if (first.release.has("snapshots")) await first.compactLogs();

  const cluster = plan.upgradedFrom === undefined ? first : await upgrade(first, plan.version);
  await cluster.administer("late");
  if (cluster.release.has("backups")) await cluster.run("backup", BACKUP_FILE);
  // JetStream does not answer once one of two nodes is lost
  const archive = await awaitDelivery(cluster, "the alarm late");
  if (hasLoggedStreamUpdate(site)) await sleep(METADATA_SNAPSHOT_MS);
  const fenced = await cluster.fence(isPair ? "loss" : "request");
  const report = await askForReport(cluster, fenced);
  if (isPair) await cluster.cutPower();
  else await cluster.cutPowerDuringAlarm(UNCOMMITTED_ALARM);
  return { ...report, archive, uncommittedAlarm: isPair ? null : UNCOMMITTED_ALARM };
}

/**
 * nats-server 2.10 deletes a stream if it finds an update of it in the log that 2.9 left after a
 * crash. An upgrade stops the old server cleanly, so it never meets such a log.
 */
function hasLoggedStreamUpdate({ dir }: Site): boolean {
  return globSync("*/quorate-nats/jetstream/*/_js_/_meta_/msgs/*.blk", { cwd: dir }).some((file) =>
    readFileSync(join(dir, file)).includes("STREAM.UPDATE"),
  );
}

async function upgrade(old: OldCluster, version: string): Promise<OldCluster> {
  await old.administer("middle");
  await awaitDelivery(old, "the alarm middle");
  await old.cutPower();
  const cluster = new OldCluster(old.site, await loadOldRelease(version));
  cluster.tokens.push(...old.tokens);
  await cluster.boot(old.site.nodes);
  await until("the end of the upgrade", () => cluster.run("upgrade", "finish"));
  return cluster;
}

/** Waits until the local recipient and the archive have an alarm, and returns the archive. */
function awaitDelivery({ site, dc }: OldCluster, message: string): Promise<readonly object[]> {
  const hasAlarm = (events: readonly unknown[]): boolean =>
    JSON.stringify(events).includes(message);
  return until(`the delivery of "${message}"`, async () => {
    const { events, maxAge } = await readArchive(site, dc);
    if (maxAge !== 0) throw new Error("the event archive has an age limit");
    return hasAlarm(events) && hasAlarm(site.localRecipient.events()) && events;
  });
}

async function askForReport(
  cluster: OldCluster,
  fenced: string,
): Promise<Omit<SampleReport, "archive" | "uncommittedAlarm">> {
  const { client, release, site } = cluster;
  const list = async (what: string) =>
    JSON.parse(await cluster.run(what, "list", "--output-as", "json"));
  const isSecure = release.has("secure");
  const status = await client.status();
  return {
    version: release.version,
    // The first release has no feature levels
    featureLevel: status.featureLevel ?? 1,
    atMs: Date.now(),
    network: site.network,
    nodes: site.nodes,
    dc: cluster.dc,
    fenced,
    webNode: webNodeOf(status)!,
    configuration: (await client.cibQuery("configuration")).xml,
    history: release.has("history") ? await readHistory(client) : null,
    decisions: (await client.listDecisions()).decisions,
    users: isSecure ? await list("user") : null,
    tokenList: release.has("tokenList") ? await list("token") : null,
    tokens: isSecure ? cluster.tokens : null,
    documents: isSecure ? await readDocuments(client) : {},
    recipients: isSecure ? (await client.listRecipients()).map(({ name }) => name) : null,
    events: await readEvents(client),
    fencings: await client.fenceHistory(),
  };
}

/** Throws if a file names this machine or one of its directories. */
function requireAnonymous(dir: string): void {
  const marks = [dir, installation.root, `@${HOST}`, `"${HOST}"`];
  for (const entry of globSync("**", { cwd: dir, withFileTypes: true })) {
    if (!entry.isFile()) continue;
    const file = join(entry.parentPath, entry.name);
    const content = readFileSync(file);
    const mark = marks.find((text) => content.includes(text));
    if (mark !== undefined) throw new Error(`${file} contains ${mark}`);
  }
}
