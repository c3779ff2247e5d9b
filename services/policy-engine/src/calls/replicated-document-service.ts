/**
 * DocumentService: reads and writes the replicated documents other than the CIB, such as the user
 * list.
 */
import type { Engine } from "@quorate/policy-engine";
import { type Clock, type Logger, rpcHandler } from "@quorate/runtime";
import {
  type DocumentServiceServer,
  DocumentServiceService,
  type GetDocumentRequestProto,
  type GetDocumentResponseProto,
  type PutDocumentRequestProto,
  type PutDocumentResponseProto,
} from "@quorate/wire";
import type { Requests } from "./submit-to-log.ts";

export interface DocumentServiceParts {
  readonly engine: Pick<Engine, "replica">;
  readonly requests: Pick<Requests, "submit">;
  readonly clock: Pick<Clock, "wallMs">;
  readonly log: Logger;
}

export function createDocumentService(parts: DocumentServiceParts): {
  readonly definition: typeof DocumentServiceService;
  readonly implementation: DocumentServiceServer;
} {
  const { engine, requests, clock, log } = parts;

  function get({ name }: GetDocumentRequestProto): GetDocumentResponseProto {
    const kept = engine.replica.documents.get(name);
    return { version: kept?.version ?? 0, text: kept?.text ?? "" };
  }

  async function put(request: PutDocumentRequestProto): Promise<PutDocumentResponseProto> {
    const atMs = clock.wallMs();
    await requests.submit((requestId) => ({ kind: "document", atMs, requestId, ...request }));
    return { version: engine.replica.documents.get(request.name)?.version ?? 0 };
  }

  const implementation: DocumentServiceServer = {
    getDocument: rpcHandler(get, log),
    putDocument: rpcHandler(put, log),
  };
  return { definition: DocumentServiceService, implementation };
}
