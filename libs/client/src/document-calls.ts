/** Reads and writes the named text documents that the cluster replicates beside the CIB. */
import { unaryCall } from "@quorate/runtime/rpc";
import type { DocumentServiceClient } from "@quorate/wire";
import type { CallLimits } from "./call-limits.ts";

export interface DocumentCalls {
  /** Returns the node's local copy, or null if there is no such document. */
  getDocument(name: string): Promise<ClusterDocument | null>;
  /**
   * Writes a document if its current version equals `expected` (0 for a new document), and returns
   * the new version.
   */
  putDocument(request: DocumentChange): Promise<number>;
}

export interface ClusterDocument {
  readonly version: number;
  readonly text: string;
}

export interface DocumentChange {
  readonly name: string;
  readonly expected: number;
  readonly text: string;
  readonly by: string;
}

export function documentCalls(client: DocumentServiceClient, limits: CallLimits): DocumentCalls {
  return {
    async getDocument(name) {
      const { version, text } = await unaryCall(client, "getDocument", { name }, limits.read);
      return version === 0 ? null : { version, text };
    },
    async putDocument(request) {
      return (await unaryCall(client, "putDocument", request, limits.change)).version;
    },
  };
}
