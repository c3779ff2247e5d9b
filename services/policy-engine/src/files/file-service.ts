/** FileService: shares, lists, restores and forgets files. Only the nodes' tasks write them. */
import { randomUUID } from "node:crypto";
import { type NodeName, QuorateError, fileDocument } from "@quorate/core";
import {
  type Engine,
  type SharedFile,
  type StoredFile,
  contentRefusal,
  formatStoredFile,
  sharedFiles,
  withPush,
  withRestore,
} from "@quorate/policy-engine";
import { type Clock, type Logger, rpcHandler } from "@quorate/runtime";
import {
  type FileCopyProto,
  type FileServiceServer,
  FileServiceService,
  type ListedFileProto,
  type LocalFileAnswerProto,
} from "@quorate/wire";
import type { NodeQueries } from "../bus/node-queries.ts";
import { requireAcceptable, submitDocument } from "../calls/document-changes.ts";
import { type SharingParts, requirePrivateBus, requireSharing } from "../calls/require-sharing.ts";
import type { Requests } from "../calls/submit-to-log.ts";
import { CHECK_TIMEOUT_MS } from "./file-answers.ts";
import { type LocalFiles, RELIES_ON_DIRECTORY } from "./local-files.ts";

export interface FileServiceParts extends SharingParts {
  readonly engine: SharingParts["engine"] & Pick<Engine, "report">;
  readonly requests: Requests;
  readonly queries: Pick<NodeQueries, "ask">;
  readonly files: LocalFiles;
  readonly witnesses: () => readonly NodeName[];
  readonly clock: Pick<Clock, "wallMs">;
  readonly log: Logger;
}

interface Shared {
  readonly version: number;
  readonly isChanged: boolean;
}

type Request<Call extends keyof FileServiceServer> = Parameters<
  FileServiceServer[Call]
>[0] extends { request: infer Message }
  ? Message
  : never;

const ANSWER_TIMEOUT_MS = CHECK_TIMEOUT_MS + 3_000;

export function createFileService(parts: FileServiceParts): {
  readonly definition: typeof FileServiceService;
  readonly implementation: FileServiceServer;
} {
  const { log } = parts;
  const implementation: FileServiceServer = {
    pushFile: rpcHandler((request) => push(parts, request), log),
    shareFile: rpcHandler((request) => share(parts, request), log),
    listFiles: rpcHandler(async (request) => ({ files: await list(parts, request) }), log),
    readFile: rpcHandler((request) => read(parts, request), log),
    restoreFile: rpcHandler((request) => restore(parts, request), log),
    forgetFile: rpcHandler((request) => forget(parts, request), log),
  };
  return { definition: FileServiceService, implementation };
}

async function push(
  parts: FileServiceParts,
  { path, force, by, dryRun, ...request }: Request<"pushFile">,
): Promise<Shared & { readonly node: NodeName }> {
  requirePrivateBus(parts, "file");
  const node = request.node || parts.config.node;
  const present = (await latestFiles(parts)).get(path);
  const { file, failure, flaw, basedOn, reliesOnDirectory } = await askForCopy(parts, node, path);
  if (failure || flaw) throw refusal(path, failure || flaw);
  if (!file) throw new QuorateError("QUORATE_NOT_FOUND", `${node} has no file ${path}`);
  if (present !== undefined && basedOn !== present.version && !force) {
    const message =
      `${node} has never had the shared version of ${path}, so this push would undo another one. ` +
      `Compare them with \`quorate file diff ${path}\`, merge them, and push with --force`;
    throw new QuorateError("QUORATE_UNSAFE", message);
  }
  const makesDirectory = request.makesDirectory || present?.makesDirectory === true;
  if (makesDirectory && reliesOnDirectory)
    throw refusal(path, `${RELIES_ON_DIRECTORY}. Run: chmod go= ${path}`);
  const expected = present?.version ?? 0;
  const pushed = { ...file, makesDirectory, onlyWith: request.onlyWith };
  return { ...(await commit(parts, pushed, { expected, by, dryRun })), node };
}

async function share(
  parts: FileServiceParts,
  { file, mustBeWritable, ...change }: Request<"shareFile">,
): Promise<Shared> {
  requirePrivateBus(parts, "file");
  if (!file) throw new QuorateError("QUORATE_USAGE", "the request has no file");
  const real = await parts.files.locate(file.path);
  if (!real.ok) throw refusal(file.path, real.error);
  if (mustBeWritable) await requireWritable(parts, file);
  return commit(parts, file, change);
}

/** Asks one node, as a push does: this one, unless it is a witness. */
async function requireWritable(parts: FileServiceParts, file: FileCopyProto): Promise<void> {
  const writers = writersOf(parts);
  const node = [parts.config.node, ...writers].find(
    (one) => writers.includes(one) && isReachable(parts, one),
  );
  const query = { $case: "fileCheck", value: { ...file, content: Buffer.alloc(0) } } as const;
  const answer =
    node === undefined ? null : await parts.queries.ask(node, query, ANSWER_TIMEOUT_MS);
  if (answer?.$case !== "fileCheck")
    throw new QuorateError("QUORATE_TIMEOUT", "no node has checked the file: see `quorate status`");
  if (answer.value !== "") throw refusal(file.path, `on ${node}, ${answer.value}`);
}

async function commit(
  parts: FileServiceParts,
  copy: FileCopyProto,
  { expected, by, dryRun }: Pick<Request<"shareFile">, "expected" | "by" | "dryRun">,
): Promise<Shared> {
  const { path } = copy;
  const pushed = { ...copy, content: Buffer.from(copy.content).toString("base64") };
  const why = contentRefusal(pushed);
  if (why !== null) throw refusal(path, why);
  const present = (await latestFiles(parts)).get(path);
  const next = withPush(present, pushed, randomUUID());
  if (dryRun) {
    const change = { name: fileDocument(path), expected, by, text: formatStoredFile(next) };
    requireAcceptable(parts, change, { kind: "file", name: path });
    return { version: expected, isChanged: !present || formatStoredFile(present) !== change.text };
  }
  await store(parts, { path, expected, by }, next);
  const version = sharedFiles(parts.engine.replica).get(path)?.version ?? 0;
  return { version, isChanged: version !== expected };
}

async function restore(
  parts: FileServiceParts,
  { path, node, by }: Request<"restoreFile">,
): Promise<object> {
  requireSharing(parts, "file");
  const file = await requireFile(parts, path);
  if (node !== "") requireWriter(parts, node);
  const restored = withRestore(file, node || null, randomUUID());
  await store(parts, { path, expected: file.version, by }, restored);
  return {};
}

async function forget(
  parts: FileServiceParts,
  { path, by }: Request<"forgetFile">,
): Promise<object> {
  const { version: expected } = await requireFile(parts, path);
  await store(parts, { path, expected, by }, null);
  return {};
}

async function read(
  parts: FileServiceParts,
  { path, node }: Request<"readFile">,
): Promise<{ readonly file: FileCopyProto | null; readonly version: number }> {
  requireSharing(parts, "file");
  const { version, ...shared } = await requireFile(parts, path);
  if (node === "") {
    const { owner, group, mode, makesDirectory, onlyWith = "" } = shared;
    const content = Buffer.from(shared.content, "base64");
    return { file: { path, content, owner, group, mode, makesDirectory, onlyWith }, version };
  }
  const { file, failure } = await askForCopy(parts, node, path);
  if (failure === "") return { file, version };
  throw new QuorateError("QUORATE_UNSAFE", `${node} cannot read ${path}: ${failure}`);
}

async function list(
  parts: FileServiceParts,
  { paths, withoutNodes }: Request<"listFiles">,
): Promise<readonly ListedFileProto[]> {
  const files = [...(await latestFiles(parts)).values()]
    .filter(({ path }) => paths.length === 0 || paths.includes(path))
    .toSorted((a, b) => (a.path < b.path ? -1 : 1));
  const query = { $case: "fileStates", value: { paths } } as const;
  const asked = withoutNodes || files.length === 0 ? [] : writersOf(parts);
  const answers = await Promise.all(
    asked.map(async (node) => {
      if (!isReachable(parts, node)) return { node, states: null, otherwise: "offline" };
      const answer = await parts.queries.ask(node, query, ANSWER_TIMEOUT_MS);
      const states = answer?.$case === "fileStates" ? answer.value.states : null;
      // A node that has just shut down still counts as reachable for a moment
      const isMember = parts.engine.replica.nodes.get(node)?.condition === "member";
      const isUp = isMember && isReachable(parts, node);
      return { node, states, otherwise: isUp ? "unknown" : "offline" };
    }),
  );
  return files.map(({ path, version, owner, group, mode }) => {
    const nodes = answers.map(
      ({ node, states, otherwise: state }) =>
        states?.get(path) ?? { node, state, detail: "", kept: "" },
    );
    return { path, version, owner, group, mode, nodes };
  });
}

async function latestFiles({
  engine,
  requests,
}: FileServiceParts): Promise<ReadonlyMap<string, SharedFile>> {
  await requests.ask((requestId) => ({ kind: "read", requestId }));
  return sharedFiles(engine.replica);
}

async function requireFile(parts: FileServiceParts, path: string): Promise<SharedFile> {
  const file = (await latestFiles(parts)).get(path);
  if (file !== undefined) return file;
  throw new QuorateError("QUORATE_NOT_FOUND", `${path} is not shared: see \`quorate file list\``);
}

/** A null file is forgotten. */
function store(
  parts: FileServiceParts,
  { path, ...change }: { readonly path: string; readonly expected: number; readonly by: string },
  file: StoredFile | null,
): Promise<void> {
  const text = file === null ? "" : formatStoredFile(file);
  return submitDocument(parts, { ...change, name: fileDocument(path), text });
}

async function askForCopy(
  parts: FileServiceParts,
  node: NodeName,
  path: string,
): Promise<LocalFileAnswerProto> {
  requireWriter(parts, node);
  const query = { $case: "localFile", value: path } as const;
  const answer = isReachable(parts, node)
    ? await parts.queries.ask(node, query, 2 * ANSWER_TIMEOUT_MS)
    : null;
  if (answer?.$case === "localFile") return answer.value;
  throw new QuorateError("QUORATE_TIMEOUT", `${node} does not answer: see \`quorate status\``);
}

function writersOf({ engine, witnesses }: FileServiceParts): readonly NodeName[] {
  return [...engine.replica.nodes.keys()].filter((node) => !witnesses().includes(node)).toSorted();
}

function requireWriter(parts: FileServiceParts, node: NodeName): void {
  const writers = writersOf(parts);
  if (writers.includes(node)) return;
  const why = parts.witnesses().includes(node)
    ? `${node} is a witness, and has no shared files`
    : `there is no node ${node}`;
  throw new QuorateError(
    "QUORATE_NOT_FOUND",
    `${why}. Use --node with one of ${writers.join(", ")}`,
  );
}

function isReachable({ config, engine }: FileServiceParts, node: NodeName): boolean {
  const peer = engine.report?.peers.find((one) => one.node === node);
  return node === config.node || peer?.state === "alive" || peer?.state === "leaving";
}

function refusal(path: string, why: string): QuorateError {
  return new QuorateError("QUORATE_UNSAFE", `cannot share ${path}: ${why}`);
}
