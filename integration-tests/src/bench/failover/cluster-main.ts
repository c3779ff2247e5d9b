/**
 * The process of one cluster, in private namespaces. It performs the calls that
 * cluster-process.ts sends, and everything that it has started ends with it.
 */
import { reasonOf } from "@quorate/core";
import type { Call, Reply } from "./cluster-process.ts";
import { type ClusterOptions, startTrials } from "./trials.ts";

const starting = startTrials(JSON.parse(process.argv[2] ?? "") as ClusterOptions);
starting.catch(() => undefined); // each call reports the error
process.on("message", (call: Call) => void perform(call).then((reply) => process.send?.(reply)));
process.once("disconnect", () => process.exit(0));

async function perform({ method, argument }: Call): Promise<Reply> {
  try {
    return { result: await (await starting)[method](argument as never) };
  } catch (error) {
    return { error: reasonOf(error) };
  }
}
