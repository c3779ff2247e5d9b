/**
 * DocumentService: reads and writes the replicated documents other than the CIB, such as the user
 * list.
 */
import { type Logger, rpcHandler } from "@quorate/runtime";
import {
  type DocumentServiceServer,
  DocumentServiceService,
  type GetDocumentRequestProto,
  type GetDocumentResponseProto,
  type PutDocumentRequestProto,
  type PutDocumentResponseProto,
} from "@quorate/wire";
import { type DocumentWriterParts, submitDocument } from "./document-changes.ts";

export interface DocumentServiceParts extends DocumentWriterParts {
  readonly log: Logger;
}

export function createDocumentService(parts: DocumentServiceParts): {
  readonly definition: typeof DocumentServiceService;
  readonly implementation: DocumentServiceServer;
} {
  const { engine, log } = parts;

  function get({ name }: GetDocumentRequestProto): GetDocumentResponseProto {
    const kept = engine.replica.documents.get(name);
    return { version: kept?.version ?? 0, text: kept?.text ?? "" };
  }

  async function put(request: PutDocumentRequestProto): Promise<PutDocumentResponseProto> {
    await submitDocument(parts, request);
    return { version: engine.replica.documents.get(request.name)?.version ?? 0 };
  }

  const implementation: DocumentServiceServer = {
    getDocument: rpcHandler(get, log),
    putDocument: rpcHandler(put, log),
  };
  return { definition: DocumentServiceService, implementation };
}
