/**
 * Keeps the last readable metadata of each fence agent on disk. An agent that breaks, or is missing
 * after a reboot of the whole cluster, then still has its description. Source: ADR 0011.
 */
import { readFile } from "node:fs/promises";
import { formatAgentReadings, parseAgentReadings } from "@quorate/fencing-gateway";
import { type Logger, writeDurable } from "@quorate/runtime";
import { reasonOf } from "@quorate/core";
import type { DeviceAdapter } from "../device-adapter.ts";

export function withLastGoodMetadata(
  adapter: DeviceAdapter,
  { file, log }: { readonly file: string; readonly log: Logger },
): DeviceAdapter {
  /** Updates of the file happen one after the other. */
  let queue: Promise<unknown> = Promise.resolve();
  return {
    async run(run, signal) {
      const result = await adapter.run(run, signal);
      if (run.action !== "metadata") return result;
      const { agent } = run.device;
      const declared = result.kind === "done" ? result.declared : undefined;
      const update = queue.then(async () => {
        const before = await readFile(file, "utf8").catch(() => null);
        const readings = new Map(parseAgentReadings(before));
        if (declared === undefined) return readings.get(agent);
        const text = formatAgentReadings(readings.set(agent, declared))!;
        if (text === before) return declared;
        await writeDurable(file, text).catch((error: unknown) =>
          log.warn({ file, why: reasonOf(error) }, "cannot store the metadata of a fence agent"),
        );
        return declared;
      });
      queue = update;
      const known = await update;
      if (typeof known !== "object") return result;
      return { kind: "done", powered: null, targets: [], declared: known, detail: result.detail };
    },
    close: () => adapter.close(),
  };
}
