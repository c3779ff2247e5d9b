/** Makes the leader of the JetStream servers hand over to another member, without an election. */
import { setTimeout as sleep } from "node:timers/promises";
import { QuorateError } from "@quorate/core";
import { z } from "zod";
import type { QuorateConfig } from "../config/config-schema.ts";
import { connectSystemAccount } from "./system-account.ts";

const SUBJECT = "$JS.API.META.LEADER.STEPDOWN";
const ANSWER_MS = 5_000;
/** The answer precedes the successor's campaign, which needs the former leader's vote. */
const CAMPAIGN_MS = 2_000;
const ANSWER = z.object({ error: z.object({ description: z.string() }).optional() });

export async function handOverJetStream(options: {
  readonly server: string;
  readonly paths: Pick<QuorateConfig["paths"], "data" | "keyFile">;
}): Promise<void> {
  const connection = await connectSystemAccount([options.server], options.paths);
  try {
    const answer = await connection.request(SUBJECT, "", { timeout: ANSWER_MS });
    const { error } = ANSWER.parse(answer.json());
    if (error !== undefined)
      throw new QuorateError(
        "QUORATE_DISCONNECTED",
        `JetStream keeps its leader: ${error.description}`,
      );
  } finally {
    await connection.close();
  }
  await sleep(CAMPAIGN_MS);
}
