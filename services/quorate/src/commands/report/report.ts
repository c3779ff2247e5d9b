/** `quorate report`: collects diagnostics into one archive, with secrets masked. */
import { hostname } from "node:os";
import { resolve } from "node:path";
import type { QuorateClient } from "@quorate/client";
import { type Cli, CommandFailure, EXIT, addChangeAction, fetchCib } from "@quorate/cli";
import type { QuorateConfig } from "@quorate/runtime";
import { type Command, InvalidArgumentError, Option } from "commander";
import { readSince } from "../status/parse-since.ts";
import { writeArchive } from "./archive.ts";
import { type CibMasker, createCibMasker } from "./cib-masker.ts";
import { clusterParts } from "./collect-cluster-data.ts";
import { type Collected, collect } from "./collect.ts";
import { secretHider } from "./hide-secrets.ts";
import { machineParts } from "./collect-machine-data.ts";
import { nearMissPart } from "./near-misses.ts";

const DAY_MS = 86_400_000;
/**
 * The size limit for each part of the report, before compression. Compression shrinks the text to
 * about a tenth.
 */
const LENGTH_MAX = 16 * 1_048_576;
const PART_MS = 60_000;

export function addReportCommand(program: Command, cli: Cli): void {
  const since = new Option("--since <time>", 'start of the period: 2h, 14:05, "2026-12-21 14:05"');
  const command = program
    .command("report [file]")
    .description(
      "collect logs, events, decisions and configuration into an archive, with secrets masked",
    )
    .addOption(since.argParser((text) => parseSince(text, cli)).default(null, "a day"));
  addChangeAction(
    cli,
    command,
    (on, file: string | undefined, options: { readonly since: number | null }) =>
      report(on, { file, since: options.since, version: program.version() ?? "" }),
  );
}

interface Wanted {
  readonly file: string | undefined;
  readonly since: number | null;
  readonly version: string;
}

async function report(cli: Cli, { file, since, version }: Wanted): Promise<number> {
  const { environment } = cli;
  const nowMs = environment.wallMs();
  const sinceMs = since ?? nowMs - DAY_MS;
  const time = new Date(nowMs).toISOString().slice(0, 19).replaceAll(/[-:]/g, "");
  const directory = `quorate-report-${hostname()}-${time}`;
  const name = file ?? `${directory}.tar.gz`;
  const path = resolve(environment.env["INIT_CWD"] ?? environment.cwd, name);
  const address = await cli.address();
  const isHere = address.startsWith("unix:");
  const { configFile, config, secrets } = await nodeFacts(environment.env);
  const masker = await createCibMasker(config);
  const machine = { configFile, version, sinceMs, lengthMax: LENGTH_MAX };
  const nearMisses = nearMissPart(address, () => environment.wallMs());
  const client = (): Promise<QuorateClient> => cli.client();
  let interrupted = false;
  const forget = environment.onInterrupt(() => {
    interrupted = true;
  });
  const collected = await collect({
    parts: [
      ...clusterParts(client, sinceMs, masker),
      ...(isHere ? [nearMisses, ...machineParts(machine)] : []),
    ],
    hide: secretHider([
      ...secrets,
      ...(await clusterSecrets(client, masker)),
      ...(await sharedValues(client)),
    ]),
    onPart: (part) => {
      if (interrupted) throw new CommandFailure(EXIT.interrupted, "nothing was written");
      environment.writeError(`Collecting ${part}\n`);
    },
    lengthMax: LENGTH_MAX,
    timeoutMs: PART_MS,
  });
  const files = [{ name: "README.txt", text: coverText(collected) }, ...collected.files];
  await writeArchive({ path, directory, files });
  forget();
  for (const remark of collected.remarks) environment.writeError(`${remark}\n`);
  cli.note({ file: path });
  cli.printText(
    `Wrote ${name}, readable only by you. Passwords, keys and tokens are masked, but ` +
      `names and addresses are not. ` +
      "It has only this node's log, so run this command on the other nodes too.",
  );
  return EXIT.ok;
}

/**
 * Returns the secrets in the cluster's CIB, so that they can be masked. Ignores errors, because the
 * report must also work when the cluster does not answer.
 */
async function clusterSecrets(
  client: () => Promise<QuorateClient>,
  masker: CibMasker,
): Promise<readonly string[]> {
  try {
    return await masker.secrets((await fetchCib(await client())).root);
  } catch {
    return [];
  }
}

/** The node's copies are masked in any case, but it may be remote or lack one. */
async function sharedValues(client: () => Promise<QuorateClient>): Promise<readonly string[]> {
  try {
    return (await (await client()).exportSecrets()).map(({ value }) => value);
  } catch {
    return [];
  }
}

async function nodeFacts(env: Readonly<Record<string, string | undefined>>): Promise<{
  readonly configFile: string;
  readonly config: QuorateConfig | null;
  readonly secrets: readonly string[];
}> {
  const { configFileOf, loadConfig, secretsOfNode } = await import("@quorate/runtime");
  const configFile = configFileOf(env);
  try {
    const config = loadConfig({ file: configFile, env });
    return { configFile, config, secrets: secretsOfNode(config) };
  } catch {
    // Continue without the configuration. The archive includes the text of quorate.yaml, so a
    // reader of the report can see why the file cannot be loaded
    return { configFile, config: null, secrets: [] };
  }
}

function coverText({ files, remarks }: Collected): string {
  const names = files.map(({ name }) => `  ${name}`);
  return [
    "Created by `quorate report`. Secrets are replaced by ********.",
    ...names,
    ...remarks,
    "",
  ].join("\n");
}

function parseSince(text: string, cli: Cli): number {
  const sinceMs = readSince(text, cli.environment.wallMs());
  if (sinceMs === null)
    throw new InvalidArgumentError('Expected a time such as 2h, 14:05 or "2026-12-21 14:05".');
  return sinceMs;
}
