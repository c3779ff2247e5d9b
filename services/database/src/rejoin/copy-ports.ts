/** The ports of a rejoin that make a full copy. */
import { basename } from "node:path";
import { QuorateError } from "@quorate/core";
import type { Performers, RejoinPorts } from "@quorate/database";
import { LONG, type Machine, keptPath, renameBeside } from "./machine.ts";

export type CopyPorts = Pick<
  RejoinPorts,
  | "takeTurn"
  | "endTurn"
  | "keepUnarchivedWal"
  | "discardDownload"
  | "download"
  | "completeDownload"
  | "setDataAside"
  | "finishReplacement"
>;

export function copyPorts({ data, owner, shell, withProgress }: Machine): Performers<CopyPorts> {
  const download = `${data}.new`;
  const demand = async (words: readonly string[], complaint: string): Promise<void> => {
    const onStderr = (chunk: string): void => void process.stderr.write(chunk);
    const { code } = await shell.run(words, { ...LONG, onStderr });
    if (code !== 0) throw new QuorateError("QUORATE_SPAWN_FAILED", complaint);
  };
  return {
    takeTurn: () => demand(["take_turn"], "another server is still being copied"),
    endTurn: () => shell.run(["end_turn"]),
    keepUnarchivedWal: () =>
      demand(["run_agent", "keep_unarchived_wal"], "its unarchived WAL cannot be kept"),
    discardDownload: () =>
      demand(["discard_download"], `${owner.name} cannot remove ${download}. Remove it yourself`),
    async download() {
      await demand(
        ["create_beside", basename(download)],
        `it must belong to ${owner.name}, and its parent be writable by that user, or only by root`,
      );
      // With a slot, pg_basebackup reports its position, and a wildcard lets it acknowledge commits
      const rule = await shell.must(["configured", "synchronous_standby_names"]);
      const options = ["-w", "-P", "-c", "fast", ...(rule.includes("*") ? ["--no-slot"] : [])];
      const words = ["on_primary", "", "pg_basebackup", ...options, "-D", download, "-d"];
      await withProgress("copy", (onStderr) => shell.must(words, { ...LONG, onStderr }));
      const control = await shell.must(["control", "Database system identifier", download]);
      return control.trim();
    },
    async completeDownload() {
      // The settings include the name of this node
      const settings = ["find", data, "-maxdepth", "1", "-name", "*.conf", "-readable"];
      await owner.must([...settings, "-exec", "cp", "-a", "-t", download, "{}", "+"]);
      await shell.must(["mark_intact", download]);
      await owner.must(["touch", `${download}/standby.signal`]);
      await owner.must(["sync", "-f", download], LONG);
    },
    setDataAside: () => renameBeside(shell, data, keptPath(data, "lost")),
    finishReplacement: () => shell.must(["finish_replacement"]),
  };
}
