/**
 * While `quorate init --adopt` takes over a cluster node by node, its services go on with the
 * nats-servers that they had. Each node notes here how it reaches them, until all nodes are ready.
 */
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { isQuorateError } from "@quorate/core";
import type { QuorateConfig } from "../config/config-schema.ts";
import { readText, writeDurable } from "../files.ts";

type Paths = Pick<QuorateConfig["paths"], "data">;

/** As quorate.yaml had it. Names the file of the password, and has no secret. */
export type FormerBus = QuorateConfig["nats"];

function fileOf({ data }: Paths): string {
  return join(data, "former-bus.json");
}

/** Null: this node uses the bus that its cluster makes for itself. @throws the system's error */
export async function readFormerBus(paths: Paths): Promise<FormerBus | null> {
  try {
    return JSON.parse(await readText(fileOf(paths))) as FormerBus;
  } catch (error) {
    if (isQuorateError(error) && error.code === "QUORATE_NOT_FOUND") return null;
    throw error;
  }
}

/** Null: it is not needed any more. @throws the system's error */
export async function writeFormerBus(paths: Paths, bus: FormerBus | null): Promise<void> {
  if (bus === null) await rm(fileOf(paths), { force: true });
  else await writeDurable(fileOf(paths), `${JSON.stringify(bus, null, 2)}\n`, 0o600);
}
