/**
 * While `quorate init --adopt` converts a cluster node by node, its services keep using the
 * existing nats-servers. Each node saves the previous connection settings here until all nodes are
 * converted.
 */
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { isQuorateError } from "@quorate/core";
import type { QuorateConfig } from "../config/config-schema.ts";
import { readText, writeDurable } from "../files/files.ts";

type Paths = Pick<QuorateConfig["paths"], "data">;

/**
 * The `nats` section of quorate.yaml from before `quorate init --adopt`. The section contains the
 * path of the password file, but no secret.
 */
export type PreviousBus = QuorateConfig["nats"];

function fileOf({ data }: Paths): string {
  return join(data, "former-bus.json");
}

/**
 * Reads the saved settings. Returns null if there are none, which means that the node uses the
 * nats-servers that Quorate manages. File system errors propagate.
 */
export async function readPreviousBus(paths: Paths): Promise<PreviousBus | null> {
  try {
    return JSON.parse(await readText(fileOf(paths))) as PreviousBus;
  } catch (error) {
    if (isQuorateError(error) && error.code === "QUORATE_NOT_FOUND") return null;
    throw error;
  }
}

/** Saves the settings, or deletes the file if `bus` is null. File system errors propagate. */
export async function writePreviousBus(paths: Paths, bus: PreviousBus | null): Promise<void> {
  if (bus === null) await rm(fileOf(paths), { force: true });
  else await writeDurable(fileOf(paths), `${JSON.stringify(bus, null, 2)}\n`, 0o600);
}
