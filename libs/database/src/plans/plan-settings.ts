/** Checks the input of `quorate database set`. */
import { type Result, err, ok } from "@quorate/core";

const NAME = /^[a-z_][a-z0-9_]*(?:\.[a-z_][a-z0-9_]*)*$/;
const FIXED: readonly (readonly [RegExp, string])[] = [
  [/^synchronous_standby_names$/, "it follows `quorate database add-node` and `remove-node`"],
  [/^(?:primary_conninfo|primary_slot_name)$/, "it differs between the nodes"],
  [/^recovery_target|^recovery_min_apply_delay$/, "a failover needs standbys that apply all WAL"],
  [/^(?:hot_standby|wal_log_hints|listen_addresses)$/, "a failover depends on it"],
  [/^(?:port|unix_socket_directories|data_directory)$/, "the resource's parameters depend on it"],
  [/^(?:(?:hba|ident|config)_file|include|include_dir|include_if_exists)$/, "it names other files"],
];

/** Reads words of the form NAME=VALUE. `removed` are set to null. */
export function parseSettings(
  words: readonly string[],
  { removed, nodeCount }: { readonly removed: readonly string[]; readonly nodeCount: number },
): Result<Readonly<Record<string, string | null>>, string> {
  const settings = new Map<string, string | null>();
  for (const word of words) {
    const at = word.indexOf("=");
    if (at <= 0) return err(`expected NAME=VALUE, such as work_mem=64MB, but got ${word}`);
    settings.set(word.slice(0, at).trim().toLowerCase(), unquoted(word.slice(at + 1).trim()));
  }
  for (const name of removed) settings.set(name.toLowerCase(), null);
  for (const [name, value] of settings) {
    if (!NAME.test(name)) return err(`${name} is not the name of a setting`);
    if (value === null) continue;
    if (/\p{Cc}/u.test(value)) return err(`the value of ${name} must be one line of text`);
    const reason = FIXED.find(([pattern]) => pattern.test(name))?.[1];
    if (reason !== undefined) return err(`${name} cannot be set: ${reason}`);
    if (name === "max_wal_senders" && !(Number(value) > nodeCount))
      return err(`max_wal_senders must be at least ${nodeCount + 1}, for the standbys and a copy`);
  }
  return ok(Object.fromEntries(settings));
}

/** A value may be typed as in postgresql.conf. */
function unquoted(value: string): string {
  return /^'((?:[^']|'')*)'$/.exec(value)?.[1]?.replaceAll("''", "'") ?? value;
}
