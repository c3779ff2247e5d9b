/** Shared files. file_service.proto describes each field. */
import type { NodeName } from "@quorate/core";
import { unaryCall } from "@quorate/runtime/rpc";
import type { FileServiceClient } from "@quorate/wire";
import { type CallLimits, analysisLimitMs } from "./call-limits.ts";

export interface FileCopy {
  readonly path: string;
  readonly content: Uint8Array;
  readonly owner: string;
  readonly group: string;
  readonly mode: number;
  /** Nodes create the file's directory if only that is missing. */
  readonly makesDirectory: boolean;
  /** If set, only the nodes that have a file of this path write it. Once set, it stays. */
  readonly onlyWith?: string;
}

export interface NodeFileState {
  readonly node: NodeName;
  readonly state: "current" | "differs" | "failed" | "unused" | "offline" | "unknown";
  /** How the copy differs, or why it cannot be written. Otherwise empty. */
  readonly detail: string;
  /** Where the node has kept the file that its last write replaced. Otherwise empty. */
  readonly kept: string;
}

export interface ListedFile extends Pick<FileCopy, "path" | "owner" | "group" | "mode"> {
  readonly version: number;
  readonly nodes: readonly NodeFileState[];
}

export interface FileShared {
  readonly version: number;
  /** False if this version was shared already. */
  readonly isChanged: boolean;
}

/** A change returns when it is committed. `listFiles` then waits for the nodes' results. */
export interface FileCalls {
  /** Shares a file as `node` has it. Default: the node that answers. */
  pushFile(request: {
    readonly path: string;
    readonly node?: NodeName;
    readonly force?: boolean;
    readonly makesDirectory?: boolean;
    readonly onlyWith?: string;
    readonly dryRun?: boolean;
    readonly by: string;
  }): Promise<FileShared & { readonly node: NodeName }>;
  /** Shares the given content if the shared version equals `expected` (0 for a new file). */
  shareFile(request: {
    readonly file: FileCopy;
    readonly expected: number;
    /** Refuses an owner, group or directory that cannot work on the node that is asked. */
    readonly mustBeWritable?: boolean;
    readonly dryRun?: boolean;
    readonly by: string;
  }): Promise<FileShared>;
  /** Waits until each running node has written or compared its copies, unless `withoutNodes`. */
  listFiles(request?: {
    readonly paths?: readonly string[];
    readonly withoutNodes?: boolean;
  }): Promise<readonly ListedFile[]>;
  /**
   * Returns the shared version, or the copy of `node`, which is null if that node has none.
   * @throws QuorateError QUORATE_NOT_FOUND if the path is not shared.
   */
  readFile(request: {
    readonly path: string;
    readonly node?: NodeName;
  }): Promise<{ readonly file: FileCopy | null; readonly version: number }>;
  /** Makes `node`, or all nodes, replace a differing copy once, and keep the old one. */
  restoreFile(request: {
    readonly path: string;
    readonly node?: NodeName;
    readonly by: string;
  }): Promise<void>;
  forgetFile(request: { readonly path: string; readonly by: string }): Promise<void>;
}

export function fileCalls(client: FileServiceClient, limits: CallLimits): FileCalls {
  // These calls wait for the disks of other nodes, and the server bounds that wait
  const limitMs = analysisLimitMs(limits);
  return {
    pushFile({ node = "", force = false, makesDirectory = false, dryRun = false, ...rest }) {
      const request = { onlyWith: "", ...rest, node, force, makesDirectory, dryRun };
      return unaryCall(client, "pushFile", request, limitMs);
    },
    shareFile({ mustBeWritable = false, dryRun = false, ...request }) {
      const file = { onlyWith: "", ...request.file, content: Buffer.from(request.file.content) };
      return unaryCall(client, "shareFile", { ...request, file, mustBeWritable, dryRun }, limitMs);
    },
    async listFiles({ paths = [], withoutNodes = false } = {}) {
      const { files } = await unaryCall(client, "listFiles", { paths, withoutNodes }, limitMs);
      return files as readonly ListedFile[];
    },
    async readFile({ path, node = "" }) {
      const { file, version } = await unaryCall(client, "readFile", { path, node }, limitMs);
      return { file: file ?? null, version };
    },
    async restoreFile({ node = "", ...request }) {
      await unaryCall(client, "restoreFile", { ...request, node }, limits.change);
    },
    async forgetFile(request) {
      await unaryCall(client, "forgetFile", request, limits.change);
    },
  };
}
