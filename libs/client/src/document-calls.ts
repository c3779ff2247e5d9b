/** Texts that the cluster keeps beside the CIB, each under a name. */
import { unaryCall } from "@quorate/runtime/rpc";
import type { DocumentServiceClient } from "@quorate/wire";
import type { CallLimits } from "./call-limits.ts";

export interface DocumentCalls {
  /** What the node has now; null: the cluster has none of this name. */
  getDocument(name: string): Promise<ClusterDocument | null>;
  /** `expected`: version that is replaced, 0 for a new one. Gives the new version. */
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

/** Of gRPC. */
const UNIMPLEMENTED = 12;

export function documentCalls(client: DocumentServiceClient, limits: CallLimits): DocumentCalls {
  return {
    async getDocument(name) {
      try {
        const { version, text } = await unaryCall(client, "getDocument", { name }, limits.read);
        return version === 0 ? null : { version, text };
      } catch (error) {
        if (isUnknownCall(error)) return null;
        throw error;
      }
    },
    async putDocument(request) {
      return (await unaryCall(client, "putDocument", request, limits.change)).version;
    },
  };
}

/** The policy-engine that was asked predates 0.3.0, and keeps no documents. */
function isUnknownCall(error: unknown): boolean {
  const { cause } = error as Error;
  return cause instanceof Error && "code" in cause && cause.code === UNIMPLEMENTED;
}
