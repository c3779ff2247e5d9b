/** Fetches the facts about the nodes that are needed to validate a change. */
import type { DocumentPair } from "@quorate/cib";
import type { QuorateClient } from "@quorate/client";
import { parseNetwork } from "@quorate/core";
import { type NodeEvidence, questionAbout } from "@quorate/health";
import { nodeAddressesOf } from "@quorate/runtime";

/** Returns nothing for a file. If the node does not answer, the change itself reports that. */
export async function fetchNodeEvidence(
  client: QuorateClient,
  change: DocumentPair,
): Promise<NodeEvidence> {
  const document = await client.getDocument("network").catch(() => null);
  const network = document === null ? null : parseNetwork(document.text);
  const question = questionAbout(change);
  return {
    nodeAddresses: network?.ok === true ? nodeAddressesOf(network.value) : [],
    deviceReports:
      question === null
        ? []
        : await client.findDevices(question.devices, question.resources).catch(() => []),
  };
}
