/**
 * The shared secrets and files in a backup: one processing instruction each, which other readers
 * skip. The parts of an instruction are encoded, because a value may contain its end.
 */
import { type Cli, CommandFailure, EXIT, writeWarnings } from "@quorate/cli";
import type { FileCopy, QuorateClient } from "@quorate/client";
import {
  SHARED_ITEMS_LEVEL,
  isQuorateError,
  secretNameProblem,
  secretValueProblem,
} from "@quorate/core";
import { keptLines, problemLines } from "../files/file-results.ts";

export interface SharedItems {
  readonly secrets: readonly { readonly name: string; readonly value: string }[];
  readonly files: readonly (FileCopy & { readonly version?: number })[];
}

export interface SharedItemsPlan {
  readonly changes: readonly string[];
  /** Say which items of the backup are not restored, and why. */
  readonly skipped: readonly string[];
  /** Returns false if the cluster has refused an item, which must not prevent the rest. */
  apply(): Promise<boolean>;
}

interface Step {
  readonly item: string;
  readonly isNew: boolean;
  apply(): Promise<void>;
}

const INSTRUCTION = /<\?quorate-(secret|file)\s([^?]*)\?>/g;
const BASE64 = /^[A-Za-z0-9+/]*={0,2}$/;
const REFUSALS: ReadonlySet<string> = new Set(["QUORATE_UNSAFE", "QUORATE_USAGE"]);
/** Each read waits for a round of the leader's heartbeats, which concurrent reads share. */
const READS_AT_ONCE = 32;
const LOW_LEVEL = "run `quorate upgrade finish`, and restore again";

/** Returns null if the caller's role may not read them. */
export function fetchSharedItems(
  client: QuorateClient,
  featureLevel: number,
): Promise<SharedItems | null> {
  const fetchAll = async (): Promise<SharedItems | null> => {
    // The nodes of an older release lack these calls
    if (featureLevel < SHARED_ITEMS_LEVEL) return { secrets: [], files: [] };
    const secrets = await client.exportSecrets();
    const files: SharedItems["files"][number][] = [];
    const listed = await client.listFiles({ withoutNodes: true });
    for (let start = 0; start < listed.length; start += READS_AT_ONCE) {
      const batch = listed.slice(start, start + READS_AT_ONCE);
      const read = await Promise.all(batch.map(({ path }) => client.readFile({ path })));
      files.push(...read.map(({ file, version }) => ({ ...file!, version })));
    }
    return { secrets, files };
  };
  return fetchAll().catch((error: unknown) => {
    if (isQuorateError(error) && error.code === "QUORATE_FORBIDDEN") return null;
    throw error;
  });
}

export function sharedItemInstructions({ secrets, files }: SharedItems): readonly string[] {
  const instruction = (kind: string, head: object, content: string | Uint8Array): string => {
    const parts = [JSON.stringify(head), content].map((part) => Buffer.from(part));
    return `<?quorate-${kind} ${parts.map((part) => part.toString("base64")).join(":")}?>`;
  };
  return [
    ...secrets.map(({ name, value }) => instruction("secret", { name }, value)),
    ...files.map(({ path, owner, group, mode, makesDirectory, onlyWith, content }) =>
      instruction("file", { path, owner, group, mode, makesDirectory, onlyWith }, content),
    ),
  ];
}

/** Keeps the line numbers. No message about the CIB can then quote a secret or a file. */
export function withoutSharedItems(text: string): string {
  return text.replaceAll(INSTRUCTION, (all) => all.replaceAll(/[^\n]+/g, ""));
}

/** Adds the items that the cluster lacks, and removes none. A backup may hold outdated ones. */
export async function planSharedItems(
  cli: Cli,
  backup: { readonly name: string; readonly text: string },
  { featureLevel, replaces }: { readonly featureLevel: number; readonly replaces: boolean },
): Promise<SharedItemsPlan> {
  const saved = parseSharedItems(backup);
  const client = await cli.client();
  const isEmpty = saved.secrets.length + saved.files.length === 0;
  const present = isEmpty ? saved : await fetchSharedItems(client, featureLevel);
  if (present === null) {
    const skipped = ["Skipped the shared secrets and files: only an administrator may change them"];
    return { changes: [], skipped, apply: async () => true };
  }
  const all = [...secretSteps(cli, saved, present), ...fileSteps(cli, saved, present)];
  const steps = all.filter(({ isNew }) => isNew || replaces);
  return {
    changes: steps.map(({ item, isNew }) => `${item} is ${isNew ? "added" : "replaced"}`),
    skipped: all
      .filter((step) => !steps.includes(step))
      .map(
        ({ item }) => `Kept the cluster's ${item}, which differs. To replace it: --replace-shared`,
      ),
    async apply() {
      const refusals: string[] = [];
      for (const step of steps) {
        const why = featureLevel < SHARED_ITEMS_LEVEL ? LOW_LEVEL : await refusalOf(step);
        if (why !== null) refusals.push(`the ${step.item} was not restored: ${why}`);
      }
      writeWarnings(cli, refusals);
      return refusals.length === 0;
    },
  };
}

async function refusalOf(step: Step): Promise<string | null> {
  try {
    await step.apply();
    return null;
  } catch (error) {
    if (isQuorateError(error) && REFUSALS.has(error.code)) return error.message;
    throw error;
  }
}

function secretSteps(cli: Cli, saved: SharedItems, present: SharedItems): readonly Step[] {
  return saved.secrets.flatMap(({ name, value }) => {
    const old = present.secrets.find((one) => one.name === name);
    if (old?.value === value) return [];
    const isNew = old === undefined;
    const apply = async (): Promise<void> => {
      const request = { name, value, by: cli.environment.user, mustBeNew: isNew };
      const { lacking, differentLocalOn } = await (await cli.client()).setSecret(request);
      writeWarnings(cli, [
        ...lacking.map(({ node, why }) => `${node} does not have the secret ${name} yet: ${why}`),
        ...differentLocalOn.map((node) => `the secret ${name} overrides a local one on ${node}`),
      ]);
    };
    return { item: `secret ${name}`, isNew, apply };
  });
}

function fileSteps(cli: Cli, saved: SharedItems, present: SharedItems): readonly Step[] {
  return saved.files.flatMap((file) => {
    const { path } = file;
    const old = present.files.find((one) => one.path === path);
    if (old !== undefined && isSameFile(old, file)) return [];
    const apply = async (): Promise<void> => {
      const client = await cli.client();
      await client.shareFile({ file, expected: old?.version ?? 0, by: cli.environment.user });
      const listed = await client.listFiles({ paths: [path] });
      const lines = listed.flatMap((one) => [...keptLines(one), ...problemLines(one)]);
      writeWarnings(
        cli,
        lines.map((line) => `${path}: ${line}`),
      );
    };
    return { item: `file ${path}`, isNew: old === undefined, apply };
  });
}

function isSameFile(a: FileCopy, b: FileCopy): boolean {
  const hasSameAccess = a.owner === b.owner && a.group === b.group && a.mode === b.mode;
  return hasSameAccess && Buffer.compare(a.content, b.content) === 0;
}

function parseSharedItems({ name, text }: { name: string; text: string }): SharedItems {
  const secrets: SharedItems["secrets"][number][] = [];
  const files: FileCopy[] = [];
  for (const { 1: kind, 2: encoded = "", index } of text.matchAll(INSTRUCTION)) {
    const { head, content } = decode(encoded) ?? { head: {}, content: Buffer.alloc(0) };
    const [secret, file] = [
      { ...head, value: content.toString() },
      { ...head, content },
    ];
    if (kind === "secret" && isSecret(secret)) secrets.push(secret);
    else if (kind === "file" && isFile(file)) files.push(file);
    else {
      const line = text.slice(0, index).split("\n").length;
      const message = `${name}:${line}: this shared ${kind} is damaged; nothing was changed`;
      throw new CommandFailure(EXIT.badData, message);
    }
  }
  return { secrets, files };
}

/** Node.js decodes damaged Base64 without an error, so the text is checked first. */
function decode(encoded: string): { head: object; content: Buffer } | null {
  const parts = encoded.replaceAll(/\s/g, "").split(":");
  if (parts.length !== 2 || !parts.every((one) => BASE64.test(one) && one.length % 4 === 0))
    return null;
  const [head, content] = parts.map((part) => Buffer.from(part, "base64"));
  try {
    return { head: { ...(JSON.parse(String(head)) as object) }, content: content! };
  } catch {
    return null;
  }
}

function isSecret(one: { name?: unknown; value: string }): one is SharedItems["secrets"][number] {
  const { name, value } = one;
  return (
    typeof name === "string" && (secretNameProblem(name) ?? secretValueProblem(value)) === null
  );
}

function isFile(one: Partial<FileCopy>): one is FileCopy {
  const names = [one.path, one.owner, one.group, one.onlyWith ?? ""];
  const hasNames = names.every((name) => typeof name === "string");
  return hasNames && Number.isInteger(one.mode) && typeof one.makesDirectory === "boolean";
}
