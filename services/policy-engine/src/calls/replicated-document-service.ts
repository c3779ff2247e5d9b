/**
 * DocumentService: reads and writes the replicated documents other than the CIB, such as the user
 * list.
 */
import { seesSecrets } from "@quorate/access";
import { QuorateError, SINKS_DOCUMENT, sharedItemOf } from "@quorate/core";
import { SETTLED_REVISION_DOCUMENT } from "@quorate/replica";
import { type Logger, rpcHandler } from "@quorate/runtime";
import {
  type DocumentServiceServer,
  DocumentServiceService,
  type GetDocumentRequestProto,
  type GetDocumentResponseProto,
  type PutDocumentRequestProto,
  type PutDocumentResponseProto,
} from "@quorate/wire";
import type { CallerOf } from "../listeners/access-guard.ts";
import { type DocumentWriterParts, submitDocument } from "./document-changes.ts";
import { checkSinksText, maskedSinksText } from "./shared-sinks-guard.ts";

export interface DocumentServiceParts extends DocumentWriterParts {
  /** Identifies the caller. If absent, every caller may see secrets. */
  readonly callerOf?: CallerOf;
  readonly log: Logger;
}

export function createDocumentService(parts: DocumentServiceParts): {
  readonly definition: typeof DocumentServiceService;
  readonly implementation: DocumentServiceServer;
} {
  const { engine, callerOf, log } = parts;

  function get({ name }: GetDocumentRequestProto, call: object): GetDocumentResponseProto {
    refuseSharedItem(name);
    const { version = 0, text = "" } = engine.replica.documents.get(name) ?? {};
    const isMasked =
      name === SINKS_DOCUMENT &&
      callerOf !== undefined &&
      !seesSecrets(engine.replica.cib, callerOf(call));
    return { version, text: isMasked ? maskedSinksText(text) : text };
  }

  async function put(request: PutDocumentRequestProto): Promise<PutDocumentResponseProto> {
    refuseSharedItem(request.name);
    if (request.name === SETTLED_REVISION_DOCUMENT)
      throw new QuorateError("QUORATE_UNSAFE", `only the cluster may write "${request.name}"`);
    if (request.name === SINKS_DOCUMENT) checkSinksText(request.text);
    await submitDocument(parts, request);
    return { version: engine.replica.documents.get(request.name)?.version ?? 0 };
  }

  const implementation: DocumentServiceServer = {
    getDocument: rpcHandler(get, log),
    putDocument: rpcHandler(put, log),
  };
  return { definition: DocumentServiceService, implementation };
}

/** Files and secrets have services of their own, which guard their contents. */
function refuseSharedItem(name: string): void {
  const item = sharedItemOf(name);
  if (item === null) return;
  throw new QuorateError("QUORATE_USAGE", `use \`quorate ${item.kind}\` for a shared ${item.kind}`);
}
