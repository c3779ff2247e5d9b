/** Answers the PVFS2 agent's questions about its storage and its server: deploy/ocf/lib/pvfs2. */
import { LOWEST_LEVEL, QuorateError, type Result, isQuorateError } from "@quorate/core";
import {
  type FoundStorage,
  STORAGE_DOCUMENT,
  type StorageFault,
  type StorageRecords,
  type StorageVerdict,
  UNIDENTIFIED,
  judgeStorage,
  mountPointsOf,
  storageRecords,
  storageText,
  twinsOf,
  withStorageFault,
  withStorageRecord,
} from "@quorate/pvfs2";
import { type DocumentWriterParts, submitDocument } from "./document-changes.ts";
import type { Requests } from "./submit-to-log.ts";

type Answer = Result<StorageVerdict, string>;

/** `check`, `record` and `fault` reject if they need the cluster's agreement and cannot get it. */
export interface StorageCalls {
  readonly check: (found: FoundStorage) => Promise<Answer>;
  /** Records a space that the server has opened, unless another one is on record. */
  readonly record: (found: FoundStorage) => Promise<Answer>;
  readonly fault: (resource: string, fault: StorageFault) => Promise<void>;
  readonly mounts: (resource: string) => readonly string[];
  readonly twins: (resource: string) => readonly string[];
}

/** All servers record their first start at once, and at least one wins each round. */
const ATTEMPTS_MAX = 100;

export function createStorageCalls(
  parts: DocumentWriterParts & { readonly requests: Requests },
): StorageCalls {
  const { engine, requests } = parts;
  const records = (): StorageRecords =>
    storageRecords(engine.replica.documents.get(STORAGE_DOCUMENT)?.text, engine.replica.cib);
  const judge = (found: FoundStorage): Answer => judgeStorage(records(), found, engine.replica.cib);
  return {
    mounts: (resource) => mountPointsOf(engine.replica.cib, resource),
    twins: (resource) => twinsOf(engine.replica.cib, resource),
    async fault(resource, fault) {
      // This replica may lag behind an acknowledgement
      await requests.ask((requestId) => ({ kind: "read", requestId }));
      const { version: expected = 0, text: old = "" } =
        engine.replica.documents.get(STORAGE_DOCUMENT) ?? {};
      const text = withStorageFault(old, resource, fault);
      // After a conflict, the agent asks again
      if (text !== old)
        await submitDocument(parts, { name: STORAGE_DOCUMENT, expected, text, by: "an agent" });
    },
    async check(found) {
      // A failover does not wait for the leader, and one of two nodes may restart without quorum
      const local = judge(found);
      if (local.ok && local.value !== "new") return local;
      // This replica may lag behind a first start or a replacement
      await requests.ask((requestId) => ({ kind: "read", requestId }));
      // Only the migration to that level records the servers that have already run
      if (engine.replica.featureLevel < LOWEST_LEVEL)
        throw new QuorateError("QUORATE_UNSAFE", "the cluster's stored data is not migrated yet");
      return judge(found);
    },
    async record(found) {
      const { resource, metaId, dataId } = found;
      const id = metaId === dataId && metaId !== "" ? metaId : UNIDENTIFIED;
      for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt += 1) {
        const answer = judge(found);
        if (!answer.ok || records().get(resource) === id) return answer;
        await submitDocument(parts, {
          name: STORAGE_DOCUMENT,
          expected: engine.replica.documents.get(STORAGE_DOCUMENT)?.version ?? 0,
          text: storageText(withStorageRecord(records(), { resource, id }, engine.replica.cib)),
          by: "an agent",
        }).catch(ignoreConflict);
      }
      throw new Error(`the document "${STORAGE_DOCUMENT}" keeps changing`);
    },
  };
}

function ignoreConflict(error: unknown): void {
  if (!isQuorateError(error) || error.code !== "QUORATE_CIB_STALE") throw error;
}
