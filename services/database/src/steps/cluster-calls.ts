/** The calls of a step to the cluster, through this node's policy-engine. */
import { randomBytes } from "node:crypto";
import { parseCib } from "@quorate/cib";
import type { FileShared, ListedFile, QuorateClient } from "@quorate/client";
import { type NodeName, QuorateError, retryStale } from "@quorate/core";
import {
  type Cluster,
  type Job,
  type Performers,
  type SharedText,
  copyStatuses,
  findDatabases,
  markerOfCopy,
  namesOf,
  readRecord,
} from "@quorate/database";
import { unacceptedFindings } from "@quorate/health";

export interface ClusterParts {
  readonly client: QuorateClient;
  readonly job: Job;
  readonly node: NodeName;
}

const BY = "quorate database";
const SPREAD_TRIES = 3;
const FILE_MODE = 0o640;

export function clusterCalls(parts: ClusterParts): Performers<Cluster> {
  const { client, job, node } = parts;
  const sharedIn = async (directory: string): Promise<readonly string[]> =>
    (await client.listFiles({ withoutNodes: true }))
      .map(({ path }) => path)
      .filter((path) => path.startsWith(`${directory}/`));
  return {
    async readDefinition() {
      const loaded = parseCib((await client.cibQuery("all", { latest: true })).xml);
      if (!loaded.ok) throw new QuorateError("QUORATE_CIB_INVALID", "the CIB cannot be read");
      const { cib } = loaded.value;
      const database = findDatabases(cib).find(({ name }) => name === job.name) ?? null;
      return { database, record: readRecord(cib, job.name) };
    },
    readCopies: async () => copyStatuses(await client.status(), job.name),
    async findFaults() {
      const copies = (await client.replication()).filter((one) => one.primitive === job.name);
      return unacceptedFindings(copies).map(({ node, kind, summary }) => ({
        node,
        text: summary,
        isSetup: kind !== "replication",
      }));
    },
    async change(intents, mode) {
      const how = mode === "check" ? { dryRun: true } : ({ refuses: "unchecked" } as const);
      await retryStale(() => client.perform({ intents, ...how, by: BY }));
    },
    cleanUp: (target) => client.cleanup({ resource: job.name, node: target, by: BY }),
    async readShared(path) {
      return Buffer.from((await client.readFile({ path })).file!.content).toString("latin1");
    },
    async share(files, nodes) {
      const known = await client.listFiles({ withoutNodes: true });
      await Promise.all(files.map((file) => shareOne(parts, file, known)));
      await spread(client, { paths: files.map(({ path }) => path), nodes });
    },
    fetchShared: async (directory) =>
      spread(client, { paths: await sharedIn(directory), nodes: [node] }),
    async forgetShared(directory) {
      for (const path of await sharedIn(directory)) await client.forgetFile({ path, by: BY });
    },
  };
}

/** Only the run that makes a database generates its password. */
export async function replicationPassword({ client, job }: ClusterParts): Promise<string> {
  const { secret: name } = namesOf(job.name);
  const stored = (await client.exportSecrets()).find((one) => one.name === name);
  if (stored !== undefined) return stored.value;
  if (job.verb !== "create") {
    const remedy = "Set it to the password in another node's replication.pgpass";
    throw new QuorateError("QUORATE_NOT_FOUND", `the secret ${name} is missing. ${remedy}`);
  }
  const value = randomBytes(24).toString("hex");
  await client.setSecret({ name, value, mustBeNew: true, by: BY });
  return value;
}

async function shareOne(
  { client, job }: ClusterParts,
  { path, text }: SharedText,
  known: readonly ListedFile[],
): Promise<FileShared> {
  const onlyWith = markerOfCopy(job.server);
  if (text === undefined) return client.pushFile({ path, onlyWith, force: true, by: BY });
  const { owner } = job.server;
  const content = Buffer.from(text, "latin1");
  const file = { path, content, owner, group: owner, mode: FILE_MODE, makesDirectory: false };
  const expected = known.find((one) => one.path === path)?.version ?? 0;
  return client.shareFile({ file: { ...file, onlyWith }, expected, by: BY });
}

/** A node keeps the file that it replaces here. */
async function spread(
  client: QuorateClient,
  { paths, nodes }: { readonly paths: readonly string[]; readonly nodes: readonly NodeName[] },
): Promise<void> {
  if (paths.length === 0)
    throw new QuorateError("QUORATE_NOT_FOUND", "the database's settings are no longer shared");
  for (let tries = 1; ; tries += 1) {
    const lacking = (await client.listFiles({ paths })).flatMap(({ path, nodes: states }) =>
      states
        .filter(
          ({ node, state }) => nodes.includes(node) && !["current", "offline"].includes(state),
        )
        .map((one) => ({ path, ...one })),
    );
    const [first] = lacking;
    if (first === undefined) return;
    if (tries === SPREAD_TRIES) {
      const why = first.detail || first.state;
      throw new QuorateError("QUORATE_UNSAFE", `${first.node} does not have ${first.path}: ${why}`);
    }
    for (const { path, node } of lacking) await client.restoreFile({ path, node, by: BY });
  }
}
