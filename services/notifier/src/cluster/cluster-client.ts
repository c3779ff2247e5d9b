/** Access to the state that notifiers share through the cluster: documents and recipient status. */
import type { AlarmStatus } from "@quorate/core";
import { createLocalRpcClient, serviceAddress, unaryCall } from "@quorate/runtime";
import {
  AlarmServiceClient,
  DocumentServiceClient,
  type GetDocumentResponseProto,
  NotifyServiceClient,
  type PollAlarmsRequestProto,
  type PutDocumentRequestProto,
  alarmStatusFromProto,
  recipientStatusFromProto,
} from "@quorate/wire";

export interface ClusterClient {
  /** Returns the recipients that were last reported as failing or unsubscribed. */
  troubled(): Promise<readonly string[]>;
  pollAlarms(request: PollAlarmsRequestProto): Promise<AlarmStatus>;
  /** Returns version 0 if the document does not exist. */
  document(name: string): Promise<GetDocumentResponseProto>;
  putDocument(change: PutDocumentRequestProto): Promise<void>;
  close(): void;
}

const CALL_MS = 3_000;

export function createClusterClient(runDirectory: string): ClusterClient {
  const address = serviceAddress(runDirectory, "policy-engine");
  const documents = createLocalRpcClient(DocumentServiceClient, address);
  const notify = createLocalRpcClient(NotifyServiceClient, address);
  const alarms = createLocalRpcClient(AlarmServiceClient, address);
  return {
    pollAlarms: async (request) =>
      alarmStatusFromProto(await unaryCall(alarms, "pollAlarms", request, CALL_MS)),
    async troubled() {
      try {
        const { recipients } = await unaryCall(notify, "listRecipients", {}, CALL_MS);
        const statuses = recipients.map(recipientStatusFromProto);
        const troubled = statuses.filter(({ state }) => state === "failing" || state === "ended");
        return troubled.map(({ name }) => name);
      } catch {
        return []; // without an answer, no recovery is reported
      }
    },
    document: (name) => unaryCall(documents, "getDocument", { name }, CALL_MS),
    async putDocument(change) {
      await unaryCall(documents, "putDocument", change, CALL_MS);
    },
    close() {
      for (const client of [documents, notify, alarms]) client.close();
    },
  };
}
