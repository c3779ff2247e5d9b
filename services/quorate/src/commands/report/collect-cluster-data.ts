/** Collects the cluster-wide parts of a diagnostic report, which any node can supply. */
import { serializeXml } from "@quorate/cib";
import type { QuorateClient } from "@quorate/client";
import { LOCAL_TIMES } from "@quorate/terminal";
import { fetchCib, fetchDecision } from "@quorate/cli";
import { renderStatus } from "@quorate/status-view";
import { reasonOf } from "@quorate/core";
import { eventLine } from "../status/events.ts";
import type { CibMasker } from "./cib-masker.ts";
import type { ReportPart } from "./collect.ts";
import { filterStream } from "../status/stored-events.ts";

/** The maximum number of scheduler decisions in a report. Each decision includes the whole CIB. */
const DECISIONS_MAX = 20;

export function clusterParts(
  client: () => Promise<QuorateClient>,
  sinceMs: number,
  masker: CibMasker,
): readonly ReportPart[] {
  const json = (value: unknown): string => `${JSON.stringify(value, null, 2)}\n`;
  const decisions = async (): Promise<string> => {
    const node = await client();
    const known = await node.listDecisions({ limit: DECISIONS_MAX });
    const wanted = known.decisions.filter(({ atMs }) => atMs >= sinceMs);
    let text = "";
    for (const { id } of wanted.toReversed()) {
      text += `${JSON.stringify(await decisionOf(node, id, masker))}\n`;
    }
    return text;
  };
  return [
    {
      name: "status.txt",
      make: async () =>
        renderStatus(await (await client()).status(), {
          inactive: true,
          moves: [],
          ...LOCAL_TIMES,
        }),
    },
    { name: "status.json", make: async () => json(await (await client()).status()) },
    {
      name: "cib.xml",
      make: async () => {
        const { root } = await fetchCib(await client());
        return serializeXml(await masker.mask(root), { indent: true });
      },
    },
    { name: "events.txt", make: async () => eventsSince(await client(), sinceMs) },
    { name: "fencing.json", make: async () => json(await (await client()).fenceHistory()) },
    { name: "recipients.json", make: async () => json(await (await client()).listRecipients()) },
    { name: "dead-letters.json", make: async () => json(await (await client()).listDeadLetters()) },
    { name: "decisions.jsonl", make: decisions },
  ];
}

/**
 * Fetches one scheduler decision. Returns a placeholder on failure, so that the report still
 * includes the other decisions.
 */
async function decisionOf(client: QuorateClient, id: number, masker: CibMasker): Promise<object> {
  try {
    const { decision, cib, outline } = await fetchDecision(client, id);
    return { ...decision, outline, cib: serializeXml(await masker.mask(cib.root)) };
  } catch (error) {
    return { id, missing: reasonOf(error) };
  }
}

async function eventsSince(client: QuorateClient, sinceMs: number): Promise<string> {
  const events = await filterStream(client, { sinceMs });
  return events.map((event) => `${eventLine(event)}\n`).join("");
}
