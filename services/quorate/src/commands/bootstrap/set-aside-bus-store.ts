/** Keeps the JetStream state of an earlier membership out of the cluster that a machine joins. */
import { existsSync } from "node:fs";
import { rename, rm } from "node:fs/promises";
import { join } from "node:path";
import { CommandFailure, EXIT } from "@quorate/cli";
import { reasonOf } from "@quorate/core";

/** systemd makes the first a link to the second, which remains if only the link is removed. */
const STORES = ["/var/lib/quorate-nats", "/var/lib/private/quorate-nats"];
/** The directories that bin/quorate-bus-server may give to nats-server. */
const DIRECTORIES = ["jetstream", "upgraded"];

/**
 * Renames the JetStream directories, and returns their new paths. nats-server must not be running.
 * With an unrelated Raft log, it could replace the cluster's JetStream metadata, or prevent an
 * election.
 */
export async function setAsideBusStore(stores: readonly string[] = STORES): Promise<string[]> {
  const moved: string[] = [];
  for (const path of stores.flatMap((store) => DIRECTORIES.map((name) => join(store, name)))) {
    if (!existsSync(path)) continue;
    const target = `${path}.before-join`;
    try {
      await rm(target, { recursive: true, force: true });
      await rename(path, target);
    } catch (error) {
      const advice = "move it away, and run the command again";
      const problem = `cannot set aside the old event store ${path} (${reasonOf(error)})`;
      throw new CommandFailure(EXIT.cannotCreate, `${problem}: ${advice}`);
    }
    moved.push(target);
  }
  return moved;
}
