/** Refuses to derive a cluster key from a secret that others could guess. */
import { CommandFailure, EXIT } from "@quorate/cli";
import { weaknessOfKey } from "@quorate/setup";
import type { OldFiles } from "./import-options.ts";

/** A file of its own, because the old cluster is still running with its present secret. */
const NEW_FILE = "/root/import.key";
const RANDOM = "openssl rand -hex 32";
const NEW_SECRET = {
  heartbeat: { option: "--authkeys", print: `printf 'auth 1\\n1 sha1 %s\\n' $(${RANDOM})` },
  corosync: { option: "--authkey", print: RANDOM },
} as const;

/** @throws CommandFailure if the secret is missing or weak */
export function refuseWeakSecret(secret: string | Uint8Array, files: OldFiles): void {
  const weakness = weaknessOfKey(secret);
  if (weakness === null) return;
  const { option, print } = NEW_SECRET[files.kind];
  const message = [
    `${files.key ?? files.config}: the secret ${weakness}. Nothing was written, because ` +
      "anyone who guesses it can compute the cluster key, and become root on every node.",
    "Create a random secret on one node:",
    `  (umask 077; ${print} > ${NEW_FILE})`,
    `Copy that file to all nodes, and import on each with ${option} ${NEW_FILE}. ` +
      "The old cluster does not read it, and keeps running.",
  ].join("\n");
  throw new CommandFailure(EXIT.badData, message);
}
