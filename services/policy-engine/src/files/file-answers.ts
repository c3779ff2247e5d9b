/** Answers the questions of other nodes, and of this one, about this node's shared files. */
import { reasonOf } from "@quorate/core";
import { type Engine, type FileSync, contentRefusal, sharedFiles } from "@quorate/policy-engine";
import { Timer } from "@quorate/runtime/timer";
import type { FileStatesAnswerProto, LocalFileAnswerProto } from "@quorate/wire";
import type { Requests } from "../calls/submit-to-log.ts";
import type { LocalFiles } from "./local-files.ts";

export interface FileAnswerParts {
  readonly node: string;
  readonly engine: Pick<Engine, "replica">;
  readonly requests: Pick<Requests, "ask">;
  readonly sync: Pick<FileSync, "check" | "stateOf">;
  readonly files: LocalFiles;
}

/** Longer than one operation on a file system that hangs, whose failure is then the answer. */
export const CHECK_TIMEOUT_MS = 12_000;

export async function fileStates(
  parts: FileAnswerParts,
  asked: readonly string[],
): Promise<FileStatesAnswerProto> {
  const { node, sync } = parts;
  const paths = await checkFiles(parts, asked);
  const states = paths.flatMap((path) => {
    const { state, detail = "", kept = "" } = sync.stateOf(path) ?? {};
    return state === undefined ? [] : [[path, { node, state, detail, kept }] as const];
  });
  return { states: new Map(states) };
}

export async function localFile(
  parts: FileAnswerParts,
  path: string,
): Promise<LocalFileAnswerProto> {
  const failed = (failure: string): LocalFileAnswerProto => ({
    file: null,
    failure,
    flaw: "",
    basedOn: 0,
    reliesOnDirectory: false,
  });
  try {
    await checkFiles(parts, [path]);
  } catch (error) {
    return failed(reasonOf(error));
  }
  // The state is read first, so that it is not about a version that was written after the read
  const state = parts.sync.stateOf(path);
  const local = await parts.files.read(path);
  if (!local.ok) return failed(local.error);
  if (local.value === null) return failed("");
  const { content, owner, group, mode, flaw, reliesOnDirectory } = local.value;
  const tooLarge = contentRefusal({ content, owner: "root", group: "root", mode: 0 });
  if (tooLarge !== null) return failed(tooLarge);
  const bytes = Buffer.from(content, "base64");
  const file = { path, content: bytes, owner, group, mode, makesDirectory: false, onlyWith: "" };
  const basedOn = state?.hasHadShared ? state.version : 0;
  return { file, failure: "", flaw, basedOn, reliesOnDirectory };
}

/** Returns the shared paths among those asked for, or all if none is. */
async function checkFiles(
  { engine, requests, sync }: FileAnswerParts,
  asked: readonly string[],
): Promise<readonly string[]> {
  await requests.ask((requestId) => ({ kind: "read", requestId }));
  const shared = sharedFiles(engine.replica);
  const paths = asked.length === 0 ? [...shared.keys()] : asked.filter((one) => shared.has(one));
  if (paths.length === 0) return paths;
  const { promise, resolve } = Promise.withResolvers<void>();
  const timer = new Timer(resolve, CHECK_TIMEOUT_MS);
  const end = sync.check(paths, resolve);
  await promise;
  timer.cancel();
  end();
  return paths;
}
